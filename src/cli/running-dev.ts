// Points a command at the running `bluemarble dev` of the current folder, unless the user names a world with `--data`.
//
// `options.ts` calls it before each command that has `--data`. A world of `up` comes first while it runs, and so does a
// world on several machines.
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';

/** The default folder of `dev`. It differs from that of `up`, because the two worlds have different nodes. */
export const DEV_FOLDER = '.bluemarble-dev';

const USE_UP = 'To try it, start your world with `bluemarble up --world world.ts`.';
const NO_AUDIT_LOG = `\`dev\` keeps no audit log. ${USE_UP}`;
/** These commands work on a world's files, so `dev` can't refuse them itself. Each has the sentence that helps. */
const NOT_FOR_DEV: ReadonlyMap<string, string> = new Map([
  ['publish', 'Save your file instead: `dev` reloads it.'],
  ['archive', NO_AUDIT_LOG],
  ['audit', NO_AUDIT_LOG],
  ['undo', NO_AUDIT_LOG],
  ['backup', USE_UP],
  ['replace-key', USE_UP],
  ['restore', USE_UP],
]);

/**
 * Changes the command's `data` option. `name` is the first word of the command line. Throws `StartError` if the command
 * is meant for a `dev` that can't serve it.
 */
export async function findRunningDev(command: Command, name: string): Promise<void> {
  const { data, check } = command.opts<{ readonly data: string; readonly check?: boolean }>();
  const devFolder = resolve(DEV_FOLDER);
  const isNamed = command.getOptionValueSource('data') !== 'default';
  const needsNoDev = name === 'up' || (name === 'backup' && check === true);
  if (needsNoDev || (isNamed && data !== devFolder)) return;
  const { supervisorOf } = await import('../adapters/node/control.ts');
  if ((await supervisorOf(devFolder)) === undefined) return;
  if (!isNamed && (await supervisorOf(data)) !== undefined) return;

  const other = isNamed ? 'none' : await worldKindIn(data);
  const cure = NOT_FOR_DEV.get(name);
  if (other === 'several-machines' || (other === 'stopped' && cure !== undefined)) return;
  if (cure !== undefined) {
    throw new StartError(`\`${name}\` doesn't work with \`bluemarble dev\`, so nothing was done. ${cure}`);
  }
  if (other === 'stopped') {
    openTerminal().note('Using the running `bluemarble dev`. For your stopped world, add --data .bluemarble.\n');
  }
  command.setOptionValue('data', devFolder);
}

/** Says what a folder holds in which no supervisor runs. */
async function worldKindIn(folder: string): Promise<'none' | 'stopped' | 'several-machines'> {
  const { findWorld } = await import('../host/world-folder.ts');
  const { isOperatorsFolder } = await import('../host/machines/operators-folder.ts');
  const world = findWorld(folder);
  if (world?.here !== undefined || isOperatorsFolder(folder)) return 'several-machines';
  return world === undefined ? 'none' : 'stopped';
}
