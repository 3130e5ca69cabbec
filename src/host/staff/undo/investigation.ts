// `bluemarble world undo quests.claim --from 10:00`: traces an exploit through the audit logs, and saves a plan to undo
// it.
//
// The world may be running or stopped. If it's stopped, the findings are shown but no plan is saved.
import { openArchive } from '../../../adapters/archive/open.ts';
import { StartError } from '../../../adapters/node/start-error.ts';
import type { PlannedLoss } from '../../../system/undo.ts';
import type { Cause } from '../../../system/taint/taint.ts';
import { otherHistoryIn } from '../../archive/rebuild.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../../core/commands.ts';
import { openOthers } from '../../machines/far-world.ts';
import { count, grouped, printResult } from '../../core/lines.ts';
import { andStacks } from '../stacks-text.ts';
import { findWorld, type World } from '../../core/world-folder.ts';
import { ArchivedLines } from '../../audit/archived-lines.ts';
import { openAuditLogs } from '../../audit/audit-logs.ts';
import { writeNewestLines } from '../../machines/newest-lines.ts';
import { reportMissing } from '../audit.ts';
import { readDescription } from '../described-features.ts';
import { type CauseOptions, causeOf, describeCause } from './cause.ts';
import { EarlierLosses, type EarlierPlan } from './earlier-losses.ts';
import { follow, type Followed } from './follow.ts';
import { describeAfter, overlappingPlans } from './overlapping-plans.ts';
import { openRemoteLines } from './remote-lines.ts';
import { NotDone, SavedPlans } from './saved-plans.ts';
import { lossLines, lossOf } from './shown-plan.ts';
import { type AdvisedStep, stoppingSteps } from './stopping-steps.ts';

const INCOMPLETE =
  "The audit logs may be incomplete, so some players may be missing, and some own gold may count as the exploit's.";

interface ReadHistory {
  readonly found: Followed;
  readonly mayLackLines: boolean;
  /** A node or a machine didn't give its lines, so a later run may find more. */
  readonly hasUnreadSource: boolean;
}

export async function investigate(
  request: CauseOptions,
  { folder, isJson }: AskOptions,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const world = findWorld(folder);
  if (world === undefined) {
    terminal.note(
      `There is no world in ${folder}, and the audit logs are in its folder: run this on a machine of the world, or name the folder with --data.\n`,
    );
    return EXIT_NOT_DONE;
  }
  const cause = causeOf(request, clock.wallMs());
  if (typeof cause === 'string') {
    terminal.note(`${cause}\n`);
    return EXIT_USAGE;
  }
  const plans = new SavedPlans(world, clock);
  const known = await orNotDone(overlappingPlans(plans, cause));
  const approved = known instanceof NotDone ? [] : known;
  const earlier = new EarlierLosses(cause, approved);
  const { found, mayLackLines, hasUnreadSource } = await followIn(world, cause, earlier, { terminal, clock });
  const losses = found.suspects.flatMap((suspect) => earlier.remainderOf(lossOf(suspect)) ?? []);
  const what = describeAfter(withStackNoted(cause, found), approved);
  const isIncomplete = mayLackLines || (losses.length > 0 && found.unknownGold > 0);
  if (isIncomplete) terminal.note(`${INCOMPLETE}\n`);
  if (losses.length === 0) {
    const covered = `Nothing is left to take. ${coveredBy(approved)}`;
    const finding = found.suspects.length > 0 ? covered : nothingBy(describeCause(cause), found);
    terminal.note(`${mayLackLines ? 'This holds only for the lines that were found: ' : ''}${finding}\n`);
    return EXIT_NOT_DONE;
  }
  const saved = known instanceof NotDone ? known : await orNotDone(plans.save(what, losses));
  const plan = saved instanceof NotDone ? undefined : saved;
  const names = plan === undefined ? new Map<number, string>() : await plans.names(losses.map(({ player }) => player));
  const rest = [...(approved.length === 0 ? [] : [coveredBy(approved)]), ...leftOut(found)];
  const stopping = stoppingSteps(request.call, await readDescription(world));
  const text = [
    summaryOf(found, losses),
    '',
    ...lossLines(losses, names),
    ...(rest.length === 0 ? [] : ['', ...rest]),
    ...(plan === undefined ? [] : ['', ...nextSteps(plan, stopping, losses)]),
  ];
  const overlaps = approved.map((each) => each.plan);
  const result = { plan: plan ?? null, cause: what, ...sumsOf(found), overlaps, players: losses };
  printResult(terminal, isJson, isIncomplete ? { ...result, incomplete: INCOMPLETE } : result, text);
  if (!(saved instanceof NotDone)) return hasUnreadSource ? EXIT_NOT_DONE : 0;
  terminal.note(`The world has confirmed no plan for this. ${saved.message}\n`);
  return EXIT_NOT_DONE;
}

function sumsOf({ made, madeStacks, kept, lost, guilds, lines: entries }: Followed): object {
  return { made, ...(madeStacks.length === 0 ? {} : { madeStacks }), kept, lost, guilds, entries };
}

