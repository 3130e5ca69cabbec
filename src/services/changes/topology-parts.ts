// Turns a topology into the parts that the log stores, and applies changed parts to a topology.
//
// `topology-log.ts` calls it. The log leaves out what differs between machines or must change without a majority:
// engines, lost members and rewinds. A log's features count only for a log that the reader doesn't know yet.
import { tileName } from '../../base/zone-tiles.ts';
import { type TopologyPart, SALTS_PART } from '../../wire/topology/topology-calls.ts';
import { parseTopology, type Topology } from '../topology/topology.ts';

type Fields = Readonly<Record<string, unknown>>;

const WORLD = 'world';
const NETWORK = 'network';
const LISTS = ['nodes', 'groups', 'regions', 'tiles', 'moves'] as const;
type List = (typeof LISTS)[number] | 'revoked' | 'realms';

/** Returns the parts in which `next` differs from `now`. Without `now`, it returns all parts. */
export function changedParts(next: Topology, now?: Topology): readonly TopologyPart[] {
  const [after, before] = [partsOf(next), now === undefined ? new Map<string, Fields>() : partsOf(now)];
  const written = [...after].filter(([key, part]) => comparable(part) !== comparable(before.get(key)));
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
  const parts = partsOf(now);
  // Keys of one list differ only in a number, so the shorter key has the lower one.
  const inOrder = changed.toSorted((a, b) => a.key.length - b.key.length || (a.key < b.key ? -1 : 1));
  for (const { key, json } of inOrder) {
    if (json === null) parts.delete(key);
    else parts.set(key, JSON.parse(json) as Fields);
  }
  const itemsOf = (list: List): readonly Fields[] =>
    [...parts].filter(([key]) => key.startsWith(`${list} `)).map(([, part]) => part);
  const lists = Object.fromEntries(LISTS.map((list) => [list, itemsOf(list)]));
  // A node that replaces another takes its place in the list.
  const places = new Map<unknown, number>(now.nodes.map(({ name }, at) => [name, at]));
  const placeOf = (node: Fields): number => places.get(node['name']) ?? places.size;
  const nodes = itemsOf('nodes').toSorted((a, b) => placeOf(a) - placeOf(b));
  // The part lacks these fields once the store has arrived, or the backup has stopped.
  const { storeWanted: _wanted, storeChange: _change, backup: _backup, timeline: _timeline, ...lasting } = now;
  // Releases before 0.3.0 can't read these lists, even if they're empty.
  const [revoked, realms] = [itemsOf('revoked'), itemsOf('realms')];
  return parseTopology({
    ...lasting,
    ...parts.get(WORLD),
    ...parts.get(SALTS_PART),
    ...parts.get(NETWORK),
    ...lists,
    nodes,
    ...(revoked.length > 0 && { revoked }),
    realms: realms.length > 0 ? realms : null,
    revision,
  });
}

function partsOf(topology: Topology): Map<string, Fields> {
  const { nodes, groups, regions, tiles = [], moves = [], retired = [], highest, drained } = topology;
  const { store, storeWanted, storeChange, revoked = [], salts, besideData, timeline, backup, backupId } = topology;
  return new Map<string, Fields>([
    [WORLD, { retired, highest, drained, store, storeWanted, storeChange, besideData, timeline, backup, backupId }],
    ...(salts === undefined ? [] : [[SALTS_PART, { salts }] as const]),
    ...(topology.network === undefined ? [] : [[NETWORK, { network: topology.network }] as const]),
    ...nodes.map((node) => [`nodes ${node.id}`, { ...node }] as const),
    ...revoked.map((each) => [`revoked ${each.name}`, { ...each }] as const),
    ...groups.map((group) => [`groups ${group.number}`, { ...group }] as const),
    ...regions.map((region) => [`regions ${region.number}`, { ...region }] as const),
    ...(topology.realms ?? []).map((realm) => [`realms ${realm.region}`, { ...realm }] as const),
    ...tiles.map((tile) => [`tiles ${tile.region} ${tileName(tile)}`, { ...tile }] as const),
    ...moves.map((move) => [`moves ${move.region} ${tileName(move)}`, { ...move }] as const),
  ]);
}

function comparable(part: Fields | undefined): string | undefined {
  if (part === undefined) return undefined;
  const { features: _features, began: _began, ...rest } = part;
  return JSON.stringify(Object.entries(rest).toSorted(([one], [other]) => (one < other ? -1 : 1)));
}
