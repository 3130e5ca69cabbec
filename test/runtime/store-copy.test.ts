// The copies of features without one order as they run in processes, in virtual time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import type { AckLevel } from '../../src/wire/calls/levels.ts';
import { bondsFeature } from '../support/bonds-feature.ts';
import { Stores } from '../support/stores.ts';

const [NA, WEST, EU, ASIA] = [nodeId(6), nodeId(7), nodeId(8), nodeId(9)];

function world(options = {}) {
  return new Stores({ features: [bondsFeature()], ...options });
}

test('a change is answered by one copy and arrives at all others', () => {
  const stores = world();
  assert.deepEqual(stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'a friend' }), { kind: 'done', value: null });
  stores.clock.advance(100);
  for (const id of [NA, WEST, EU, ASIA]) {
    const seen = stores.now([id, 3], 'bonds.of', { player: 1 });
    assert.deepEqual(seen, { kind: 'done', value: [{ to: 2, note: 'a friend' }] });
  }
  stores.healthy();
});

test('a copy keeps no record in memory that is on its disk', async () => {
  const stores = world();
  for (let player = 1; player <= 100; player++) stores.now([EU, player], 'bonds.bind', { to: 500, note: 'a friend' });
  const records = stores.tapped
    .flatMap(({ entries }) => entries.splice(0))
    .flatMap((entry) => ('applied' in entry && entry.applied !== undefined ? new WeakRef(entry.applied.command) : []));
  // Nothing goes in the task in which it was last touched.
  await new Promise(setImmediate);
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  const kept = records.filter((record) => record.deref() !== undefined).length;
  assert.ok(records.length >= 400 && kept < 40, `${kept} of ${records.length} records`);
});

test('both sides of a cut play on, and nothing is lost when it heals', () => {
  const stores = world();
  stores.part([EU]);
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'in eu' });
  stores.now([ASIA, 1], 'bonds.bind', { to: 3, note: 'in asia' });
  stores.clock.advance(60_000);
  stores.heal();
  stores.clock.advance(100);
  for (const id of [NA, WEST, EU, ASIA]) {
    const value = stores.list([id, 3], 'bonds.of', { player: 1 });
    assert.deepEqual(value, [
      { to: 2, note: 'in eu' },
      { to: 3, note: 'in asia' },
    ]);
  }
  stores.healthy();
});

test('a call that is refused, or throws, changes nothing anywhere', () => {
  const stores = world();
  assert.deepEqual(stores.now([EU, 1], 'bonds.bind', { to: 1, note: '' }), { kind: 'rejected', reason: 'oneself' });
  const thrown = stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'throw' });
  assert.deepEqual(thrown, { kind: 'rejected', reason: 'faulty-call' });
  assert.equal(stores.faults.length, 1);
  assert.deepEqual(stores.list([EU, 1], 'bonds.of', { player: 1 }), []);
  stores.healthy();
});

test('a copy that was killed has all that it answered', () => {
  const stores = world();
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'kept' });
  stores.part([EU]);
  stores.now([EU, 1], 'bonds.bind', { to: 3, note: 'kept too' });
  stores.kill(EU);
  stores.restart(EU);
  stores.heal();
  stores.clock.advance(500);
  for (const id of [EU, ASIA]) assert.equal(stores.list([id, 1], 'bonds.of', { player: 1 }).length, 2);
  stores.healthy();
});

test('a copy that takes the place of another is filled, and counted on', () => {
  const stores = world();
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'before' });
  stores.clock.advance(100);
  const fresh = nodeId(10);
  stores.replace(ASIA, fresh);
  stores.clock.advance(3_000);
  assert.equal(stores.list([fresh, 1], 'bonds.of', { player: 1 }).length, 1);
  // Only with the new one are all four there.
  assert.deepEqual(stores.now([EU, 1], 'bonds.bind', { to: 3, note: 'after' }, { level: 'all' }), {
    kind: 'done',
    value: null,
  });
  stores.kill(NA);
  assert.deepEqual(stores.now([EU, 1], 'bonds.bind', { to: 4, note: 'quorum' }, { level: 'quorum' }), {
    kind: 'done',
    value: null,
  });
  assert.equal(stores.list([fresh, 1], 'bonds.of', { player: 1 }, { level: 'quorum' }).length, 3);
  stores.healthy();
});

