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
import { findWorld, TOPOLOGY_FILE } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';

/** Earlier versions of `accounts` promised that keys stay valid after a restore. Their backups keep that promise. */
const FIRST_PAUSING_VERSION = 2;

/**
 * `suffix` tells this restore from others of the same backup. With a `branch`, its nodes never link to the old world's.
 * A trial's copy stays a trial. Throws `StartError` if the folder has no world.
 */
export function noteRewind(folder: string, takenAtMs: number, suffix: string, branch?: string): void {
  const world = findWorld(folder);
  const file = readJson(folder, WORLD_FILE);
  if (world === undefined || file.kind !== 'json') {
    throw new StartError(`The backup has no ${WORLD_FILE}, so no world was started. Use another backup.`);
  }
  const keepsKeys = (world.stock?.['accounts'] ?? 1) < FIRST_PAUSING_VERSION;
  const { backupId } = world.topology;
  const copy = { ...world.topology, ...(backupId && { backupId: copiedId(backupId, String(takenAtMs)) }) };
  const rewind = rewindToBackup(takenAtMs, systemClock.wallMs(), world.topology.rewind);
  const topology = {
    // This may be a copy for tests. Its moments would hide the real world's in their common bucket.
    ...editedOffline(world.topology, withBackup(copy, undefined)),
    rewind: {
      ...rewind,
      id: rewind.id + suffix,
      keepsKeys,
      ...(branch && { branch: { id: branch, isSealed: isSealed(world.topology), at: null } }),
    },
  };
  refuseUnstorable(topology);
  publishJson(folder, TOPOLOGY_FILE, topology);
  publishJson(folder, WORLD_FILE, { ...(file.value as object), topology });
}
