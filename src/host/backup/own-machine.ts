// Lets a service restore by itself, but only on the machine and into the folder where its world ran.
//
// Nodes leave two traces, and `from-bucket.ts` wants both. No other copy of the world can then be waiting to start.
// 1. The bucket names the machine, so a machine that the world has moved away from restores nothing.
// 2. The machine names the bucket and its owner, so nobody restores a bucket that was away when the world left it.
import { keepMachineNote, machineMark, readMachineNote } from '../../adapters/node/files/machine-note.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { isLoopback } from '../../base/host.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { ignoreDamage } from '../../services/backup/backup-error.ts';
import { withoutGateways } from '../../services/restore/restored-topology.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { object, text } from '../../wire/schema.ts';
import { bucketOwner, getJson, OWNER, putJson } from './bucket-files.ts';
import { CHOOSE } from './restore-purpose.ts';

/** It stands apart from the owner, because earlier releases refuse an unknown field there. */
const MACHINE = 'files/machine';
const namedMachine = object({ mark: text(1, 128) });

/** Call it at a node's start, and with each later topology. */
export function noteBackupHere(folder: string, topology: Topology): void {
  const { backup, backupId } = topology;
  // Another machine may only be rebooting, and has newer play than the bucket.
  const hosts = new Set(withoutGateways(topology).nodes.map(({ host }) => (isLoopback(host) ? '' : host)));
  keepMachineNote(folder, backup && backupId && hosts.size === 1 ? noteOf(backup.to, backupId) : undefined);
}

/** Throws `BackupError`. */
export function nameMachine(bucket: Bucket, folder: string): Promise<void> {
  return putJson(bucket, MACHINE, { mark: machineMark(folder) });
}

/** Throws `StartError` unless the bucket's world ran in this folder, and still backed up there at its end. */
export async function requireOwnMachine(bucket: Bucket, address: string, folder: string): Promise<void> {
  const owner = await getJson(bucket, OWNER, bucketOwner).catch(ignoreDamage);
  const machine = await getJson(bucket, MACHINE, namedMachine).catch(ignoreDamage);
  if (owner && machine?.mark === machineMark(folder) && readMachineNote(folder) === noteOf(address, owner.id)) return;
  throw new StartError(
    `Nothing was restored, because this machine can't tell that ${address} has the latest world of ${folder}. ` +
      `That world may still exist elsewhere, or have a newer backup. ${CHOOSE}`,
  );
}

function noteOf(address: string, backupId: string): string {
  return JSON.stringify({ address, backupId });
}