test('a repeated command gets its first answer', () => {
  const stores = world();
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: '' }, { number: 5 });
  assert.deepEqual(stores.now([EU, 1], 'bonds.part', { to: 2 }, { number: 6 }), { kind: 'done', value: null });
  assert.deepEqual(stores.now([EU, 1], 'bonds.part', { to: 2 }, { number: 6 }), { kind: 'done', value: null });
  stores.healthy();
});

test('a quorum of copies is waited for, and without one nothing is changed', () => {
  const stores = world();
  stores.network.travelMs = 40;
  const bind = (to: number, level: AckLevel) => stores.ask([EU, 1], 'bonds.bind', { to, note: level }, { level });
  const [one, quorum, all] = [bind(2, 'one'), bind(3, 'quorum'), bind(4, 'all')];
  stores.clock.advance(20);
  assert.deepEqual([one.length, quorum.length, all.length], [1, 0, 0]);
  stores.clock.advance(80);
  assert.deepEqual([one.length, quorum.length, all.length], [1, 1, 1]);
  stores.part([EU]);
  const refused = stores.now([EU, 1], 'bonds.bind', { to: 9, note: '' }, { level: 'quorum' });
  assert.equal(refused?.kind, 'unavailable');
  assert.equal(stores.list([EU, 1], 'bonds.of', { player: 1 }).length, 3);
  stores.healthy();
});

test('who reads at a quorum sees what was written at a quorum, though his own copy missed it', () => {
  const stores = world();
  stores.network.cut(EU, ASIA);
  stores.now([ASIA, 1], 'bonds.bind', { to: 2, note: 'news' }, { level: 'quorum' });
  assert.deepEqual(stores.list([EU, 3], 'bonds.of', { player: 1 }), []);
  const read = stores.list([EU, 3], 'bonds.of', { player: 1 }, { level: 'quorum' });
  assert.deepEqual(read, [{ to: 2, note: 'news' }]);
  stores.healthy();
});

test('what one read at a quorum has shown, the next one shows too, whoever dies between them', () => {
  const stores = world();
  stores.network.cut(ASIA, EU);
  stores.network.cut(ASIA, NA);
  // Only one other copy hears of it: too few for a quorum, and the writer dies.
  const written = stores.ask([ASIA, 1], 'bonds.bind', { to: 2, note: 'rare' });
  stores.clock.advance(100);
  assert.equal(written.length, 1);
  stores.kill(ASIA);
  const shown = stores.list([WEST, 3], 'bonds.of', { player: 1 }, { level: 'quorum' });
  assert.equal(shown.length, 1);
  // The one that had heard of it is out of reach now.
  stores.network.cut(WEST, EU);
  stores.network.cut(WEST, NA);
  stores.restart(ASIA);
  stores.clock.advance(500);
  const next = stores.list([EU, 3], 'bonds.of', { player: 1 }, { level: 'quorum' });
  assert.deepEqual(next, shown);
  stores.healthy();
});

test('a copy whose disk is lost answers nobody until enough others have brought it level', () => {
  const stores = world();
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'kept' }, { level: 'quorum' });
  stores.kill(EU);
  stores.disks.set(EU, new VirtualDisk());
  stores.start(EU);
  stores.network.mend(EU, ASIA);
  stores.clock.advance(2_000);
  assert.equal(stores.copy(EU).status().role, 'blank');
  assert.equal(stores.now([EU, 1], 'bonds.of', { player: 1 })?.kind, 'unavailable');
  stores.network.mend(EU, NA);
  stores.clock.advance(500);
  assert.equal(stores.list([EU, 1], 'bonds.of', { player: 1 }).length, 1);
  stores.healthy();
});

