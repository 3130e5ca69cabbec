// `bluemarble world invite`: a running world gets further machines.
import { type Command, Option } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, duration, EXIT_HELP, host, withData, withJson } from './options.ts';

export const VALID_MS = 3_600_000;

interface InviteOptions extends AskOptions {
  readonly host?: string;
  readonly replace?: string;
  readonly valid?: number;
  readonly cancel?: true;
  readonly behindFirewall: boolean;
}

export function inviteCommand(program: Command): void {
  withJson(withData(program.command('invite')))
    .summary('add or replace machines while players play')
    .description('Opens the running world to other machines, and prints the command that each of them runs.')
    .argument('<machine...>', 'the addresses of the new machines', (text, before: readonly string[] = []) => [
      ...before,
      host(text),
    ])
    .option('--host <address>', "this machine's address in your private network; the first invitation needs it", host)
    .option('--replace <address>', 'give the new machine the nodes of this lost one', host)
    .option('--valid <span>', 'how long the tokens last, up to 24h (default: 1h)', duration)
    .option('--behind-firewall', "accept public addresses, because a firewall closes the world's ports", false)
    .addOption(new Option('--cancel', 'end the unused tokens of these machines').conflicts(['replace', 'valid']))
    .addHelpText(
      'after',
      `
Once three machines run, the copies spread by themselves, and \`bluemarble status\` shows the progress.
A second run prints new tokens, and ends the former ones.

Examples:
  bluemarble world invite --host 10.0.0.1 10.0.0.2 10.0.0.3
  bluemarble world invite 10.0.0.4 --replace 10.0.0.1
${EXIT_HELP}`,
    )
    .action(async (machines: readonly string[], options: InviteOptions, command: Command) => {
      const { invite } = await import('../host/invites/invite-command.ts');
      const { data: folder, json: isJson, host: own = null, replace: replaces = null, valid = VALID_MS } = options;
      const isFolderNamed = command.getOptionValueSource('data') === 'cli';
      const terms = { host: own, replaces, validMs: options.cancel ? 0 : valid, hasFirewall: options.behindFirewall };
      const wanted = { folder, isFolderNamed, isJson, ...terms };
      process.exitCode = await invite([...new Set(machines)], wanted, { terminal: openTerminal(), clock });
    });
}
