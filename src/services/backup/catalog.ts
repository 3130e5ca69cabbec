// Works out which moments a timeline can restore, from its nodes' indexes alone.
//
// The reader and retention both start here. A stretch serves the moments after its first base. It also serves earlier
// ones if it continues another stretch, or begins with its log's first entry.
import { type NodeId, nodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { ignoreDamage, isDamage, valueOf } from './backup-error.ts';
import { fetchAhead } from './fetch-ahead.ts';
import {
  findEither,
  type Horizon,
  horizon,
  horizonKey,
  INDEX_FOLDER,
  type NodeIndex,
  type Shelf,
  SPARE,
  type Stretch,
} from './format.ts';
import { AT_ONCE, keptOf } from './node-index.ts';
import { type KeptStretch, withoutRemoved } from './removed-bundles.ts';
import { ridesOf, ShelfLoader } from './shelf-loader.ts';
import { firstMomentOf } from './timeline.ts';

/** A span includes both of its moments. */
export interface MomentSpan {
  readonly from: number;
  readonly to: number;
}

export interface LinkedStretch extends KeptStretch {
  /** This stretch continues that one without a gap. */
  readonly former: LinkedStretch | undefined;
  /** The stretch begins with its log's first entry, so it needs no base. */
  readonly isFromStart: boolean;
  /** The stretch serves the moments from this one to that of its last entry. It's infinite if it serves none. */
  readonly from: number;
}

export interface Catalog {
  readonly bucket: Bucket;
  readonly id: string;
  readonly world: string;
  readonly keepMs: number;
  readonly horizon: Horizon | undefined;
  readonly shelves: readonly { readonly shelf: Shelf; readonly index: NodeIndex; readonly indexed: number }[];
  /** Lists each log's stretches by `logKey`. The one that ends first comes first. */
  readonly logs: ReadonlyMap<string, readonly LinkedStretch[]>;
  readonly spans: readonly MomentSpan[];
  readonly faults: readonly string[];
}

/** Each copy of the store counts as a log of its own. */
export function logKey(log: number, node?: NodeId): string {
  return log === STORE ? `${log} ${node}` : String(log);
}

/** Returns the catalogs of all timelines, the oldest first. Throws `BackupError`. */
export async function readCatalogs(bucket: Bucket): Promise<readonly Catalog[]> {
  const keys = new Set(valueOf(await bucket.list(INDEX_FOLDER)).map(({ key }) => key.replace(SPARE, '')));
  const shelves = [...keys].flatMap((key) => {
    const [, timeline, node] = /^(\d+-[\da-f]+)\/([1-9]\d{0,4})$/.exec(key.slice(INDEX_FOLDER.length)) ?? [];
    return timeline === undefined ? [] : [{ bucket, timeline, node: nodeId(Number(node)) }];
  });
  const catalogs: Catalog[] = [];
  for (const [id, own] of Map.groupBy(shelves, ({ timeline }) => timeline)) {
    catalogs.push(await readCatalog(bucket, id, own));
  }
  return catalogs;
}

async function readCatalog(bucket: Bucket, id: string, all: readonly Shelf[]): Promise<Catalog> {
  const faults: string[] = [];
  const noteDamage = (cause: unknown): undefined => {
    if (!isDamage(cause)) throw cause;
    faults.push(cause.message);
  };
  const kept = await findEither(bucket, horizonKey(id), horizon).catch(noteDamage);
  const shelves = await loadShelves(all, new ShelfLoader(kept), noteDamage, faults);
  const stretches = shelves.flatMap(({ shelf, index }) => {
    const firstKept = keptOf(kept, shelf).first;
    return index.stretches
      .filter(({ base, firstBundle }) => (base?.bundle ?? firstBundle) >= firstKept)
      .map((stretch) => ({ ...stretch, shelf, firstKept }));
  });
  const left = [...Map.groupBy(stretches, ({ shelf }) => shelf)].map(([shelf, own]) => withoutRemoved(shelf, own));
  const logs = byLog((await Promise.all(left)).flat());
  const first = Math.max(firstMomentOf(id), kept?.from ?? 0);
  const spans = spansOf(logs, first);
  // No sweep removes the newest moment, and a restore must not silently take an older one.
  if (spans.at(-1)?.to !== spansOf(byLog(stretches), first).at(-1)?.to)
    faults.push(`Objects of the timeline ${id} are missing.`);
  const { world = '', keepMs = 0 } = shelves.toSorted((a, b) => b.index.writtenMs - a.index.writtenMs)[0]?.index ?? {};
  return { bucket, id, world, keepMs, horizon: kept, shelves, logs, spans, faults };
}

async function loadShelves(
  all: readonly Shelf[],
  loader: ShelfLoader,
  noteDamage: (cause: unknown) => undefined,
  faults: string[],
): Promise<Catalog['shelves']> {
  await withEach(all, (shelf) => loader.begin(shelf).catch(ignoreDamage));
  const loaded = await withEach(all, async (shelf) => {
    const { index, indexed = 0, fault } = (await loader.load(shelf).catch(noteDamage)) ?? {};
    if (fault !== undefined) faults.push(fault);
    return index ? [{ shelf, index, indexed }] : [];
  }).then((found) => found.flat());
  return loaded.map(({ shelf, ...rest }) => {
    const away = loaded.flatMap((carrier) => ridesOf(shelf.node, carrier.shelf.node, carrier.index));
    return { ...rest, shelf: { ...shelf, away } };
  });
}

async function withEach<Value>(all: readonly Shelf[], fetch: (shelf: Shelf) => Promise<Value>): Promise<Value[]> {
  const values: Value[] = [];
  for await (const value of fetchAhead(all, { countMax: AT_ONCE }, fetch)) values.push(value);
  return values;
}

function byLog(stretches: readonly KeptStretch[]): Catalog['logs'] {
  const groups = Map.groupBy(stretches, ({ log, shelf }) => logKey(log, shelf.node));
  return new Map([...groups].map(([key, own]) => [key, linked(own)]));
}

function linked(stretches: readonly KeptStretch[]): LinkedStretch[] {
  const done: LinkedStretch[] = [];
  for (const stretch of stretches.toSorted((a, b) => a.last.timeMs - b.last.timeMs || a.last.index - b.last.index)) {
    const { log, after, firstBase, isShortened } = stretch;
    // An emptied disk starts a log again, and says nothing about the time before. A new copy of the store is blank.
    const isFromStart =
      !isShortened &&
      log !== STORE &&
      after.index === 0 &&
      stretches.every((other) => other.after.timeMs >= after.timeMs);
    const former = done.findLast((other) => !isShortened && other.from < Infinity && continues(stretch, other));
    const from = isFromStart ? 0 : 1 + Math.min(firstBase?.moment ?? Infinity, former?.last.moment ?? Infinity);
    done.push({ ...stretch, former, isFromStart, from });
  }
  return done;
}

/** A term and an index identify an entry. The time tells the histories of a restored region or a new copy apart. */
function continues(stretch: Stretch, { last }: Stretch): boolean {
  if (last.index > stretch.last.index || last.timeMs < stretch.after.timeMs) return false;
  return termAt(stretch, last.index) === last.term;
}

/** Returns `undefined` for an entry before the stretch. */
export function termAt({ terms }: Stretch, index: number): number | undefined {
  return terms.findLast(({ first }) => first <= index)?.term;
}

function spansOf(logs: Catalog['logs'], first: number): readonly MomentSpan[] {
  const spanOf = ({ from, last }: LinkedStretch): MomentSpan => ({ from: Math.max(first, from), to: last.moment });
  const served = new Map([...logs].map(([key, own]) => [key, coveredBy(1, own.map(spanOf))]));
  const servedOf = (log: number, node?: NodeId): readonly MomentSpan[] => served.get(logKey(log, node)) ?? [];
  const whole = [...logs.values()].flat().flatMap((stretch) =>
    stretch.layouts.flatMap(({ from, logs: needed, store }, at) => {
      const lasts = { from, to: (stretch.layouts[at + 1]?.from ?? stretch.last.moment + 1) - 1 };
      const copies = store.flatMap((node) => servedOf(STORE, node));
      const conditions = [[lasts], [spanOf(stretch)], ...needed.map((log) => servedOf(log))];
      if (store.length > 0) conditions.push(coveredBy(majority(store.length), copies));
      return coveredBy(conditions.length, conditions.flat());
    }),
  );
  return coveredBy(1, whole);
}

/** Returns the moments that lie in at least `count` of these spans. */
function coveredBy(count: number, spans: readonly MomentSpan[]): readonly MomentSpan[] {
  const steps = new Map<number, number>();
  for (const { from, to } of spans) {
    if (from > to) continue;
    steps.set(from, (steps.get(from) ?? 0) + 1).set(to + 1, (steps.get(to + 1) ?? 0) - 1);
  }
  const covered: MomentSpan[] = [];
  let [depth, from] = [0, 0];
  for (const [moment, step] of [...steps].toSorted(([a], [b]) => a - b)) {
    if (depth < count) from = moment;
    else if (depth + step < count) covered.push({ from, to: moment - 1 });
    depth += step;
  }
  return covered;
}
