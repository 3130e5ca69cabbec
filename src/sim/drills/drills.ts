// What a world that is whole must bear, one thing at a time: each drill has one fault, and a demand.
//
// `run.ts` calls them after all faults have ended. In the chaos before, nearly anything may excuse that
// something did not happen; here nothing does.
import type { Random } from '../../base/random.ts';
import { type NodeId, nodeId } from '../../base/id.ts';
import { areSameNodes } from '../../base/quorum.ts';
import type { RaftNode } from '../../protocols/raft/node.ts';
import { COPIES_MIN } from '../../services/topology/topology-rules.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { Appointment } from '../../wire/topology/placement.ts';
import { isCopyStep } from '../../world/placement/copy-steps.ts';
import type { RunProgress } from './run-progress.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { Drill, ExchangeDrill, TransferDrill } from '../plan/plan.ts';

export const CALM_MS = 900;
/** Who was doubted is trusted again after five seconds; then regions go one after the other. */
const HOME_MS_MAX = 15_000;
export const DEAF_LEADER_ELECTIONS_MAX = 20;
const SILENT_LINK_MS_MAX = 1_000;
const TRANSFER_ELECTIONS_MAX = 4;
const CHANGE_ELECTIONS_MAX = 20;
/** Learners take longer than this to be taken in. */
const LEARNING_MS_MAX = 150;
/** A node that is in no topology. */
const NOBODY = 60_000;

/** Every region goes home, unless an operator moved it: afterwards nothing is left to change by itself. */
export async function goHome(progress: RunProgress, calmMs: number): Promise<void> {
  const { cluster, mark } = progress.parts;
  const { regions } = cluster.world.topology;
  const isHome = ({ number, copies: [home] }: RegionPlan): boolean =>
    cluster.primaryOf(number) === home || mayStayAway(cluster.appointmentsOf(number));
  mark(`regions go home after ${calmMs} ms of calm`);
  const limitMs = calmMs + HOME_MS_MAX;
  if (await progress.until(() => regions.every(isHome), limitMs)) return;
  progress.broken('LEAD', `not every region has gone home within ${limitMs} ms: ${progress.picture()}`);
}

/** An operator's move keeps a region away from its home. Adding or removing a copy doesn't undo the move. */
export function mayStayAway(appointments: readonly Pick<Appointment, 'cause'>[]): boolean {
  return appointments.findLast((each) => !isCopyStep(each))?.cause === 'moved';
}

/** Players play and nothing is wrong: no leader changes. */
export async function keepCalm(progress: RunProgress): Promise<void> {
  const { workload } = progress.parts;
  workload.isOver = false;
  workload.begin();
  const before = progress.elections;
  await progress.for(CALM_MS);
  progress.sameLeaders(before, `in ${CALM_MS} ms without any fault`);
}

/** A node that leads nothing is cut off and comes back: no leader changes by that. */
export async function rejoin(
  progress: RunProgress,
  nemesis: Nemesis,
  { rejoin: shape, rejoinMs }: Drill,
): Promise<void> {
  const idle = idleNode(progress);
  if (idle === undefined || !progress.isWhole) return;
  const { cluster, mark, regionInvariants } = progress.parts;
  const [before, appointed] = [progress.elections, regionInvariants.appointments];
  // A combined node may be a primary, and a site replaces a silent one within this drill.
  const mayFailOver = cluster.world.topology.regions.some(
    ({ number, site }) => site !== undefined && cluster.primaryOf(number) === idle,
  );
  mark(`node ${idle} is ${shape} for ${rejoinMs} ms`);
  const heal = nemesis.cut(idle, shape);
  await progress.for(rejoinMs);
  heal();
  await progress.for(CALM_MS);
  const failovers = mayFailOver ? regionInvariants.appointments - appointed : 0;
  progress.sameLeaders(before + failovers, `while node ${idle}, which leads nothing, was ${shape} and came back`);
}

