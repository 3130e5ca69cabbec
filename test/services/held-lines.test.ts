// Lines of a region's copy, before and after they are safe.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { HeldLines } from '../../src/services/history/held-lines.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { type AuditLine, COVERED, markOf, RESUMED } from '../../src/wire/staff/audit-log.ts';
import { Copies } from '../support/copies.ts';

const line = (order: number): AuditLine => ({
  order,
  atMs: order,
  call: 'chat.say',
  player: 1,
  commandId: '',
  moves: [],
});

const place = (sequence: number): { sequence: number; timeMs: number } => ({ sequence, timeMs: sequence });

test("a line is written once its entry can't be undone", () => {
  const written: number[] = [];
  const held = new HeldLines(({ order }) => written.push(order), new VirtualDisk());
  for (const order of [1, 2, 4]) held.hold(line(order));
  held.release(() => ({ role: 'primary', committed: 0 }));
  assert.deepEqual(written, []);
  held.release(() => ({ role: 'primary', committed: 3 }));
  assert.deepEqual(written, [1, 2]);
  held.release(() => ({ role: 'replica', committed: 4 }));
  assert.deepEqual(written, [1, 2, 4]);
});

test('lines of entries that the log has lost are never written', () => {
  const written: (readonly [number, string])[] = [];
  const held = new HeldLines(({ order, call }) => written.push([order, call]), new VirtualDisk());
  for (const order of [1, 2, 3]) held.hold(line(order));
  // Another primary's log is at 5; this copy had entries that are not in it, and is given the state.
  held.release(() => ({ role: 'catching-up', committed: 5 }));
  held.keepShared(place(5), place(0));
  held.hold(markOf(RESUMED, 5, 5));
  held.hold(line(6));
  held.release(() => ({ role: 'replica', committed: 6 }));
  assert.deepEqual(written, [
    [5, RESUMED],
    [6, 'chat.say'],
  ]);
});

/** Takes a checkpoint at 3 while only 1 is committed, and restarts from the checkpoint that `mark` names. */
function writtenAfterRestart(mark: AuditLine, damage?: (disk: VirtualDisk) => void): readonly string[] {
  const disk = new VirtualDisk();
  const before = new HeldLines(() => {}, disk);
  for (const order of [1, 2, 3]) before.hold(line(order));
  before.release(() => ({ role: 'primary', committed: 1 }));
  before.hold(markOf(COVERED, 3, 3));
  damage?.(disk);
  const written: string[] = [];
  const after = new HeldLines(({ order, call }) => written.push(`${order} ${call}`), disk);
  after.resume(mark);
  after.release(() => ({ role: 'primary', committed: 3 }));
  return written;
}

test('lines that a checkpoint has overtaken survive a restart', () => {
  assert.deepEqual(writtenAfterRestart(markOf(RESUMED, 3, 3)).slice(0, 3), [
    `1 ${RESUMED}`,
    '2 chat.say',
    '3 chat.say',
  ]);
});

test('saved lines are dropped if they belong to another checkpoint, or are damaged', () => {
  assert.deepEqual(writtenAfterRestart(markOf(RESUMED, 3, 4)), [`3 ${RESUMED}`]);
  const damage = (disk: VirtualDisk): void => disk.flipBit('held-lines.bin', 70);
  assert.deepEqual(writtenAfterRestart(markOf(RESUMED, 3, 3), damage), [`3 ${RESUMED}`]);
});

/** Holds `lines` and gets a state at 9 that shares the entries up to 2. It may restart from a checkpoint then. */
function writtenAfterState(lines: readonly AuditLine[], restartAt?: number): string {
  const disk = new VirtualDisk();
  const written: string[] = [];
  const open = (): HeldLines => new HeldLines(({ order, call }) => written.push(`${order} ${call}`), disk);
  let held = open();
  for (const each of lines) held.hold(each);
  held.keepShared(place(9), place(2));
  if (restartAt === undefined) held.hold(markOf(RESUMED, 9, 9));
  else {
    held = open();
    held.resume(markOf(RESUMED, restartAt, restartAt));
  }
  held.release(() => ({ role: 'replica', committed: 9 }));
  return written.join(', ');
}

test("a copy keeps the lines whose entries are in the primary's state, also if it crashes meanwhile", () => {
  const lines = [line(1), line(3), markOf(COVERED, 3, 3)];
  assert.equal(writtenAfterState(lines), '1 chat.say, 2 =, 9 >');
  assert.equal(writtenAfterState(lines, 9), '1 chat.say, 2 =, 9 >');
  assert.equal(writtenAfterState(lines, 3), '1 chat.say, 3 chat.say, 3 =, 3 >');
});

test('a second state does not hide the gap that the first one left', () => {
  assert.equal(writtenAfterState([line(1), markOf(RESUMED, 4, 4)]), '1 chat.say, 2 >, 9 >');
});

test("a former primary learns which of its entries the new primary's state contains", () => {
  const [former, copies] = [nodeId(6), new Copies()];
  copies.propose(former, 1);
  copies.clock.advance(100);
  const { committed } = copies.set(former).standing;
  for (const other of [7, 8]) copies.network.cut(former, nodeId(other));
  copies.propose(former, 2, 'one');
  copies.clock.advance(100);
  copies.kill(former);
  copies.propose(copies.promote(2), 3);
  const shared: number[] = [];
  copies.restart(former, { onInstall: (_, { sequence }) => shared.push(sequence) });
  copies.clock.advance(2_000);
  assert.deepEqual(shared, [committed]);
  copies.healthy();
});

test("a checkpoint's held lines survive a power cut while the next checkpoint is being written", () => {
  for (const [committed, hasRestarted] of [1, 2, 3].flatMap((each) => [
    [each, false] as const,
    [each, true] as const,
  ])) {
    const disk = new VirtualDisk();
    let before = new HeldLines(() => {}, disk);
    for (const each of [line(1), line(2), markOf(COVERED, 2, 2)]) before.hold(each);
    if (hasRestarted) {
      before = new HeldLines(() => {}, disk);
      before.resume(markOf(RESUMED, 2, 2));
    }
    before.hold(line(3));
    before.release(() => ({ role: 'primary', committed }));
    before.hold(markOf(COVERED, 3, 3));
    const written: AuditLine[] = [];
    // An audit log drops a line whose position it has reached.
    const after = new HeldLines((each) => each.order > (written.at(-1)?.order ?? 0) && written.push(each), disk);
    after.resume(markOf(RESUMED, 2, 2));
    after.release(() => ({ role: 'primary', committed: 3 }));
    assert.deepEqual(written, [line(1), line(2)]);
  }
});
