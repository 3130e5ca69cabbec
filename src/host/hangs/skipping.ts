// Decides whether a hanging rule may be skipped, and leads all machines through the skip.
//
// A supervisor calls it by itself, or for `bluemarble feature skip`. If no world runs, the command calls it by itself.
// Invariant: a skip is stored only after most copies have stopped, and none that answers has finished the entry.
import { DUE_ROWS } from '../../base/running-rule.ts';
import { familyOf } from '../../services/topology/log-rules.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { type Hang, hasCause, type Skip } from '../../wire/status/hangs.ts';
import { boolean, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import { missingSkips, SKIPS_MAX } from '../core/kept-skips.ts';
import { storingHosts } from '../../services/topology/network.ts';
import type { Machines } from '../machines/machines.ts';
import { describeRun } from '../status/hanging-rules.ts';
import { areMostCopies, holderNames } from './finished-entries.ts';
import type { MachineSkips, SkipStep, SkipStepAnswer } from './machine-skips.ts';
import type { SkipQuestion, SkipAnswer } from '../supervisor/questions.ts';

/** A step stops nodes and reads their checkpoints. */
const STEP_MS_MAX = 60_000;
/** The timeout for a machine that has missed the latest poll too. */
const GONE_MS_MAX = 1_000;
const STORED_BY_FEW =
  'A machine that has stored this skip stays cut off from the others. See "A rule hangs" in docs/operate/runbook.md.';

export const skipQuestion: Schema<SkipQuestion> = object({
  kind: oneOf(['skip']),
  rule: text(1, 512),
  untilPublish: boolean(),
  acceptLoss: boolean(),
});

export interface HangingWorld {
  readonly topology: Topology;
  /** The digest of the studio's code. */
  readonly code: string;
  readonly hangs: readonly Hang[];
  /** Skips that an interrupted command stored with too few copies. */
  readonly unfinished?: readonly Skip[];
  readonly here: Pick<MachineSkips, 'all' | 'perform'>;
  readonly machines?: Pick<Machines, 'askAll' | 'reports'> | undefined;
}

export async function skipRule(world: HangingWorld, question: SkipQuestion): Promise<SkipAnswer> {
  const { topology, hangs, here } = world;
  const wanted = hangs
    .filter(({ rule }) => rule === question.rule)
    .map((hang) => skipOf(hang, question.untilPublish, world));
  const unfinished = world.unfinished?.filter(({ rule }) => rule === question.rule) ?? [];
  const skips = unfinished.length > 0 ? unfinished : missingSkips(here.all, wanted);
  // An interrupted skip may have stopped nodes. Without them, the others never get to the entry.
  if (hangs.length + skips.length === 0) await askMachines(world, { kind: 'skip-step', step: 'give-up', skips });
  if (skips.length === 0) return withoutNewSkip(world, question.rule);
  if (here.all.length + skips.length > SKIPS_MAX) return refused(`A world keeps at most ${SKIPS_MAX} skips.`);
  // A refusal in the first round stops no node. Only the second round is certain, because the rule may just be ending.
  for (const step of ['check', 'stop'] as const) {
    const answers = await askMachines(world, { kind: 'skip-step', step, skips });
    const reached = answers.flatMap(({ nodes }) => nodes);
    const [obstacle] = skips.flatMap((skip, at) => {
      const finished = answers.flatMap((answer) => answer.finished[at] ?? []);
      return obstacleTo(skip, { topology, reached, finished, acceptLoss: question.acceptLoss }) ?? [];
    });
    if (obstacle === undefined) continue;
    if (step === 'stop' || unfinished.length > 0)
      await askMachines(world, { kind: 'skip-step', step: 'give-up', skips });
    return refused(unfinished.length === 0 ? obstacle : `${obstacle} ${STORED_BY_FEW}`);
  }
  await askMachines(world, { kind: 'skip-step', step: 'store', skips });
  return { kind: 'skipped', skips, lines: skips.map((skip) => skippedText(topology, skip)) };
}

/** A read is skipped in the world's code. An entry is skipped in the code of its log. */
export function skipOf(hang: Hang, untilPublish: boolean, world: Pick<HangingWorld, 'topology' | 'code'>): Skip {
  const { log, index, term, timeMs, sender, number, rule, player, event } = hang;
  const isOff = untilPublish || !hasCause(hang);
  const code = index === 0 ? world.code : hang.code;
  const region = world.topology.regions.find((each) => each.number === log);
  const family = region === undefined ? 0 : familyOf(region);
  return { log, index, term, timeMs, sender, number, rule, player, event, isOff, code, family };
}

function withoutNewSkip({ hangs, here }: HangingWorld, rule: string): SkipAnswer {
  if (here.all.some((skip) => skip.rule === rule))
    return { kind: 'skipped', skips: [], lines: [`${rule} is skipped already.`] };
  const others = [...new Set(hangs.map((hang) => hang.rule))];
  const hint =
    others.length === 0 ? '`bluemarble status` names a rule that hangs' : `Nodes hang in ${others.join(', ')}`;
  return refused(`No node hangs in ${rule}. ${hint}.`);
}

async function askMachines(
  { topology, here, machines }: HangingWorld,
  step: SkipStep,
): Promise<readonly SkipStepAnswer[]> {
  const [own, others] = await Promise.all([
    here.perform(step),
    machines?.askAll(step, (host) => (machines.reports.has(host) ? STEP_MS_MAX : GONE_MS_MAX)),
  ]);
  // A gateway's machine can't speak for a copy.
  const answers = [own, ...[...storingHosts(topology)].map((host) => others?.get(host))] as readonly (
    | SkipStepAnswer
    | undefined
  )[];
  return answers.filter((answer): answer is SkipStepAnswer => answer?.kind === 'skip-step');
}

interface Copies {
  readonly topology: Topology;
  readonly reached: readonly string[];
  readonly finished: readonly string[];
  readonly acceptLoss: boolean;
}

function obstacleTo(skip: Skip, { topology, reached, finished, acceptLoss }: Copies): string | undefined {
  const run = describeRun(topology, skip);
  if (finished.length > 0) {
    return (
      `${finished.join(', ')} finished ${run}, so players may have its result. ` +
      'Let the other nodes finish it too, with more memory if they need it.'
    );
  }
  const away = holderNames(topology, skip).filter((name) => !reached.includes(name));
  if (away.length === 0) return undefined;
  const unknown = `${away.join(', ')} can't be reached, and may have finished ${run}.`;
  if (!areMostCopies(topology, skip, reached))
    return `${unknown} A skip needs most copies, so start their machines with \`bluemarble up\` first.`;
  // Etcd knows nothing of skips, so it would let such a member lead.
  if (topology.groups.some(({ number, log }) => number === skip.log && log === 'etcd'))
    return `${unknown} The log is in etcd, where that copy could still lead. Start its machine with \`bluemarble up\` first.`;
  if (acceptLoss) return undefined;
  return `${unknown} A skip would then undo what players were told. Bring it back first, or add --accept-loss.`;
}

/** Says what the skip means for players. */
export function skippedText(topology: Topology, skip: Skip): string {
  const skipped = `Skipped ${describeRun(topology, skip)}.`;
  const where = skip.family > 0 ? ' in that region and its zones' : '';
  if (skip.isOff) return `${skipped} The rule fails every time${where}, until you publish the corrected file.`;
  if (skip.index === 0 && skip.event > 0) return `${skipped} The handler misses this one event for good.`;
  if (skip.index === 0) return `${skipped} The rule fails for this player, until you publish the corrected file.`;
  if (skip.event > 0)
    return `${skipped} The log keeps this event and all equal ones. Publish the corrected file, and then retry them as \`bluemarble status\` says.`;
  if (skip.sender === DUE_ROWS) return `${skipped} The timer fails for this row, until you publish the corrected file.`;
  const player = skip.player > 0 ? ' The rule fails for this player, until you publish the corrected file.' : '';
  return `${skipped} It has changed nothing.${player}`;
}

function refused(why: string): SkipAnswer {
  return { kind: 'refused', sentence: `Nothing was skipped. ${why}` };
}
