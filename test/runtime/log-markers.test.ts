// Markers in a region's log: where they stand, that a state keeps its moment, and that they disturb nothing.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, type NodeId } from '../../src/base/id.ts';
import { momentOfEntry } from '../../src/base/moment.ts';
import { listCheckpoints } from '../../src/runtime/checkpoints.ts';
import { findState } from '../../src/runtime/copy-restore.ts';
import { recoverJournal } from '../../src/runtime/journal-recovery.ts';
import { MomentClock } from '../../src/services/moments/moment-clock.ts';
import { Copies, REGION, sumIn, summing } from '../support/copies.ts';

const [PRIMARY, SECOND, THIRD] = [nodeId(6), nodeId(7), nodeId(8)];

/** Starts a copy again. Only its log and the test raise the moment that this returns. */
function restart(copies: Copies, node: NodeId): MomentClock {
  const moment = new MomentClock({ clock: copies.clock, isTicking: () => false, isChecked: () => true });
  if (copies.running.has(node)) copies.kill(node);
  copies.restart(node, { moment });
  copies.clock.advance(1_500);
  return moment;
}

const diskOf = (copies: Copies, node: NodeId) => copies.disks.get(node) ?? assert.fail();
const logOf = (copies: Copies, node: NodeId) =>
  recoverJournal(diskOf(copies, node))
    .recovered.get(REGION)
    ?.entries.map((entry) => momentOfEntry(entry) || entry.kind);

test('a marker comes before the next command, an idle log gets one too, and neither rules nor a restore see it', () => {
  const copies = new Copies();
  const moment = restart(copies, PRIMARY);
  copies.propose(PRIMARY, 1);
  moment.reach(10);
  copies.propose(PRIMARY, 2);
  const answers = copies.propose(PRIMARY, 3);
  moment.reach(12);
  copies.clock.advance(1_000);
  assert.deepEqual(logOf(copies, SECOND), ['noop', 'command', 10, 'command', 'command', 12]);
  assert.equal(sumIn(answers), 6);
  const found = findState(
    { number: REGION, name: 'eu', world: '' },
    { copies: [diskOf(copies, SECOND)], target: { kind: 'sequence', sequence: 4 }, machine: summing(), afterwards: [] },
  );
  assert.deepEqual(found.kind === 'found' && [...found.state], [3]);
});

test('a node learns the moment from its checkpoint, and from a state that it is sent', () => {
  const copies = new Copies({ trailingEntries: 0 });
  const moment = restart(copies, PRIMARY);
  copies.kill(THIRD);
  moment.reach(10);
  for (const value of [1, 2]) {
    copies.propose(PRIMARY, value);
    copies.clock.advance(200);
    copies.set(PRIMARY).takeCheckpoint();
    copies.clock.advance(200);
  }
  assert.equal(restart(copies, THIRD).now, 10);
  assert.deepEqual(logOf(copies, THIRD), []);
  assert.equal(restart(copies, PRIMARY).now, 10);
  copies.healthy();
});

test("a new primary's first entry is a marker", () => {
  const copies = new Copies();
  restart(copies, SECOND).reach(10);
  copies.kill(PRIMARY);
  assert.equal(copies.promote(2), SECOND);
  copies.clock.advance(200);
  assert.deepEqual(logOf(copies, THIRD)?.slice(0, 2), ['noop', 10]);
});

test("markers alone don't push out the checkpoints that an operator may go back to", () => {
  const copies = new Copies({ checkpointEveryMs: 1_000 });
  const moment = restart(copies, PRIMARY);
  const saved = () => listCheckpoints(diskOf(copies, PRIMARY), 'eu', '').length;
  const before = saved();
  for (let next = 2; next <= 10; next += 2) {
    moment.reach(next);
    copies.clock.advance(2_000);
  }
  assert.equal(saved(), before);
  copies.propose(PRIMARY, 1);
  copies.clock.advance(200);
  assert.equal(saved(), before + 1);
});
