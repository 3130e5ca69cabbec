// Removes the objects that no kept moment needs.
//
// The leader of the group `world` sweeps for all nodes, also for those that have left. Each step is safe to repeat.
// 1. The newest whole moment stays, however old it is. A world without one removes nothing.
//    The last moment of a silent realm stays too, for as long as any kept moment needs it, also of a later timeline.
// 2. Another timeline loses only moments that its own retention has given up too, and only once it has fallen silent.
// 3. Play for half the retention stays, whatever the clock says. So neither a jump nor a long downtime empties a bucket.
// 4. A carrier's bundle stays while any of its parcels does. Riders are swept first, so they never list a lost parcel.
import type { NodeId } from '../../base/id.ts';
import { MOMENT_EVERY_MS, momentAt, timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError, ignoreDamage, valueOf } from './backup-error.ts';
import { type Catalog, readCatalogs } from './catalog.ts';
import {
  findEither,
  type Horizon,
  horizon,
  horizonKey,
  indexKey,
  keyStart,
  type NodeIndex,
  nodeIndex,
  putBoth,
  type Shelf,
  shelfFolder,
  SPARE,
  timelineFolders,
} from './format.ts';
import { LogReader } from './log-reader.ts';
import { isSameStretch, keptOf } from './node-index.ts';
import { readBundle } from './read-bundle.ts';
import type { Silence } from './restorable.ts';
import { logKey } from './stretch-links.ts';
import { addUptime, type Period, startOfUptime } from './uptime.ts';

/** A folder does one call at a time, so a longer one would hold up this node's bundles. */
const REMOVED_AT_ONCE = 200;
/** A timeline that has stored nothing for this long has no sweeper of its own. */
const SILENT_MS = 3_600_000;

export interface Sweep {
  readonly timeline: string;
  readonly keepMs: number;
  readonly nowMs: number;
  /** This node has led for this period since its last sweep. */
  readonly led: Period;
  /** These nodes never write again, so their indexes may go too. */
  readonly retired: readonly number[];
  /** Gets the timeline's restorable moments. No single node knows them, and the sweep reads them anyway. */
  readonly found?: (spans: Catalog['spans']) => void;
}

interface Kept {
  /** The timeline keeps its moments from this one on. */
  readonly from: number;
  /** These silent realms of later timelines stand in this one. */
  readonly lent: readonly Silence[];
}

/** Throws `BackupError`. */
export async function sweep(bucket: Bucket, { timeline, keepMs, nowMs, led, retired, found }: Sweep): Promise<void> {
  const catalogs = await readCatalogs(bucket);
  const own = catalogs.find(({ id }) => id === timeline);
  const newest = own?.spans.at(-1)?.to;
  if (own === undefined || newest === undefined) return;
  found?.(own.spans);
  const related = catalogs.filter(({ world }) => world === own.world);
  const uptime = await addUptime(bucket, led, keepMs);
  const starts = new Map<Catalog, number>();
  for (const catalog of related) {
    const keptMs = Math.max(keepMs, catalog === own ? 0 : catalog.keepMs);
    // Both measures may miss time, so the later start is right too.
    const running = Math.max(startOfUptime(uptime, keptMs / 2), await startOfPlay(related, keptMs / 2));
    starts.set(catalog, Math.min(newest, momentAt(nowMs - keptMs), running));
  }
  const fromOf = (catalog: Catalog): number => starts.get(catalog) ?? 0;
  const lentBy = ({ id }: Catalog): readonly Silence[] =>
    related.flatMap(({ silences }) => silences.filter((silence) => silence.timeline === id));
  await trim(own, { from: fromOf(own), lent: [] }, retired);
  const isOver = (catalog: Catalog): boolean => endOf(catalog) < fromOf(catalog);
  // A restore learns of erasures from the ends of all timelines. So an end stays while any older moment does.
  const oldest = Math.min(...related.flatMap((each) => (isOver(each) ? [] : (each.spans[0]?.from ?? []))));
  for (const other of related) {
    if (other === own) continue;
    if (nowMs - timeOfMoment(endOf(other)) < Math.min(SILENT_MS, keepMs)) continue;
    const [last, lent] = [other.spans.at(-1)?.to, lentBy(other)];
    const isDone = isOver(other) && endOf(other) < oldest;
    const from = isDone ? endOf(other) + 1 : last && Math.min(last, fromOf(other));
    if (isDone && lent.length === 0) await removeTimeline(other);
    else if (from !== undefined && other.faults.length === 0) await trim(other, { from, lent }, []);
  }
}

/**
 * Returns a moment since which the world has run for `playedMs`, or 0 if the bucket has none. It counts the bundles of
 * the group `world`, because they follow a timer that no clock can set.
 */
async function startOfPlay(catalogs: readonly Catalog[], playedMs: number): Promise<number> {
  const stretches = catalogs.flatMap(({ logs }) => [...logs.values()].flat().filter(({ layouts }) => layouts[0]));
  let bundles = Math.ceil(playedMs / MOMENT_EVERY_MS);
  for (const stretch of stretches.toSorted((a, b) => b.last.moment - a.last.moment)) {
    const { shelf, firstBundle, lastBundle, after } = stretch;
    const wanted = lastBundle - bundles;
    bundles -= lastBundle + 1 - firstBundle;
    if (wanted < firstBundle) continue;
    const bundle = await readBundle(shelf, wanted).catch(ignoreDamage);
    const run = bundle?.runs.find((each) => isSameStretch(stretch, each));
    return run?.chunks[0]?.after.moment ?? run?.base?.moment ?? after.moment;
  }
  return 0;
}

