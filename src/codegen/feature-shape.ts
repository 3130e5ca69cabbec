// Lists what a feature offers to a game, with the shape of each value, for the writers of all languages.
//
// `csharp/world-source.ts` and `gdscript/world-script.ts` call it for each feature.
import type { ShownCall, ShownFeature, ShownForm, ShownTable } from '../wire/calls/world-description.ts';
import { joinedForm } from './joined-form.ts';
import { type FieldShape, type ObjectShape, objectShape, type Shape, shapeOf } from './shapes.ts';

/** A call, push, table or layer. */
interface Part {
  /** Its name in the feature. */
  readonly name: string;
  /** Its name in frames, such as `trade.give`. */
  readonly fullName: string;
}

export interface CallShape extends Part {
  readonly kind: ShownCall['kind'];
  readonly args: ArgumentsShape;
  readonly value: Shape;
  readonly refusals: readonly string[];
  readonly isWatchable: boolean;
  /** The sentences for the call's comment. */
  readonly about: string;
}

export interface ArgumentsShape {
  /** One for each parameter. Arguments that aren't an object become one parameter, `args`. */
  readonly fields: readonly FieldShape[];
  /** Whether the parameters travel as an object. Otherwise the only parameter travels, or null. */
  readonly isObject: boolean;
}

export interface PushShape extends Part {
  readonly value: Shape;
}

export interface TableShape extends Part {
  readonly row: ObjectShape;
  /** The columns of a thing. It's `undefined` if players don't see the rows. */
  readonly seen: readonly string[] | undefined;
  /** The column that is a thing's key. Several key columns travel as one text, and then it's `undefined`. */
  readonly key: string | undefined;
}

export interface LayerShape extends Part {
  /** Each is a word, a flag or an integer. */
  readonly columns: readonly FieldShape[];
}

export interface FeatureShape {
  readonly name: string;
  readonly guarantee: ShownFeature['guarantee'];
  /** Whether its calls take options, such as a region. */
  readonly hasOptions: boolean;
  readonly tables: readonly TableShape[];
  readonly calls: readonly CallShape[];
  readonly pushes: readonly PushShape[];
  readonly layers: readonly LayerShape[];
  readonly pose: ObjectShape | undefined;
}

export function featureShape(name: string, feature: ShownFeature): FeatureShape {
  const { guarantee, tables = {}, calls, pushes = {}, renamedPushes = {}, layers = {}, pose } = feature;
  const degrees = hasDegrees(feature);
  const part = (own: string): Part => ({ name: own, fullName: `${name}.${own}` });
  return {
    name,
    guarantee,
    hasOptions: guarantee === 'regional' || guarantee === 'tunable',
    tables: Object.entries(tables).map(([table, shown]) => tableShape(part(table), shown, degrees)),
    calls: Object.entries(calls).map(([call, shown]) => callShape(part(call), shown, degrees)),
    pushes: [
      ...Object.entries(pushes).map(([push, value]) => ({ ...part(push), value: shapeOf(value, degrees) })),
      ...Object.entries(renamedPushes).map(([push, { sentAs, value }]) => ({
        name: push,
        fullName: sentAs,
        value: shapeOf(value, degrees),
      })),
    ],
    layers: Object.entries(layers).map(([layer, { columns }]) => ({ ...part(layer), columns: tileColumns(columns) })),
    pose: pose?.kind === 'object' ? objectShape(pose, degrees) : undefined,
  };
}

function tableShape(part: Part, { columns, seen, key }: ShownTable, degrees: boolean): TableShape {
  const row = objectShape({ kind: 'object', fields: columns }, degrees);
  return { ...part, row, seen, key: key.length === 1 ? key[0] : undefined };
}

function callShape(part: Part, shown: ShownCall, degrees: boolean): CallShape {
  const { kind, refusals = [] } = shown;
  return {
    ...part,
    kind,
    args: argumentsShape(joinedForm([shown.args]), degrees),
    value: shapeOf(shown.value, degrees),
    refusals,
    isWatchable: shown.isWatchable === true,
    about: `The ${kind} ${part.fullName}.${refusals.length === 0 ? '' : ` Refusals: ${refusals.join(', ')}.`}`,
  };
}

function argumentsShape(form: ShownForm, degrees: boolean): ArgumentsShape {
  if (form.kind === 'nothing') return { fields: [], isObject: false };
  const { fields } = objectShape(form.kind === 'object' ? form : { kind: 'object', fields: { args: form } }, degrees);
  return { fields, isObject: form.kind === 'object' };
}

/** A later release may have other kinds of columns. */
function tileColumns(columns: ShownTable['columns']): readonly FieldShape[] {
  const known = Object.entries(columns).filter(([, { kind }]) => ['word', 'flag', 'integer'].includes(kind));
  return objectShape({ kind: 'object', fields: Object.fromEntries(known) }, false).fields;
}

/** Returns whether the feature declares a decimal `lat` or `lon` anywhere. */
function hasDegrees({ tables = {}, calls, pushes = {} }: ShownFeature): boolean {
  return [
    ...Object.values(tables).map(({ columns }): ShownForm => ({ kind: 'object', fields: columns })),
    ...Object.values(calls).flatMap(({ args, value }) => [args, value]),
    ...Object.values(pushes),
  ].some((form) => holdsDegrees(form, ''));
}

function holdsDegrees(form: ShownForm, field: string): boolean {
  if (form.kind === 'object') return Object.entries(form.fields).some(([name, each]) => holdsDegrees(each, name));
  if ('of' in form) return [form.of].flat().some((each) => holdsDegrees(each, field));
  return form.kind === 'decimal' && (field === 'lat' || field === 'lon');
}
