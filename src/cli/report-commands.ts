// `bluemarble player reports` and `appeals`: what players have reported, and what banned players say about it.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, wholeNumber, withData, withJson } from './options.ts';

interface ReportsOptions extends AskOptions {
  readonly close?: string;
  readonly acted: boolean;
}

export function reportsCommand(program: Command): void {
  const command = withData(program.command('reports'))
    .summary('show what players have reported, and close it')
    .description(
      'Lists what players have reported, the most urgent first, or shows one report with the chat around it.',
    )
    .argument('[report]', 'its number in the list', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .option('--close <note>', 'close it, and say for the staff what you found')
    .option('--acted', 'together with --close: a rule was broken, and you have acted', false);
  withJson(command, 'print one line of JSON')
    .addHelpText(
      'after',
      `
All reports about one message, or about one player, are one report here. The players who sent them hear that
somebody has looked at it, and nothing else.

Examples:
  bluemarble player reports
  bluemarble player reports 17
  bluemarble player reports 17 --close "no rule broken"
${EXIT_HELP}`,
    )
    .action(
      async (
        number: number | undefined,
        { data: folder, json: isJson, close: note, acted: isActedOn }: ReportsOptions,
      ) => {
        const { closeCase, listCases, showCase } = await import('../host/staff/cases.ts');
        const [options, ports] = [
          { folder, isJson },
          { terminal: openTerminal(), clock },
        ];
        if (isActedOn && note === undefined)
          throw new StartError(
            'Say what you found, and the report is closed: `bluemarble player reports 17 --acted --close "banned for a week"`.',
          );
        if (number === undefined && note !== undefined)
          throw new StartError(
            'Name the report that you close: `bluemarble player reports 17 --close "no rule broken"`.',
          );
        if (number === undefined) process.exitCode = await listCases(options, ports);
        else if (note === undefined) process.exitCode = await showCase(number, options, ports);
        else process.exitCode = await closeCase({ case: number, note, isActedOn }, options, ports);
      },
    );
}

interface AppealsOptions extends AskOptions {
  readonly accept?: string;
  readonly reject?: string;
}

export function appealsCommand(program: Command): void {
  const command = withData(program.command('appeals'))
    .summary('show the appeals of banned players, and decide them')
    .description('Lists banned and muted players who have appealed, the oldest first, or decides one appeal.')
    .argument('[appeal]', 'its number in the list', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .option('--accept <answer>', 'end the ban or mute, and answer the player')
    .option('--reject <answer>', 'keep it, and answer the player');
  withJson(command, 'print one line of JSON')
    .addHelpText(
      'after',
      `
A player can appeal once against each ban or mute. A lead decides, and never about their own ban.

Examples:
  bluemarble player appeals
  bluemarble player appeals 5 --accept "We were wrong. Sorry!"
  bluemarble player appeals 5 --reject "The chat shows the threat."
${EXIT_HELP}`,
    )
    .action(async (appeal: number | undefined, { data: folder, json: isJson, accept, reject }: AppealsOptions) => {
      const { decideAppeal, listAppeals } = await import('../host/staff/appeals.ts');
      const [options, ports] = [
        { folder, isJson },
        { terminal: openTerminal(), clock },
      ];
      const answer = accept ?? reject;
      if (appeal === undefined && answer === undefined) process.exitCode = await listAppeals(options, ports);
      else if (appeal === undefined || answer === undefined || (accept !== undefined && reject !== undefined)) {
        throw new StartError(
          'Name one appeal, and accept or reject it: `bluemarble player appeals 5 --accept "We were wrong."`.',
        );
      } else
        process.exitCode = await decideAppeal({ appeal, isAccepted: accept !== undefined, answer }, options, ports);
    });
}
