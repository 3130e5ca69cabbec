// `bluemarble world undo`: follows an exploit, and takes back what it has made.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { PlanAction } from '../host/staff/undo/plan-commands.ts';
import { type AskOptions, duration, EXIT_HELP, refuseUnused, wholeNumber, withData, withJson } from './options.ts';

/** These options describe an exploit, and the others work on its plan. */
const CAUSE = ['--from', '--to', '--rightful', '--once', '--item', '--entries'];
const ACTIONS = ['--judge', '--hold', '--do', '--give-back'];

interface UndoOptions extends AskOptions {
  readonly from?: string;
  readonly to?: string;
  readonly rightful: number;
  readonly once: boolean;
  readonly item?: string;
  readonly entries?: string;
  readonly judge?: string;
  readonly hold?: number;
  readonly preview: boolean;
  readonly do: boolean;
  readonly why?: string;
  readonly text?: string;
  readonly giveBack?: string;
}

export function undoCommand(program: Command): void {
  const command = withData(program.command('undo'))
    .summary('undo an exploit')
    .description('Follows gold and items that an exploit has made through every trade, and takes them back.')
    .argument('[call-or-plan]', 'the call that went wrong, or the number of a plan (default: list all plans)')
    .option('--from <time>', 'when it began, in UTC: 10:00, 2026-01-03T10:00 or 2h ago')
    .option('--to <time>', 'when it ended (default: now)')
    .option(
      '--rightful <gold>',
      'how much gold a player should have got each time; with --item, how much of that stack',
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
      0,
    )
    .option('--once', 'each player could rightfully use it once', false)
    .option('--item <kind>', 'new items, stacks or currency of this kind are wrong')
    .option('--entries <list>', 'only these entries of the audit log are wrong: economy/5120,economy/5130-5140')
    .option('--judge <verdicts>', 'decide about players of a plan: 17=guilty,others=innocent')
    .option('--hold <time>', 'keep the players of a plan from giving anything away: 12h', duration)
    .option('--preview', 'show what each player of a plan would lose now', false)
    .option('--do', 'carry a plan out', false)
    .option('--why <reason>', 'the reason, for the audit log')
    .option('--text <sentence>', 'what players read who lose something')
    .option('--give-back <player>', 'give back exactly what a plan took from this player');
  withJson(command)
    .addHelpText(
      'after',
      `
The first form only reads the audit logs and saves a plan. Judge possible helpers yourself: a high price may be luck.
Nothing is taken before a second person has confirmed it. If the command is stopped, run it again.

Examples:
  bluemarble world undo quests.claim --from 10:00 --to 11:30 --rightful 50
  bluemarble world undo 3 --hold 12h
  bluemarble world undo 3 --judge 17=guilty,others=innocent
  bluemarble world undo 3 --preview
  bluemarble world undo 3 --do --why "quest paid too much on 3 January"
  bluemarble world undo 3 --give-back ada --why "ticket 915"
${EXIT_HELP}`,
    )
    .action(async (subject: string | undefined, { data: folder, json: isJson, ...request }: UndoOptions) => {
      const ports = { terminal: openTerminal(), clock };
      const options = { folder, isJson };
      const plan = /^\d{1,15}$/.exec(subject ?? '')?.[0];
      if (plan === undefined) refuseUnused(command, ACTIONS, "It needs a plan's number, as in `world undo 3`.");
      else refuseUnused(command, CAUSE, 'To change a plan, make a new one.');
      if (plan !== undefined) {
        const { workOnPlan } = await import('../host/staff/undo/plan-commands.ts');
        process.exitCode = await workOnPlan(Number(plan), planActionOf(request), options, ports);
      } else if (subject === undefined && request.item === undefined && request.entries === undefined) {
        const { listPlans } = await import('../host/staff/undo/plan-commands.ts');
        process.exitCode = await listPlans(options, ports);
      } else {
        const { investigate } = await import('../host/staff/undo/investigation.ts');
        process.exitCode = await investigate({ ...request, call: subject }, options, ports);
      }
    });
}

function planActionOf({
  judge,
  hold: forMs,
  preview,
  do: does,
  giveBack,
  why,
  text,
}: Omit<UndoOptions, 'data' | 'json'>): PlanAction {
  if ([judge, giveBack, forMs, preview, does].filter((each) => each !== undefined && each !== false).length > 1)
    throw new StartError(
      'Nothing was done. Use only one of --judge, --hold, --preview, --do and --give-back at a time.',
    );
  if (judge !== undefined) return { kind: 'judge', verdicts: judge };
  if (giveBack !== undefined) return { kind: 'give-back', name: giveBack, why };
  if (forMs !== undefined) return { kind: 'hold', forMs, text };
  if (preview) return { kind: 'preview' };
  return does ? { kind: 'do', why, text } : { kind: 'show' };
}
