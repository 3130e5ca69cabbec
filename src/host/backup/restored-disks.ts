// Opens the places in a node's folder to which a restore writes its logs.
import { openFolder } from '../../adapters/node/files/disk.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { COPIES_FOLDER } from '../../runtime/copy-journal.ts';
import type { Disk } from '../../runtime/ports.ts';
import type { DiskLog } from '../../services/restore/write-disks.ts';

/** A full disk throws `StartError`. */
export function diskOf(nodeFolder: string, { kind, name }: DiskLog): Disk {
  const below = { group: '', region: `/${COPIES_FOLDER}/${name}`, store: `/${name}` }[kind];
  return openFolder(nodeFolder + below, (sentence) => {
    throw new StartError(`Nothing was restored: ${sentence.split('): ')[0]}). Make room on the disk, and try again.`);
  });
}
