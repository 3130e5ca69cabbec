// Parses a world's description for the generator. The input may come from another release, or be no description at all.
//
// `host/types` calls it. It follows "How the description grows" in docs/reference/description.md: it ignores
// unknown fields, and reads unknown forms as `any`.
import { InvalidInputError } from '../base/errors.ts';
import { isPromise } from '../wire/calls/feature-calls.ts';
import type { RenamedPush, ShownCall, ShownFeature, ShownForm, ShownTable } from '../wire/calls/world-description.ts';

/** The latest format that this generator understands. */
const FORMAT = 1;
/** More deeply nested values become `any`. The types that the compiler reports stop at depth 16. */
const DEPTH_MAX = 32;
const ANY: ShownForm = { kind: 'any' };
/** The client library implements these features itself. */
const OF_THE_LIBRARY: ReadonlySet<string> = new Set(['account', 'position']);

type Fields = Readonly<Record<string, unknown>>;

export interface ReadDescription {
  /** Sorted by name. */
  readonly features: ReadonlyMap<string, ShownFeature>;
  /** The features and calls that were skipped, because only a later release knows their guarantee or kind. */
  readonly unknown: readonly string[];
}

/** Throws `InvalidInputError` with the end of a sentence that begins with the source's name. */
export function readDescription(json: unknown): ReadDescription {
  const { format, features } = fieldsOf(json);
  if (typeof format === 'number' && format > FORMAT) {
    throw new InvalidInputError(
      `has format ${format}, but this release reads only format ${FORMAT}. Use the release of BlueMarble that the world runs`,
    );
  }
  if (
    format !== FORMAT ||
    !isObject(features) ||
    !Object.values(features).every((feature) => isObject(fieldsOf(feature)['calls']))
  ) {
    throw new InvalidInputError(
      "isn't the description of a world. Name a gateway, or the file that `bluemarble feature describe` writes",
    );
  }
  const unknown: string[] = [];
  const names = Object.keys(features).filter((name) => !OF_THE_LIBRARY.has(name));
  const read = names.toSorted().flatMap((name): [string, ShownFeature][] => {
    const feature = featureIn(fieldsOf(features[name]), (call) => unknown.push(`${name}.${call}`));
    if (feature === undefined) unknown.push(name);
    return feature === undefined ? [] : [[name, feature]];
  });
  return { features: new Map(read), unknown };
}

function featureIn(
  { guarantee, tables, calls, pushes, renamedPushes, layers, pose }: Fields,
  skip: (call: string) => void,
): ShownFeature | undefined {
  if (!isPromise(guarantee)) return undefined;
  const known = Object.entries(fieldsOf(calls)).flatMap(([name, given]): [string, ShownCall][] => {
    // Gateways describe `$personal`, but refuse every call of a player that begins with `$`.
    if (name.startsWith('$')) return [];
    const call = callIn(fieldsOf(given));
    if (call === undefined) skip(name);
    return call === undefined ? [] : [[name, call]];
  });
  return {
    guarantee,
    tables: eachOf(tables, (table) => tableIn(fieldsOf(table))),
    calls: Object.fromEntries(known),
    pushes: eachOf(pushes, (form) => formIn(form, 0)),
    renamedPushes: eachOf(renamedPushes, (push) => renamedIn(fieldsOf(push))),
    layers: eachOf(layers, (layer) => ({ columns: eachOf(fieldsOf(layer)['columns'], (form) => formIn(form, 0)) })),
    ...(isObject(pose) ? { pose: formIn(pose, 0) } : {}),
  };
}

function callIn({ kind, args, value, refusals, isWatchable }: Fields): ShownCall | undefined {
  if (kind !== 'command' && kind !== 'query') return undefined;
  return {
    kind,
    args: formIn(args, 0),
    value: formIn(value, 0),
    refusals: Array.isArray(refusals) ? wordsIn(refusals) : undefined,
    isWatchable: kind === 'query' && isWatchable === true,
  };
}

function tableIn({ columns, key, seen }: Fields): ShownTable {
  const table = {
    columns: eachOf(columns, (form) => formIn(form, 0)),
    key: wordsIn(key),
    indexes: [],
    unique: [],
    readBy: 'nobody',
  } as const;
  return Array.isArray(seen) ? { ...table, seen: wordsIn(seen) } : table;
}

function renamedIn({ sentAs, value }: Fields): RenamedPush {
  return { sentAs: String(sentAs), value: formIn(value, 0) };
}

function formIn(given: unknown, depth: number): ShownForm {
  if (depth > DEPTH_MAX) return ANY;
  const { kind: named, of, min, max, places, words, fields, defaults, row } = fieldsOf(given);
  // The cast makes the compiler ask for each kind of this release. Later kinds reach `default`.
  const kind = named as ShownForm['kind'];
  const inner = (form: unknown): ShownForm => formIn(form, depth + 1);
  const limits = { min: typeof min === 'number' ? min : -Infinity, max: typeof max === 'number' ? max : Infinity };
  switch (kind) {
    case 'integer':
    case 'text':
      return { kind, ...limits };
    case 'decimal':
      return typeof places === 'number' ? { kind, places, ...limits } : { kind: 'number' };
    case 'number':
    case 'flag':
    case 'nothing':
      return { kind };
    case 'word':
      return { kind, words: wordsIn(words) };
    case 'list':
      return { kind, of: inner(of), max: limits.max };
    case 'optional':
    case 'record':
      return { kind, of: inner(of) };
    case 'either':
      return Array.isArray(of) ? { kind, of: of.map(inner) } : ANY;
    case 'object':
      return {
        kind,
        fields: eachOf(fields, inner),
        defaults: fieldsOf(defaults),
        ...(typeof row === 'string' ? { row } : {}),
      };
    default:
      kind satisfies 'any';
      return ANY;
  }
}

function wordsIn(given: unknown): readonly string[] {
  return Array.isArray(given) ? [...new Set(given.filter((word) => typeof word === 'string'))] : [];
}

function eachOf<Read>(given: unknown, read: (each: unknown) => Read): Readonly<Record<string, Read>> {
  return Object.fromEntries(Object.entries(fieldsOf(given)).map(([name, each]) => [name, read(each)]));
}

function fieldsOf(given: unknown): Fields {
  return isObject(given) ? given : {};
}

function isObject(given: unknown): given is Fields {
  return typeof given === 'object' && given !== null && !Array.isArray(given);
}
