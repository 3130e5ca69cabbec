// A busy copy applies its entries together, in virtual time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { BURST_ENTRIES_MAX, BURST_MS, BUSY_TICKS } from '../../src/runtime/apply-bursts.ts';
import type { GroupAnswer } from '../../src/wire/peers/peer.ts';
import { SHOWN_PUSH } from '../../src/world/hooks/shown-rows.ts';
import { OWNERS_PUSH } from '../../src/world/zones/owner-notices.ts';
import { Copies, sumIn, summing } from '../support/copies.ts';

const PRIMARY = nodeId(6);
const REPLICA = nodeId(7);
const STEP_MS = 10;

function region() {
  const copies = new Copies();
  const behind = () => copies.set(PRIMARY).status().applied - copies.set(REPLICA).status().applied;
  const add = (commands = 1) => {
    const answers = Array.from({ length: commands }, () => copies.propose(PRIMARY, 1, 'all'));
    copies.clock.advance(STEP_MS);
    return sumIn(answers.at(-1) ?? []);
  };
  const fallBehind = () => {
    for (let ms = 0; ms < (BUSY_TICKS + 2) * BURST_MS; ms += STEP_MS) {
      const sum = add();
      if (behind() >= 3) return sum;
    }
    return assert.fail('the replica applied each entry at once');
  };
  return { copies, behind, add, fallBehind };
}

test('a quiet replica applies each entry at once', () => {
  const { copies, behind, add } = region();
  for (let count = 0; count < 10; count++) {
    copies.clock.advance(2 * BURST_MS);
    add();
    assert.equal(behind(), 0);
  }
});

test('a busy replica acknowledges each entry at once, and applies it by the next tick', () => {
  const { copies, behind, fallBehind } = region();
  fallBehind();
  copies.clock.advance(BURST_MS);
  assert.equal(behind(), 0);
  assert.deepEqual(copies.set(REPLICA).inspect(), copies.set(PRIMARY).inspect());
});

test('a full burst waits for no tick', () => {
  const { behind, add, fallBehind } = region();
  fallBehind();
  add(BURST_ENTRIES_MAX);
  assert.equal(behind(), 0);
});

test('a read of the newest entry waits for no tick', () => {
  const { copies, fallBehind } = region();
  const sum = fallBehind();
  const answers: GroupAnswer[] = [];
  const bound = { kind: 'atLeast', epoch: 1, sequence: copies.set(PRIMARY).status().applied } as const;
  copies.set(REPLICA).query(new Uint8Array(), (answer) => answers.push(answer), bound);
  copies.clock.settle();
  assert.equal(sumIn(answers), sum);
});

test('a promoted replica repeats no push of the entries that it had put off', () => {
  const { copies, fallBehind } = region();
  fallBehind();
  const pushed = [...copies.reported];
  copies.kill(PRIMARY);
  assert.equal(copies.promote(2), REPLICA);
  copies.clock.advance(BURST_MS);
  assert.deepEqual(copies.reported, pushed);
  copies.healthy();
});

test('a promoted replica first shows a state with the entries that it had put off', () => {
  const { copies, fallBehind } = region();
  const shownAt: number[] = [];
  const shown = () => {
    shownAt.push(copies.set(REPLICA).applied);
    return [];
  };
  copies.kill(REPLICA);
  copies.restart(REPLICA, { shown });
  copies.clock.advance(1_000);
  fallBehind();
  const { applied } = copies.set(PRIMARY);
  copies.kill(PRIMARY);
  assert.equal(copies.promote(2), REPLICA);
  copies.clock.advance(BURST_MS);
  assert.deepEqual(shownAt, [applied]);
});

test('a copy that is promoted while it replays its log repeats no push, and tells its node of each change', () => {
  const copies = new Copies({}, () => {
    const machine = summing();
    const apply: typeof machine.apply = (entry) => {
      const { reply, notices } = machine.apply(entry);
      const shown = { player: 0, push: SHOWN_PUSH, value: 'shown' };
      const said = { player: 0, region: 101, push: 'chat', value: 'said' };
      return { reply, notices: [...notices, said, shown, { player: 0, push: OWNERS_PUSH, value: 'owners' }] };
    };
    return { ...machine, apply };
  });
  copies.propose(PRIMARY, 1, 'all');
  copies.clock.advance(BURST_MS);
  const start = copies.set(PRIMARY).applied;
  copies.kill(PRIMARY);
  copies.set(REPLICA).promise(2, () => {});
  copies.clock.advance(BURST_MS);
  copies.kill(REPLICA);
  copies.restart(REPLICA).lease(2, Infinity);
  for (const { set } of copies.running.values()) set.appoint({ epoch: 2, primary: REPLICA, start });
  copies.clock.advance(500);
  copies.propose(REPLICA, 1);
  copies.clock.advance(500);
  const forNode = ['shown', 'owners'];
  assert.deepEqual(copies.reported, [1, 'said', ...forNode, ...forNode, 2, 'said', ...forNode]);
});

test('a busy replica is compared at the position of its primary', () => {
  const { copies, fallBehind } = region();
  fallBehind();
  const found: unknown[] = [];
  for (const node of [PRIMARY, REPLICA]) copies.set(node).inspectInPieces((inspection) => found.push(inspection));
  copies.clock.advance(BURST_MS);
  assert.deepEqual(found, [found[0], found[0]]);
});

test("an operator's checkpoint at a busy replica has each acknowledged entry", () => {
  const { copies, fallBehind } = region();
  fallBehind();
  copies.set(REPLICA).takeCheckpoint();
  copies.clock.advance(BURST_MS);
  assert.equal(copies.set(REPLICA).status().hashedSequence, copies.set(PRIMARY).status().applied);
});

test('a busy replica stays healthy under a small `lagEntriesMax`', () => {
  const { copies, add } = region();
  copies.kill(REPLICA);
  const replica = copies.restart(REPLICA, { timing: { lagEntriesMax: 6 } });
  copies.clock.advance(1_000);
  for (let ms = 0; ms < (BUSY_TICKS + 2) * BURST_MS; ms += STEP_MS) {
    add();
    assert.equal(replica.status().isHealthy, true);
  }
});
