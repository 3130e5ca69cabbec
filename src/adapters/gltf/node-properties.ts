// Reads the properties that a designer has given a node, in its `extras` or in its name.
//
// Unity exports no extras, and Blender only on request. So a name can carry them too: `Gate [type=door key=brass]`.
import { isObject } from '../../wire/json-checks.ts';
import { nodeFault } from './level-faults.ts';

export type Properties = Readonly<Record<string, string | number | boolean>>;

/** The engine gives these types a meaning. Their meshes show a space, and aren't solid. */
export const SPACE_TYPES: readonly string[] = ['spawn', 'portal', 'door', 'water'];

const IN_NAME = /\s*\[([^[\]]*=[^[\]]*)\]/g;
/** Blender cuts a long name off, also to make room for a copy's number. */
const CUT_OFF = /\[[^[\]]*=[^[\]]*$/;
const PAIR = /([^\s,;=]+)\s*=\s*([^\s,;]*)/g;
const OWN_KEYS = ['type', 'solid', 'id', 'heightmap'];
const OWN_TYPES = [...SPACE_TYPES, 'terrain', 'body'];
const SOLID: ReadonlyMap<string, boolean> = new Map([
  ...['true', '1', 'yes'].map((word) => [word, true] as const),
  ...['false', '0', 'no'].map((word) => [word, false] as const),
]);

export function withoutProperties(name: string): string {
  return name.replace(IN_NAME, '').trim();
}

/** Later `extras` replace earlier ones, and the name replaces them all. Lists and nested objects are left out. */
export function propertiesOf(name: string, extras: readonly unknown[]): Properties {
  if (CUT_OFF.test(name)) {
    throw nodeFault({ name }, 'has marks without a closing bracket. If the editor has cut its name off, shorten it.');
  }
  const written = [...name.matchAll(IN_NAME)].flatMap(([, pairs = '']) =>
    Array.from(pairs.matchAll(PAIR), ([, key = '', text = '']) => [key, valueOf(text)] as const),
  );
  const given = [...extras.filter(isObject).flatMap((each) => Object.entries(each)), ...written];
  return Object.fromEntries(
    given.flatMap(([spelled, value]) => {
      if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean') return [];
      const key = known(spelled, OWN_KEYS);
      if (key === 'solid') return [[key, solidity(name, value)]];
      return [[key, key === 'type' && typeof value === 'string' ? known(value.trim(), OWN_TYPES) : value]];
    }),
  );
}

/** Returns the type that a name begins with, as in `Spawn.001`, `door_north` or `PortalToCave`, but not `Doorway`. */
export function typeInName(name: string): string | undefined {
  const [word = ''] = /^(?:[A-Z]{2,}|[A-Za-z][a-z]*)/.exec(name) ?? [];
  return SPACE_TYPES.find((type) => type === word.toLowerCase());
}

function valueOf(text: string): string | number | boolean {
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === 'true';
  return /^-?(?:0|[1-9]\d{0,14})(?:\.\d+)?$/.test(text) ? Number(text) : text;
}

function known(word: string, words: readonly string[]): string {
  return words.find((each) => each === word.trim().toLowerCase()) ?? word;
}

/** Older versions of Blender have no flags, so they export 0 and 1. */
function solidity(name: string, value: string | number | boolean): boolean {
  const isSolid = SOLID.get(String(value).trim().toLowerCase());
  if (isSolid === undefined) throw nodeFault({ name }, `has solid: ${JSON.stringify(value)}. Write true or false.`);
  return isSolid;
}
