// Decides the `format` in a world's `world.json`. A release refuses a folder whose format is above its own.
import { publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { isObject } from '../../wire/json-checks.ts';

export const WORLD_FILE = 'world.json';
/** The world's logs still have the rules that they began with, so 0.1.0 can read it. */
const FOUNDED = 1;
/** The world's rules have changed. */
const CHANGED = 2;
/** All nodes have run 0.4.0, so 0.3.0 refuses the folder. */
const PREVIOUS = 3;
/** All nodes have run this release. Release 0.4.0 then refuses the folder before it starts a node. */
const UPGRADED = 4;
export const NEWEST_FORMAT = UPGRADED;

/** Returns the format of a `world.json` with this topology. `former` is the format of the file that it replaces. */
export function formatOf({ groups, regions }: Topology, former?: unknown): number {
  if (former === UPGRADED || former === PREVIOUS) return former;
  return [...groups, ...regions].some(({ began }) => began !== undefined) ? CHANGED : FOUNDED;
}

/** Whether the world in this folder has finished its upgrade, or was created by this release. */
export function isMarkedUpgraded(folder: string): boolean {
  const file = readJson(folder, WORLD_FILE);
  return file.kind === 'json' && isObject(file.value) && file.value['format'] === UPGRADED;
}

/** Makes 0.4.0 refuse the folder before it starts a node. Returns false if the disk has refused. */
export function markUpgraded(folder: string): boolean {
  const file = readJson(folder, WORLD_FILE);
  if (file.kind !== 'json' || !isObject(file.value)) return false;
  try {
    if (file.value['format'] !== UPGRADED) publishJson(folder, WORLD_FILE, { ...file.value, format: UPGRADED });
    return true;
  } catch (cause) {
    if (cause instanceof StartError) return false;
    throw cause;
  }
}
