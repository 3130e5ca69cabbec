// Carries out the options that start a world from a backup: `up --backup`, `up --service` and `dev --at`.
import { relative } from 'node:path';
import { removeFolder } from '../adapters/node/files/process-files.ts';
import { supervisorOf } from '../adapters/node/processes/control.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { shellWord } from '../base/shell-word.ts';
import { beginFromBackup } from '../host/backup/contents.ts';
import { beginFromBucket, isContinuous, RESTORED_START_MS } from '../host/backup/from-bucket.ts';
import { type PastOptions, pastSource } from '../host/backup/past-world.ts';
import { restoreUnattended } from '../host/backup/service-refusals.ts';
import { serviceStart } from '../host/backup/service-start.ts';
import type { PastTime } from '../host/core/past-time.ts';
import type { RunPorts } from '../host/run.ts';
import { runUp, type UpOptions } from '../host/up.ts';
import { findWorld } from '../host/core/world-folder.ts';
import { isSealed } from '../services/topology/rewind.ts';

export interface BackupOptions extends Pick<UpOptions, 'folder' | 'only' | 'topologyFile' | 'join' | 'isService'> {
  readonly address: string | undefined;
  readonly at: PastTime | undefined;
  readonly again: string | undefined;
  readonly isSealed: boolean;
  readonly isExisting: boolean;
  readonly isDryRun: boolean;
}

/**
 * Restores the world's folder if the options ask for that. Returns how long the start may take, if that differs from
 * the default.
 */
export async function fillFolder(options: BackupOptions, ports: RunPorts): Promise<number | undefined> {
  const { address, at, again, join, isService, isDryRun } = options;
  if (isService !== true) return address === undefined || isDryRun ? undefined : beginFrom(address, options, ports);
  const start = serviceStart({ ...options, goesBack: (at?.atMs ?? again) !== undefined, joins: join !== undefined });
  if (start.kind === 'restore') {
    if (isDryRun) throw new StartError("The next start restores the world, and --dry-run doesn't read a backup.");
    // The line may still have the topology file that created the world.
    const restore = (): Promise<number | undefined> =>
      beginFrom(start.address, { ...options, topologyFile: undefined }, ports);
    return options.isSealed ? restore() : restoreUnattended(options.folder, restore);
  }
  if (start.kind !== 'continue') return undefined;
  for (const warning of start.warnings) ports.terminal.note(`${warning}\n`);
  // A reboot may have interrupted the long first start of a restored world.
  return start.wasRestored ? RESTORED_START_MS : undefined;
}

async function beginFrom(address: string, options: BackupOptions, ports: RunPorts): Promise<number | undefined> {
  const { at, again, folder, only, topologyFile } = options;
  if (isContinuous(address, folder)) {
    await beginFromBucket({ ...options, address, hasLayout: (only ?? topologyFile) !== undefined }, ports);
    return RESTORED_START_MS;
  }
  if (at !== undefined || options.isSealed)
    throw new StartError(`${address} has no continuous backup, which --at and --trial need. Check the address.`);
  ports.terminal.note(`${await beginFromBackup({ backup: address, folder, only, again })}\n`);
  return undefined;
}

export interface CopyOptions extends Pick<UpOptions, 'folder' | 'basePort' | 'isJson' | 'servePage'> {
  readonly of: PastOptions;
  readonly at: PastTime;
}

/** Runs a sealed copy of a moment, and returns the exit code. The copy has players' data, so it's deleted at the end. */
export async function runCopy({ of, at, ...options }: CopyOptions, ports: RunPorts): Promise<number> {
  const { folder } = options;
  const source = pastSource(of);
  const left = findWorld(folder);
  if ((await supervisorOf(folder)) !== undefined || (left !== undefined && !isSealed(left.topology)))
    throw new StartError(`Another world uses ${folder}. End it, or run this command in another folder.`);
  removeFolder(folder);
  await beginFromBucket({ ...source, at, folder, isSealed: true }, ports);
  ports.terminal.note(
    `To reach the copy, add --data ${shellWord(relative('', folder))} to a command. Ctrl-C deletes it.\n`,
  );
  const plain = { topologyFile: undefined, worldFile: undefined, trialMs: undefined, forMs: undefined };
  try {
    return await runUp({ ...options, ...plain, players: 0, seed: 1, isWan: false, startMs: RESTORED_START_MS }, ports);
  } finally {
    removeFolder(folder);
  }
}
