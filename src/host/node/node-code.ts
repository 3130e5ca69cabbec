// Reads the topology and the studio's code with which a node starts.
import { folderOf } from '../../adapters/node/files/paths.ts';
import { trackedLogIns } from '../../adapters/node/processes/stray-faults.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { stockFeatures, worldFeatures } from '../../presets/registry.ts';
import { LiveFeatures } from '../../services/topology/live-features.ts';
import type { KnownPublish, WorldCode } from '../../services/topology/log-rules.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { LogIns } from '../../wire/accounts/log-ins.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { NodeFactsOptions } from '../backup/node-facts.ts';
import { readAsDigest, readAsKept } from '../code/code-levels.ts';
import { isCodeKept, keptFeatures, knownPublish, settleCode, studioCode } from '../core/kept-code.ts';
import type { NodeOptions } from './node-options.ts';
import { readTopology } from '../core/topology-file.ts';
import { findWorld } from '../core/world-folder.ts';

/**
 * All that the nodes of a world must have alike. The code of a studio's features is that which the world keeps
 * beside its topology, whatever the file says by now; where none is kept, the file must be what all nodes have.
 */
export async function readWorld({
  topologyFile,
  worldFile,
  code,
}: NodeOptions): Promise<
  WorldCode & { readonly topology: Topology; readonly live: LiveFeatures; readonly file?: NodeFactsOptions['file'] }
> {
  const folder = folderOf(topologyFile);
  const known = (
    features: readonly Feature[],
    digest: string,
    logIns?: LogIns,
  ): WorldCode & { readonly live: LiveFeatures } => {
    const live = new LiveFeatures(features, digest);
    const studio = studioCode(folder, digest);
    // The given file has its own log-ins, because it may not be kept.
    const logInsBy = (code: string): LogIns =>
      trackedLogIns(code === digest && logIns !== undefined ? logIns : (studio.logIns?.(code) ?? {}));
    return { features, studio: { ...studio, logIns: logInsBy, live }, live };
  };
  if (worldFile === undefined) return { topology: readTopology(topologyFile, undefined), ...known(stockFeatures, '') };
  await settleCode(folder);
  const isKept = code !== undefined && isCodeKept(folder, code);
  const own = isKept
    ? { file: worldFile, features: keptFeatures(folder, code), digest: code, logIns: undefined }
    : await (code === undefined ? readAsKept(folder, worldFile) : readAsDigest(worldFile, code));
  if (code !== undefined && own.digest !== code) {
    throw new StartError(
      `${worldFile}, or a module that it imports, is not what this world was started with, and copies that ` +
        'run other code would differ: put the former code back, or stop the world and start it again.',
    );
  }
  return {
    topology: readTopology(topologyFile, own),
    file: own,
    ...known(worldFeatures(own.features), own.digest, own.logIns),
  };
}

/** Returns the publish that a supervised node starts with. If the code has just changed, the supervisor sends it later. */
export function publishAtStart(worldFolder: string, digest: string): KnownPublish {
  const world = findWorld(worldFolder);
  return knownPublish(world?.own?.digest === digest ? world.published : undefined);
}
