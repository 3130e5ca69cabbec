// Reads a continuous backup: its timelines, the whole world at a moment, or one log before an entry.
//
// It needs only the bucket, and writes nothing. Every function throws `BackupError`, and never falls back to an
// older moment by itself. Only a time within the last rest gives the moment at which that rest began.
import type { NodeId } from '../../base/id.ts';
import { DATE_MS_MAX, momentAt, momentOfEntry, timeOfMoment } from '../../base/moment.ts';
import { majority } from '../../base/quorum.ts';
import type { Entry } from '../../protocols/state-machine.ts';
import type { Bucket } from '../../runtime/ports.ts';
import type { StoredState } from '../../runtime/stored-log.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { Topology } from '../topology/topology.ts';
import { BackupError, EmptyBackup, UnbegunBackup } from './backup-error.ts';
import { type Catalog, readCatalogs } from './catalog.ts';
import { LogReader, type ReadLog, topologyOf } from './log-reader.ts';
import { lostEnd } from './lost-end.ts';
import { hasMoment, type Spans } from './moment-spans.ts';
import { keptOf } from './node-index.ts';
import { endOfRest, findNote } from './rest-note.ts';
import { type Silence, silentAt } from './restorable.ts';
import { type LinkedStretch, logKey, spanOf, termAt } from './stretch-links.ts';
import { firstMomentOf } from './timeline.ts';

const LIST_HELP = '`bluemarble backup --list` shows the times that can be restored.';
const UNBEGUN =
  'The bucket has uploads, but no moment that can be restored. A new backup needs every log and realm once.';

/** A timeline is one history of a world. */
export interface Timeline {
  readonly id: string;
  readonly world: string;
  readonly keepMs: number;
  /** The size of its entries and bases, before compression. */
  readonly bytes: number;
  /** These moments can be restored. Gaps lie between the spans. */
  readonly spans: Spans;
  /** Within the spans, these realms stand at earlier moments. */
  readonly silences: readonly Silence[];
  /** The world played on until this moment, but some log ends with the last span. It's absent without such a gap. */
  readonly gapUntil?: number;
  /** The world began to rest at its newest moment, which stands for all times up to this one. */
  readonly restsUntil?: number;
  /** Each sentence names a damaged object that may hide further moments. */
  readonly faults: readonly string[];
}

/** The whole world at one moment, with each silent realm at its own last one. Its snapshots have the bytes of checkpoints. */
export interface WorldCut {
  readonly timeline: string;
  readonly moment: number;
  /** The bucket lacks these realms at the moment. Logs of different realms may then disagree, as after a loss. */
  readonly silent: readonly { readonly realm: string; readonly atMs: number }[];
  /** Returns the time at which the cut has a group, region or zone, in Unix ms. A realm's logs share one. */
  momentOf(log: number): number;
  /** Returns the timeline that has a log at that time. A realm that was down at this one's start is in an earlier one. */
  timelineOf(log: number): string;
  /** The topology's log gives its nodes and logs. The node that shipped it gives the rest, such as features. */
  readonly topology: Topology;
  /** Fetches a group, region or zone by its number. */
  read(log: number): Promise<StoredState>;
  /** Fetches at least half of the store's copies. The map is empty if the world has no store. */
  readStore(): Promise<ReadonlyMap<NodeId, StoredState>>;
}

export interface WantedCut {
  /** The default is the newest moment. */
  readonly atMs?: number | undefined;
  /** If several timelines have the time, this one wins. Otherwise the one that ends last does. */
  readonly timeline?: string | undefined;
}

export interface WantedEntry extends Pick<WantedCut, 'timeline'> {
  readonly log: string;
  readonly index: number;
  readonly term?: number | undefined;
  /** Each copy of the store numbers its own entries, so this names the copy. */
  readonly node?: number | undefined;
}

export interface FoundEntry {
  readonly timeline: string;
  /** The highest marker before the entry. */
  readonly moment: number;
  readonly before: StoredState;
  readonly entry: Entry;
}

/** Returns the timelines, the oldest first. It fetches only indexes, and the last minute's bundles. */
export async function listBackup(bucket: Bucket): Promise<readonly Timeline[]> {
  const timelines = (await readCatalogs(bucket)).map(async (catalog) => {
    const { id, world, keepMs, spans, silences, faults, shelves, horizon } = catalog;
    const bytes = shelves.reduce(
      (sum, { shelf, index }) => sum + Math.max(0, index.bytes - keptOf(horizon, shelf).bytes),
      0,
    );
    const note = await findNote(bucket, id);
    const gapUntil = catalog.isContinued ? undefined : await lostEnd(catalog, note?.bundleMs);
    const restsUntil = gapUntil === undefined ? endOfRest(note, spans.at(-1)?.to) : undefined;
    return {
      id,
      world,
      keepMs,
      bytes,
      spans,
      silences,
      faults,
      ...(gapUntil && { gapUntil }),
      ...(restsUntil && { restsUntil }),
    };
  });
  return Promise.all(timelines);
}

