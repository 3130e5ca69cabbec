// Loads the code that a world's folder names: the kept copy, or the file that the world remembers.
//
// On one machine, `up.ts` reads the file again at each start, except under a service. Restores and copies of a world
// replay its logs with the code.
import { StartError } from '../../adapters/node/start-error.ts';
import type { WorldCode } from '../../services/topology/log-rules.ts';
import { stockFeatures, worldFeatures } from '../../presets/registry.ts';
import { readAsInWorld } from './known-files.ts';
import { isCodeKept, keepCode, keptFeatures, keptFile, settleCode, studioCode } from '../core/kept-code.ts';
import { planChange, type FormerWorld } from '../core/world-change.ts';
import type { WorldFile } from '../core/world-file.ts';

/** Reads the world file that the world remembers. Returns `undefined` for a stock world. */
export async function rememberedFile(world: FormerWorld | undefined): Promise<WorldFile | undefined> {
  if (world?.own === undefined) return undefined;
  const cure =
    `the world in ${world.folder} has its features from there, so put it back, or name it where it is now ` +
    'with `bluemarble up --world`';
  return readAsInWorld(world, world.own.file, cure);
}

/** Loads the code that the world last ran, and reads no file of the project. Returns `undefined` for a stock world. */
export function serviceFile({ folder, own }: FormerWorld): WorldFile | undefined {
  if (own === undefined || isCodeKept(folder, own.digest)) return own && keptFile(folder, own);
  throw new StartError(
    `${folder} lacks the code that its world last ran, so nothing was started. ` +
      'Start the world once without --service, and name that code with --world.',
  );
}

/** Returns the code that replays the logs in a world's folder. Throws `StartError` if that code is missing. */
export async function codeOf(world: FormerWorld): Promise<WorldCode> {
  const { folder, own } = world;
  if (own === undefined) {
    planChange(world, undefined);
    return { features: stockFeatures, studio: studioCode(folder, '') };
  }
  await settleCode(folder);
  const studio = studioCode(folder, own.digest);
  if (isCodeKept(folder, own.digest)) return { features: worldFeatures(keptFeatures(folder, own.digest)), studio };
  const file = await rememberedFile(world);
  const { lines } = planChange(world, file);
  if (file === undefined || lines.length > 0) {
    throw new StartError(`${own.file} has changed since the world in ${folder} last ran: start the world first.`);
  }
  // The former engine loads only kept code.
  keepCode(folder, file);
  return { features: worldFeatures(file.features), studio };
}
