// Connects a node to the external services that its topology names.
import { systemClock } from '../../adapters/node/clock.ts';
import { absolutePath, folderOf } from '../../adapters/node/files/paths.ts';
import type { OwnedLogger } from '../../adapters/node/log.ts';
import type { NodePorts } from '../../services/core/node-role.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { type ArchivingTask, startArchiving } from '../archive/archiving.ts';
import type { NodeOptions } from './node-options.ts';

type EnginePorts = 'archiving' | 'cache' | 'openLog' | 'streams';

/** The servers of a studio that the world uses. Each adapter is loaded where it is wanted. */
export async function enginesOf(
  { topology, stock }: { readonly topology: Topology; readonly stock: readonly string[] | undefined },
  options: NodeOptions,
  logger: OwnedLogger,
): Promise<Pick<NodePorts, EnginePorts>> {
  const { engines: { cache, events, log } = {}, world } = topology;
  // The topics and the cache of the world before a restore hold its later events.
  const prefix = [world, topology.rewind?.branch?.id ?? []].flat().join('-');
  const task = archivingTask(topology, options);
  const etcd = log === undefined ? undefined : new (await import('../../adapters/log/etcd.ts')).Etcd(log, 'awaited');
  return {
    archiving: task && startArchiving({ ...task, stock }, { clock: systemClock, logger }),
    cache:
      cache === undefined
        ? undefined
        : await (await import('../../adapters/cache/redis.ts')).openRedisCache(cache, prefix, 'awaited'),
    streams:
      events === undefined
        ? undefined
        : await (await import('../../adapters/streams/kafka.ts')).openKafkaStreams(events, prefix, 'awaited'),
    ...(etcd === undefined ? {} : { openLog: (group, suffix) => etcd.log(world, group, suffix) }),
  };
}

export function archivingTask({ engines, world }: Topology, options: NodeOptions): ArchivingTask | undefined {
  const folders = { worldFolder: folderOf(options.topologyFile), folder: absolutePath(options.data) };
  return engines?.archive === undefined ? undefined : { address: engines.archive, world, ...folders };
}
