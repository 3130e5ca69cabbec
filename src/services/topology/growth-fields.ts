// Reads the fields that a topology gets when its world grows.
//
// `parseTopology` calls it. A topology that lacks such a field doesn't get it, so its stored text stays the same.
import { LAT_MAX, LON_HALF_TURN } from '../../base/earth.ts';
import type { NodeId } from '../../base/id.ts';
import { stated } from '../../base/stated.ts';
import { TILE_SHIFT_MAX, TILE_SHIFT_MIN } from '../../base/zone-tiles.ts';
import { ADDRESS_MAX, GATEWAY_URL } from '../../wire/clients/gateway-list.ts';
import { networkSchema } from './network.ts';
import { REPLACED_IDS_MAX } from '../../wire/topology/placement.ts';
import { LOG_NUMBER_MAX, LOGS_MAX, NODES_MAX } from '../../wire/topology/topology-calls.ts';
import { boolean, integer, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import { backupPlan } from './backup-plan.ts';
import { realmRestores } from './restore-record.ts';
import { FORGEABLE } from './salts.ts';
import { timelinePlan } from './timeline-plan.ts';
import { realmPlans, realmPlayersMax } from '../../wire/topology/realms.ts';

/** A city of 30 km needs 2,500 of the usual tiles. */
export const TILES_MAX = 100_000;
const AROUND_METRES_MAX = 300_000;
export const MOVES_MAX = 512;
/** A topology remembers the names of this many drained nodes, and forgets the oldest. */
export const DRAINED_MAX = 256;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const log = integer(1, LOG_NUMBER_MAX);
const node = integer(1, 65_535) as Schema<NodeId>;
const nodes = list(node, NODES_MAX);
const site = text(1, 32, /^[a-z0-9-]+$/, 'a-z, 0-9 and -');
const url = text(1, ADDRESS_MAX, GATEWAY_URL, 'an address such as wss://eu1.example.com');
const coordinate = integer(-(2 ** 20), 2 ** 20);
const tile = { region: log, shift: integer(TILE_SHIFT_MIN, TILE_SHIFT_MAX), x: coordinate, y: coordinate };

export const takenAround: Schema<{ readonly lat: number; readonly lon: number; readonly metres: number }> = object({
  lat: integer(-LAT_MAX, LAT_MAX),
  lon: integer(-LON_HALF_TURN, LON_HALF_TURN),
  metres: integer(1, AROUND_METRES_MAX),
});
export const takenMap: Schema<string> = text(1, 64);
const takes = object({ from: log, around: nullable(takenAround), map: nullable(takenMap) });

type Fields = Readonly<Record<string, unknown>>;
type Schemas = Readonly<Record<string, Pick<Schema<unknown>, 'parse'>>>;

const OF_WORLD: Schemas = {
  revision: count,
  highest: object({ node: count, log: count }),
  drained: list(text(1, 32), DRAINED_MAX),
  // Each name has had a node ID of its own.
  revoked: list(object({ name: text(1, 32), below: count }), 65_535),
  besideData: list(text(1, 32), 65_535),
  salts: object({ tokens: text(1, 64), staff: text(0, 64), areNumbersKnown: boolean() }),
  backup: backupPlan,
  timeline: timelinePlan,
  network: networkSchema,
  backupId: text(1, 64),
  zonesByLoad: boolean(),
  store: nodes,
  storeWanted: nodes,
  storeChange: object({ node, awaited: nodes }),
  tiles: list(object({ ...tile, log, generation: count }), TILES_MAX),
  moves: list(object({ ...tile, to: log }), MOVES_MAX),
  realms: realmPlans,
  realmRestores,
};
/** A merged realm's region names this many tables, and counts the rest in one more line. */
export const LEFT_BEHIND_MAX = 16;
const OF_LISTS: Readonly<Record<string, Schemas>> = {
  nodes: {
    site,
    url,
    playersMax: integer(1, 1_000_000),
    isGateway: boolean(),
    isCombined: boolean(),
    isDraining: boolean(),
    isGivenUp: boolean(),
    losesCertificate: boolean(),
    endsKeys: oneOf(FORGEABLE),
    handsOver: list(log, LOG_NUMBER_MAX),
    replaces: list(node, REPLACED_IDS_MAX),
  },
  groups: {
    wanted: nodes,
    admitted: nodes,
    isAdded: boolean(),
    isOpening: boolean(),
    homes: oneOf(['switching', 'on']),
    drainedPercent: integer(0, 100),
    logSuffix: text(1, 32, /^[0-9a-f]+$/, '0-9 and a-f'),
    site,
  },
  regions: {
    wanted: nodes,
    admitted: nodes,
    site,
    wantedSite: site,
    zoneOf: log,
    isMerging: boolean(),
    playersMax: realmPlayersMax,
    lastNative: count,
    isClosing: boolean(),
    leftBehind: list(text(1, 256), LEFT_BEHIND_MAX + 1),
    isSpare: boolean(),
    tooLarge: text(1, 32),
    takes,
    nonce: count,
    isByLoad: boolean(),
  },
};

type LongList = 'nodes' | 'groups' | 'regions' | 'tiles';
/** The lists that can have thousands of items, with their limits. */
export const LONG_LISTS: ReadonlyMap<LongList, number> = new Map([
  ['nodes', NODES_MAX],
  ['groups', LOGS_MAX],
  ['regions', LOGS_MAX],
  ['tiles', TILES_MAX],
]);
/** An item never changes, so `reparse.ts` needn't check it again. */
const PARSED_ITEMS = new WeakMap<object, LongList>();

export function wasParsedIn(name: LongList, item: unknown): boolean {
  return isFields(item) && PARSED_ITEMS.get(item) === name;
}

/** Gives `parse` the input without these fields, and adds them to its result. Throws `InvalidInputError`. */
export function withGrowthFields<Parsed extends object>(input: unknown, parse: (input: unknown) => Parsed): Parsed {
  if (!isFields(input)) return parse(input);
  const plain: Record<string, unknown> = without(input, OF_WORLD);
  for (const [name, schemas] of Object.entries(OF_LISTS)) {
    const items = input[name];
    if (Array.isArray(items)) plain[name] = items.map((item) => (isFields(item) ? without(item, schemas) : item));
  }
  const parsed = parse(plain);
  const lists = Object.entries(OF_LISTS).map(([name, schemas]) => {
    const given = input[name] as readonly Fields[];
    const items = (parsed as Fields)[name] as readonly Fields[];
    return [name, items.map((item, at) => ({ ...item, ...read(given[at] ?? {}, schemas, `topology.${name}[${at}]`) }))];
  });
  const whole = { ...parsed, ...Object.fromEntries(lists), ...read(input, OF_WORLD, 'topology') };
  for (const name of LONG_LISTS.keys()) for (const item of whole[name] ?? []) PARSED_ITEMS.set(item, name);
  return whole;
}

function without(fields: Fields, schemas: Schemas): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !Object.hasOwn(schemas, name)));
}

function read(fields: Fields, schemas: Schemas, path: string): Fields {
  const given = stated(fields);
  const found = Object.entries(schemas).filter(([name]) => given[name] !== undefined);
  return Object.fromEntries(found.map(([name, schema]) => [name, schema.parse(given[name], `${path}.${name}`)]));
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