test('a copy whose folder went back in time changes states under a new number', () => {
  const stores = world();
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'old' });
  const older = (stores.disks.get(EU) as VirtualDisk).crashed(new Random('older'));
  const before = stores.copy(EU).status().replica;
  stores.now([EU, 1], 'bonds.bind', { to: 3, note: 'forgotten here' });
  stores.clock.advance(100);
  stores.kill(EU);
  stores.disks.set(EU, older);
  stores.start(EU);
  stores.network.mend(EU, NA);
  stores.clock.advance(1_500);
  assert.notEqual(stores.copy(EU).status().replica, before);
  stores.now([EU, 1], 'bonds.bind', { to: 4, note: 'new' });
  stores.heal();
  stores.clock.advance(500);
  for (const id of [EU, ASIA]) assert.equal(stores.list([id, 1], 'bonds.of', { player: 1 }).length, 3);
  stores.healthy();
});

test('a session that goes on at another copy finds what it did, and gets its first answers', () => {
  const stores = world();
  stores.sharesAnswers = false;
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: '' }, { number: 5 });
  stores.now([EU, 1], 'bonds.part', { to: 2 }, { number: 6 });
  const welcomed: string[] = [];
  stores.copy(ASIA).arrive(1, () => welcomed.push('welcome'));
  stores.clock.advance(50);
  assert.deepEqual(welcomed, ['welcome']);
  assert.deepEqual(stores.now([ASIA, 1], 'bonds.part', { to: 2 }, { number: 6 }), { kind: 'done', value: null });
  stores.healthy();
});

/** Ends a bond. If the command runs a second time, it's rejected. */
const part = (stores: Stores, at: typeof EU) => stores.now([at, 1], 'bonds.part', { to: 2 }, { number: 6 })?.kind;

function parted(stores: Stores): Stores {
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: '' }, { number: 5 });
  assert.equal(part(stores, EU), 'done');
  stores.clock.advance(100);
  return stores;
}

test('a repeat gets its first answer after the copy that gave it has died, and after it has lost its disk', () => {
  const stores = parted(world());
  for (const id of [EU, ASIA]) stores.kill(id);
  stores.restart(ASIA);
  stores.clock.advance(2_000);
  assert.equal(part(stores, ASIA), 'done');
  stores.disks.set(EU, new VirtualDisk());
  stores.restart(EU);
  stores.clock.advance(2_000);
  assert.equal(part(stores, EU), 'done');
  stores.healthy();
});

test('a copy that was cut off gets the answers with the changes, also from a third copy', () => {
  const stores = world();
  stores.part([ASIA]);
  parted(stores).kill(EU);
  stores.network.mend(ASIA, NA);
  stores.clock.advance(1_000);
  assert.equal(part(stores, ASIA), 'done');
  stores.healthy();
});

test('copies send no answers along while a node of 0.2.0 is left', () => {
  const stores = world();
  stores.sharesAnswers = false;
  assert.equal(part(parted(stores), ASIA), 'rejected');
});

test('a repeat at another copy waits until as many disks have what the first one changed', () => {
  const stores = world();
  for (const id of [NA, WEST]) stores.network.cut(EU, id);
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'rare' }, { number: 5 });
  stores.copy(ASIA).arrive(1, () => {});
  stores.clock.advance(50);
  const repeated = stores.now([ASIA, 1], 'bonds.bind', { to: 2, note: 'rare' }, { number: 5, level: 'quorum' });
  assert.deepEqual(repeated, { kind: 'done', value: null });
  const held = [NA, WEST].filter((id) => stores.list([id, 3], 'bonds.of', { player: 1 }).length === 1);
  assert.ok(held.length >= 1, 'a third disk has it');
  stores.healthy();
});

