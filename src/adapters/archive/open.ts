// The archive that an address names: `sqlite:FILE`, or `postgres://USER@HOST:PORT/DATABASE`.
//
// Each adapter is loaded when it is wanted, so that a world without it needs neither its code nor its driver.
import { resolve } from 'node:path';
import type { Archive } from '../../runtime/ports.ts';
import { StartError } from '../node/start-error.ts';
import type { OwnSums } from './sqlite.ts';
import type { ArchivedWorld } from './tables.ts';
import { isRemotePath } from '../../base/remote-path.ts';

const FILE = 'archive.db';
/** A world without an archive keeps its daily sums in this file. */
export const SUMS_FILE = 'charts.db';

/** Throws `StartError` for an address such as `sqlite:s3://bucket/x`, which would become a local folder. */
export function refuseRemoteFile(address: string): void {
  if (address.startsWith('sqlite:') && isRemotePath(address.slice('sqlite:'.length)))
    throw new StartError('An SQLite archive must be a file on this machine, and not a URL. Write sqlite:archive.db.');
}

/**
 * Opens the archive at `sqlite:FILE` or `postgres://USER@HOST:PORT/DATABASE`. A relative file is in the world's
 * `folder`. Throws `StartError` if the address is invalid or the driver isn't installed. If the database is unreachable
 * or belongs to another world, the archive's methods report that.
 */
export async function openArchive(
  address: string,
  { folder, world, stock }: ArchivedWorld & { readonly folder: string },
): Promise<Archive> {
  if (address.startsWith('sqlite:')) {
    const { openSqliteArchive } = await import('./sqlite.ts');
    return openSqliteArchive(resolve(folder, address.slice('sqlite:'.length) || FILE), world, stock);
  }
  if (/^postgres(?:ql)?:\/\//.test(address)) {
    const { openPostgresArchive } = await import('./postgres.ts');
    return openPostgresArchive(address, world, stock);
  }
  // What was given may have a password in it.
  throw new StartError('An archive is at sqlite:FILE or postgres://USER@HOST:PORT/DATABASE.');
}

/** Opens the file in which a world without an archive keeps its daily sums. */
export async function openOwnSums({ folder, world }: ArchivedWorld & { readonly folder: string }): Promise<OwnSums> {
  const { openSqliteSums } = await import('./sqlite.ts');
  return openSqliteSums(resolve(folder, SUMS_FILE), world);
}
