// `bluemarble replay`: runs one call of a world again, or shows a recording in the browser.
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { parseCallName } from '../wire/status/call-place.ts';
import { type AskOptions, EXIT_HELP, folder, PORT, withData, withJson } from './options.ts';

/** Debuggers look here first. */
const DEBUGGER_PORT = 9_229;

interface ReplayFlags extends AskOptions {
  readonly world?: string;
  readonly inspect: boolean;
  readonly port?: number;
}

export function replayCommand(program: Command, readPort: (text: string) => number): void {
  withJson(withData(program.command('replay')))
    .usage('[options] <file>\n   or: bluemarble replay [options] <log:entry>')
    .summary('run one call again, or show a recording')
    .description(
      'Runs one call again on the state before it, and changes nothing. With a file, shows a recording of a fault ' +
        'test or of the dashboard in the browser, until Ctrl-C.',
    )
    .argument('<file>', 'a recording, *-story.jsonl; or a call, as `status` and `world audit` name it: LOG:ENTRY')
    .option('--world <file>', 'run the call with the code of this world file', folder)
    .option('--inspect', 'wait for a debugger on this machine, and stop at the start of the rule', false)
    .option(
      '--port <n>',
      `the port of the debugger (default: ${DEBUGGER_PORT}) or the page (default: ${PORT})`,
      readPort,
    )
    .addHelpText(
      'after',
      `
The command exits with 1 if a rule throws.

Examples:
  bluemarble replay economy:812
  bluemarble replay economy:812 --world world.ts --inspect
  bluemarble replay bluemarble-chaos/seed-7-story.jsonl
${EXIT_HELP}`,
    )
    .action(replay);
}

async function replay(target: string, { data, json, world, inspect, port }: ReplayFlags): Promise<void> {
  const name = existsSync(target) ? undefined : parseCallName(target);
  if (name !== undefined) {
    const { replayCall } = await import('../host/replay/replay-command.ts');
    const debuggerPort = inspect ? (port ?? DEBUGGER_PORT) : undefined;
    process.exitCode = await replayCall(
      name,
      { folder: data, isJson: json, file: world, debuggerPort },
      openTerminal(),
    );
    return;
  }
  if (world !== undefined || inspect || json || (/^[\w@-]{2,}:[^\\/]*$/.test(target) && !existsSync(target)))
    throw new StartError(`"${target}" names no call. Write a log and an entry, such as economy:812.`);
  const { replayStory } = await import('../host/page/open-page.ts');
  await replayStory({ file: folder(target), port: port ?? PORT }, openTerminal());
}