/** Returns the last moment at which any node wrote to the timeline. */
function endOf({ shelves }: Catalog): number {
  const ends = shelves.map(({ index }) =>
    index.stretches.reduce((most, { last }) => Math.max(most, last.moment), momentAt(index.writtenMs)),
  );
  return Math.max(0, ...ends);
}

async function trim(catalog: Catalog, { from, lent }: Kept, retired: readonly number[]): Promise<void> {
  const { bucket, id, shelves, faults } = catalog;
  if (faults.length > 0) throw new BackupError('damaged', faults.join(' '));
  const kept = await horizonAt(catalog, { from: Math.max(from, catalog.horizon?.from ?? 0), lent });
  const announce = (): ReturnType<Bucket['put']> => putBoth(bucket, horizonKey(id), horizon, kept);
  // A full bucket may refuse the horizon until the removals have made room.
  const announced = await announce();
  const emptied: string[] = [];
  const firsts = new Map<number, number>();
  for (const { shelf, index, indexed } of ridersFirst(shelves)) {
    const unannounced = announced.kind === 'done' ? Infinity : Math.min(indexed, firstCarried(index, firsts));
    const first = Math.min(keptOf(kept, shelf).first, unannounced);
    firsts.set(shelf.node, first);
    const isGone = first >= index.next && retired.includes(shelf.node);
    if (isGone) emptied.push(indexKey(shelf), indexKey(shelf) + SPARE);
    await removeAll(bucket, shelfFolder(shelf), isGone ? undefined : keyStart(shelf, first));
  }
  if (announced.kind !== 'done') valueOf(await announce());
  if (emptied.length > 0) valueOf(await bucket.remove(emptied));
}

async function horizonAt(catalog: Catalog, { from, lent }: Kept): Promise<Horizon> {
  const reader = new LogReader();
  const needed = new Map<Shelf, number>();
  // The horizon may lie in a gap, just before the moments that need a silent realm's last one.
  const silent = [...catalog.silences.filter(({ timeline, to }) => timeline === undefined && from <= to), ...lent];
  for (const last of [...catalog.logs.values()].flat()) {
    const own = silent.filter(({ keys }) => keys.includes(logKey(last.log, last.shelf.node)));
    const stand = Math.min(from, ...own.flatMap((silence) => [silence.standsAt, silence.from]));
    if (last.last.moment < stand) continue;
    const path = last.from <= stand ? await reader.pathTo(last, (base) => base.moment < stand) : undefined;
    for (const { stretch, bundle } of path?.steps ?? [{ stretch: last, bundle: last.firstBundle }]) {
      needed.set(stretch.shelf, Math.min(bundle, needed.get(stretch.shelf) ?? bundle));
    }
  }
  const nodes: Horizon['nodes'][number][] = [];
  const firsts = new Map<number, number>((await unlistedRiders(catalog)).map((node) => [node, 0]));
  for (const { shelf, index, indexed } of ridersFirst(catalog.shelves)) {
    const before = keptOf(catalog.horizon, shelf);
    const oldest = Math.min(needed.get(shelf) ?? Infinity, firstCarried(index, firsts));
    // Readers need the bundles after the stored index, unless nothing of this node is left.
    const first = oldest === Infinity ? index.next : Math.min(oldest, indexed);
    firsts.set(shelf.node, Math.max(first, before.first));
    if (first <= before.first) {
      nodes.push(before);
      continue;
    }
    const { bytes } = first === index.next ? index : ((await readBundle(shelf, first).catch(ignoreDamage)) ?? before);
    nodes.push({ node: shelf.node, first, bytes });
  }
  return { from, nodes };
}

/** A new node may have begun to ride while the catalog was read. A node that has left has no index. */
async function unlistedRiders({ bucket, id: timeline, shelves }: Catalog): Promise<readonly NodeId[]> {
  const riders = new Set(shelves.flatMap(({ index }) => index.rides.map(({ rider }) => rider)));
  const found: NodeId[] = [];
  for (const node of riders.difference(new Set(shelves.map(({ shelf }) => shelf.node))))
    if (await findEither(bucket, indexKey({ bucket, timeline, node }), nodeIndex)) found.push(node);
  return found;
}

function ridersFirst(shelves: Catalog['shelves']): Catalog['shelves'] {
  return shelves.toSorted((a, b) => b.shelf.node - a.shelf.node);
}

/** Returns a carrier's first bundle with a parcel that stays. `firsts` has each rider's first kept bundle. */
function firstCarried({ rides }: NodeIndex, firsts: ReadonlyMap<number, number>): number {
  return rides.reduce((least, { rider, first, end, at }) => {
    const kept = Math.max(first, firsts.get(rider) ?? Infinity);
    return kept < end ? Math.min(least, at + kept - first) : least;
  }, Infinity);
}

/** The indexes go last, so that the next sweep finds the rest of an interrupted one. */
async function removeTimeline(catalog: Catalog): Promise<void> {
  const { bucket, id } = catalog;
  const nothing = await horizonAt(catalog, { from: endOf(catalog) + 1, lent: [] });
  await putBoth(bucket, horizonKey(id), horizon, nothing);
  for (const folder of timelineFolders(id)) await removeAll(bucket, folder);
}

/** Removes a folder's objects, or only those whose keys come before `end`. */
async function removeAll(bucket: Bucket, folder: string, end?: string): Promise<void> {
  for (let after = ''; ;) {
    const page = valueOf(await bucket.list(folder, { after, countMax: REMOVED_AT_ONCE }));
    const keys = page.map(({ key }) => key).filter((key) => end === undefined || key < end);
    if (keys.length > 0) valueOf(await bucket.remove(keys));
    if (keys.length < REMOVED_AT_ONCE) return;
    after = keys.at(-1) ?? after;
  }
}
