// Reads the topology and the studio's code with which a node starts.
import { folderOf } from '../../adapters/node/files/paths.ts';
import { trackedLogIns } from '../../adapters/node/processes/stray-faults.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { stockFeatures, worldFeatures } from '../../presets/registry.ts';
import type { Logger } from '../../runtime/ports.ts';
import { LiveFeatures } from '../../services/topology/live-features.ts';
import type { KnownPublish, WorldCode } from '../../services/topology/log-rules.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { LogIns } from '../../wire/accounts/log-ins.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { NodeFactsOptions } from '../backup/node-facts.ts';
import { readAsDigest } from '../code/known-files.ts';
import {
  isCodeKept,
  keepCode,
  keepOwnEngine,
  keptDigests,
  keptFeatures,
  knownPublish,
  settleCode,
  studioCode,
} from '../core/kept-code.ts';
import type { NodeOptions } from './node-options.ts';
import { readTopology } from '../core/topology-file.ts';
import { WORLD_FILE } from '../core/world-format.ts';
import { fileForNode } from './unsupervised-code.ts';
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { findWorld } from '../core/world-folder.ts';

export interface NodeCode extends WorldCode {
  readonly topology: Topology;
  readonly live: LiveFeatures;
  readonly file?: NodeFactsOptions['file'];
  /** The world file, if the node ignores it because it has changed. */
  readonly passedOver?: string | undefined;
}

/**
 * All that the nodes of a world must have alike. The code of a studio's features is that which the world keeps
 * beside its topology, whatever the file says by now; where none is kept, the file must be what all nodes have.
 */
export async function readWorld({ topologyFile, worldFile, code, data }: NodeOptions): Promise<NodeCode> {
  const folder = codeHome({ topologyFile, data });
  const known = (
    features: readonly Feature[],
    digest: string,
    logIns?: LogIns,
  ): WorldCode & { readonly live: LiveFeatures } => {
    const live = new LiveFeatures(features, digest, (missed) => worldFeatures(keptFeatures(folder, missed)));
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
    : await (code === undefined ? fileForNode({ folder, data }, worldFile) : readAsDigest(worldFile, code));
  if (code !== undefined && own.digest !== code) {
    throw new StartError(
      `${worldFile}, or a module that it imports, is not what this world was started with, and copies that ` +
        'run other code would differ: put the former code back, or stop the world and start it again.',
    );
  }
  return {
    topology: readTopology(topologyFile, own),
    file: own,
    passedOver: 'isPassedOver' in own ? worldFile : undefined,
    ...known(worldFeatures(own.features), own.digest, own.logIns),
  };
}

/** Returns the folder that keeps the node's code: its world's, or its own if its topology lies elsewhere. */
function codeHome({ topologyFile, data }: Pick<NodeOptions, 'topologyFile' | 'data'>): string {
  const folder = folderOf(topologyFile);
  return hasFile(`${folder}/${WORLD_FILE}`) || keptDigests(folder).length > 0 ? folder : data;
}

/** A node without a world's folder keeps its code and its engine itself. Call this once it has claimed its folder. */
export function keepNodeCode(
  options: NodeOptions,
  { file, passedOver }: Pick<NodeCode, 'passedOver'> & { readonly file: NodeCode['file'] },
  logger: Logger,
): void {
  if (passedOver !== undefined) logger.log('warn', 'changed-world-file-ignored', { file: passedOver });
  if (codeHome(options) !== options.data) return;
  if (file !== undefined) keepCode(options.data, file);
  keepOwnEngine(options.data);
}

/** Returns the publish that a supervised node starts with. If the code has just changed, the supervisor sends it later. */
export function publishAtStart(worldFolder: string, digest: string): KnownPublish {
  const world = findWorld(worldFolder);
  return knownPublish(world?.own?.digest === digest ? world.published : undefined);
}
