// Drills about leaders: one that is deposed, and one that comes back with a longer log.
//
// The drill at the end of a primacy: a primary is cut off while a player on its side goes on playing.
//
// `run.ts` calls it. What a promotion may get wrong shows in the few milliseconds between the appointment
// and the first entry of the new epoch, and in what the old primary has alone or with one copy that could
// not tell it. Chaos seldom leaves that behind, and seldom asks at that moment.
import type { Random } from '../../base/random.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { RunProgress } from './run-progress.ts';
import { acrossOf, type Way } from '../nemesis/cuts.ts';
import { CALM_MS, DEAF_LEADER_ELECTIONS_MAX } from './drills.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { DeposeDrill } from '../plan/plan.ts';
import { orderChat } from './region-events.ts';
import { commandOf, gatewayBeside, playInRegion } from '../play/drill-player.ts';

const WRITE = 'holdings.open';
/** More than a successor commits in its first moments. */
const LEFT_ALONE = 40;
/** Players and sessions of the drill: nobody else has these numbers. */
const WRITER_ID = 920_000_000;
/** By then somebody else leads; and so long it alone reaches those who have lost that one again. */
const SUCCESSOR_ELECTIONS_MAX = 10;
const ALONE_ELECTIONS = 4;
/** A silent node fails after 4.5 seconds, and is deserted after as many; then it is decided and promised. */
const DEPOSE_MS_MAX = 10_000;
/** So long the old primary and the new one are both asked. */
const BOTH_SIDES_MS = 1_500;
/** So long the player plays before anything is wrong. */
const PLAYS_MS_MAX = 300;
/** The primary hears no copy for so long before it is cut off. */
const UNANSWERED_MS_MAX = 300;
const SYNC_MS_MAX = 40;
/** The player of the drill: nobody else has this number. */
const PLAYER = 910_000_000;

/**
 * A primary that no majority of witnesses hears, or no majority of its copies, is replaced, and serves nobody
 * after that, though its own gateway goes on asking it.
 */
export async function deposePrimary(
  progress: RunProgress,
  nemesis: Nemesis,
  { drill: { region, shape }, random }: { readonly drill: DeposeDrill; readonly random: Random },
): Promise<void> {
  const { cluster, mark, verdicts, workload } = progress.parts;
  const plan = workload.regions.find(({ number }) => number === region);
  const primary = cluster.primaryOf(region);
  if (plan === undefined || primary === undefined || progress.isOver) return;
  const beside = gatewayBeside(cluster, plan, primary);
  const quicken = slowDisks(cluster, region, random);
  // Where no other region node reaches the primary, its own gateway still does.
  const gateway = shape === 'no-copies' ? primary : beside;
  const player = playInRegion(workload, { region: plan, gateway, number: PLAYER, ack: 'one' });
  await progress.for(random.integer(0, PLAYS_MS_MAX));
  mark(`node ${primary}, primary of region ${region}, is cut off (${shape})`);
  const heals: (() => void)[] = [];
  if (shape === 'with-gateway') {
    heals.push(nemesis.block(unansweredOf(plan, primary)));
    await progress.for(random.integer(0, UNANSWERED_MS_MAX));
    heals.push(nemesis.block(allButOf(cluster, primary, beside)));
  } else heals.push(nemesis.cut(primary, shape));
  // A combined node is gateway, copy and witness over one link, so no cut can tell these apart.
  if ([...cluster.regions.keys()].some((node) => cluster.globals.has(node)))
    heals.push(nemesis.cut(primary, 'isolated'));
  const isReplaced = (): boolean => ![undefined, primary].includes(cluster.primaryOf(region));
  if (!(await progress.until(isReplaced, DEPOSE_MS_MAX))) {
    const what = `region ${region} has no other primary after ${DEPOSE_MS_MAX} ms: ${progress.picture()}`;
    progress.broken('LEAD', what);
  }
  await progress.for(BOTH_SIDES_MS);
  player.isOver = true;
  for (const heal of heals) heal();
  quicken();
  await progress.for(CALM_MS);
  if (workload.hasStock('chat')) orderChat(cluster, verdicts);
}

/** The primary hears no copy, and only one of them hears it. */
function unansweredOf({ copies }: RegionPlan, primary: number): readonly Way[] {
  const others = copies.filter((node) => node !== primary);
  const deaf = others.map((from): Way => [from, primary]);
  return [...deaf, ...others.slice(1).map((to): Way => [primary, to])];
}

function allButOf({ globals, regions }: Cluster, primary: number, beside: number): readonly Way[] {
  const others = [...globals.keys(), ...regions.keys()];
  return acrossOf(
    [primary],
    others.filter((node) => node !== primary && node !== beside),
  );
}

/** Of the region's copies, so that what is appointed, sent and applied lies apart; returns what ends it. */
function slowDisks({ regions }: Cluster, region: number, random: Random): () => void {
  const drives = [...regions.values()].flatMap((host) => host.drives.get(region) ?? []);
  const slowed = drives.map((drive) => ({ drive, us: random.integer(0, SYNC_MS_MAX) * 1_000 }));
  for (const { drive, us } of slowed) drive.syncExtraUs += us;
  return () => {
    for (const { drive, us } of slowed) drive.syncExtraUs -= us;
  };
}

// The drill of a leader that comes back: its log is long with what nobody took, and its successor is gone. Which of two
// logs knows more shows only where the longer one is the older one, and chaos mostly leaves the longer log to whoever led
// last.

/** No node leads that lacks what was committed, however much else it has. */
export async function comeBack(progress: RunProgress, nemesis: Nemesis): Promise<void> {
  const { cluster, electionMs, mark, workload } = progress.parts;
  const write = workload.calls.get(WRITE);
  if (write?.group === undefined || !progress.isWhole) return;
  const { group } = write;
  const leader = cluster.leaderOf(group);
  if (leader === undefined) return;
  mark(`node ${leader}, leader of group ${group}, is cut off with what it alone has`);
  const release = nemesis.cut(leader, 'isolated');
  const host = cluster.globals.get(leader);
  for (let i = 0; i < LEFT_ALONE; i++) {
    const command = commandOf(write, null, { session: WRITER_ID + i, number: 1 });
    // Whoever asked is gone: nobody hears what becomes of it.
    host?.life?.take('order', () => host.groups.get(group)?.propose(command, () => {}));
  }
  const hasBegun = (): boolean => {
    const successor = cluster.leaderOf(group) ?? leader;
    const raft = cluster.globals.get(successor)?.groups.get(group)?.node;
    return successor !== leader && raft?.entryAt(raft.commit)?.term === raft?.term;
  };
  await progress.untilSeen(hasBegun, SUCCESSOR_ELECTIONS_MAX * electionMs);
  const successor = cluster.leaderOf(group) ?? leader;
  mark(`node ${successor}, which leads by now, is cut off, and ${leader} alone reaches the others`);
  const others = [...cluster.globals.keys()].filter((node) => node !== leader);
  const heals = others.map((node) =>
    nemesis.block(
      acrossOf(
        [node],
        others.filter((other) => other > node),
      ),
    ),
  );
  heals.push(nemesis.block(acrossOf([leader], [successor])));
  release();
  await progress.for(ALONE_ELECTIONS * electionMs);
  mark('everybody reaches everybody again');
  for (const heal of heals) heal();
  await progress.serve(DEAF_LEADER_ELECTIONS_MAX * electionMs, 'after a leader had come back');
  await progress.for(CALM_MS);
}
