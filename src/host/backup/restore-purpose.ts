// Refuses a restore until the operator has said whether it's a trial, or replaces the world.
//
// `restore-options.ts` calls it. A world that is silent may only be rebooting, so only a person knows that it's lost.
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { WORLD_FILE } from '../core/world-format.ts';
import { isInOldFormat, WHOLE } from './contents.ts';

export const CHOOSE =
  'For a copy that calls nothing outside, add --trial. If the old world is lost or stopped for good, add --replace.';
const NO_TRIAL =
  "A release up to 0.4.0 made this backup, so it can't start a trial. If the old world is lost or stopped for good, use --replace. " +
  'For a trial, take a new backup.';

export interface RestorePurpose {
  /** The line has `--trial`. */
  readonly isSealed: boolean;
  /** The line has `--replace`. */
  readonly replaces?: boolean | undefined;
}

/** Throws `StartError`. A folder that already has its world needs no purpose, because nothing is restored. */
export function requirePurpose(folder: string, { isSealed, replaces }: RestorePurpose, address: string): void {
  if (replaces === true || hasFile(`${folder}/${WORLD_FILE}`) || hasFile(`${folder}/${WHOLE}`)) return;
  if (isInOldFormat(address)) throw new StartError(`Nothing was restored. ${NO_TRIAL}`);
  if (isSealed) return;
  throw new StartError(`Nothing was restored, because a restore can take the place of your real world. ${CHOOSE}`);
}
