// `bluemarble feature skip`: lets a world go on whose nodes hang in a rule.
import type { Command } from 'commander';
import { systemClock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, EXIT_INTERRUPTED, withData, withJson } from './options.ts';

interface SkipOptions extends AskOptions {
  readonly untilPublish: boolean;
  readonly acceptLoss: boolean;
}

export function skipCommand(program: Command): void {
  withJson(withData(program.command('skip')))
    .summary('skip a rule that hangs or fills the memory')
    .description('Makes a hanging rule fail as if it had thrown, and restarts the nodes that run it.')
    .argument('<rule>', 'the rule that `bluemarble status` names')
    .option('--until-publish', 'also make every later call of the rule fail, until you publish other code', false)
    .option('--accept-loss', "skip although a copy can't be reached, and may have finished the call", false)
    .addHelpText(
      'after',
      `
A running world does this by itself. Use the command if \`bluemarble status\` still names the rule.
The command refuses if a copy has finished the call, because players may have its result.
Publish the corrected file afterwards.

Example:
  bluemarble feature skip smith.melt
${EXIT_HELP}`,
    )
    .action(async (rule: string, { data: folder, json: isJson, untilPublish, acceptLoss }: SkipOptions) => {
      const { runSkip } = await import('../host/hangs/skip-command.ts');
      const ports = { clock: systemClock, terminal: openTerminal() };
      const undo = ports.terminal.onStop(() => {
        ports.terminal.note(
          'Interrupted. The skip may be unfinished, and nodes may be down. Run the same command again.\n',
        );
        process.exit(EXIT_INTERRUPTED);
      });
      process.exitCode = await runSkip(
        { kind: 'skip', rule, untilPublish, acceptLoss },
        { folder, isJson },
        ports,
      ).finally(undo);
    });
}
