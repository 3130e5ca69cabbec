import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { AWAITED_MS_MAX, Preparations } from '../../../src/services/core/preparations.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const LOG = 2;
const nodes = [1, 2, 3, 4, 5].map(nodeId);

/** A node that holds a copy of the log, whose chores take so many steps; `undefined`: it has none. */
class Holder {
  readonly preparations: Preparations;
  readonly linked = new Set<NodeId>(nodes);
  readonly reported: NodeId[] = [];
  /** How often its log was to change its rules. */
  changes = 0;
  isReplaced = false;

  constructor(self: NodeId, clock: VirtualClock, steps: number | undefined) {
    const peers = {
      connected: (node: NodeId) => this.linked.has(node),
      flush() {},
      send: (to: NodeId, frame: Uint8Array) => {
        assert.deepEqual(decodePeerMessage(frame), { kind: 'prepared', log: LOG });
        this.reported.push(to);
      },
    };
    const fail = (cause: unknown): never => assert.fail(String(cause));
    this.preparations = new Preparations({ self, clock, peers, fail, holders: () => nodes });
    function* work(): Generator<undefined, undefined> {
      for (let left = steps ?? 0; left > 0; left--) {
        clock.advance(4);
        yield undefined;
      }
    }
    this.log.settled(false);
    this.log.begin({ chores: () => (steps === undefined ? undefined : work()) }, () => void (this.changes += 1));
  }

  get log(): ReturnType<Preparations['of']> {
    return this.preparations.of(LOG);
  }

  hears(...others: readonly number[]): void {
    for (const other of others) this.preparations.received(nodeId(other), { kind: 'prepared', log: LOG });
  }
}

test('a log waits with its new rules until most copies have built what these need', () => {
  const clock = new VirtualClock();
  const leader = new Holder(nodeId(1), clock, 3);
  assert.equal(leader.log.isAwaited, true);
  leader.hears(2, 3);
  assert.equal(leader.log.isAwaited, true, 'its own copy is not prepared');
  assert.equal(leader.changes, 0);
  clock.advance(100);
  assert.equal(leader.log.isAwaited, false);
  assert.ok(leader.changes > 0, 'it changes its rules at once');
  leader.preparations.lost(nodeId(3));
  assert.equal(leader.log.isAwaited, true);
  assert.deepEqual([...new Set(leader.reported)], nodes.slice(1), 'the others are told');
});

test('only copies that are linked are waited for, and none for longer than a minute', () => {
  const clock = new VirtualClock();
  const leader = new Holder(nodeId(1), clock, 1);
  clock.advance(100);
  assert.equal(leader.log.isAwaited, true);
  for (const away of [3, 4, 5]) leader.linked.delete(nodeId(away));
  leader.hears(2);
  assert.equal(leader.log.isAwaited, false);
  for (const back of [3, 4, 5]) leader.linked.add(nodeId(back));
  assert.equal(leader.log.isAwaited, true);
  clock.advance(AWAITED_MS_MAX);
  assert.equal(leader.log.isAwaited, false);
});

test('copies are prepared for coming rules while the log keeps its own, and say when they are', async () => {
  const clock = new VirtualClock();
  const [busy, idle] = [new Holder(nodeId(1), clock, 3), new Holder(nodeId(2), clock, undefined)];
  for (const { log } of [busy, idle]) log.settled(true);
  const done: string[] = [];
  const prepared = [busy, idle].map(({ preparations }, place) =>
    preparations.prepare().then(() => done.push(place === 0 ? 'busy' : 'idle')),
  );
  clock.advance(1);
  await prepared[1];
  assert.deepEqual(done, ['idle']);
  clock.advance(100);
  await Promise.all(prepared);
  assert.deepEqual(busy.reported, [], 'no log changes for it');
});

test('a log without anything to build changes its rules at once, and nothing runs once it has them', () => {
  const clock = new VirtualClock();
  assert.equal(new Holder(nodeId(1), clock, undefined).log.isAwaited, false);
  const prepared = new Holder(nodeId(2), clock, 1);
  clock.advance(5_000);
  assert.ok(prepared.reported.length > nodes.length, 'links may lose a message');
  prepared.log.settled(true);
  clock.advance(2_000);
  assert.equal(clock.timers, 0);
});
