// What players may call in a world, as JSON for programs that make typed clients in other languages.
//
// Gateways serve it at `/v1/calls`, and `bluemarble feature describe` writes it into a file.
// `wire/calls/world-description.ts` has its fields. `wire/calls/described-calls.ts` has the few facts of it that a
// client of this package needs at each log-in.
import { crc32c } from '../../base/crc32c.ts';
import type { LayerDescription } from '../../base/tile-layers.ts';
import { accountCalls } from '../../wire/calls/calls.ts';
import type { PromiseKind } from '../../wire/calls/feature-calls.ts';
import { RUN } from '../../wire/clients/live-news.ts';
import { placesFor } from '../../wire/calls/parcel-arguments.ts';
import { positionCalls } from '../../wire/space/position-calls.ts';
import { type Form, formOf, isTextOfJson, type Schema } from '../../wire/schema.ts';
import { shortPushes } from '../../wire/calls/stock-pushes.ts';
import type {
  CallAnswer,
  CallAnswers,
  ShownCall,
  ShownFeature,
  ShownForm,
  ShownTable,
  WorldDescription,
} from '../../wire/calls/world-description.ts';
import { LEVEL_SPOT_FORM, spot } from '../../wire/spot.ts';
import { namedCalls } from '../../world/core/named-calls.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { Caller, Feature } from '../../world/core/feature.ts';
import { layersIn, needsLevels } from '../../world/maps/plots.ts';
import type { Topology } from '../topology/topology.ts';
import { groupCalls, refusedToPlayers } from './group-calls.ts';

/** Raised when a reader of the former format would misread this one. New fields don't raise it. */
const FORMAT = 1;
/** A world of a thousand features stays below it. */
export const DESCRIPTION_BYTES_MAX: number = 4 * 1024 * 1024;

export interface DescribedWorld {
  readonly topology: Pick<Topology, 'groups' | 'regions'>;
  readonly features: readonly Feature[];
  /** What the compiler knows of the features' code; `undefined` where nobody has asked it. */
  answers?(): CallAnswers | undefined;
}

/** A node is asked for the same world again and again. If more is known of it later, hand over another list of its features. */
const known = new WeakMap<readonly Feature[], { readonly text: string | undefined }>();

/** `undefined` for a world whose description would be too long, even without tables and without what the compiler knows. */
export function describedWorld(world: DescribedWorld): string | undefined {
  const { features } = world;
  const found = known.get(features) ?? {
    text:
      textOf(featuresOf(world, world.answers?.() ?? {}), features) ?? textOf(featuresOf(world, undefined), features),
  };
  known.set(features, found);
  return found.text;
}

function textOf(features: WorldDescription['features'], all: readonly Feature[]): string | undefined {
  const text = needsLevels(all) ? withLevelSpots(JSON.stringify(features)) : JSON.stringify(features);
  const bytes = new TextEncoder().encode(text);
  const version = crc32c(bytes).toString(16);
  const own = all.filter((each) => isOwnFeature(each) && Object.hasOwn(features, each.name)).map(({ name }) => name);
  const ownField = own.length === 0 ? '' : `,"own":${JSON.stringify(own)}`;
  const requests = namedCalls(all).flatMap(({ name, isRequest }) => (isRequest === true ? name : []));
  const requestsField = requests.length === 0 ? '' : `,"requests":${JSON.stringify(requests)}`;
  const described = `{"format":${FORMAT},"version":"${version}","features":${text}${ownField}${requestsField}}`;
  return described.length - text.length + bytes.length > DESCRIPTION_BYTES_MAX ? undefined : described;
}

/** Staff's forms and generated clients would otherwise refuse a level's `up`, and drop a way's `rise`. */
function withLevelSpots(text: string): string {
  return text.replaceAll(JSON.stringify(shownForm(formOf(spot))), JSON.stringify(LEVEL_SPOT_FORM));
}

