// Carries out the options that start a world from a backup: `up --backup`, `up --service` and `dev --at`.
import { relative } from 'node:path';
import { removeFolder } from '../adapters/node/files/process-files.ts';
import { supervisorOf } from '../adapters/node/processes/control.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { shellWord } from '../base/shell-word.ts';
import { beginFromBackup, isInBucketFormat } from '../host/backup/contents.ts';
import { beginFromBucket, isContinuous, RESTORED_START_MS } from '../host/backup/from-bucket.ts';
import { type PastOptions, pastSource } from '../host/backup/past-world.ts';
import { requirePurpose } from '../host/backup/restore-purpose.ts';
import { restoreUnattended } from '../host/backup/service-refusals.ts';
import { confirmPart } from '../host/backup/restored-parts.ts';
import { serviceStart } from '../host/backup/service-start.ts';
import { startTogether } from '../host/backup/start-together.ts';
import { UnusableMoment } from '../host/backup/world-versions.ts';
import { startFirstBackup } from '../host/growth/first-backup.ts';
import type { PastTime } from '../host/core/past-time.ts';
import { checkRestoredStart, type RestoredStart } from '../host/restored-start.ts';
import type { RunPorts } from '../host/run.ts';
import { runUp, type UpOptions } from '../host/up.ts';
import { findWorld } from '../host/core/world-folder.ts';
import { EmptyBackup } from '../services/backup/backup-error.ts';
import { isSealed } from '../services/topology/rewind.ts';

export interface BackupOptions extends Pick<UpOptions, 'folder' | 'only' | 'topologyFile' | 'join' | 'isService'> {
  readonly address: string | undefined;
  readonly at: PastTime | undefined;
  readonly again: string | undefined;
  readonly isSealed: boolean;
  readonly replaces?: boolean;
  readonly revertsAccess?: boolean;
  readonly isExisting: boolean;
  readonly isDryRun: boolean;
  readonly isTogether: boolean;
  /** The start that follows the restore. */
  readonly start: RestoredStart;
}

/** Says how the start goes on. */
export interface FilledFolder {
  /** How long the start may take, if that differs from the default. */
  readonly startMs?: number | undefined;
  /** These options replace those of the line. */
  readonly instead?: Partial<Pick<UpOptions, 'join' | 'only' | 'topologyFile'>>;
  /** The world gets its first backup at this address. */
  readonly firstBackup?: string;
}

/** Restores the world's folder if the options ask for that. */
export async function fillFolder(options: BackupOptions, ports: RunPorts): Promise<FilledFolder> {
  const { address, at, again, join, isService, isDryRun, isTogether } = options;
  if (isService !== true)
    return address === undefined || isDryRun ? {} : { startMs: await beginFrom(address, options, ports) };
  const start = serviceStart({ ...options, goesBack: (at?.atMs ?? again) !== undefined, joins: join !== undefined });
  if (start.kind === 'continue') for (const warning of start.warnings) ports.terminal.note(`${warning}\n`);
  if (isTogether && address !== undefined) return fillTogether(address, start.kind === 'continue', options, ports);
  if (start.kind === 'restore') {
    if (isDryRun) throw new StartError("The next start restores the world, and --dry-run doesn't read a backup.");
    // The line may still have the topology file that created the world.
    const restore = (): Promise<number | undefined> =>
      beginFrom(start.address, { ...options, topologyFile: undefined }, ports);
    const restored = options.isSealed ? restore() : restoreUnattended(options.folder, restore);
    return { startMs: await restored.catch((cause: unknown) => Promise.reject(forService(cause, options))) };
  }
  // A reboot may have interrupted the long first start of a restored world.
  return start.kind === 'continue' && start.wasRestored ? { startMs: RESTORED_START_MS } : {};
}

/** Adds the next step to a failed restore's message, because a service can't follow the usual one. */
function forService(cause: unknown, { isSealed: isTrial, isExisting }: BackupOptions): unknown {
  if (!(cause instanceof StartError)) return cause;
  const advised = (advice: string): StartError => new StartError(`${cause.message} ${advice}`, { cause });
  if (cause instanceof UnusableMoment) return advised('A service refuses --at, so restore once without --service.');
  if (isTrial || isExisting || !(cause.cause instanceof EmptyBackup)) return cause;
  return advised('If this world is new, start it without --backup, and then run `bluemarble backup --to ADDRESS`.');
}

async function fillTogether(
  address: string,
  hasWorld: boolean,
  { folder, only: [name = ''] = [], topologyFile = '', replaces }: BackupOptions,
  ports: RunPorts,
): Promise<FilledFolder> {
  const start = hasWorld ? undefined : await startTogether({ address, folder, name, topologyFile, replaces }, ports);
  await confirmPart(folder, ports);
  if (start?.kind === 'found') return { firstBackup: address };
  // Without the file, a machine that loses sight of the others can't found a second world.
  const joining = start?.kind === 'join' && { join: start.machines, only: undefined };
  return { firstBackup: address, instead: { topologyFile: undefined, ...joining } };
}

/** Runs the world, and returns the exit code. */
export async function runFilled(options: UpOptions, filled: FilledFolder, ports: RunPorts): Promise<number> {
  const { instead, firstBackup } = filled;
  const backup = firstBackup === undefined ? undefined : startFirstBackup(options.folder, firstBackup, ports);
  try {
    return await runUp({ ...options, ...instead, startMs: options.startMs ?? filled.startMs }, ports);
  } finally {
    await backup?.stop();
  }
}

async function beginFrom(address: string, options: BackupOptions, ports: RunPorts): Promise<number | undefined> {
  const { at, again, folder, only, topologyFile } = options;
  if (options.isService !== true) requirePurpose(folder, options, address);
  if (isContinuous(address, folder) || (options.isSealed && isInBucketFormat(address))) {
    await beginFromBucket({ ...options, address, hasLayout: (only ?? topologyFile) !== undefined }, ports);
    return RESTORED_START_MS;
  }
  if (at !== undefined || options.isSealed)
    throw new StartError(`${address} has no continuous backup, which --at and --trial need. Check the address.`);
  const checkStart = (draft: string): Promise<void> => checkRestoredStart(draft, options.start, ports);
  ports.terminal.note(`${await beginFromBackup({ backup: address, folder, only, again, checkStart }, ports)}\n`);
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
  await beginFromBucket({ ...source, at, folder, revertsAccess: true, isSealed: true }, ports);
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