/** Returns a warning if the world has played on after the newest moment that can be restored. */
export function lostPlay(timelines: readonly Timeline[]): string | undefined {
  const newest = Math.max(0, ...timelines.map(({ spans }) => spans.at(-1)?.to ?? 0));
  const played = Math.max(0, ...timelines.map(({ gapUntil = 0 }) => gapUntil));
  if (played <= newest) return undefined;
  return `The backup ends with a gap. The world ran at least until ${shown(played)}, but no play after ${shown(newest)} can be restored.`;
}

/** Returns a warning for each realm that is silent at the newest moment. */
export function lostRealms(timelines: readonly Timeline[]): readonly string[] {
  const newest = Math.max(0, ...timelines.map(({ spans }) => spans.at(-1)?.to ?? 0));
  const silent = timelines
    .flatMap((timeline) => silentAt(timeline, newest))
    .filter(({ standsAt }) => standsAt < newest);
  return silent.map(({ realm, standsAt }) => `The backup has nothing of the realm ${realm} after ${shown(standsAt)}.`);
}

/** Finds the world at a time. Damage in a log shows only when that log is read. */
export async function findCut(bucket: Bucket, { atMs, timeline }: WantedCut = {}): Promise<WorldCut> {
  const catalogs = ranked(await readCatalogs(bucket), timeline);
  const moment = atMs === undefined ? newestMoment(catalogs) : Math.floor(atMs / timeOfMoment(1));
  const catalog = catalogs.find((each) => hasMoment(each.spans, moment));
  if (catalog !== undefined) return cutAt(catalog, moment, new LogReader());
  for (const each of catalogs) {
    const newest = each.spans.at(-1)?.to ?? Infinity;
    const isReplaced = each.id !== timeline && catalogs.some(({ id }) => id > each.id && firstMomentOf(id) <= moment);
    if (newest > moment || isReplaced || each.faults.length > 0) continue;
    const note = await findNote(bucket, each.id);
    const isResting = moment <= (endOfRest(note, newest) ?? 0) && (await lostEnd(each, note?.bundleMs)) === undefined;
    if (isResting) return cutAt(each, newest, new LogReader());
  }
  throw absence(catalogs, moment);
}

async function cutAt(catalog: Catalog, moment: number, reader: LogReader): Promise<WorldCut> {
  const silent = silentAt(catalog, moment);
  const silenceOf = (key: string): Silence | undefined => silent.find(({ keys }) => keys.includes(key));
  const standOf = (key: string): number => silenceOf(key)?.standsAt ?? moment;
  const timelineOf = (key: string): string => silenceOf(key)?.timeline ?? catalog.id;
  const serving = (key: string): LinkedStretch | undefined =>
    (catalog.earlier.get(timelineOf(key)) ?? catalog.logs)
      .get(key)
      ?.find((each) => hasMoment([spanOf(each)], standOf(key)));
  const read = (stretch: LinkedStretch | undefined): Promise<ReadLog> =>
    readAt(reader, stretch, stretch ? standOf(logKey(stretch.log, stretch.shelf.node)) : moment);
  const world = await read([...catalog.logs.keys()].map(serving).find((each) => each?.layouts[0] !== undefined));
  const { layout, next } = world;
  // A cut between two markers would keep play from after its time. So the cut moves to a marker, if possible the earlier.
  const isBetween = momentAt(timeOfMoment(moment)) < moment && next !== undefined && momentOfEntry(next) !== moment;
  const marked = isBetween ? [moment - 1, moment + 1].find((each) => hasMoment(catalog.spans, each)) : undefined;
  if (marked !== undefined && moment !== catalog.spans.at(-1)?.to) return cutAt(catalog, marked, reader);
  if (layout === undefined) throw new BackupError('damaged', `The backup lacks the topology of ${shown(moment)}.`);
  return {
    timeline: catalog.id,
    moment,
    silent: silent.map(({ realm, standsAt }) => ({ realm, atMs: timeOfMoment(standsAt) })),
    momentOf: (log) => timeOfMoment(standOf(logKey(log))),
    timelineOf: (log) => timelineOf(logKey(log)),
    topology: topologyOf(layout),
    async read(log) {
      const stretch = serving(logKey(log));
      const isUnborn = stretch === undefined && silenceOf(logKey(log)) !== undefined;
      return isUnborn ? { snapshot: undefined, entries: [] } : (await read(stretch)).state;
    },
    async readStore() {
      const stretches = layout.store.flatMap((node) => serving(logKey(STORE, node)) ?? []);
      const copies = new Map<NodeId, StoredState>();
      let spare = stretches.length - majority(layout.store.length);
      for (const stretch of stretches) {
        try {
          copies.set(stretch.shelf.node, (await read(stretch)).state);
        } catch (cause) {
          if (!(cause instanceof BackupError) || cause.kind === 'away' || --spare < 0) throw cause;
        }
      }
      return copies;
    },
  };
}

