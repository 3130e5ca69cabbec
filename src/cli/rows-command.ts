// `bluemarble rows`: finds rows in any log, corrects one, or brings a table's rows back from the backup.
import type { Command } from 'commander';
import { bucketAddress } from '../adapters/buckets/address.ts';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { AskOptions as Asking, CommandPorts } from '../host/core/commands.ts';
import { type AskOptions, EXIT_HELP, pastTime, wholeNumber, withData, withJson } from './options.ts';

const WHY = ['--why <reason>', 'the reason, for the audit log'] as const;
const HIDDEN = ['--hidden', 'include withheld and unexported columns; only for operators', false] as const;
const EXAMPLES = `
Examples:
  bluemarble rows find farm.crops player=7
  bluemarble rows set farm.crops player=7 field=2 --to kind=rye --why "ticket 812"
  bluemarble rows restore farm.crops --at "20m ago"
  bluemarble rows restore farm.crops --do 5f3a9c01 --why "bad publish"
${EXIT_HELP}`;

const commands = () => import('../host/staff/rows/row-commands.ts');

export function rowsCommand(program: Command): void {
  const rows = program
    .command('rows')
    .summary('find, correct or restore rows')
    .description('Finds rows in every shard, region and zone, corrects one, or brings rows back from the backup.')
    .addHelpText('after', EXAMPLES);
  onTable(rows, 'find', 'Lists the rows with these values, in the order of their keys.')
    .option('--max <count>', 'how many rows to list', wholeNumber(1, 1_000), 100)
    .option('--after <position>', 'go on behind the page that printed this position')
    .option(...HIDDEN)
    .option(...WHY)
    .action(running(async () => (await commands()).findRows));
  onTable(rows, 'set', 'Changes columns of the one row with these values.')
    .requiredOption('--to <values...>', 'the new values, such as level=3; write name:=null for no text')
    .requiredOption(...WHY)
    .action(running(async () => (await commands()).correctRow));
  onTable(rows, 'delete', 'Deletes the one row with these values.')
    .requiredOption(...WHY)
    .action(running(async () => (await commands()).correctRow, { to: null }));
  onTable(rows, 'restore', "Previews how a table's rows differ from a past moment, or carries a preview out.")
    .option('--at <time>', 'the moment to preview, in UTC: 14:05, "2026-05-01 14:05" or "10m ago"', pastTime)
    .option('--backup <address>', "the backup's folder or s3:// address (default: the world's own)", bucketAddress)
    .option('--do <preview>', 'carry out the preview with this ID')
    .option(...WHY)
    .action(running(async () => (await import('../host/staff/rows/restore-command.ts')).restoreRows));
}

function onTable(rows: Command, name: string, description: string): Command {
  return withJson(withData(rows.command(name)))
    .description(description)
    .argument('<table>', 'the table, as feature.table')
    .argument('[values...]', 'values of the key, an index or other columns, such as player=7')
    .option('--region <name>', 'look only in this region and its zones (default: all)');
}

/** Returns an action that loads its command only when it runs. */
function running<Request>(
  load: () => Promise<(request: Request, options: Asking, ports: CommandPorts) => Promise<number>>,
  fixed: object = {},
) {
  return async (table: string, where: readonly string[], { data: folder, json: isJson, ...options }: AskOptions) => {
    const request = { ...options, ...fixed, table, where } as Request;
    process.exitCode = await (await load())(request, { folder, isJson }, { terminal: openTerminal(), clock });
  };
}
