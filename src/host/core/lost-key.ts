// Tells the operator that a world has lost its key.
//
// `claim.ts` and `node/node-peers.ts` refuse to start with it. A new key would silently end all sessions and keys.
import { StartError } from '../../adapters/node/start-error.ts';
import { toType } from './refusals.ts';
import { KEY_FILE } from './world-folder.ts';

export function lostKeyError(folder: string): StartError {
  return new StartError(
    `The world in ${folder} has lost its ${KEY_FILE}. Put that file back, or restore the backup into a new folder. ` +
      `To end all sessions and keys instead, run ${toType('access replace-key', folder)}.`,
  );
}
