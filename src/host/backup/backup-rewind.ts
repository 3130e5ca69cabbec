// Records in a world's files that the world starts from a backup.
//
// `backup/contents.ts` calls it on the copied files, before they become the world. So no node starts without the
// record.
import { systemClock } from '../../adapters/node/clock.ts';
import { publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { copiedId } from '../../services/backup/backup-id.ts';
import { withBackup } from '../../services/topology/backup-plan.ts';
import { isSealed, rewindToBackup } from '../../services/topology/rewind.ts';
import { refuseUnstorable } from '../core/topology-file.ts';
import { editedOffline } from '../core/logged-topology.ts';
import { findWorld, TOPOLOGY_FILE, type World } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';

/** Earlier versions of `accounts` promised that keys stay valid after a restore. Their backups keep that promise. */
const FIRST_PAUSING_VERSION = 2;

export interface NewNames {
  /** With a branch, the nodes never link to the old world's. */
  readonly branch?: string | undefined;
  /** By default, the world has no rank for clients. */
  readonly backupId?: string | undefined;
}

/** Throws `StartError` if the folder has no world. */
export function copiedWorld(folder: string): World {
  const world = findWorld(folder);
  if (world !== undefined) return world;
  throw new StartError(`The backup has no ${WORLD_FILE}, so no world was started. Use another backup.`);
}

/** Returns the ID of the rewind. `suffix` tells this restore from others of the same backup. */
export function restoreIdOf(takenAtMs: number, suffix: string): string {
  return rewindToBackup(takenAtMs, 0).id + suffix;
}

/** A trial's copy stays a trial. Throws `StartError` if the folder has no world. */
export function noteRewind(folder: string, takenAtMs: number, suffix: string, names: NewNames = {}): void {
  const world = copiedWorld(folder);
  const file = readJson(folder, WORLD_FILE);
  const keepsKeys = (world.stock?.['accounts'] ?? 1) < FIRST_PAUSING_VERSION;
  const { backupId: former } = world.topology;
  const { branch, backupId = former && copiedId(former, String(takenAtMs)) } = names;
  const copy = { ...world.topology, ...(backupId && { backupId }) };
  const rewind = rewindToBackup(takenAtMs, systemClock.wallMs(), world.topology.rewind);
  const topology = {
    // The old bucket has later play, which this world's moments would hide.
    ...editedOffline(world.topology, withBackup(copy, undefined)),
    rewind: {
      ...rewind,
      id: restoreIdOf(takenAtMs, suffix),
      keepsKeys,
      ...(branch && { branch: { id: branch, isSealed: isSealed(world.topology), at: null } }),
    },
  };
  refuseUnstorable(topology);
  publishJson(folder, TOPOLOGY_FILE, topology);
  publishJson(folder, WORLD_FILE, { ...(file.kind === 'json' && (file.value as object)), topology });
}
