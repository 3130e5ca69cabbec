// Waits until the audit files have every call that was answered before, or says which logs may lack some.
//
// `newest-lines.ts` calls it. Nodes gather lines in memory, and a follower applies an entry later than its leader.
// 1. The copies of a log name their last entries. If enough of them do, no answered call lies beyond the highest.
// 2. The log is whole once any copy has written its lines up to there. So one silent node doesn't matter.
import type { NodeId } from '../../base/id.ts';
import { listed } from '../../base/listed.ts';
import { majority } from '../../base/quorum.ts';
import type { Clock } from '../../runtime/ports.ts';
import { confirmedOf, type LogPlan } from '../../services/changes/unfinished-changes.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { lostIn, nodeName, type Topology } from '../../services/topology/topology.ts';
import type { NodeWriting, WrittenLog } from '../../wire/staff/written-lines.ts';
import { PATIENCE_MS_MAX } from '../core/patience.ts';
import { pauseUntil } from '../core/waits.ts';
import type { HistoryGaps } from './missing-history.ts';
import type { WriteQuestion } from './write-request.ts';

/** A command says why it waits after this time. A page gives up. */
const SILENT_MS_MAX = 5_000;
/** Another machine must answer within the time limit of a question. */
const ANSWER_MS_MAX = 10_000;
/** A stalled node holds up the first round for this long. Later rounds leave a slow node more time. */
const ANSWER_MS_MIN = 1_000;

export interface WriteAsker {
  readonly clock: Clock;
  /** Shows a sentence while the reader waits. Without it, the wait is short. */
  readonly progress?: ((text: string) => void) | undefined;
  /** A node that is missing from the result counts as silent. */
  ask(question: WriteQuestion): Promise<readonly NodeWriting[]>;
}

/** Returns no sentence if the files of these logs have all calls that were answered before. */
export async function waitForRecentLines(
  topology: Topology,
  logs: readonly LogPlan[],
  { clock, ask, progress }: WriteAsker,
): Promise<HistoryGaps> {
  const all = logs.map((plan) => new AwaitedLog(plan, topology));
  const awaited = (): readonly AwaitedLog[] => all.filter(({ verdict }) => verdict === 'awaited');
  const beganMs = clock.monotonicMs();
  const round = async (): Promise<boolean> => {
    const nodes = [...new Set(awaited().flatMap(({ holders }) => holders))];
    const answerMs = Math.min(ANSWER_MS_MAX, Math.max(ANSWER_MS_MIN, Math.ceil(clock.monotonicMs() - beganMs)));
    const answers = await ask({ kind: 'write-lines', nodes, answerMs });
    for (const log of awaited()) log.hear(answers);
    return awaited().length === 0;
  };
  if (!(await pauseUntil(clock, SILENT_MS_MAX, round)) && progress !== undefined) {
    const names = listed(awaited().map(({ plan }) => plan.name));
    progress(
      `The nodes of ${names} are busy or stalled. This command waits up to ${PATIENCE_MS_MAX / 1_000} s for their newest lines.\n`,
    );
    await pauseUntil(clock, beganMs + PATIENCE_MS_MAX - clock.monotonicMs(), round);
  }
  const lacking = all.filter(({ verdict }) => verdict !== 'whole');
  return {
    missing: lacking.length === 0 ? [] : [sentenceOn(lacking)],
    expected: [],
  };
}

function mayLack(logs: readonly AwaitedLog[]): string {
  return `This history may lack the newest lines of ${listed(logs.map(({ plan }) => plan.name))}.`;
}

function sentenceOn(lacking: readonly AwaitedLog[]): string {
  const damaged = [...new Set(lacking.flatMap((log) => log.damaged))];
  if (damaged.length > 0)
    return (
      `${mayLack(lacking)} An audit file of ${listed(damaged)} was cut or deleted. Start the world with ` +
      '`bluemarble up` and the same `--data`, so that it writes again what it can. Then try again.'
    );
  const nodes = [...new Set(lacking.flatMap(({ absent }) => absent))];
  const why = nodes.length === 0 ? 'No copy has written them in time.' : `No answer came from ${listed(nodes)}.`;
  const cure =
    'Resume or restart the nodes that `bluemarble status` names. ' +
    'If the world is stopped, start it with `bluemarble up` and the same `--data`. Then try again.';
  return `${mayLack(lacking)} ${why} ${cure}`;
}

/** Judges one log by the answers of its nodes, round after round. */
class AwaitedLog {
  readonly plan: LogPlan;
  readonly holders: readonly string[];
  /** `down`: too few nodes run, so no wait can help. */
  verdict: 'awaited' | 'whole' | 'down' = 'awaited';
  /** The holders that didn't answer in the latest round. */
  absent: readonly string[] = [];
  /** The stopped holders that have lost the end of an audit file. */
  damaged: readonly string[] = [];
  /** While the members change, either set may have committed an entry. */
  readonly #voterSets: readonly (readonly string[])[];
  /** No call that was answered before the first round has a higher position. */
  #needed = Infinity;

  constructor(plan: LogPlan, topology: Topology) {
    const lost = lostIn(topology).map(({ id }) => id);
    const namesOf = (ids: readonly NodeId[]): readonly string[] =>
      ids.filter((id) => !lost.includes(id)).map((id) => nodeName(topology, id));
    this.plan = plan;
    this.holders = namesOf(holdersOf(plan));
    this.#voterSets = [confirmedOf(plan), ...(plan.wanted === undefined ? [] : [plan.wanted])].map(namesOf);
  }

  hear(answers: readonly NodeWriting[]): void {
    const holdersThat = (...states: readonly NodeWriting['state'][]): readonly string[] =>
      this.holders.filter((name) => states.includes(answers.find(({ node }) => node === name)?.state ?? 'silent'));
    const copies = answers.flatMap((answer) => this.#copyIn(answer));
    const sure = copies.flatMap(({ node, last }) => (last === undefined ? [] : { node, last }));
    // Any majority of a round gives a true limit. The lowest counts, because a log grows, and a lone end may be dropped.
    for (const { last } of sure) {
      const within = sure.filter((copy) => copy.last <= last).map(({ node }) => node);
      if (this.#areEnough(within)) this.#needed = Math.min(this.#needed, last);
    }
    // A leader that has crashed may have been alone in knowing that its last entry was committed.
    const isStopped = holdersThat('stopped').length === this.holders.length;
    this.absent = holdersThat('silent', 'stopped', 'crashed');
    this.damaged = this.holders.filter((name) => answers.some((each) => each.node === name && 'isDamaged' in each));
    if (isStopped || copies.some(({ written }) => written >= this.#needed)) this.verdict = 'whole';
    else if (!this.#areEnough(holdersThat('answered', 'silent'))) this.verdict = 'down';
  }

  #copyIn(answer: NodeWriting): readonly (WrittenLog & { readonly node: string })[] {
    const logs = answer.state === 'answered' ? answer.logs : [];
    return logs.filter(({ log }) => log === this.plan.name).map((copy) => ({ ...copy, node: answer.node }));
  }

  /** Whether one of these nodes must have each entry that was answered. */
  #areEnough(nodes: readonly string[]): boolean {
    // A region's serving primary names the last entry, and its other copies don't.
    if (!('members' in this.plan)) return nodes.length > 0;
    // With a log in etcd, the member that answered a call may be the only one that knows of it.
    const isOutside = this.plan.log === 'etcd';
    return this.#voterSets.every(
      (voters) =>
        voters.filter((name) => nodes.includes(name)).length >= (isOutside ? voters.length : majority(voters.length)),
    );
  }
}
