// A program that brings its own ports has all that a node wants of it from the package.
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  Checkpoints,
  Incarnations,
  Journal,
  type NodePorts,
  nodeId,
  seedTopology,
  startWorldNode,
  stockFeatures,
} from '../../src/index.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { MemoryNetwork } from '../support/memory-peers.ts';
import { memoryLogger, plainSecrets } from '../support/tiny-world.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

test("a node runs on a program's own ports, with what the package exports", async () => {
  const [clock, disk, node] = [new VirtualClock(), new VirtualDisk(), nodeId(1)];
  const topology = seedTopology({ world: 'own' });
  const entropy = { bytes: (count: number) => new Uint8Array(count).fill(7) };
  let known: unknown;
  const store = { found: () => known, keep: (next: unknown) => void (known = next) };
  const never = (): never => assert.fail('a global node has no copy of a region');
  const ports: NodePorts = {
    clock,
    entropy,
    logger: memoryLogger(),
    peers: new MemoryNetwork(clock).join(node),
    incarnations: new Incarnations({ topology, self: node, store, entropy }),
    secrets: plainSecrets(),
    machine: { pid: 1, residentBytes: () => 1 },
    openStorage: () => ({ ...Journal.open(disk), checkpoints: new Checkpoints(disk) }),
    openCopy: never,
    setCopyAside: never,
    loadLand: never,
    fail: (cause) => assert.fail(String(cause)),
  };
  const started = startWorldNode({ topology, features: stockFeatures, node, ports }, '1.0.0');
  clock.advance(500);
  assert.deepEqual([started.status().world, started.status().groups.length], ['own', 3]);
  const stopped = started.stop();
  await clock.live(500);
  await stopped;
});
