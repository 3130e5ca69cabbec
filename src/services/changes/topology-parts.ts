// Turns a topology into the parts that the log stores, and applies changed parts to a topology.
//
// `topology-log.ts` calls it. The log leaves out what differs between machines or must change without a majority:
// engines, lost members and rewinds. Only the restore of a realm brings its loss along.
// A log's features count only for a log that the reader doesn't know yet.
import { tileName } from '../../base/zone-tiles.ts';
import { type TopologyPart, SALTS_PART } from '../../wire/topology/topology-calls.ts';
import type { Topology } from '../topology/topology.ts';
import { crc32c } from '../../base/crc32c.ts';
import { isFields } from '../topology/growth-fields.ts';
import { FIRST_MACHINES_MAX } from '../topology/network.ts';
import { withLossOfRestores } from '../topology/realm-restores.ts';
import { reparseTopology } from '../topology/reparse.ts';

type Fields = Readonly<Record<string, unknown>>;

const WORLD = 'world';
const NETWORK = 'network';
const LISTS = ['groups', 'regions', 'tiles', 'moves'] as const;
type List = (typeof LISTS)[number] | 'nodes' | 'revoked' | 'realms' | 'machines';
/** A key has 64 characters at most, so a checksum stands for the rest of a host. */
const KEY_HOST_MAX = 40;

type Part = readonly [string, Fields];

interface KeyedList {
  readonly items: readonly Fields[];
  readonly parts: (list: string) => readonly Part[];
}

/** Returns the parts in which `next` differs from `now`. Without `now`, it returns all parts. */
export function changedParts(next: Topology, now?: Topology): readonly TopologyPart[] {
  const [after, before] = [partsOf(next), now === undefined ? new Map<string, Fields>() : partsOf(now)];
  const written = [...after].filter(
    ([key, part]) => part !== before.get(key) && comparable(part) !== comparable(before.get(key)),
  );
  const removed = [...before.keys()].filter((key) => !after.has(key));
  return [
    ...written.map(([key, part]) => ({ key, json: JSON.stringify(part) })),
    ...removed.map((key) => ({ key, json: null })),
  ];
}

/** Returns the parts of a whole topology, and removes each part of `now` that it lacks. */
export function withOthersRemoved(whole: readonly TopologyPart[], now: Topology): readonly TopologyPart[] {
  const keys = new Set(whole.map(({ key }) => key));
  return [...whole, ...[...partsOf(now).keys()].filter((key) => !keys.has(key)).map((key) => ({ key, json: null }))];
}

/** Known nodes and logs keep their order, and new ones follow by number. Throws `InvalidInputError` or `SyntaxError`. */
export function withParts(now: Topology, changed: readonly TopologyPart[], revision: number): Topology {
  // Keys of one list differ only in a number, so the shorter key has the lower one.
  const inOrder = changed.toSorted((a, b) => a.key.length - b.key.length || (a.key < b.key ? -1 : 1));
  const byList = Map.groupBy(inOrder, ({ key }) => key.slice(0, Math.max(0, key.indexOf(' '))));
  const singles = withChanges(singlePartsOf(now), byList.get(''));
  const known = listsOf(now);
  const itemsOf = (list: List): readonly Fields[] =>
    byList.has(list) ? [...withChanges(known[list].parts(list), byList.get(list)).values()] : known[list].items;
  const lists = Object.fromEntries(LISTS.map((list) => [list, itemsOf(list)]));
  // The part lacks these fields once the store has arrived, the backup has stopped, or the realms are back.
  const { storeWanted: _wanted, storeChange: _change, backup: _backup, timeline: _timeline, ...rest } = now;
  const { realmRestores: _restores, ...lasting } = rest;
  // A stored topology leaves empty lists out.
  const [revoked, realms] = [itemsOf('revoked'), itemsOf('realms')];
  const next = reparseTopology({
    ...lasting,
    ...singles.get(WORLD),
    ...singles.get(SALTS_PART),
    ...withMachines(singles.get(NETWORK), itemsOf('machines')),
    ...lists,
    nodes: byList.has('nodes') ? inFormerOrder(itemsOf('nodes'), now) : now.nodes,
    ...(revoked.length > 0 && { revoked }),
    realms: realms.length > 0 ? realms : null,
    revision,
  });
  return withLossOfRestores(next);
}

function withChanges(known: readonly Part[], changed: readonly TopologyPart[] = []): ReadonlyMap<string, Fields> {
  const parts = new Map(known);
  for (const { key, json } of changed) {
    if (json === null) parts.delete(key);
    else parts.set(key, JSON.parse(json) as Fields);
  }
  return parts;
}

/** A node that replaces another takes its place in the list. */
function inFormerOrder(nodes: readonly Fields[], now: Topology): readonly Fields[] {
  const places = new Map<unknown, number>(now.nodes.map(({ name }, at) => [name, at]));
  const placeOf = (node: Fields): number => places.get(node['name']) ?? places.size;
  return nodes.toSorted((a, b) => placeOf(a) - placeOf(b));
}

function withMachines(part: Fields | undefined, further: readonly Fields[]): Fields | undefined {
  const network = part?.['network'];
  return isFields(network) ? { network: { ...network, machines: [network['machines'], further].flat() } } : part;
}

function partsOf(topology: Topology): ReadonlyMap<string, Fields> {
  const items = Object.entries(listsOf(topology)).flatMap(([list, { parts }]) => parts(list));
  return new Map([...singlePartsOf(topology), ...items]);
}

function singlePartsOf(topology: Topology): readonly Part[] {
  const { retired = [], highest, drained, network, zonesByLoad, realmRestores } = topology;
  const { store, storeWanted, storeChange, salts, besideData, timeline, backup, backupId } = topology;
  const machines = network?.machines.slice(0, FIRST_MACHINES_MAX);
  return [
    [
      WORLD,
      {
        retired,
        highest,
        drained,
        store,
        storeWanted,
        storeChange,
        besideData,
        timeline,
        backup,
        backupId,
        zonesByLoad,
        realmRestores,
      },
    ],
    ...(salts === undefined ? [] : [[SALTS_PART, { salts }] as const]),
    ...(network === undefined ? [] : [[NETWORK, { network: { ...network, machines } }] as const]),
  ];
}

function listsOf(topology: Topology): Readonly<Record<List, KeyedList>> {
  return {
    nodes: keyed(topology.nodes, ({ id }) => id),
    revoked: keyed(topology.revoked, ({ name }) => name),
    groups: keyed(topology.groups, ({ number }) => number),
    regions: keyed(topology.regions, ({ number }) => number),
    realms: keyed(topology.realms, ({ region }) => region),
    tiles: keyed(topology.tiles, (tile) => `${tile.region} ${tileName(tile)}`),
    moves: keyed(topology.moves, (move) => `${move.region} ${tileName(move)}`),
    machines: keyed(
      topology.network?.machines.slice(FIRST_MACHINES_MAX),
      ({ host }) => `${host.slice(0, KEY_HOST_MAX)} ${crc32c(new TextEncoder().encode(host))}`,
    ),
  };
}

function keyed<Item extends object>(
  given: readonly Item[] | undefined,
  keyOf: (item: Item) => string | number,
): KeyedList {
  const items = (given ?? []) as readonly (Item & Fields)[];
  return { items, parts: (list) => items.map((item) => [`${list} ${keyOf(item)}`, item]) };
}

function comparable(part: Fields | undefined): string | undefined {
  if (part === undefined) return undefined;
  const { features: _features, began: _began, ...rest } = part;
  return JSON.stringify(Object.entries(rest).toSorted(([one], [other]) => (one < other ? -1 : 1)));
}
