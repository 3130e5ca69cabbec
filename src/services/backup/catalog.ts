// Reads the contents of each timeline from its nodes' indexes: its stretches, and the moments that it can restore.
//
// The reader and retention both start here.
import { nodeId } from '../../base/id.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { realmRegionName } from '../../wire/topology/realms.ts';
import { logsOf } from '../changes/unfinished-changes.ts';
import type { Topology } from '../topology/topology.ts';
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
} from './format.ts';
import { LogReader } from './log-reader.ts';
import { AT_ONCE, keptOf } from './node-index.ts';
import { withoutRemoved } from './removed-bundles.ts';
import { type Restorable, restorable, silentAt } from './restorable.ts';
import { ridesOf, ShelfLoader } from './shelf-loader.ts';
import { byLog, type Era, erasOf, type LinkedLogs } from './stretch-links.ts';
import { firstMomentOf } from './timeline.ts';

export interface Catalog extends Restorable {
  readonly bucket: Bucket;
  readonly id: string;
  readonly world: string;
  readonly keepMs: number;
  readonly horizon: Horizon | undefined;
  readonly shelves: readonly { readonly shelf: Shelf; readonly index: NodeIndex; readonly indexed: number }[];
  readonly logs: LinkedLogs;
  readonly faults: readonly string[];
  /** A later timeline has taken over after a loss. Only realms that are cut off still upload to this one. */
  readonly isContinued: boolean;
  /** Has the logs of the earlier timelines in which silent realms stand. */
  readonly earlier: ReadonlyMap<string, LinkedLogs>;
}

/** A timeline as its own indexes describe it. */
interface Contents extends Omit<Catalog, keyof Restorable | 'isContinued' | 'earlier' | 'faults'> {
  /** The indexes list these logs, although the bucket may have lost some of their objects. */
  readonly listed: LinkedLogs;
  readonly faults: string[];
}

/** Returns the catalogs of all timelines, the oldest first. Throws `BackupError`. */
export async function readCatalogs(bucket: Bucket): Promise<readonly Catalog[]> {
  const keys = new Set(valueOf(await bucket.list(INDEX_FOLDER)).map(({ key }) => key.replace(SPARE, '')));
  const shelves = [...keys].flatMap((key) => {
    const [, timeline, node] = /^(\d+-[\da-f]+)\/([1-9]\d{0,4})$/.exec(key.slice(INDEX_FOLDER.length)) ?? [];
    return timeline === undefined ? [] : [{ bucket, timeline, node: nodeId(Number(node)) }];
  });
  const all = new Map<string, Contents>();
  for (const [id, own] of Map.groupBy(shelves, ({ timeline }) => timeline))
    all.set(id, await readContents(bucket, id, own));
  // A timeline may have only the first realm, whose logs look like those of a world without realms.
  const names = [...all.values()].flatMap(({ logs }) => [...logs.values()].map(([stretch]) => stretch?.name ?? ''));
  const hasRealms = names.some((name) => name.startsWith(realmRegionName('')));
  const [catalogs, continuedAt] = [[] as Catalog[], new Map<string, number>()];
  for (const contents of [...all.values()].toReversed()) {
    const { id, logs, faults } = contents;
    const topologies = hasRealms ? await realmTopologies(logs, damageInto(faults)) : [];
    const catalog = catalogOf(contents, { all, topologies, continuedAt: continuedAt.get(id) });
    const continued = catalog.spans.length === 0 ? [] : (topologies[0]?.timeline?.continues ?? []);
    for (const each of continued) if (each.untilMs === null) continuedAt.set(each.id, firstMomentOf(id));
    catalogs.unshift(catalog);
  }
  return catalogs;
}

function damageInto(faults: string[]): (cause: unknown) => undefined {
  return (cause) => {
    if (!isDamage(cause)) throw cause;
    faults.push(cause.message);
  };
}

async function readContents(bucket: Bucket, id: string, all: readonly Shelf[]): Promise<Contents> {
  const faults: string[] = [];
  const noteDamage = damageInto(faults);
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
  const { world = '', keepMs = 0 } = shelves.toSorted((a, b) => b.index.writtenMs - a.index.writtenMs)[0]?.index ?? {};
  return { bucket, id, world, keepMs, horizon: kept, shelves, logs, listed: byLog(stretches), faults };
}

interface Surroundings {
  readonly all: ReadonlyMap<string, Contents>;
  readonly topologies: readonly Topology[];
  readonly continuedAt: number | undefined;
}

function catalogOf({ listed, ...contents }: Contents, { all, topologies, continuedAt }: Surroundings): Catalog {
  const { id, logs, faults } = contents;
  const moments = { first: firstMomentOf(id), horizon: contents.horizon?.from ?? 0, continuedAt };
  const topologyOf = (era: Era): Topology | undefined => topologyAmong(topologies, era);
  const found = restorable(logs, moments, { topologyOf, logsIn: (other) => all.get(other)?.logs });
  // No sweep removes the newest moment, and a restore must not silently take an older one.
  if (endOf(found) !== endOf(restorable(listed, moments, { topologyOf, logsIn: (other) => all.get(other)?.listed })))
    faults.push(`Objects of the timeline ${id} are missing.`);
  const needed = [...all.values()].filter((other) => found.silences.some(({ timeline }) => timeline === other.id));
  const earlier = new Map(needed.map((other) => [other.id, other.logs]));
  return { ...contents, ...found, isContinued: continuedAt !== undefined, earlier };
}

/** Describes the newest cut. */
function endOf(found: Restorable): string {
  const newest = found.spans.at(-1)?.to ?? 0;
  return [newest, ...silentAt(found, newest).map(({ standsAt }) => standsAt)].join();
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

/**
 * Only the topology says which realm has a log. A log never changes its realm, so the newest topology usually serves
 * all eras.
 */
async function realmTopologies(
  logs: LinkedLogs,
  noteDamage: (cause: unknown) => undefined,
): Promise<readonly Topology[]> {
  const found: Topology[] = [];
  const reader = new LogReader();
  for (const [age, era] of erasOf(logs).toReversed().entries()) {
    if (topologyAmong(found, era) !== undefined) continue;
    // A sweep may be removing an older era.
    const topology = await reader.topologyIn(era).catch(age === 0 ? noteDamage : ignoreDamage);
    if (topology !== undefined) found.push(topology);
  }
  return found;
}

function topologyAmong(topologies: readonly Topology[], era: Era): Topology | undefined {
  return topologies.find((topology) => era.logs.every((log) => logsOf(topology).some(({ number }) => number === log)));
}
