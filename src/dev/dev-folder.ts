// What `bluemarble dev` keeps between two runs: what the world is, the code of each save, and all that its nodes hold.
//
// `development.ts` opens it, `dev-world.ts` reads and writes there. It's a world's folder as `up` makes them, whose files the
// system writes when it likes: data outlive the process, and perhaps not a power cut.
import { type ControlServer, serveControl } from '../adapters/node/processes/control.ts';
import { setAside } from '../adapters/node/files/disk.ts';
import { incarnationFile } from '../adapters/node/files/data-folder.ts';
import { makeFolder, makeWithParents, namesIn, removeFolder } from '../adapters/node/files/process-files.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openUnsynced } from '../adapters/node/files/unsynced-disk.ts';
import { loadOrCreateWorldKey } from '../adapters/node/keys/world-key.ts';
import {
  codeFolder,
  hideFromProject,
  isCodeKept,
  keepCode,
  keptFeatures,
  keptFile,
  keptLogIns,
} from '../host/core/kept-code.ts';
import { editedOffline } from '../host/core/logged-topology.ts';
import { movedBy } from '../host/core/topology-file.ts';
import { remembered, todaysStock } from '../host/core/kept-code.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import { DEV_WORLD, findWorld, KEY_FILE, saveWorld, type World } from '../host/core/world-folder.ts';
import { Checkpoints } from '../runtime/checkpoints.ts';
import { COPIES_FOLDER, type CopyStorage } from '../runtime/copy-journal.ts';
import { Journal } from '../runtime/journal.ts';
import type { NodePorts } from '../services/core/node-role.ts';
import type { IncarnationStore } from '../services/topology/incarnations.ts';
import { withHistory } from '../services/topology/lineage.ts';
import { STORE_NAME } from '../services/topology/store-plan.ts';
import { type NodePlan, seedTopology, type Topology } from '../services/topology/topology.ts';
import type { LogIns } from '../wire/accounts/log-ins.ts';
import type { Feature } from '../world/core/feature.ts';

import { type NodeId, nodeId } from '../base/id.ts';
import { trackedLogIns } from '../adapters/node/processes/stray-faults.ts';
import { keptSkips } from '../host/core/kept-skips.ts';
import type { Skip } from '../wire/status/hangs.ts';
import { firstTopology } from '../presets/world-topology.ts';

const SEGMENT_BYTES = 256 * 1_024;
const CHECKPOINTS_KEPT = 2;
/** Of a digest: enough to tell saved files apart. */
const NAME_LENGTH = 16;
/** A reset keeps the files of this process, and hidden ones such as `.git`. */
const KEPT_BY_RESET = /^(?:control)?\./;

/** A saved file under a name that only this save has, and the world with its features. */
export interface Save {
  readonly file: WorldFile;
  readonly topology: Topology;
}

/** The same for each save of one file, in whichever run. */
export function contentOf({ digest }: Pick<WorldFile, 'digest'>): string {
  return digest.slice(0, NAME_LENGTH);
}

export interface DevFolderOptions {
  readonly folder: string;
  readonly basePort: number;
  /** Whatever earlier runs have left is removed. */
  readonly isAnew: boolean;
  /** Answers the operator's commands; never rejects. */
  answer(question: unknown): Promise<unknown>;
}

export class DevFolder {
  readonly path: string;
  /** Players stay logged in with it over a restart. */
  readonly key: Uint8Array;
  readonly #basePort: number;
  readonly #control: ControlServer;
  /** A gateway asks for these after each save. The kept copy would have to load all maps again. */
  readonly #logIns = new Map<string, LogIns>();
  #world: World | undefined;

