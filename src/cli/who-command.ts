// `bluemarble player who`: what there is to know of a player.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, withData, withJson } from './options.ts';

export function whoCommand(program: Command): void {
  withJson(withData(program.command('who')), 'print all details as one line of JSON')
    .summary('show everything about a player')
    .description(
      "Shows a player's region, gold, items and sanctions, and their data in the world's stock features. Your name and the reason are recorded.",
    )
    .argument('<player>', 'the number, the log-in name, or the name in the game')
    .option('--why <reason>', 'the reason, such as a ticket', 'looked up')
    .addHelpText(
      'after',
      `\nExamples:\n  bluemarble player who ada\n  bluemarble player who 12 --why "ticket 812" --json\n${EXIT_HELP}`,
    )
    .action(async (player: string, { data, json: isJson, why }: AskOptions & { readonly why: string }) => {
      const { showPlayer } = await import('../host/staff/who.ts');
      process.exitCode = await showPlayer(
        { player, why },
        { folder: data, isJson },
        { terminal: openTerminal(), clock },
      );
    });
}
