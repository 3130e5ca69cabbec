// The markers of a continuous backup, in a log that others keep.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { momentOfEntry } from '../../src/base/moment.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import { decodeBatch, encodeBatch } from '../../src/runtime/external-log.ts';
import { ExternalLogGroup } from '../../src/runtime/external-log-group.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { MemoryLog } from '../support/memory-log.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const NOTHING = new Uint8Array(1);

class Members {
  readonly clock = new VirtualClock();
  readonly log = new MemoryLog();
  readonly groups = new Map<NodeId, ExternalLogGroup>();
  readonly moment = { now: 0, wakes: 0, reach: () => {}, wake: () => void (this.moment.wakes += 1) };

  start(id: number): ExternalLogGroup {
    const self = nodeId(id);
    const group = new ExternalLogGroup({
      ...{ self, members: [nodeId(1), nodeId(2)], name: 'roll', number: 7, clock: this.clock, moment: this.moment },
      machine: {
        apply: () => ({ reply: NOTHING, notices: [] }),
        query: () => NOTHING,
        snapshot: () => NOTHING,
        restore: () => {},
      },
      checkpoints: new Checkpoints(new VirtualDisk()),
      restored: undefined,
      log: this.log.seen(),
      connected: (other) => this.groups.has(other),
      send: (to, body) => this.clock.defer(() => this.groups.get(to)?.receive(self, body)),
      onNotices: () => {},
      onElected: () => {},
      fail: (cause) => assert.fail(String(cause)),
      troubles: { report: () => {}, end: () => {} },
    });
    this.groups.set(self, group);
    group.start();
    return group;
  }

  /** Shows a marker as its moment, and a command as its first byte behind a `c`. */
  get entries(): readonly (number | string)[] {
    return this.log.batches.flatMap(decodeBatch).map((entry) => momentOfEntry(entry) || `c${entry.data[0]}`);
  }
}

async function led(): Promise<{ members: Members; leader: ExternalLogGroup }> {
  const members = new Members();
  const leader = members.start(1);
  await members.clock.live(200);
  return { members, leader };
}

test('a risen moment is marked before the next command, or by a tick that ends no rest', async () => {
  const { members, leader } = await led();
  members.moment.now = 10;
  leader.propose(Uint8Array.of(1), () => {});
  await members.clock.live(200);
  members.moment.now = 12;
  await members.clock.live(200);
  assert.deepEqual([members.entries, members.moment.wakes], [[10, 'c1', 12], 1]);
});

test('a marker that the log has refused still precedes the next entry', async () => {
  const { members, leader } = await led();
  [members.log.fault, members.moment.now] = ['away', 10];
  leader.propose(Uint8Array.of(1), () => {});
  await members.clock.live(4_000);
  members.log.fault = 'none';
  await members.clock.live(1_000);
  leader.propose(Uint8Array.of(2), () => {});
  await members.clock.live(200);
  assert.deepEqual([members.entries[0], members.entries.at(-1)], [10, 'c2']);
});

test('a state brings its moment to a member', async () => {
  const { members } = await led();
  members.moment.now = 10;
  await members.clock.live(200);
  members.log.batches = [];
  const { state } = members.start(2).backedLog();
  await members.clock.live(1_500);
  assert.deepEqual([state.mark.index, state.moment], [1, 10]);
});

test('a batch keeps the moment of its marker', () => {
  const marker = { index: 5, term: 2, kind: 'noop', timeMs: 3, data: Uint8Array.of(10) } as const;
  assert.deepEqual(decodeBatch(encodeBatch([marker])), [marker]);
});
