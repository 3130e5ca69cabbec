// Copies of the CRDT store restart while another is away, and never run out of replica numbers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import type { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { Stores } from '../support/stores.ts';
import { tallyFeature } from '../support/tally-feature.ts';

const [NA, WEST, EU, ASIA] = [nodeId(6), nodeId(7), nodeId(8), nodeId(9)];
/** A copy of 0.4.0 reads no state with more replica numbers. */
const FORMER_MAX = 1_024;

const world = (): Stores => new Stores({ features: [tallyFeature], limits: { checkpointBytesMin: 2_000 } });
const up = (stores: Stores, at: NodeId) => stores.now([at, 1], 'tally.up', null, { answeredBelow: stores.next })?.kind;

function read(stores: Stores, at: NodeId): unknown {
  const answer = stores.now([at, 1], 'tally.read', null);
  return answer?.kind === 'done' ? answer.value : answer;
}

/** Leaves the numbers of earlier starts in the state, each with a count of one. */
function wear(stores: Stores, at: NodeId, count: number, first = 1): void {
  for (let replica = first; replica < first + count; replica++) {
    stores.ask([at, 1], 'tally.upAs', { replica }, { answeredBelow: stores.next });
  }
  stores.clock.advance(100);
}

function restart(stores: Stores, id: NodeId, reaching: readonly NodeId[]): void {
  stores.kill(id);
  stores.start(id);
  for (const other of reaching) stores.network.mend(id, other);
  stores.clock.advance(1_200);
}

function assertEverywhere(stores: Stores, expected: { sum: number; replicas: number }): void {
  stores.heal();
  stores.clock.advance(11_000);
  for (const id of stores.copies) assert.deepEqual(read(stores, id), expected, `at node ${id}`);
}

test('a copy that is cut off takes a write after each start, also beyond 1,024 numbers, and all writes count', () => {
  const stores = world();
  wear(stores, EU, 1_010);
  for (let start = 1_011; start <= 1_030; start++) {
    restart(stores, EU, []);
    assert.equal(up(stores, EU), 'done', `after start ${start}`);
  }
  assertEverywhere(stores, { sum: 1_030, replicas: 1_030 });
  stores.healthy();
});

test('with many numbers, a copy reads without a new one, and keeps its own when the others return', () => {
  const stores = world();
  wear(stores, NA, 64);
  up(stores, EU);
  const before = stores.copy(EU).status().replica;
  for (let start = 0; start < 3; start++) restart(stores, EU, [NA, WEST]);
  assert.deepEqual([stores.copy(EU).status().replica, stores.copy(EU).prefersOthers], [0, true]);
  assert.equal(stores.now([NA, 1], 'tally.read', null, { level: 'quorum' })?.kind, 'done');
  assertEverywhere(stores, { sum: 65, replicas: 65 });
  assert.deepEqual([stores.copy(EU).status().replica, stores.copy(EU).prefersOthers], [before, false]);
  stores.healthy();
});

test('a copy that has run for five minutes takes the commands of its own players again', () => {
  const stores = world();
  wear(stores, NA, 64);
  restart(stores, EU, [NA, WEST]);
  stores.clock.advance(5 * 60_000);
  assert.equal(stores.copy(EU).prefersOthers, false);
});

for (const seed of [1, 2, 3, 4]) {
  test(`no count is lost while copies restart with older folders, and links come and go (seed ${seed})`, () => {
    const [stores, random] = [world(), new Random(seed)];
    wear(stores, NA, 64);
    let sum = 64;
    for (let round = 0; round < 15; round++) {
      const [id, witness] = random.chance(1, 2) ? [EU, ASIA] : [NA, WEST];
      const others = stores.copies.filter((other) => other !== id && other !== witness);
      const older = (stores.disks.get(id) as VirtualDisk).crashed(random);
      // Only the witness gets the write that the folder forgets.
      stores.part([id, witness]);
      stores.network.mend(id, witness);
      stores.clock.advance(100);
      assert.equal(up(stores, id), 'done');
      stores.clock.advance(100);
      stores.kill(id);
      stores.disks.set(id, older);
      stores.start(id);
      for (const other of others) if (random.chance(2, 3)) stores.network.mend(id, other);
      stores.clock.advance(1_200);
      if (random.chance(1, 2)) stores.heal();
      stores.clock.advance(100);
      assert.equal(up(stores, id), 'done');
      sum += 2;
      stores.heal();
      stores.clock.advance(100);
    }
    stores.clock.advance(11_000);
    for (const id of stores.copies) assert.partialDeepStrictEqual(read(stores, id), { sum });
    stores.healthy();
  });
}

test('a store that has used up the numbers of 0.4.0 says so, and takes writes once the upgrade has finished', () => {
  const stores = world();
  stores.isUpgrading = true;
  up(stores, NA);
  wear(stores, NA, FORMER_MAX - 1);
  restart(stores, EU, [NA, WEST]);
  stores.clock.advance(1_000);
  assert.deepEqual([up(stores, EU), up(stores, NA)], ['unavailable', 'done']);
  assert.deepEqual([stores.copy(EU).prefersOthers, stores.copy(NA).prefersOthers], [true, false]);
  assert.match(stores.troubles.get(`${EU} store`) ?? '', /takes no writes.*Start every node with this release/);
  assert.equal(stores.troubles.has(`${NA} store`), false);
  stores.isUpgrading = false;
  assert.equal(up(stores, EU), 'done');
  assertEverywhere(stores, { sum: FORMER_MAX + 2, replicas: FORMER_MAX + 1 });
  assert.deepEqual([...stores.troubles], []);
  // A node that starts alone doesn't know yet that the upgrade has finished.
  stores.isUpgrading = true;
  restart(stores, ASIA, []);
  assert.equal(up(stores, ASIA), 'done');
  stores.healthy();
});

test('two sides with too many numbers for 0.4.0 merge only after the upgrade, and lose nothing', () => {
  const stores = world();
  stores.isUpgrading = true;
  stores.part([EU, ASIA]);
  wear(stores, NA, 600);
  wear(stores, EU, 600, 601);
  assertEverywhere(stores, { sum: 600, replicas: 600 });
  stores.isUpgrading = false;
  assertEverywhere(stores, { sum: 1_200, replicas: 1_200 });
  assert.deepEqual([...stores.troubles], []);
});
