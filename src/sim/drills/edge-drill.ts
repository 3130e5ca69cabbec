// The drill at the edge of a leadership: a leader is cut off while callers read there and write elsewhere.
//
// `run.ts` calls it. What a lease promises can only break in the few milliseconds between its end and the
// first entry of the next leader, when clocks run as far apart as is allowed; what a leader confirms for a
// follower, while both are cut off and do not know it. Chaos seldom asks anything there; this does every
// millisecond.
import { nodeId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';
import type { RunProgress } from './run-progress.ts';
import { neighbourOf } from '../nemesis/cuts.ts';
import { CALM_MS, DEAF_LEADER_ELECTIONS_MAX, successorOf } from './drills.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { EdgeDrill } from '../plan/plan.ts';
import { DrillPlayer } from '../play/drill-player.ts';

const WRITE = 'holdings.open';
const READ = 'holdings.mine';
/** Players and sessions of the drill: nobody else has these numbers. */
const WRITER_ID = 900_000_000;
/** By then the leader that is cut off has given up, and whoever can has elected another. */
const CUT_OFF_ELECTIONS = 3;
/** Clocks have run apart, and appends are under way, for so long before it begins. */
const SETTLED_MS_MAX = 120;
const LATE_MS_MIN = 40;
const LATE_MS_MAX = 120;
/** So long the holder is heard while its answers are late already. */
const STILL_HEARD_MS_MAX = 20;
/** Whoever is cut off answers late or never: no more reads wait at it. */
const READS_OPEN_MAX = 300;
/** A lost link is noticed within so long. */
const BREAKS_MS_MAX = 5;

/** No read on the side of a leader that is cut off misses a write that was done elsewhere. */
export async function bearTheEdge(
  progress: RunProgress,
  nemesis: Nemesis,
  o: { readonly drill: EdgeDrill; readonly random: Random },
): Promise<void> {
  const { cluster, electionMs, mark, operator, workload } = progress.parts;
  const group = workload.calls.get(WRITE)?.group;
  if (group === undefined || !progress.isWhole) return;
  const holder = cluster.leaderOf(group);
  if (holder === undefined) return;
  const voters = cluster.votersOf(group).incoming;
  const beside = o.drill === 'with-follower' ? neighbourOf(holder, [...cluster.globals.keys()]) : holder;
  // The two must not be half of the group, or nobody else could lead.
  const canSpare = beside === holder || (voters.includes(nodeId(beside)) && voters.length > 4);
  if (!canSpare) return;
  operator.strainLease(holder);
  const writers = [...cluster.regions.keys()].map((gateway) => {
    const writer = new DrillPlayer(workload, WRITER_ID + gateway);
    writer.write(gateway, () => ({ name: WRITE, args: null }));
    return writer;
  });
  const reader = new DrillPlayer(workload, WRITER_ID);
  const ask = workload.askHere.bind(workload, beside);
  reader.read({ everyMs: 1, openMax: READS_OPEN_MAX, next: () => ({ name: READ, args: null }), ask });
  await progress.for(o.random.integer(20, SETTLED_MS_MAX));
  mark(`node ${holder}, leader of group ${group}, is cut off, and asked nonetheless: ${o.drill}`);
  const heal = await cutOff(progress, nemesis, { ...o, holder, group });
  await progress.for(CUT_OFF_ELECTIONS * electionMs);
  for (const player of [...writers, reader]) player.isOver = true;
  heal();
  await progress.serve(DEAF_LEADER_ELECTIONS_MAX * electionMs, 'after a leader that is asked was cut off');
  await progress.for(CALM_MS);
}

async function cutOff(
  progress: RunProgress,
  nemesis: Nemesis,
  o: {
    readonly drill: EdgeDrill;
    readonly random: Random;
    readonly holder: number;
    readonly group: number;
  },
): Promise<() => void> {
  const { cluster, electionMs, operator } = progress.parts;
  const { drill, random, holder, group } = o;
  switch (drill) {
    case 'with-follower':
      return nemesis.cut(holder, 'couple');
    case 'silence':
      return nemesis.cut(holder, 'isolated');
    case 'lost-links':
      return nemesis.cut(holder, 'isolated', BREAKS_MS_MAX);
    case 'late-answers': {
      const quicken = nemesis.slow(holder, 'deaf-to-peers', random.integer(LATE_MS_MIN, LATE_MS_MAX));
      await progress.for(random.integer(1, STILL_HEARD_MS_MAX));
      const heal = nemesis.cut(holder, 'mute');
      return () => {
        heal();
        quicken();
      };
    }
    case 'handover': {
      const target = successorOf(progress, holder, cluster.votersOf(group).incoming);
      operator.transfer(group, target);
      const takesOver = (): boolean => {
        const role = cluster.globals.get(target)?.groups.get(group)?.node.role;
        return role === 'candidate' || role === 'leader';
      };
      await progress.untilSeen(takesOver, electionMs);
      return nemesis.cut(holder, 'isolated');
    }
  }
}
