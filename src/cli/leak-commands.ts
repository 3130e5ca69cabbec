// `bluemarble access end-sessions` and `replace-key`: what helps after tokens or the world's key have leaked.
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, withData, withJson } from './options.ts';

export function leakCommands(program: Command): void {
  withJson(withData(program.command('end-sessions')), 'print one line of JSON')
    .summary('end the sessions of all players')
    .description('Ends the sessions of all players at once, while the world runs. Passwords and devices stay valid.')
    .requiredOption('--why <reason>', 'the reason, for the audit log')
    .addHelpText(
      'after',
      `\nExample:\n  bluemarble access end-sessions --why "a proxy has logged tokens"\n${EXIT_HELP}`,
    )
    .action(async ({ data: folder, json: isJson, why }: AskOptions & { readonly why: string }) => {
      const { endSessions } = await import('../host/staff/replace-key.ts');
      process.exitCode = await endSessions(why, { folder, isJson }, { terminal: openTerminal(), clock });
    });
  withJson(withData(program.command('replace-key')), 'print one line of JSON')
    .summary('replace world.key, which ends all tokens and keys')
    .description(
      'Gives a stopped world a new world.key. All tokens end, and all keys of programs, people and services.',
    )
    .option('--certs <folder>', 'on several machines: replace it in the folder that `world certs` made')
    .addHelpText(
      'after',
      `\nExamples:\n  bluemarble access replace-key\n  bluemarble access replace-key --certs keys\n${EXIT_HELP}`,
    )
    .action(async ({ data: folder, json: isJson, certs }: AskOptions & { readonly certs?: string }) => {
      const { replaceKey } = await import('../host/staff/replace-key.ts');
      await replaceKey({ folder, isJson, certs: certs === undefined ? undefined : resolve(certs) }, openTerminal());
    });
}
