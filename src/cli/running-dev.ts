// Points a command at the running `bluemarble dev` of the current project, unless the user names a world with `--data`.
//
// `options.ts` calls it before each command that has `--data`. A world of `up` comes first while it runs, and so does a
// world on several machines. A command that may mean either world, and can change it, must name one.
import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Command } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { spellingOf } from './command-tree.ts';

/** The default folder of `up`. */
export const DATA_FOLDER = '.bluemarble';
/** The default folder of `dev`. It differs from that of `up`, because the two worlds have different nodes. */
export const DEV_FOLDER = '.bluemarble-dev';

/** Developers try these on `dev`, and staff run them on the real world. */
const FOR_BOTH = /^(?:player|feature|rows|access|fault|down|realm set)\b/;

const USE_UP = 'To try it, start your world with `bluemarble up --world world.ts`.';
const NO_AUDIT_LOG = `\`dev\` keeps only a part of the audit log, for its console. ${USE_UP}`;
/** These commands work on a world's files, so `dev` can't refuse them itself. Each has the sentence that helps. */
const NOT_FOR_DEV: ReadonlyMap<string, string> = new Map([
  ['publish', 'Save your file instead: `dev` reloads it.'],
  ['archive', NO_AUDIT_LOG],
  ['audit', NO_AUDIT_LOG],
  ['undo', NO_AUDIT_LOG],
  ['backup', USE_UP],
  ['invite', USE_UP],
  ['replace-key', USE_UP],
  ['restore', USE_UP],
]);

/**
 * Changes the command's `data` option. `hooked` is the command, or its parent, that has `--data`. Throws `StartError` if the command
 * is meant for a `dev` that can't serve it, or may mean either world.
 */
export async function findRunningDev(command: Command, hooked: Command): Promise<void> {
  const name = hooked.name();
  const { data, check, list } = command.opts<{
    readonly data: string;
    readonly check?: boolean;
    readonly list?: unknown;
  }>();
  if (name === 'up' || (name === 'backup' && (check === true || list !== undefined))) return;
  const project = projectAround(process.cwd());
  if (project === undefined) return;
  const devFolder = join(project, DEV_FOLDER);
  const isNamed = command.getOptionValueSource('data') !== 'default';
  if (isNamed && data !== devFolder) return;
  const { supervisorOf } = await import('../adapters/node/processes/control.ts');
  if ((await supervisorOf(devFolder)) === undefined) return;

  const upFolder = join(project, DATA_FOLDER);
  const other = isNamed ? 'none' : await worldKindIn(upFolder);
  const cure = NOT_FOR_DEV.get(name);
  const isLive = other === 'running' || other === 'several-machines';
  if (isLive && cure === undefined && FOR_BOTH.test(spellingOf(hooked))) {
    const [dev, real] = [devFolder, upFolder].map((folder) => relative(process.cwd(), folder));
    throw new StartError(
      `This project has a running \`dev\` and a real world, so nothing was done. Add --data ${dev} or --data ${real}.`,
    );
  }
  if (isLive || (other === 'stopped' && cure !== undefined)) {
    // The default folder stays. So a command in a subfolder never changes the project's real world.
    return;
  }
  if (cure !== undefined) {
    throw new StartError(
      `\`${spellingOf(hooked)}\` doesn't work with \`bluemarble dev\`, so nothing was done. ${cure}`,
    );
  }
  if (other === 'stopped') {
    const stopped = relative(process.cwd(), upFolder);
    openTerminal().note(`Using the running \`bluemarble dev\`. For your stopped world, add --data ${stopped}.\n`);
  }
  command.setOptionValue('data', devFolder);
}

/**
 * Returns the nearest folder, from `start` upwards, in which `dev` or `up` keeps a world. Above `start`, only the
 * user's own worlds count, because anybody can write to a folder like `/tmp`. The search ends at a `package.json`.
 */
function projectAround(start: string): string | undefined {
  for (let folder = start; ; folder = dirname(folder)) {
    const owners = [DEV_FOLDER, DATA_FOLDER].flatMap((name) => ownerOf(join(folder, name)) ?? []);
    const isOwn = folder === start || owners.every((owner) => owner === (process.getuid?.() ?? owner));
    if (owners.length > 0) return isOwn ? folder : undefined;
    if (folder === dirname(folder) || existsSync(join(folder, 'package.json'))) return undefined;
  }
}

/** Returns the user ID of a file's owner, or `undefined` if the file is missing or out of reach. */
function ownerOf(path: string): number | undefined {
  return existsSync(path) ? statSync(path, { throwIfNoEntry: false })?.uid : undefined;
}

/** Says what kind of world a folder holds. */
async function worldKindIn(folder: string): Promise<'none' | 'running' | 'stopped' | 'several-machines'> {
  const { supervisorOf } = await import('../adapters/node/processes/control.ts');
  if ((await supervisorOf(folder)) !== undefined) return 'running';
  const { findWorld } = await import('../host/core/world-folder.ts');
  const { isOperatorsFolder } = await import('../host/machines/operators-folder.ts');
  const world = findWorld(folder);
  if (world?.here !== undefined || isOperatorsFolder(folder)) return 'several-machines';
  return world === undefined ? 'none' : 'stopped';
}
