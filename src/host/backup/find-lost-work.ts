// Reads from a continuous backup which outside work a restore has taken back.
//
// `lost-work-file.ts` calls it. It replays the logs with effects or sagas, from the restored moment to the end of each
// timeline that began before the restore. Those logs apply entries as they did then, and call nothing outside.
import { makeTempFolder } from '../../adapters/node/files/drill-files.ts';
import { removeFolder } from '../../adapters/node/files/process-files.ts';
import { endsWithin } from '../../adapters/node/processes/time-limit.ts';
import { CorruptionError, ForeignDataError, InvalidInputError } from '../../base/errors.ts';
import { timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import { findCut, listBackup, type Timeline } from '../../services/backup/reader.ts';
import { firstMomentOf } from '../../services/backup/timeline.ts';
import { ignoreHole, laterStates } from '../../services/restore/later-states.ts';
import { LostWorkCollector, type LostWorkList, withoutPlayers } from '../../services/restore/lost-work.ts';
import type { PastRules } from '../../services/restore/past-log.ts';
import { replayWork } from '../../services/restore/replay-work.ts';
import { homeIn } from '../../services/topology/surroundings.ts';
import { hasEffects } from '../../world/sagas/effects.ts';
import { isSagaFeature } from '../../world/sagas/feature.ts';
import type { CommandPorts } from '../core/commands.ts';
import { timeText } from '../core/past-time.ts';
import { waitFor } from '../core/waits.ts';
import type { World } from '../core/world-folder.ts';
import { latestFacts } from './latest-facts.ts';
import { atCut } from './past-world.ts';
import { fetchedCodeOf, fetchVersionsWithCode, versionAt, type WorldVersion } from './world-versions.ts';

/** A slice of entries that takes longer has a rule that hangs. The rest of its piece stays unknown. */
const SLICE_MS_MAX = 20_000;
const NO_LOST_PLAY =
  'This backup has none of the play that the restore took back. Its retention may have passed. ' +
  'If the world came from another backup, run `bluemarble backup --lost-work ADDRESS`.';

export interface WorkSearch {
  readonly bucket: Bucket;
  /** The world went back to this time, in Unix ms. */
  readonly restoredToMs: number;
  /** The restore ran at this time. Later timelines belong to the restored world. */
  readonly restoredAtMs: number;
  /** This folder already has the code and the skips of this timeline. */
  readonly fetched?: { readonly timeline: string | undefined; readonly folder: string };
  /** The search ends early once this returns `true`. */
  isLate(): boolean;
}

interface Searching extends WorkSearch {
  readonly moment: number;
  readonly collector: LostWorkCollector;
  readonly ports: CommandPorts;
}

/** The list lacks the data of erased players. Throws `BackupError` if the bucket is away, or lacks the world's code. */
export async function findLostWork(search: WorkSearch, ports: CommandPorts): Promise<LostWorkList> {
  const { bucket, restoredToMs, restoredAtMs } = search;
  const moment = Math.floor(restoredToMs / timeOfMoment(1));
  const collector = new LostWorkCollector(restoredToMs);
  const earlier = (await listBackup(bucket)).filter(({ id }) => timeOfMoment(firstMomentOf(id)) <= restoredAtMs);
  const timelines = earlier.filter(({ spans, gapUntil = 0 }) => Math.max(gapUntil, spans.at(-1)?.to ?? 0) >= moment);
  if (timelines.length === 0) throw new BackupError('absent', NO_LOST_PLAY);
  const folder = makeTempFolder('bluemarble-lost-');
  try {
    let last: Parameters<typeof latestFacts>[1] | undefined;
    for (const timeline of timelines) {
      const world = await searchTimeline(timeline, folder, { ...search, moment, collector, ports });
      last = { world, cut: { timeline: timeline.id, moment } };
    }
    const list = collector.list();
    if (last === undefined || list.work.every(({ players }) => players.length === 0)) return list;
    return withoutPlayers(list, (await latestFacts(bucket, last)).erasures.begun);
  } finally {
    removeFolder(folder);
  }
}

/** Returns the timeline's last world, whose folder has its code. */
async function searchTimeline(timeline: Timeline, temporary: string, searching: Searching): Promise<World> {
  const { bucket, moment, collector, fetched, ports } = searching;
  const folder = fetched?.timeline === timeline.id ? fetched.folder : `${temporary}/${timeline.id}`;
  const versions = await fetchVersionsWithCode(bucket, timeline.id, folder, folder === fetched?.folder);
  const world = versionAt(versions, Infinity);
  const logs = await logsWithWork(versions, searching.restoredToMs);
  if (logs.size === 0) return world;
  const rules = await rulesAtEnd(bucket, timeline, world);
  const hasMoment = firstMomentOf(timeline.id) <= moment;
  const runSlice = async (work: () => void): Promise<boolean> => {
    // The pause lets Ctrl-C through.
    await waitFor(ports.clock, 0).over;
    return !searching.isLate() && endsWithin(SLICE_MS_MAX, work);
  };
  for (const log of rules.topology.groups.filter(({ number }) => logs.has(number))) {
    collector.expect(log.number);
    for await (const state of laterStates({ bucket, timeline, log, moment })) {
      if (searching.isLate()) break;
      const fromMs = Math.max(searching.restoredToMs, state.snapshot?.timeMs ?? 0);
      ports.terminal.note(`  outside work of ${log.name}, from ${timeText(fromMs)}\n`);
      await replayWork(state, { rules, log: log.number, moment, hasMoment, collector, runSlice }).catch(
        ignoreUnreadable,
      );
    }
  }
  return world;
}

/** A later publish may have added such a feature, or removed it. */
async function logsWithWork(versions: readonly WorldVersion[], fromMs: number): Promise<ReadonlySet<number>> {
  const worlds = [
    versionAt(versions, fromMs),
    ...versions.filter(({ atMs }) => atMs > fromMs).map(({ world }) => world),
  ];
  const logs = new Set<number>();
  for (const world of worlds.filter(({ own }) => own !== undefined)) {
    const { features } = await fetchedCodeOf(world);
    for (const { name } of features.filter((each) => hasEffects(each) || isSagaFeature(each))) {
      const log = homeIn(world.topology, name);
      if (log !== undefined) logs.add(log);
    }
  }
  return logs;
}

/** Nodes upload no `world.json` for a new shard, so the newest cut knows the logs better. */
async function rulesAtEnd(bucket: Bucket, { id, spans }: Timeline, world: World): Promise<PastRules> {
  const cut = await findCut(bucket, { timeline: id, atMs: timeOfMoment(spans.at(-1)?.to ?? 0) }).catch(ignoreHole);
  if (cut?.timeline !== id) return { topology: world.topology, code: await fetchedCodeOf(world) };
  const end = await atCut(world, cut);
  return { topology: end.world.topology, code: end.code };
}

/** The collector hasn't seen the rest of this piece, so the list names its time as unknown. */
function ignoreUnreadable(cause: unknown): void {
  if (!(cause instanceof CorruptionError || cause instanceof ForeignDataError || cause instanceof InvalidInputError))
    throw cause;
}