  private constructor({
    path,
    basePort,
    control,
    found,
  }: {
    path: string;
    basePort: number;
    control: ControlServer;
    found: World | undefined;
  }) {
    this.path = path;
    this.#basePort = basePort;
    this.#control = control;
    this.#world = found && {
      ...found,
      folder: path,
      basePort,
      topology: editedOffline(found.topology, movedBy(found.topology, basePort - found.basePort)),
    };
    this.key = loadOrCreateWorldKey(`${path}/${KEY_FILE}`);
  }

  /** Throws `StartError` for a folder that is in use, or has something else in it. */
  static async open({ folder, basePort, isAnew, answer }: DevFolderOptions): Promise<DevFolder> {
    const found = findWorld(folder);
    if (found !== undefined && found.topology.world !== DEV_WORLD) {
      throw new StartError(`${folder} has the data of \`bluemarble up\`: choose another folder with --data.`);
    }
    const path = makeFolder(folder);
    const inUse = `Another \`bluemarble dev\` runs with the data in ${path}: end it, or choose another folder with --data.`;
    const control = await serveControl({ folder: path, inUse }, answer);
    if (isAnew) for (const name of namesIn(path)) if (!KEPT_BY_RESET.test(name)) removeFolder(`${path}/${name}`);
    hideFromProject(path);
    return new DevFolder({ path, basePort, control, found: isAnew ? undefined : found });
  }

  /** By what it was decided last; `undefined` before the first save. */
  get world(): World | undefined {
    return this.#world;
  }

  /** The last save out of the folder, whatever the file says by now. */
  lastFile(): WorldFile | undefined {
    const own = this.#world?.own;
    return own && keptFile(this.path, own);
  }

  /** Keeps the code under a name of its own: what a log refused once is tried again. The file that was in force last keeps its name. */
  named(read: WorldFile): WorldFile {
    const digest = contentOf(read);
    const last = this.#world?.own?.digest;
    if (last?.startsWith(digest) === true) return { ...read, digest: last };
    const times = namesIn(codeFolder(this.path)).filter((name) => name.startsWith(digest)).length;
    const file = { ...read, digest: `${digest}-${times}` };
    keepCode(this.path, file);
    this.#logIns.set(file.digest, file.logIns);
    return file;
  }

  /** All features of a studio's by the code of then: entries of a log are replayed by it. */
  featuresOf(digest: string): readonly Feature[] {
    return isCodeKept(this.path, digest) ? keptFeatures(this.path, digest) : [];
  }

  /** By which other services players log in, by the code of then. */
  logInsOf(digest: string): LogIns {
    if (!isCodeKept(this.path, digest)) return {};
    return trackedLogIns(this.#logIns.get(digest) ?? keptLogIns(this.path, digest));
  }

  /** Returns the skips that `bluemarble feature skip` has stored here. */
  skips(): readonly Skip[] {
    return keptSkips(codeFolder(this.path));
  }

  /** The next run goes on with this save. */
  keep({ file, topology }: Save): void {
    const stored = this.#world?.topology;
    const world = {
      folder: this.path,
      basePort: this.#basePort,
      // The nodes may have changed the topology while the logs took the save.
      topology: stored && isLater(stored, topology) ? withHistory(stored, topology) : topology,
      own: remembered(file),
      stock: todaysStock(file.features),
    };
    saveWorld(world);
    this.#world = { ...world, file };
  }

  /** Stores a topology of the world's log. The next run must know every node and log that has data here. */
  adopt(later: Topology): void {
    const world = this.#world;
    if (world === undefined || !isLater(later, world.topology)) return;
    this.#world = { ...world, topology: withHistory(later, world.topology) };
    saveWorld({ ...this.#world, file: undefined });
  }

  incarnationsOf({ name }: NodePlan): IncarnationStore {
    const folder = `${this.path}/${name}`;
    makeWithParents(folder);
    return incarnationFile(folder);
  }

  portsOf({
    name,
  }: NodePlan): Pick<NodePorts, 'openStorage' | 'openCopy' | 'openStore' | 'setCopyAside' | 'setStoreAside'> {
    const folder = `${this.path}/${name}`;
    return {
      openStorage: () => openCopy(folder),
      openCopy: (region) => openCopy(`${folder}/${COPIES_FOLDER}/${region}`),
      openStore: () => openCopy(`${folder}/${STORE_NAME}`),
      setCopyAside: (region) => void setAside(`${folder}/${COPIES_FOLDER}`, region),
      setStoreAside: () => void setAside(folder, STORE_NAME),
    };
  }

  release(): Promise<void> {
    return this.#control.close();
  }
}

function isLater(one: Topology, other: Topology): boolean {
  return (one.revision ?? 0) > (other.revision ?? 0);
}

function openCopy(folder: string): CopyStorage {
  const disk = openUnsynced(folder);
  return {
    disk,
    ...Journal.open(disk, { segmentBytes: SEGMENT_BYTES }),
    checkpoints: new Checkpoints(disk, { keep: CHECKPOINTS_KEPT }),
  };
}

// The nodes of a world that runs in one process: three for all groups, three for all regions. Groups and regions are
// those of a new world, with the fewest copies that a world can have. Each further realm adds three nodes.

const GLOBALS: readonly NodeId[] = [1, 2, 3].map(nodeId);

/** Players come in here: its port is the first at which clients look for a world on this machine. */
export const GATEWAY: NodeId = nodeId(6);

/** The pretend store's page takes the port between those for players and those for nodes, which no node has. */
export const PRETEND_STORE = 50;

const REGIONS: readonly NodeId[] = [GATEWAY, nodeId(7), nodeId(8)];

export function devTopology(basePort: number, own: readonly Feature[] = []): Topology {
  const seed = seedTopology({ world: DEV_WORLD, basePort });
  const isHere = ({ id }: NodePlan): boolean => GLOBALS.includes(id) || REGIONS.includes(id);
  return {
    ...seed,
    nodes: seed.nodes.filter(isHere),
    groups: seed.groups.map((group) => ({ ...group, members: GLOBALS, founders: GLOBALS })),
    regions: firstTopology({ world: DEV_WORLD }, own).regions.map((region) => ({ ...region, copies: REGIONS })),
  };
}
