// Decides whether `bluemarble up --service` continues a world, restores it, or creates one.
//
// `restore-options.ts` asks before anything starts. It reads only the folder, so a world with a sound disk starts while
// its bucket is away.
// Invariant: if anything shows that the world has existed, the service never creates an empty one. Otherwise
// `host/founding.ts` still needs the operator's word.
import { hasFile, namesIn } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { isSealed } from '../../services/topology/rewind.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { toType } from '../core/refusals.ts';
import { findWorld, type World } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';
import { WHOLE } from './contents.ts';
import { isContinuous } from './from-bucket.ts';

export interface ServiceLine {
  readonly folder: string;
  /** The value of `--backup`. */
  readonly address: string | undefined;
  /** `--existing` says that the world was created before. */
  readonly isExisting: boolean;
  /** The line has `--at` or `--again`. */
  readonly goesBack: boolean;
  /** The line has `--join`, so the other machines provide the world. */
  readonly joins: boolean;
  /** The line has `--trial`. */
  readonly isSealed?: boolean;
  /** The line has `--replace`. */
  readonly replaces?: boolean | undefined;
  /** `--together` says that the world's machines create or restore it together. */
  readonly isTogether?: boolean | undefined;
  readonly only?: readonly string[] | undefined;
}

export type ServiceStart =
  | { readonly kind: 'continue'; readonly wasRestored: boolean; readonly warnings: readonly string[] }
  | { readonly kind: 'restore'; readonly address: string }
  | { readonly kind: 'join' | 'create' };

/** Throws `StartError` if the service must not start. It writes nothing. */
export function serviceStart(line: ServiceLine): ServiceStart {
  const { folder, address, isExisting, joins, only } = line;
  // A restore moves `world.json` into place last. Until then, the folder may hold some of its nodes.
  const isRestoring = !hasFile(`${folder}/${WORLD_FILE}`) && namesIn(folder).some((name) => name.startsWith(WHOLE));
  const found = isRestoring ? undefined : findWorld(folder, only);
  if (found !== undefined) return continuing(withKeptTopologies(found), line);
  if (joins && !isRestoring) return { kind: 'join' };
  if (address !== undefined) return restoring(address, line);
  if (isRestoring) {
    throw new StartError(
      `A restore into ${folder} hasn't finished, so nothing was started. Add --backup ADDRESS, or repeat that restore.`,
    );
  }
  if (!isExisting) return { kind: 'create' };
  throw new StartError(
    `${folder} has no world, so nothing was started. Mount its disk, or add --backup ADDRESS to restore it. ` +
      'To found a new world, first leave --existing out.',
  );
}

function continuing({ folder, topology, here }: World, line: ServiceLine): ServiceStart {
  const { address, isExisting, goesBack, isTogether } = line;
  if (line.isSealed === true && !isSealed(topology)) {
    throw new StartError(
      `${folder} has a world that calls your real services, so nothing was started. ` +
        'For a copy, name a new folder with --data. To continue this world, leave --trial out.',
    );
  }
  // The other machines refill a machine's nodes. A world on one machine would begin again without its players.
  const isEmptied = here === undefined && !topology.nodes.some(({ name }) => hasFile(`${folder}/${name}`));
  if (isEmptied && (isExisting || address !== undefined)) {
    throw new StartError(
      `${folder} has ${WORLD_FILE} but no node's data, so nothing was started. ` +
        'Put the data back. Or move the folder away, and start with --backup ADDRESS.',
    );
  }
  const warnings = [];
  if (goesBack) warnings.push('Warning: a service never goes back in time. Take --at and --again out of its line.');
  if (line.replaces === true)
    warnings.push(
      'Warning: on an empty disk, this service could replace a later world. Take --replace out of its line.',
    );
  const startsBackup = isTogether === true && topology.backupId === undefined;
  if (address !== undefined && address !== topology.backup?.to && !isSealed(topology) && !startsBackup) {
    warnings.push(
      `Warning: this world doesn't back up to ${address}, so an empty disk would lose its play. ` +
        `Correct --backup, or run ${toType('backup --to ADDRESS', folder)}.`,
    );
  }
  return { kind: 'continue', wasRestored: topology.rewind !== undefined, warnings };
}

function restoring(address: string, { folder, goesBack, isTogether }: ServiceLine): ServiceStart {
  // A forgotten --at would give up all play since. Ignoring it would surprise an operator who has just added it.
  if (goesBack) {
    throw new StartError(
      'A service restores only the newest moment, so nothing was started. Take --at and --again out of its line. ' +
        'To go back in time, first run the command without --service.',
    );
  }
  if (isTogether === true || isContinuous(address, folder)) return { kind: 'restore', address };
  throw new StartError(
    `${folder} has no world, and ${address} has no continuous backup, so nothing was started. ` +
      'Mount the disk or the backup. To found a new world, first leave --backup out.',
  );
}