function withStackNoted(cause: Cause, { madeStacks }: Followed): Cause {
  return { ...cause, isOfStack: madeStacks.some(({ kind }) => kind === cause.item) };
}

async function orNotDone<Value>(work: Promise<Value>): Promise<Value | NotDone> {
  try {
    return await work;
  } catch (cause) {
    if (!(cause instanceof NotDone)) throw cause;
    return cause;
  }
}

function coveredBy(approved: readonly EarlierPlan[]): string {
  const numbers = approved.map(({ plan }) => plan).join(', ');
  return `Approved plans for the same exploit: ${numbers}. Nobody loses the same gold or items again.`;
}

function leftOut({ kept, lost, guilds }: Followed): readonly string[] {
  return [
    ...(kept === 0
      ? []
      : [`Others keep ${grouped(kept)} gold's worth, since they got little, or gave something for it.`]),
    ...(lost === 0 ? [] : [`${grouped(lost)} gold was spent on what is gone.`]),
    ...guilds.map(
      ({ guild, gold }) => `${grouped(gold)} gold lies in the treasury of guild ${guild}, where this can't take it.`,
    ),
  ];
}

async function followIn(
  world: World,
  cause: Cause,
  earlier: EarlierLosses,
  { terminal, clock }: CommandPorts,
): Promise<ReadHistory> {
  const { folder, topology } = world;
  const address = topology.engines?.archive;
  const archive = address === undefined ? undefined : await openArchive(address, { folder, world: topology.world });
  const others = await openOthers(folder);
  try {
    const places = await archive?.places();
    const why = places?.kind === 'done' ? otherHistoryIn(places.value, findWorld(folder)) : undefined;
    if (why !== undefined) throw new StartError(`Nothing was investigated, because of the archive: ${why}.`);
    const archived = archive && new ArchivedLines(archive, cause.fromMs);
    const remote = others && openRemoteLines(others);
    const { logs, incomplete } = openAuditLogs(world, { archived, askOthers: remote?.ask });
    const unwritten = await writeNewestLines({ folder, others, topology, clock, progress: terminal.note }, (log) =>
      logs.has(log),
    );
    reportMissing({ ...unwritten, silent: [] }, terminal);
    const found = await follow(logs, cause, earlier);
    const [missing, silent] = [[...(remote?.refusals ?? [])], [...(remote?.silent ?? [])]];
    reportMissing({ missing, silent, expected: [] }, terminal);
    // A silent machine only matters if the others have a gap.
    const hasUnreadSource = [...unwritten.missing, ...missing, ...(incomplete.size > 0 ? silent : [])].length > 0;
    return { found, hasUnreadSource, mayLackLines: hasUnreadSource || incomplete.size + silent.length > 0 };
  } finally {
    others?.caller.close();
    await archive?.close();
  }
}

function summaryOf({ made, madeStacks }: Followed, losses: readonly PlannedLoss[]): string {
  const of = (verdict: string): number => losses.filter((each) => each.verdict === verdict).length;
  const helpers = of('perhaps');
  const judged = helpers === 0 ? '' : ` ${count(helpers, 'other player')} may have helped: judge them.`;
  return `${grouped(made)} gold${andStacks(madeStacks)} too much: ${of('guilty')} guilty, ${of('used')} used it once or twice.${judged}`;
}

function nothingBy(what: string, { sources }: Followed): string {
  const shown = sources.map(
    ({ call, gold, items, stacks }) =>
      `  ${call === '' ? 'events of other logs' : call}: ${grouped(gold)} gold, ${count(items, 'item')}${andStacks(stacks)}`,
  );
  const instead =
    shown.length === 0
      ? ' Nothing came into the world at that time.'
      : ` These calls brought something into the world at that time:\n${shown.join('\n')}`;
  return `Nothing too much came of ${what}.${instead}`;
}

function nextSteps(plan: number, stopping: readonly AdvisedStep[], losses: readonly PlannedLoss[]): readonly string[] {
  const [helper] = losses.filter(({ verdict }) => verdict === 'perhaps');
  const steps: readonly AdvisedStep[] = [
    ...stopping,
    [`bluemarble world undo ${plan} --hold 12h`, 'keeps these players from giving anything away'],
    ...(helper === undefined
      ? []
      : [
          [
            `bluemarble world undo ${plan} --judge ${helper.player}=innocent,others=guilty`,
            'decides about possible helpers',
          ] as const,
        ]),
    [`bluemarble world undo ${plan} --preview`, 'shows what each player would lose now'],
    [`bluemarble world undo ${plan} --do --why "..."`, 'takes it, once a second person has confirmed'],
  ];
  const width = Math.max(...steps.map(([command]) => command.length));
  return [
    `Nothing is done yet. This is plan ${plan}. Next:`,
    ...steps.map(([command, what]) => `  ${command.padEnd(width)}  ${what}`),
  ];
}