test('what was written with a clock that is weeks ahead counts nowhere until its time has come', () => {
  const stores = world();
  stores.now([EU, 1], 'bonds.bind', { to: 3, note: 'of today' });
  const weeksMs = 20 * 24 * 3_600_000;
  stores.aheadMs.set(EU, weeksMs);
  const early = stores.ask([EU, 1], 'bonds.bind', { to: 2, note: 'of tomorrow' }, { level: 'quorum' });
  stores.clock.advance(10);
  stores.aheadMs.set(EU, 0);
  stores.ask([EU, 1], 'bonds.part', { to: 3 });
  stores.clock.advance(100);
  assert.deepEqual(early, []);
  for (const id of [NA, WEST, ASIA]) stores.aheadMs.set(id, weeksMs);
  stores.clock.advance(10_000);
  assert.deepEqual(stores.list([NA, 1], 'bonds.of', { player: 1 }), [{ to: 2, note: 'of tomorrow' }]);
  assert.ok(stores.logged.every(({ event }) => event === 'store-message-refused'));
});

test('a copy that was cut off with a clock hours ahead keeps nothing from the others afterwards', () => {
  const stores = world();
  stores.part([EU]);
  stores.aheadMs.set(EU, 12 * 3_600_000);
  stores.now([EU, 1], 'bonds.bind', { to: 2, note: 'of tonight' });
  stores.aheadMs.set(EU, 0);
  stores.heal();
  stores.clock.advance(100);
  stores.now([NA, 1], 'bonds.bind', { to: 2, note: 'of later, by one who has seen it' });
  stores.clock.advance(100);
  for (const id of [EU, ASIA]) {
    const value = stores.list([id, 3], 'bonds.of', { player: 1 });
    assert.deepEqual(value, [{ to: 2, note: 'of later, by one who has seen it' }]);
  }
  stores.healthy();
});

test('a caller who asks at once when he is answered is answered when the disk has that, too', () => {
  const stores = world();
  const disk = stores.disks.get(EU) as VirtualDisk;
  const answers: string[] = [];
  stores.ask(
    [EU, 1],
    'bonds.bind',
    { to: 2, note: 'first' },
    {
      answered: () => {
        disk.holdSyncs = true;
        stores.ask([EU, 1], 'bonds.bind', { to: 3, note: 'second' }, { answered: () => answers.push('second') });
      },
    },
  );
  stores.clock.advance(100);
  assert.deepEqual(answers, []);
  while (disk.release());
  stores.clock.advance(100);
  assert.deepEqual(answers, ['second']);
});

test('what no copy tells honestly is refused with the reason, and changes nothing', () => {
  const stores = world();
  stores.copy(EU).receive(ASIA, new Uint8Array([1, 2, 3]));
  stores.copy(EU).receive(ASIA, new Uint8Array(0));
  assert.deepEqual(
    stores.logged.map(({ event }) => event),
    ['store-message-refused', 'store-message-refused'],
  );
  assert.deepEqual(stores.list([EU, 1], 'bonds.of', { player: 1 }), []);
});

test('a long journal becomes a checkpoint, and the copy begins with it', () => {
  const stores = world({ limits: { checkpointBytesMin: 2_000 } });
  for (let to = 2; to < 80; to++) stores.now([EU, 1], 'bonds.bind', { to, note: `number ${to}` });
  const { checkpoint } = stores.copy(EU).status();
  assert.ok(checkpoint > 0);
  stores.kill(EU);
  stores.restart(EU);
  stores.clock.advance(500);
  assert.equal(stores.list([EU, 1], 'bonds.of', { player: 1 }).length, 78);
  stores.healthy();
});

test('two copies that have lost their disks do not take each other for whole', () => {
  const stores = world();
  stores.network.cut(ASIA, EU);
  stores.now([NA, 1], 'bonds.bind', { to: 2, note: 'kept' }, { level: 'quorum' });
  for (const id of [NA, WEST]) {
    stores.kill(id);
    stores.disks.set(id, new VirtualDisk());
  }
  for (const id of [NA, WEST]) stores.start(id);
  stores.network.mend(NA, WEST);
  for (const id of [NA, WEST]) stores.network.mend(id, ASIA);
  stores.clock.advance(3_000);
  assert.deepEqual(
    [NA, WEST].map((id) => stores.copy(id).status().role),
    ['blank', 'blank'],
  );
  stores.heal();
  stores.clock.advance(500);
  for (const id of stores.copies) assert.equal(stores.list([id, 1], 'bonds.of', { player: 1 }).length, 1);
  stores.healthy();
});