/** Without `answers`, only calls and pushes. */
function featuresOf(
  { topology, features }: DescribedWorld,
  answers: CallAnswers | undefined,
): WorldDescription['features'] {
  const held = groupCalls(topology, features);
  const placed = new Set([...held.values()].map(({ feature }) => feature.name));
  for (const plan of [...topology.groups, ...topology.regions]) for (const name of plan.features) placed.add(name);
  const acting = features.filter(({ name, pushesUnder }) => pushesUnder !== undefined && placed.has(name));
  const shown = features.flatMap((feature): [string, ShownFeature][] => {
    const { name, promise: guarantee, shownTables, pushesUnder } = feature;
    const tables =
      answers &&
      shownTables &&
      mapped(shownTables, (table): ShownTable => ({ ...table, columns: mapped(table.columns, shownForm) }));
    const answered = answers !== undefined && Object.hasOwn(answers, name) ? answers[name] : undefined;
    const calls = callsOf(feature, { tables, answered }).filter(
      ([call]) => refusedToPlayers(held.get(`${name}.${call}`)) === undefined,
    );
    const pushes =
      pushesUnder === undefined
        ? pushesOf(
            feature,
            acting.filter((each) => each.pushesUnder === name),
          )
        : { pushes: undefined };
    const layers = layersOf(name, layersIn(features));
    const pose = feature.pose && { pose: shownForm(formOf(feature.pose)) };
    const sent = { ...pushes, ...layers, ...pose };
    if (calls.length > 0) return [[name, { guarantee, tables, calls: Object.fromEntries(calls), ...sent }]];
    // Players call nothing of it, but may get its pushes, things, tiles or poses. Its other tables stay private.
    const seen = Object.entries(tables ?? {}).filter(([, table]) => table.seen !== undefined);
    const reachesPlayers =
      placed.has(name) && seen.length + Object.keys({ ...pushes.pushes, ...layers.layers, ...pose }).length > 0;
    return reachesPlayers
      ? [[name, { guarantee, tables: tables && Object.fromEntries(seen), calls: {}, ...sent }]]
      : [];
  });
  const account = ofGateway('account', accountCalls.promise, accountCalls.account);
  const position = ofGateway('position', positionCalls.promise, positionCalls.position);
  return { account, position, ...Object.fromEntries(shown) };
}

function layersOf(feature: string, all: readonly LayerDescription[]): Pick<ShownFeature, 'layers'> {
  const own = all
    .filter(({ name, columns }) => name.startsWith(`${feature}.`) && columns.length > 0)
    .map(({ name: full, columns }) => {
      const forms = Object.fromEntries(columns.map(({ name, ...form }) => [name, form]));
      return [full.slice(feature.length + 1), { columns: forms }] as const;
    });
  return own.length === 0 ? {} : { layers: Object.fromEntries(own) };
}

/** Calls that gateways answer themselves. */
function ofGateway(
  kind: 'account' | 'position',
  guarantee: PromiseKind,
  calls: Readonly<Record<string, Described>>,
): ShownFeature {
  return { guarantee, tables: undefined, calls: mapped(calls, (call) => shownCall(kind, call)), pushes: undefined };
}

interface Described {
  readonly by?: Caller;
  readonly args: Pick<Schema<unknown>, 'form'>;
  readonly value: Pick<Schema<unknown>, 'form'>;
  readonly refusals: readonly string[];
  readonly isSurveyed?: boolean;
}
/** What is known besides of a feature's calls. */
interface Beside {
  readonly tables: ShownFeature['tables'];
  readonly answered: CallAnswers[string] | undefined;
}

function callsOf({ commands, queries }: Feature, { tables = {}, answered = {} }: Beside): [string, ShownCall][] {
  const answerTo = (call: string): CallAnswer | undefined => {
    const answer = Object.hasOwn(answered, call) ? answered[call] : undefined;
    return answer && { ...answer, value: withRows(answer.value, tables) };
  };
  const shown = (kind: ShownCall['kind'], calls: Readonly<Record<string, unknown>>): [string, ShownCall][] =>
    (Object.entries(calls) as [string, Described][]).flatMap(([name, call]) =>
      call.by === 'player' ? [[name, shownCall(kind, call, answerTo(name))]] : [],
    );
  const isWatchable = Object.hasOwn(queries, RUN);
  return [
    ...shown('command', commands),
    ...shown('query', queries).map(([name, call]): [string, ShownCall] => [name, { ...call, isWatchable }]),
  ];
}

function shownCall(
  kind: ShownCall['kind'],
  { args, value, refusals, isSurveyed = false }: Described,
  answer?: CallAnswer,
): ShownCall {
  const taken = formOf(args);
  // Players name a place, and the gateway makes a parcel of it.
  const said: Form =
    isSurveyed && taken.kind === 'object' ? { ...taken, fields: { ...taken.fields, ...placesFor(taken) } } : taken;
  const shown = { kind, args: (said.kind === 'any' ? answer?.args : undefined) ?? shownForm(said) };
  if (!isTextOfJson(value)) return { ...shown, value: shownForm(formOf(value)), refusals };
  return { ...shown, value: answer?.value ?? { kind: 'any' }, refusals: answer?.refusals };
}

