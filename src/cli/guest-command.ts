// `bluemarble player remove-guests`: frees the room of guests who never played.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, wholeNumber, withData, withJson } from './options.ts';

/** As `idle-guests.ts` takes them. This file loads no feature, so that the help starts quickly. */
const [DAYS_MIN, DAYS_MAX] = [2, 3_650];
const DAYS = 30;

const HELP = `
A guest has never played if they entered once, never came back, and have exactly their first gold and items.
A guest stays if any feature has a row that names them, such as a name, a letter or a guild.
Without --why it only counts them. It's safe to run twice.

Examples:
  bluemarble player remove-guests
  bluemarble player remove-guests --days 7 --why "a program made them"
${EXIT_HELP}`;

interface RemovalOptions extends AskOptions {
  readonly days: number;
  readonly why?: string;
}

export function guestCommand(program: Command): void {
  withJson(withData(program.command('remove-guests')), 'print one line of JSON')
    .summary('remove guests who never played')
    .description('Removes the accounts and holdings of guests who never played, so that new players have room.')
    .option('--days <days>', 'how long ago they entered, at least', wholeNumber(DAYS_MIN, DAYS_MAX), DAYS)
    .option('--why <reason>', 'remove them for good, with this reason for the audit log')
    .addHelpText('after', HELP)
    .action(async ({ data: folder, json: isJson, days, why }: RemovalOptions) => {
      const { removeGuests } = await import('../host/staff/remove-guests.ts');
      process.exitCode = await removeGuests({ days, why }, { folder, isJson }, { terminal: openTerminal(), clock });
    });
}