/** A leader that hears no other node can't serve: it is replaced while that lasts. */
export async function deafenLeader(progress: RunProgress, nemesis: Nemesis, group: number): Promise<void> {
  const { cluster, electionMs, mark } = progress.parts;
  const leader = cluster.leaderOf(group);
  if (leader === undefined || !progress.isWhole) return;
  mark(`node ${leader}, leader of group ${group}, hears no other global node`);
  const limitMs = DEAF_LEADER_ELECTIONS_MAX * electionMs;
  const heals = [nemesis.cut(leader, 'deaf-to-peers')];
  if (cluster.regions.has(leader)) {
    // The links stand until then, because followers that lose theirs replace even a leader that never steps down.
    if (!(await progress.until(() => cluster.leaderOf(group) !== leader, limitMs)))
      progress.broken('LEAD', `node ${leader} still leads group ${group} after it has heard nobody for ${limitMs} ms`);
    // Witnesses trust a deaf primary until it gives its silent links up, as a real node does.
    heals.push(nemesis.cut(leader, 'deaf-to-peers', SILENT_LINK_MS_MAX));
  }
  await progress.serve(limitMs, 'while a leader hears nobody', leader);
  for (const heal of heals) heal();
  await progress.for(CALM_MS);
}

/** Leadership goes to a member that is well and back, and stays where it is when that can't be. */
export async function transfer(progress: RunProgress, { group, to }: TransferDrill): Promise<void> {
  const { cluster, electionMs, mark, operator } = progress.parts;
  const leader = cluster.leaderOf(group);
  if (leader === undefined || !progress.isWhole) return;
  const voters = cluster.votersOf(group).incoming;
  const target = to === 'stranger' ? strangerTo(progress, voters) : successorOf(progress, leader, voters);
  if (to === 'voter') await awaitSnapshot(progress, { group, leader, target });
  mark(`group ${group}: leadership is to go from ${leader} to ${target}, a ${to}`);
  if (to === 'dead') cluster.kill(target, false);
  const limitMs = TRANSFER_ELECTIONS_MAX * electionMs;
  if (to !== 'voter') {
    operator.transfer(group, target);
    await progress.serve(limitMs, `after a transfer to a ${to}`, to === 'dead' ? target : undefined);
    if (cluster.leaderOf(group) !== leader && !progress.isOver) {
      progress.broken('CALM', `a transfer to a ${to} has cost node ${leader} its place`);
    }
  } else {
    await handOver(progress, { group, leader, target });
    await progress.for(CALM_MS);
    await handOver(progress, { group, leader: target, target: leader });
    await progress.serve(limitMs, 'after leadership went there and back');
  }
  cluster.start(target);
  await progress.for(CALM_MS);
}

interface Handover {
  readonly group: number;
  readonly leader: number;
  readonly target: number;
}

function raftOf({ parts }: RunProgress, group: number, node: number): RaftNode | undefined {
  return parts.cluster.globals.get(node)?.groups.get(group)?.node;
}

/** A member that was just cut off may wait for a snapshot. It can't take over until it has one. */
async function awaitSnapshot(progress: RunProgress, { group, leader, target }: Handover): Promise<void> {
  const needsNone = (): boolean =>
    (raftOf(progress, group, target)?.last ?? 0) >= (raftOf(progress, group, leader)?.base ?? 0);
  await progress.until(needsNone, CHANGE_ELECTIONS_MAX * progress.parts.electionMs);
}

/** A leader abandons a transfer after one election timeout. So a target that still catches up then gets a second order. */
async function handOver(progress: RunProgress, { group, leader, target }: Handover): Promise<void> {
  const { cluster, electionMs, operator } = progress.parts;
  const leads = (): boolean => cluster.leaderOf(group) === target;
  const lastOf = (node: number): number => raftOf(progress, group, node)?.last ?? 0;
  const limitMs = TRANSFER_ELECTIONS_MAX * electionMs;
  const lastAtOrder = lastOf(leader);
  operator.transfer(group, target);
  // The target's last acknowledgement needs time too.
  const catchUpMs = Math.floor(electionMs / 2);
  if (await progress.until(leads, catchUpMs)) return;
  const isBehind = lastOf(target) < lastAtOrder;
  if (await progress.until(leads, limitMs - catchUpMs)) return;
  if (isBehind) {
    await progress.until(() => lastOf(target) >= lastOf(leader), CHANGE_ELECTIONS_MAX * electionMs);
    operator.transfer(group, target);
    if (await progress.until(leads, limitMs)) return;
  }
  progress.broken('CHANGE', `leadership did not go to ${target}: ${progress.picture()}`);
}