/** Reads a log up to the marker of a moment. */
export async function readAt(reader: LogReader, stretch: LinkedStretch | undefined, moment: number): Promise<ReadLog> {
  const path = stretch && (await reader.pathTo(stretch, (base) => base.moment < moment));
  const found = path && (await reader.read(path, (entry) => momentOfEntry(entry) >= moment));
  if (found?.next !== undefined) return found;
  throw new BackupError('absent', `The backup lacks ${stretch?.name ?? 'that log'} at ${shown(moment)}. ${LIST_HELP}`);
}

/** Finds a committed entry, and its log's state just before it. */
export async function findEntry(bucket: Bucket, wanted: WantedEntry): Promise<FoundEntry> {
  const { log, index, term, node, timeline } = wanted;
  const reader = new LogReader();
  for (const { id, logs, faults } of ranked(await readCatalogs(bucket), timeline)) {
    const begun = [...logs.values()]
      .flat()
      .filter(
        (each) => each.name === log && each.after.index < index && (each.log !== STORE || each.shelf.node === node),
      );
    for (const stretch of begun.toReversed()) {
      if (index > stretch.last.index || (term !== undefined && termAt(stretch, index) !== term)) continue;
      const path = await reader.pathTo(stretch, (base) => base.index < index);
      const found = path && (await reader.read(path, (entry) => entry.index === index));
      if (found?.next) return { timeline: id, moment: found.moment, before: found.state, entry: found.next };
    }
    if (faults.length > 0) throw new BackupError('damaged', faults.join(' '));
    // Another timeline would have a different entry under this number.
    if (term === undefined && begun.length > 0) break;
  }
  const why = 'It may be outside the retention, in a gap, or only a few seconds old.';
  throw new BackupError('absent', `The backup lacks entry ${index} of ${log}. ${why}`);
}

/**
 * Returns a group's or region's newest state in a timeline, even beyond the last whole moment. It's `undefined` if the
 * timeline has none. The timeline's `faults` may hide a newer one.
 */
export async function readNewest(bucket: Bucket, timeline: string, log: number): Promise<StoredState | undefined> {
  const catalog = (await readCatalogs(bucket)).find(({ id }) => id === timeline);
  const stretch = catalog?.logs.get(logKey(log))?.findLast(({ from }) => from < Infinity);
  const reader = new LogReader();
  const path = stretch && (await reader.pathTo(stretch, () => true));
  return path && (await reader.read(path, () => false)).state;
}

function ranked(catalogs: readonly Catalog[], preferred: string | undefined): readonly Catalog[] {
  const rankOf = ({ id, spans }: Catalog): number => (id === preferred ? Infinity : (spans.at(-1)?.to ?? 0));
  return catalogs.toReversed().toSorted((a, b) => rankOf(b) - rankOf(a));
}

function newestMoment(catalogs: readonly Catalog[]): number {
  const best = catalogs.find(({ spans }) => spans.length > 0);
  const moment = best?.spans.at(-1)?.to;
  if (best === undefined || moment === undefined) throw absence(catalogs, 0);
  const isNeeded = (id: string): boolean => silentAt(best, moment).some(({ timeline }) => timeline === id);
  const faults = catalogs.flatMap(({ id, faults: own }) => (id >= best.id || isNeeded(id) ? own : []));
  if (faults.length === 0) return moment;
  const help = `Newer moments may be lost. To accept that, add \`--at ${shown(moment)}\`.`;
  throw new BackupError('damaged', `${faults.join(' ')} ${help}`);
}

function absence(catalogs: readonly Catalog[], moment: number): BackupError {
  const faults = catalogs.flatMap((each) => each.faults);
  const spans = catalogs.flatMap((each) => each.spans);
  const before = spans.reduce((best, { to }) => (to < moment ? Math.max(best, to) : best), 0);
  const after = spans.reduce((best, { from }) => (from > moment ? Math.min(best, from) : best), Infinity);
  const refuse = (text: string, Fault = BackupError): BackupError =>
    new Fault(faults.length > 0 ? 'damaged' : 'absent', [text, ...faults].join(' '));
  if (spans.length === 0 && catalogs.some(({ logs }) => logs.size > 0)) return refuse(UNBEGUN, UnbegunBackup);
  if (spans.length === 0)
    return refuse('The bucket has no moment that can be restored. Check its address.', EmptyBackup);
  if (before === 0) return refuse(`That time is outside the retention. The backup begins at ${shown(after)}.`);
  if (after === Infinity) return refuse(`That time is too new. The backup ends at ${shown(before)}.`);
  return refuse(`The backup has a gap at that time. The nearest times are ${shown(before)} and ${shown(after)}.`);
}

function shown(moment: number): string {
  // oxlint-disable-next-line no-restricted-globals -- This formats a given time, and reads no clock.
  return new Date(Math.min(timeOfMoment(moment), DATE_MS_MAX)).toISOString().replace('.000', '');
}
