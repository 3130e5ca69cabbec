// `bluemarble player unlink`: removes an account at another service from a player, for example a thief's.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, withData, withJson } from './options.ts';

export function unlinkCommand(program: Command): void {
  const command = withData(program.command('unlink'))
    .summary("list a player's linked accounts, or remove one")
    .description('Removes a linked account, such as Steam or Google, and signs the player out on all devices.')
    .argument('<player>', 'the number, log-in name or name in the game')
    .argument('[account]', 'its ID or its service. Leave it out to list them')
    .option('--why <reason>', 'the reason, for the audit log');
  withJson(command, 'print one line of JSON')
    .addHelpText(
      'after',
      `
Examples:
  bluemarble player unlink ada
  bluemarble player unlink ada 76561198000000001 --why "linked by a thief"
${EXIT_HELP}`,
    )
    .action(async (name: string, identity: string | undefined, options: AskOptions & { readonly why?: string }) => {
      const { data: folder, json: isJson, why } = options;
      const { unlinkIdentity } = await import('../host/staff/unlink.ts');
      const ports = { terminal: openTerminal(), clock };
      process.exitCode = await unlinkIdentity({ name, identity, why }, { folder, isJson }, ports);
    });
}
