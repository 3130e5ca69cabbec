// A world at the limits of nodes, logs, shards and machines.
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { keepTopology, keptTopologyIn } from '../../../src/adapters/node/files/data-folder.ts';
import { feature, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { changedParts, withParts } from '../../../src/services/changes/topology-parts.ts';
import { neighboursIn } from '../../../src/services/links/neighbours.ts';
import { nextLogNumber } from '../../../src/services/topology/growth.ts';
import { lastEntryOf, shardsOf } from '../../../src/services/topology/homes.ts';
import { encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { reparseTopology } from '../../../src/services/topology/reparse.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { soundTopology, validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { counterOf, entriesMax, idIn, LANE, numberOf, SHARDS_MAX } from '../../../src/wire/economy/journeys.ts';
import { firstPage, topologyPart } from '../../../src/wire/topology/topology-calls.ts';
import { largestTopology } from '../../support/largest-topology.ts';
import { folderOf } from '../../support/real-world.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';

const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const own = world({ field }, { stock: [] });
const seed = seedTopology({ world: 'largest' });

test('the largest topology passes through its log and a file, and a change of it stays small', (t) => {
  const features = worldFeatures(own);
  const largest = soundTopology(largestTopology(own), features);
  const { nodes, regions, network } = largest;
  const [node, zone] = [nodes.at(-1), regions.at(-1)];
  assert.ok(node && zone && network);
  assert.ok(neighboursIn(largest, node.id).lasting.size < 12);
  const parts = changedParts(largest).map((part) => topologyPart.parse(part, part.key));
  const read = withParts(seed, parts, 2);
  assert.deepEqual(changedParts(read, largest), []);

  const next = {
    ...largest,
    nodes: nodes.with(-1, { ...node, playersMax: 7 }),
    network: { ...network, machines: network.machines.slice(1) },
  };
  const change = changedParts(next, largest);
  assert.deepEqual([change.length, firstPage(change).length], [3, 3]);
  const later = withParts(read, change, 3);
  assert.deepEqual(changedParts(later, next), []);
  assert.equal(later.regions.at(-1), read.regions.at(-1));
  const folder = dirname(folderOf(t));
  for (const each of [read, later]) keepTopology(folder, each);
  assert.ok(JSON.stringify(keptTopologyIn(folder)) === JSON.stringify(later));

  assert.throws(() => reparseTopology({ ...largest, nodes: [...nodes, node] }), /at most 8192/);
  assert.throws(() => reparseTopology({ ...largest, nodes: [node, zone] }), /nodes\[1\]/);
  const beyond = { ...largest, regions: [...regions, { ...zone, name: 'more', number: 1_001 }] };
  assert.match(validateTopology(beyond, features).join(), /4096 groups, regions and zones.*number 1001/);
});

test("new logs leave out the store's number, and the older protocol keeps its 32 shards", () => {
  assert.equal(nextLogNumber({ ...seed, highest: { node: 9, log: 1_000 } }), 1_003);
  assert.throws(() => withOlderShards(withAllFeatures(seed, own), 33), /shard switch/);
});

test('no two shards give the same number, and the first 32 give those that they always gave', () => {
  assert.equal(numberOf(31, 5, 3), 31 * 2 ** 48 + 3 * 2 ** 40 + 5);
  const shards = Array.from({ length: SHARDS_MAX }, (_, shard) => shard);
  const spans = shards
    .flatMap((shard) =>
      [0, 1, 255].map((place) => [numberOf(shard, 0, place), numberOf(shard, LANE - 1, place)] as const),
    )
    .toSorted(([one], [other]) => one - other);
  assert.ok(spans.every(([from, to], at) => Number.isSafeInteger(to) && from > (spans[at - 1]?.[1] ?? -1)));
  const logs = shards.map((shard) => ({ number: shard + 1, name: 'economy', shard }));
  for (const maker of logs)
    assert.deepEqual(
      logs.filter((log) => counterOf(log, idIn(maker, 7)) !== undefined),
      [maker],
    );
});

test("a shard's limit of entries ends just before the numbers of the next shard that its world has", () => {
  for (const count of [33, 63, 64, 100, SHARDS_MAX]) {
    const starts = Array.from({ length: count }, (_, shard) => numberOf(shard, 0, 0));
    for (const [shard, start] of starts.entries()) {
      const next = Math.min(...starts.filter((other) => other > start), start + (shard < 32 ? 2 ** 40 : LANE));
      assert.equal(start + entriesMax(shard, count), next, `shard ${shard} of ${count}`);
    }
  }
});

test("a home whose numbers run out takes no player's command, but still those of its drain", () => {
  const topology = largestTopology(own);
  const lastEntry = () => lastEntryOf(topology, shardsOf(topology)[40]?.number ?? 0);
  const rules = { ...onlyThese([]), lastEntry };
  const { machine } = createVersionedMachine(rules, { number: 9, name: 'home', otherRegions: [], homeOf: () => 9 });
  const commandOf = (player: number) =>
    encodeCommand({ ...OF_A_SERVICE, player, call: 'mail.send', args: new Uint8Array() });
  const heldBackAt = (index: number) => {
    machine.apply({ index, timeMs: 1, command: commandOf(0) });
    return [7, 0].map((player) => machine.mustWait?.(commandOf(player), 'command'));
  };
  assert.deepEqual(heldBackAt(120_000_000_000), [false, false]);
  assert.deepEqual(heldBackAt(121_000_000_000), [true, false]);
});