/** A change of members ends although the leader dies at one moment of it. */
export async function exchange(progress: RunProgress, drill: ExchangeDrill, random: Random): Promise<void> {
  const { cluster, electionMs, mark, operator } = progress.parts;
  const { group, strike, leaderGoes } = drill;
  const leader = cluster.leaderOf(group);
  if (leader === undefined || !progress.isWhole) return;
  const voters = cluster.votersOf(group).incoming;
  const goes = leaderGoes ? leader : successorOf(progress, leader, voters);
  const fresh = [...cluster.globals.keys()].find((node) => !voters.includes(nodeId(node)));
  const target = voters.filter((node) => node !== goes);
  if (fresh !== undefined) target.push(nodeId(fresh));
  if (cluster.world.plan.growth !== undefined && target.length < COPIES_MIN) return;
  mark(`group ${group}: ${fresh ?? 'nobody'} comes for ${goes}, and ${strike} strikes ${leader}`);
  const desist = operator.insist(group, target);
  if (strike !== 'none') await strikeLeader(progress, { leader, fresh, drill, random });
  const isDone = (): boolean => areSameNodes(cluster.votersOf(group).incoming, target) && operator.isDone;
  const limitMs = CHANGE_ELECTIONS_MAX * electionMs;
  if (!(await progress.until(isDone, limitMs))) {
    const wanted = target.join(', ');
    const what = `the voters of group ${group} are not ${wanted} within ${limitMs} ms`;
    progress.broken('CHANGE', `${what}: ${progress.picture()}`);
  }
  desist();
  await progress.serve(CHANGE_ELECTIONS_MAX * electionMs, 'after a change of members', leader);
  cluster.start(leader);
  await progress.for(CALM_MS);
}

async function strikeLeader(
  progress: RunProgress,
  o: {
    readonly leader: number;
    readonly fresh: number | undefined;
    readonly drill: ExchangeDrill;
    readonly random: Random;
  },
): Promise<void> {
  const { cluster } = progress.parts;
  const { leader, fresh, random } = o;
  const { group, strike } = o.drill;
  const sees = (): { readonly learns: boolean; readonly isJoint: boolean } => {
    const membership = cluster.globals.get(leader)?.groups.get(group)?.node.membership;
    const { learners = [], outgoing = [] } = membership ?? {};
    return { learns: learners.length > 0, isJoint: outgoing.length > 0 };
  };
  const waitMs = CHANGE_ELECTIONS_MAX * progress.parts.electionMs;
  if (strike === 'learning' && fresh !== undefined) {
    await progress.untilSeen(() => sees().learns, waitMs);
    await progress.for(random.integer(0, LEARNING_MS_MAX));
  } else {
    await progress.untilSeen(() => sees().isJoint, waitMs);
  }
  if (strike === 'unaware' && fresh !== undefined) {
    const { network } = cluster.world;
    // What told it of the joint phase has left already: the link must lose that as well.
    network.block(nodeId(leader), nodeId(fresh), Infinity);
    network.break(nodeId(leader), nodeId(fresh));
    await progress.untilSeen(() => !sees().isJoint, waitMs);
    await progress.until(() => false, random.integer(10, 60));
    cluster.kill(leader, false);
    network.unblock(nodeId(leader), nodeId(fresh));
    return;
  }
  cluster.kill(leader, random.chance(1, 2), random.integer(0, 3));
  await progress.until(() => cluster.life(leader) === undefined, LEARNING_MS_MAX);
  cluster.kill(leader, false);
}

function idleNode({ parts: { cluster } }: RunProgress): number | undefined {
  const leaders = cluster.world.topology.groups.map(({ number }) => cluster.leaderOf(number));
  const idle = [...cluster.globals].find(([node, { life }]) => life !== undefined && !leaders.includes(node));
  return idle?.[0];
}

/** Another voter, and if there is one, none that leads another group. */
export function successorOf(progress: RunProgress, leader: number, voters: readonly NodeId[]): number {
  const { cluster } = progress.parts;
  const leaders = cluster.world.topology.groups.map(({ number }) => cluster.leaderOf(number));
  const others = voters.filter((node) => node !== leader);
  return others.find((node) => !leaders.includes(node)) ?? others[0] ?? leader;
}

function strangerTo({ parts: { cluster } }: RunProgress, voters: readonly NodeId[]): number {
  return [...cluster.globals.keys()].find((node) => !voters.includes(nodeId(node))) ?? NOBODY;
}
