// The drill of a folder that went back in time: a follower's disk is put back as it was a while ago.
//
// `run.ts` calls it. Others trail meanwhile, so that few beside the leader hold what was committed, and the
// follower is one of them: with a vote that it gives too early, they could elect one that lacks it.
import type { Random } from '../../base/random.ts';
import type { RaftNode } from '../../protocols/raft/node.ts';
import { acrossOf } from '../nemesis/cuts.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { RunProgress } from './run-progress.ts';
import { CALM_MS, DEAF_LEADER_ELECTIONS_MAX } from './drills.ts';

const PLAYS_MS_MIN = 200;
const PLAYS_MS_MAX = 1_000;
/** An answer, and two heartbeats. */
const TOLD_MS = 150;
const LEVEL_ELECTIONS_MAX = 27;
/** So long those without a leader could elect the wrong one. */
const LEADERLESS_ELECTIONS = 4;

/** The leader that counted it brings it level; when that one is gone nobody leads who lacks anything. */
export async function putFolderBack(
  progress: RunProgress,
  nemesis: Nemesis,
  { group, random }: { readonly group: number; readonly random: Random },
): Promise<void> {
  const { cluster, electionMs, mark, workload } = progress.parts;
  const leader = cluster.leaderOf(group);
  // With a disk that rots unseen two of a small group's members would have forgotten something.
  const isRotting = [...cluster.globals.values()].some(({ drive }) => drive.isDamaged);
  if (leader === undefined || !progress.isWhole || isRotting) return;
  const others = cluster.votersOf(group).incoming.filter((node) => node !== leader);
  const node = random.pick(others);
  const [drive] = node === undefined ? [] : cluster.drivesOf(node);
  if (node === undefined || drive === undefined) return;
  const older = drive.disk.killed();
  // As many as with it are a majority that has never had what is committed now.
  const trailing = others.filter((other) => other !== node).slice(0, others.length >> 1);
  const company = [...cluster.globals.keys()].filter((id) => !trailing.some((other) => other === id));
  const heal = nemesis.block(acrossOf(trailing, company));
  const play = (): void => {
    workload.isOver = false;
    workload.begin();
  };
  play();
  await progress.for(random.integer(PLAYS_MS_MIN, PLAYS_MS_MAX));
  // The node may lead other groups: what it has decided there it has told by then.
  workload.isOver = true;
  await progress.for(TOLD_MS);
  play();
  mark(`the folder of node ${node} goes back in time`);
  cluster.kill(node, true);
  drive.putBack(older);
  cluster.start(node);
  const memberAt = (id: number): RaftNode | undefined => cluster.globals.get(id)?.groups.get(group)?.node;
  const isLevel = (): boolean => {
    const copy = memberAt(node);
    return copy !== undefined && !copy.isHealing && copy.commit >= (memberAt(leader)?.commit ?? 0);
  };
  const mayLeaderDie = (): boolean => isLevel() && !holdsLastCopy(cluster, leader);
  // Lost messages can cost the leader its bare majority. A healing member gives no vote, so all wait for those who trail.
  const lacksVoters = (): boolean =>
    trailing.length > 0 && cluster.leaderOf(group) === undefined && memberAt(node)?.isHealing === true;
  if (!(await progress.until(mayLeaderDie, LEVEL_ELECTIONS_MAX * electionMs)) && !lacksVoters()) {
    progress.broken('CONVERGE', `node ${node} was not brought level: ${progress.picture()}`);
  }
  mark(`node ${leader}, which led, dies, and those who trail are back`);
  cluster.kill(leader, true);
  heal();
  await progress.for(LEADERLESS_ELECTIONS * electionMs);
  cluster.start(leader);
  await progress.serve(DEAF_LEADER_ELECTIONS_MAX * electionMs, 'after a folder had gone back in time');
  await progress.for(CALM_MS);
}

/**
 * Whether a group has committed entries that only this leader still holds, while no member knows that it lost any. No
 * protocol survives the leader's death then: `test/protocols/raft/forgetful-disk.test.ts` has that expected failure.
 */
function holdsLastCopy(cluster: RunProgress['parts']['cluster'], leader: number): boolean {
  return [...(cluster.globals.get(leader)?.groups ?? [])].some(([group, { node: own }]) => {
    if (own.role !== 'leader') return false;
    const others = cluster.votersOf(group).incoming.filter((id) => id !== leader);
    const members = others.flatMap((id) => cluster.globals.get(id)?.groups.get(group)?.node ?? []);
    return members.length > 0 && members.every(({ last, isHealing }) => last < own.commit && !isHealing);
  });
}
