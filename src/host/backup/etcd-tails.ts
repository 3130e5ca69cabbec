// Reads the entries that etcd has for a one-time copy, and writes them into the copied nodes' journals.
//
// `take.ts` reads most of them before the nodes pause, and the rest while they stand still. So the copy holds a world
// with embedded logs, and needs no etcd.
// Invariant: etcd forgets only entries that all members have saved. So a copied checkpoint always reaches the tail.
import { Etcd } from '../../adapters/log/etcd.ts';
import { type ChecksummedFile, withChecksum } from '../../adapters/node/files/backup-files.ts';
import { openDisk } from '../../adapters/node/files/disk.ts';
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { CorruptionError, ForeignDataError } from '../../base/errors.ts';
import type { Clock, Disk, LogPage } from '../../runtime/ports.ts';
import { embedLogs, ExternalTail } from '../../services/restore/embedded-log.ts';
import { groupsInEtcd } from '../../services/topology/etcd-logs.ts';
import { isInLog } from '../../services/topology/topology-mode.ts';
import type { GroupPlan, Topology } from '../../services/topology/topology.ts';
import { NOT_IN_LOG } from '../core/logged-topology.ts';

/** Each try asks another member of etcd. */
const TRIES_MAX = 3;
/** Appends that were under way at the pause land within these. Further ones come from a node that didn't pause. */
const ROUNDS_MAX = 4;

export class EtcdTails {
  readonly #etcd: Etcd | undefined;
  readonly #tails = new Map<string, ExternalTail>();

  /** Throws `StartError` if this machine can't use the world's etcd. */
  constructor(topology: Topology) {
    const [groups, address] = [groupsInEtcd(topology), topology.engines?.log];
    if (groups.length === 0) return;
    if (!isInLog(topology)) throw noBackup(NOT_IN_LOG);
    if (address === undefined)
      throw noBackup("this folder doesn't know the world's etcd. Use a machine that stores data");
    const etcd = (this.#etcd = new Etcd(address));
    for (const plan of groups) {
      const log = etcd.log(topology.world, plan.name, plan.logSuffix);
      const read = async (after: number, tries: number = 1): Promise<LogPage> => {
        const page = await log.read(after);
        if (page.kind === 'done') return page.value;
        if (tries < TRIES_MAX) return read(after, tries + 1);
        throw noBackup(`etcd doesn't answer this machine for ${plan.name} (${page.why}). Check etcd, and try again`);
      };
      this.#tails.set(keyOf(plan), new ExternalTail(read));
    }
  }

  /** Reads each log up to its present end. Returns whether any has grown. */
  async follow(): Promise<boolean> {
    const grown = await refuseDamage(Promise.all([...this.#tails.values()].map((tail) => tail.follow())));
    return grown.includes(true);
  }

  /** Reads until no log grows. Their ends then belong to one moment. */
  async settle(): Promise<void> {
    for (let round = 0; round < ROUNDS_MAX; round++) if (!(await this.follow())) return;
    throw noBackup("a node that doesn't answer still writes to etcd. Bring its machine back, or stop it");
  }

  /** Embeds the logs in the copied folders of their members. Returns the copy's files as they are then. */
  async embed(
    draft: string,
    topology: Topology,
    files: readonly ChecksummedFile[],
    clock: Clock,
  ): Promise<readonly ChecksummedFile[]> {
    const logs = groupsInEtcd(topology).map((plan) => {
      const tail = this.#tails.get(keyOf(plan));
      if (tail === undefined) throw noBackup(`the log of ${plan.name} has just moved or begun. Take it again`);
      return { plan, tail };
    });
    if (logs.length < this.#tails.size) throw noBackup('a log has just moved. Take it again');
    const members = topology.nodes.filter(
      ({ id, name }) => logs.some(({ plan }) => plan.members.includes(id)) && hasFile(`${draft}/${name}`),
    );
    const disks = new Map(members.map(({ id, name }) => [id, diskOf(`${draft}/${name}`)]));
    await refuseDamage(embedLogs(logs, disks, { world: topology.world, clock }));
    const written = members.flatMap(
      ({ id, name }) =>
        disks
          .get(id)
          ?.names()
          .map((file) => `${name}/${file}`) ?? [],
    );
    const isKept = ({ path }: ChecksummedFile): boolean => !written.includes(path) && hasFile(`${draft}/${path}`);
    return [...files.filter(isKept), ...written.map((path) => withChecksum(draft, path))];
  }

  close(): void {
    this.#etcd?.close();
  }
}

function keyOf({ name, logSuffix = '' }: GroupPlan): string {
  return `${name} ${logSuffix}`;
}

function diskOf(folder: string): Disk {
  return openDisk(folder, (sentence) => {
    throw new StartError(`No backup was made: ${sentence.split('): ')[0]}). Make room on the disk, and try again.`);
  });
}

async function refuseDamage<Value>(work: Promise<Value>): Promise<Value> {
  try {
    return await work;
  } catch (cause) {
    if (!(cause instanceof CorruptionError || cause instanceof ForeignDataError)) throw cause;
    throw noBackup(`${cause.message}. See \`bluemarble status\``);
  }
}

function noBackup(reason: string): StartError {
  return new StartError(`No backup was made, because ${reason}.`);
}
