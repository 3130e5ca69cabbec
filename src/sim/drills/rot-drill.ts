// The drill of a member whose memory rots: no reply shows it, and it must stop by itself.
//
// `run.ts` calls it last: who has stopped so stays down, as by its exit code it would.
import type { Random } from '../../base/random.ts';
import type { RunProgress } from './run-progress.ts';
import { SIM_HASH_EVERY } from '../machine/rotten-memory.ts';

const ENTRIES_MAX: number = 4 * SIM_HASH_EVERY;
const PLAYS_MS_MAX = 30_000;
/**
 * Members whose checkpoints follow each other walk their states nearly all the time, and a place counts
 * only where a majority and the rotten one are all free. Where many play fast and checkpoints are small
 * that never happens, so now and then they pause, and all walks come to an end.
 */
const COMPARED_MS_MAX = 45_000;
const ROUND_MS = 3_000;
/** A checkpoint takes half a second here. A full journal needs two more after the one that is under way. */
const PAUSE_MS = 1_700;
/** The pause begins this close to a place. In a slow log, new checkpoints would otherwise begin before the place comes. */
const ENTRIES_BEFORE_PLACE = 2;
const SERVE_ELECTIONS_MAX = 20;

/** A follower of the group becomes something else, and ends before much is decided; the others serve. */
export async function rotMemory(
  progress: RunProgress,
  { group, random }: { group: number; random: Random },
): Promise<void> {
  const { cluster, electionMs, mark, workload } = progress.parts;
  const leader = cluster.leaderOf(group);
  if (leader === undefined || !progress.isWhole) return;
  // A leader would hand what it has become on to a follower that trails.
  const node = random.pick(cluster.votersOf(group).incoming.filter((each) => each !== leader));
  const host = node === undefined ? undefined : cluster.globals.get(node);
  const copy = host?.groups.get(group);
  if (node === undefined || host === undefined || copy === undefined) return;
  // A combined node would take its copy of the CRDT store along, and the run's last check needs all copies.
  if (cluster.regions.get(node)?.store !== undefined) return;
  mark(`the memory of node ${node} rots`);
  const before = copy.applied;
  host.isRotten = true;
  workload.isOver = false;
  workload.begin();
  const hasStopped = (): boolean => host.isRefused;
  const isDecided = (): boolean => copy.applied >= before + ENTRIES_MAX;
  const isNearPlace = (): boolean => copy.applied % SIM_HASH_EVERY >= SIM_HASH_EVERY - ENTRIES_BEFORE_PLACE;
  const isAsked = await progress.until(() => hasStopped() || isDecided(), PLAYS_MS_MAX);
  // A world that hardly plays comes by no place at which it would be compared.
  if (!isAsked) host.isRotten = false;
  else if (!(await hasStoppedInTime(progress, hasStopped, isNearPlace))) {
    progress.broken('ROT', `node ${node} goes on with a state that no other member has: ${progress.picture()}`);
  }
  await progress.serve(SERVE_ELECTIONS_MAX * electionMs, `after node ${node} had to stop`, node);
}

async function hasStoppedInTime(
  progress: RunProgress,
  hasStopped: () => boolean,
  isNearPlace: () => boolean,
): Promise<boolean> {
  const { workload } = progress.parts;
  for (let ms = 0; ms < COMPARED_MS_MAX; ms += ROUND_MS) {
    if (await progress.until(hasStopped, ROUND_MS - PAUSE_MS)) return true;
    await progress.until(() => hasStopped() || isNearPlace(), ROUND_MS);
    workload.isOver = true;
    if (await progress.until(hasStopped, PAUSE_MS)) return true;
    workload.isOver = false;
    workload.begin();
  }
  return hasStopped();
}
