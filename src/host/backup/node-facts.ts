// Follows the `world.json` of a node's machine, and makes one up for a node without a supervisor.
//
// `world-uploads.ts` uploads its versions. They wait here while the bucket is away, each with its own time.
import { sha256 } from '../../adapters/node/code/code-digest.ts';
import { changedAtMs } from '../../adapters/node/code/kept-copies.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { isCodeKept, keepCode, remembered, todaysStock } from '../core/kept-code.ts';
import type { WorldFile } from '../core/world-file.ts';
import { basePortOf } from '../core/topology-file.ts';
import { findWorld, type World } from '../core/world-folder.ts';
import { formatOf, WORLD_FILE } from '../core/world-format.ts';

/** With more changes during one outage of the bucket, the oldest versions are dropped. */
const VERSIONS_MAX = 16;

export interface NotedFacts {
  readonly atMs: number;
  /** Machines that describe the same world have the same mark. */
  readonly mark: string;
  readonly digest: string | undefined;
  readonly json: object;
}

export interface NodeFactsOptions {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly worldFolder: string;
  /** The node's own folder. */
  readonly data: string;
  readonly isSupervised: boolean;
  /** The world file with which the node started. */
  readonly file: Pick<WorldFile, 'file' | 'digest' | 'features' | 'code'> | undefined;
  readonly regionHistory?: number | undefined;
}

export class NodeFacts {
  readonly worldFolder: string;
  readonly #o: NodeFactsOptions;
  #timeline = '';
  #versions: readonly NotedFacts[] = [];
  /** The time of the file that was read last, or the topology that was described last. */
  #source: number | Topology | undefined;

  constructor(options: NodeFactsOptions) {
    this.#o = options;
    this.worldFolder = options.worldFolder;
  }

  /** Returns the timeline's latest versions, the oldest first. Throws `StartError` for a damaged file. */
  versions(timeline: string, topology: Topology): readonly NotedFacts[] {
    const { clock, isSupervised, worldFolder } = this.#o;
    if (timeline !== this.#timeline) [this.#timeline, this.#versions, this.#source] = [timeline, [], undefined];
    const source = isSupervised ? changedAtMs(`${worldFolder}/${WORLD_FILE}`) : topology;
    if (source === this.#source) return this.#versions;
    const world = (isSupervised ? findWorld(worldFolder) : undefined) ?? this.#madeUp(topology);
    const last = this.#versions.at(-1);
    // A file system may have a clock of its own, and a version from the future would count for no moment.
    const writtenAtMs = Math.min(last !== undefined && typeof source === 'number' ? source : Infinity, clock.wallMs());
    const next = noted(world, Math.max(Math.round(writtenAtMs), (last?.atMs ?? 0) + 1));
    if (next.mark !== last?.mark) this.#versions = [...this.#versions, next].slice(-VERSIONS_MAX);
    this.#source = source;
    return this.#versions;
  }

  /** A container may run its world file directly, beside a read-only topology. Its code is then kept in its own folder. */
  foldersWithCode(): readonly string[] {
    const { worldFolder, data, file } = this.#o;
    if (file !== undefined && !isCodeKept(worldFolder, file.digest)) keepCode(data, file);
    return [worldFolder, data];
  }

  #madeUp(topology: Topology): World {
    const { worldFolder: folder, file, regionHistory } = this.#o;
    const code = { own: file && remembered(file), stock: todaysStock(file?.features), inForce: file && [file.digest] };
    const regionHistoryBytes = regionHistory === Infinity ? undefined : regionHistory;
    return { folder, topology, basePort: basePortOf(topology.nodes), regionHistoryBytes, ...code };
  }
}

function noted(world: World, atMs: number): NotedFacts {
  const { basePort, own, stock, published, inForce, regionHistoryBytes, topology } = world;
  // The topology's log has all other fields, and they change often.
  const { nodes, groups, regions, removed, lost, rewind } = topology;
  const logs = [...groups, ...regions].map(({ number, features, began }) => [number, features, began]);
  const ids = nodes.map(({ id }) => id);
  const shared = [own?.digest, stock, published?.number, regionHistoryBytes, ids, logs, removed, lost, rewind?.id];
  const json = { format: formatOf(topology), basePort, own, stock, published, inForce, regionHistoryBytes, topology };
  return { atMs, mark: sha256(JSON.stringify(shared)).slice(0, 16), digest: own?.digest, json };
}
