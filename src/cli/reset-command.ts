// `bluemarble player reset-password`: lets a player in who has lost their password or device.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, withData, withJson } from './options.ts';

export function resetCommand(program: Command): void {
  const command = withData(program.command('reset-password'))
    .summary('print a code for a player who has lost their password')
    .description('Prints a code with which a player sets a new password. Give it to nobody else.')
    .argument('<player>', 'the number, log-in name or name in the game')
    .option('--why <reason>', 'the reason, for the audit log', 'lost password');
  withJson(command, 'print one line of JSON')
    .addHelpText(
      'after',
      `
The code is good once, for an hour. In your game the player types it beside a new password:
  await game.enter({ code, password })
It also unlinks Steam, Google and all other accounts, since one may be a thief's.
Thieves ask support for codes, too. So for a day the player can't give gold or items away.

Example:
  bluemarble player reset-password ann --why "ticket 812"
${EXIT_HELP}`,
    )
    .action(async (name: string, { data: folder, json: isJson, why }: AskOptions & { readonly why: string }) => {
      const { resetPlayer } = await import('../host/staff/reset.ts');
      process.exitCode = await resetPlayer({ name, why }, { folder, isJson }, { terminal: openTerminal(), clock });
    });
}