/** `acting`: the features that send pushes under its name. */
function pushesOf(feature: Feature, acting: readonly Feature[]): Pick<ShownFeature, 'pushes' | 'renamedPushes'> {
  const described = [feature, ...acting].flatMap(({ pushes }) => (pushes === undefined ? [] : [pushes]));
  if (described.length === 0) return { pushes: undefined };
  const all = described
    .flatMap((pushes) => Object.entries(pushes))
    .map(([name, schema]) => ({
      name,
      value: shownForm(formOf(schema)),
      sentAs: isOwnFeature(feature) ? undefined : shortPushes[`${feature.name}.${name}`],
    }));
  const pushes = Object.fromEntries(
    all.flatMap(({ name, value, sentAs }) => (sentAs === undefined ? [[name, value]] : [])),
  );
  // A push that is sent as another feature's is described there.
  const renamed = all.flatMap(({ name, value, sentAs }) =>
    sentAs === undefined || sentAs.includes('.') ? [] : [[name, { sentAs, value }] as const],
  );
  return renamed.length === 0 ? { pushes } : { pushes, renamedPushes: Object.fromEntries(renamed) };
}

/** How a value travels between nodes is nothing to a client. */
function shownForm(form: ShownForm): ShownForm {
  switch (form.kind) {
    case 'any':
      return form.looks === undefined ? { kind: 'any' } : shownForm(form.looks);
    case 'text': {
      const { isShown: _isShown, ...rest } = form;
      return rest;
    }
    case 'list':
    case 'optional':
      return { ...form, of: shownForm(form.of) };
    case 'object':
      // A spread leaves out the defaults of a `t.object`.
      return { ...form, fields: mapped(form.fields, shownForm), ...(form.defaults && { defaults: form.defaults }) };
    case 'integer':
    case 'decimal':
    case 'number':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'record':
    case 'either':
      return form;
  }
}

/** Notes where a value has the fields of a table's rows: clients then know it by one name. */
function withRows(form: ShownForm, tables: Readonly<Record<string, ShownTable>>): ShownForm {
  switch (form.kind) {
    case 'list':
    case 'optional':
    case 'record':
      return { ...form, of: withRows(form.of, tables) };
    case 'either':
      return { ...form, of: form.of.map((each) => withRows(each, tables)) };
    case 'object': {
      const row = rowOf(form, tables);
      const fields = mapped(form.fields, (each) => withRows(each, tables));
      return { ...form, fields, ...(row === undefined ? {} : { row }) };
    }
    case 'integer':
    case 'decimal':
    case 'number':
    case 'text':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'any':
      return form;
  }
}

/** Returns the first table that a compiler can't tell from the form, and that reads no decimal as a whole number. */
function rowOf(form: ShownForm, tables: Readonly<Record<string, ShownTable>>): string | undefined {
  const alike = Object.entries(tables)
    .map(([name, { columns }]) => ({ name, row: { kind: 'object', fields: columns } as const }))
    .filter(({ row }) => typeOf(row) === typeOf(form));
  const withDecimals = [form, ...alike.map(({ row }) => row)]
    .map((each) => typeOf(each, 'decimal'))
    .filter((type) => type !== typeOf(form));
  return alike.find(({ row }) => withDecimals.every((type) => type === typeOf(row, 'decimal')))?.name;
}

function typeOf(form: ShownForm, decimalAs: 'number' | 'decimal' = 'number'): string {
  switch (form.kind) {
    case 'integer':
      return 'number';
    case 'decimal':
      return decimalAs;
    case 'word':
      return JSON.stringify(form.words.toSorted());
    case 'list':
    case 'optional':
    case 'record':
      return `${form.kind} ${typeOf(form.of, decimalAs)}`;
    case 'either':
      return `either ${form.of.map((each) => typeOf(each, decimalAs)).join(' ')}`;
    case 'object':
      return `{${Object.keys(form.fields)
        .toSorted()
        .map((name) => `${JSON.stringify(name)}:${typeOf(form.fields[name] as ShownForm, decimalAs)}`)
        .join()}}`;
    case 'number':
    case 'text':
    case 'flag':
    case 'nothing':
    case 'any':
      return form.kind;
  }
}

function mapped<From, To>(all: Readonly<Record<string, From>>, to: (each: From) => To): Readonly<Record<string, To>> {
  return Object.fromEntries(Object.entries(all).map(([name, each]) => [name, to(each)]));
}
