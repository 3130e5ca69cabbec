// Reads the facts that must never go back in time: erasures, who may get in, external services and the backup's settings.
//
// A restore takes them from the ends of all timelines, whichever moment it restores. Damage at an end must not block
// earlier moments. So it reads as far as it can, and says what may be missing.
import { removeFolder } from '../../adapters/node/files/process-files.ts';
import { timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import type { StoredState } from '../../runtime/stored-log.ts';
import { ignoreDamage } from '../../services/backup/backup-error.ts';
import { findCut, listBackup, lostPlay, readNewest, type Timeline } from '../../services/backup/reader.ts';
import { erasuresIn, type KnownErasures } from '../../services/restore/later-erasures.ts';
import { LaterSignOuts } from '../../services/restore/later-sign-outs.ts';
import { openPastLog, type PastLog } from '../../services/restore/past-log.ts';
import { DEFAULT_KEEP_MS } from '../../services/topology/backup-plan.ts';
import { homeIn } from '../../services/topology/surroundings.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { erasures } from '../../system/erasures.ts';
import { timeText } from '../core/past-time.ts';
import type { World } from '../core/world-folder.ts';
import { fetchedCodeOf, fetchVersionsWithCode, versionAt } from './world-versions.ts';

export interface PlayedTimeline {
  readonly rewind: Topology['rewind'];
  readonly id: string;
  /** The time of its newest moment. */
  readonly endMs: number;
}

export interface LatestFacts {
  /** Has the timelines with a moment, the newest last. */
  readonly played: readonly PlayedTimeline[];
  readonly erasures: KnownErasures;
  readonly signOuts: LaterSignOuts;
  /** The last states of the accounts' log in the cut's timeline and in the later ones, the newest first. */
  readonly ends: PastLog[];
  readonly topology: Topology;
  readonly keepMs: number;
  /** Each says which play or erasures may be missing. */
  readonly warnings: readonly string[];
}

/** `world.folder` has the code and the skips of the cut's timeline. */
export async function latestFacts(
  bucket: Bucket,
  { world, cut }: { readonly world: World; readonly cut: { readonly timeline: string; readonly moment: number } },
): Promise<LatestFacts> {
  const log = homeIn(world.topology, erasures.name);
  const timelines = (await listBackup(bucket)).toSorted((a, b) => endOf(a) - endOf(b));
  let known: KnownErasures = { begun: new Set(), waiting: new Map() };
  const signOuts = new LaterSignOuts();
  const ends: PastLog[] = [];
  let { topology } = world;
  const played: PlayedTimeline[] = [];
  const warnings = timelines.filter(({ faults }) => faults.length > 0).map((each) => warningFor(endOf(each)));
  const gap = lostPlay(timelines);
  if (gap !== undefined) warnings.push(gap);
  for (const timeline of timelines.filter(({ spans }) => spans.length > 0)) {
    const isOwn = timeline.id === cut.timeline;
    // Another timeline's skips must not reach the restored world.
    const folder = isOwn ? world.folder : `${world.folder}/.timeline-${timeline.id}`;
    const last = versionAt(await fetchVersionsWithCode(bucket, timeline.id, folder, isOwn), Infinity);
    ({ topology } = last);
    played.push({ id: timeline.id, rewind: topology.rewind, endMs: timeOfMoment(endOf(timeline)) });
    const end = log === undefined ? {} : await readableEnd(bucket, timeline, log, isOwn ? cut.moment : 0);
    if (end.damagedAfter !== undefined) warnings.push(warningFor(end.damagedAfter));
    if (log !== undefined && end.stored !== undefined) {
      const accounts = openPastLog({ topology, code: await fetchedCodeOf(last) }, log, end.stored);
      const found = erasuresIn(accounts);
      signOuts.note(accounts);
      if (played.some(({ id }) => id === cut.timeline)) ends.unshift(accounts);
      known = { begun: known.begun.union(found.begun), waiting: found.waiting };
    }
    if (!isOwn) removeFolder(folder);
  }
  const keepMs = timelines.at(-1)?.keepMs ?? DEFAULT_KEEP_MS;
  // Nodes upload no `world.json` for new salts or services, so the newest cut knows them better.
  const newest = played.at(-1);
  const end = newest && (await findCut(bucket, { timeline: newest.id, atMs: newest.endMs }).catch(ignoreDamage));
  const isCutLater = newest?.id === cut.timeline && (world.topology.revision ?? 0) > (topology.revision ?? 0);
  topology = end?.topology ?? (isCutLater ? world.topology : topology);
  return { played, erasures: known, signOuts, ends, topology, keepMs, warnings: [...new Set(warnings)] };
}

function endOf({ spans }: Timeline): number {
  return spans.at(-1)?.to ?? 0;
}

/** After damage, it goes back in growing steps, but not before `momentMin`. */
async function readableEnd(
  bucket: Bucket,
  { id, spans }: Timeline,
  log: number,
  momentMin: number,
): Promise<{ readonly stored?: StoredState; readonly damagedAfter?: number }> {
  const newest = await readNewest(bucket, id, log).catch(ignoreDamage);
  if (newest !== undefined) return { stored: newest };
  for (const { from, to } of spans.toReversed()) {
    const first = Math.max(from, momentMin);
    for (let [moment, step] = [to + 1, 1]; moment > first; step *= 2) {
      moment = Math.max(first, moment - step);
      const stored = await findCut(bucket, { atMs: timeOfMoment(moment), timeline: id })
        .then((cut) => cut.read(log))
        .catch(ignoreDamage);
      if (stored !== undefined) return { stored, damagedAfter: moment };
    }
  }
  return { damagedAfter: spans[0]?.from ?? 0 };
}

function warningFor(moment: number): string {
  const which =
    moment === 0
      ? 'Some erasures, bans and passwords'
      : `Erasures, bans and passwords after ${timeText(timeOfMoment(moment))}`;
  return `${which} may be unknown, because the backup is damaged. After a restore, check \`bluemarble player erasures\`.`;
}
