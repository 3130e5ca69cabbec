// Generates the method and the outcome of one call, and the watch of a query.
//
// `feature-class.ts` calls it. GDScript has no generics, so each call gets classes of its own.
import type { ArgumentsShape, CallShape, FeatureShape } from '../feature-shape.ts';
import { pascalCase } from '../names.ts';
import type { Shape } from '../shapes.ts';
import { dictionaryOf, type FeatureTypes, type Field, type NamedField } from './feature-types.ts';
import { type ScriptType, written } from './script-type.ts';
import { block, classOf, doc, type Lines, literal, Scope, snakeCase, within } from './spelling.ts';

/** The class of a feature, while it's being written. */
export interface OpenClass {
  readonly feature: FeatureShape;
  readonly scope: Scope;
  readonly types: FeatureTypes;
}

export interface Parameters {
  readonly docs: Lines;
  /** Those with defaults come last, as GDScript requires. */
  readonly declared: readonly string[];
  /** The expression that converts them to JSON. */
  readonly args: Lines;
}

/** The parts that a call and its watch share. */
interface TypedCall {
  readonly call: CallShape;
  readonly parameters: Parameters;
  readonly value: ScriptType;
  readonly refusal: ScriptType;
}

/** `method` is the name that the call has claimed. */
export function callMembers(open: OpenClass, call: CallShape, method: string): readonly Lines[] {
  const { feature, types } = open;
  const stem = pascalCase(call.name);
  const refusal = types.refusals(call.refusals, `${stem}Refusal`, call.fullName);
  const value = types.held(call.value, `${stem}Value`);
  const given = call.args.fields.map((field) => ({ ...field, shape: withPlainPlaces(field.shape) }));
  const parameters = parametersOf(types.fields(given, stem), call.args, [
    'options',
    ...(call.isWatchable ? ['owner'] : []),
  ]);
  const typed = { call, parameters, value, refusal };
  const outcome = declareOutcome(open, typed);
  const facts = `BlueMarbleCall.Kind.${call.kind.toUpperCase()}, BlueMarbleCall.Guarantee.${feature.guarantee.toUpperCase()}`;
  const declared = [...parameters.declared, 'options: BlueMarbleCallOptions = null'];
  const calling = [
    ...doc(call.about),
    ...parameters.docs,
    ...block(`func ${method}(${declared.join(', ')}) -> ${outcome}`, [
      ...within('var _args: Variant = ', parameters.args),
      `return ${outcome}.new(await _call(${literal(call.fullName)}, ${facts}, _args, options))`,
    ]),
  ];
  return [calling, call.isWatchable ? watchMethod(open, typed) : []];
}

export function parametersOf(
  fields: readonly Field[],
  { isObject }: Pick<ArgumentsShape, 'isObject'>,
  reserved: readonly string[],
): Parameters {
  const scope = new Scope(reserved);
  const named = fields.map((field): NamedField => ({ ...field, name: scope.local(snakeCase(field.key)) }));
  const [only] = named;
  return {
    docs: named.flatMap(({ name, about }) => doc(about).map((line) => `## [br][param ${name}]: ${line.slice(3)}`)),
    declared: named
      .toSorted((one, other) => Number(one.preset !== undefined) - Number(other.preset !== undefined))
      .map(({ name, held, preset }) => `${name}: ${held.type}${preset === undefined ? '' : ` = ${preset}`}`),
    args: isObject ? dictionaryOf(named) : [only === undefined ? 'null' : written(only.held, only.name)],
  };
}

/** A `t.place` may have a way, but a game has its places as `Vector3i`, and passes them as they are. */
function withPlainPlaces(shape: Shape): Shape {
  if ('of' in shape) return { ...shape, of: withPlainPlaces(shape.of) };
  if (shape.kind !== 'object' || !shape.hasPlace) return shape;
  const isPlain = shape.fields.every(({ key, shape: { kind } }) =>
    kind === 'optional' ? key === 'up' || key === 'way' : key === 'lat' || key === 'lon',
  );
  return isPlain ? { kind: 'place' } : shape;
}

function declareOutcome({ types }: OpenClass, { call, value, refusal }: TypedCall): string {
  const type = types.className(`${pascalCase(call.name)}Outcome`);
  const hasValue = call.value.kind !== 'nothing';
  const variables = [
    ...(hasValue ? valueVariable("What the call returned. It's empty unless the call is done.", value) : []),
    `var refusal: ${refusal.type}`,
  ];
  const made = block('func _init(_from: BlueMarbleOutcome) -> void', [
    'super(_from)',
    ...(hasValue ? [`value = ${value.read('json')}`] : []),
    `refusal = ${refusal.read('self')}`,
  ]);
  types.declare(classOf(`How ${call.fullName} ended.`, type, 'BlueMarbleOutcome', [variables, made]));
  return type;
}

function watchMethod({ scope, types }: OpenClass, { call, parameters, value, refusal }: TypedCall): Lines {
  const type = types.className(`${pascalCase(call.name)}Watch`);
  const signals = [
    ...doc('Fires with the first result, and after each change.'),
    `signal changed(value: ${value.type})`,
    ...doc('Fires while the query has no result. The outcome has the details.'),
    `signal refused(refusal: ${refusal.type})`,
  ];
  const variable = valueVariable("The latest result. It's empty while the query has none.", value, value.empty);
  const shown = block('func _show(_shown: BlueMarbleOutcome) -> void', [
    `value = ${value.read('_shown.json')}`,
    ...block('if _shown.is_done', ['changed.emit(value)']),
    ...block('else', [`refused.emit(${refusal.read('_shown')})`]),
  ]);
  const forget = block('func _forget() -> void', ['var _none: Variant = null', `value = ${value.read('_none')}`]);
  types.declare(
    classOf(`The live result of ${call.fullName}.`, type, 'BlueMarbleWatch', [signals, variable, shown, forget]),
  );
  const declared = ['owner: Node', ...parameters.declared].join(', ');
  return [
    ...doc(`Watches ${call.fullName} until the owner leaves the tree, or until you stop the watch.`),
    ...parameters.docs,
    ...block(`func ${scope.member(`watch_${snakeCase(call.name)}`)}(${declared}) -> ${type}`, [
      ...within('var _args: Variant = ', parameters.args),
      `return _watch(${literal(call.fullName)}, _args, owner, ${type}.new()) as ${type}`,
    ]),
  ];
}

function valueVariable(about: string, { type, holds }: ScriptType, initial?: string): Lines {
  return [
    ...doc(holds === undefined ? about : `${holds} or null. ${about}`),
    `var value: ${type}${initial === undefined ? '' : ` = ${initial}`}`,
  ];
}
