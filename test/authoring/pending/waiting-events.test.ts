// No number of rejected events holds up a log, and one player can't use up the room for waiting ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { PLAYER_WAITING_EVENTS_MAX, REJECTED_EVENTS_MAX } from '../../../src/wire/events/skipped-events.ts';
import { RejectedEvent, SkippedEvents } from '../../../src/world/core/skipped-events.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';

const EVENT = { event: 'boss.slain', origin: 1, body: Uint8Array.of(7), taker: 'loot' };

test("a player's events beyond their share still wait, and only those cost their senders", () => {
  const list = new SkippedEvents(new UndoLog());
  while (!list.keepRejected(EVENT, new RejectedEvent(1), 0));
  assert.deepEqual([list.waiting, list.size], [PLAYER_WAITING_EVENTS_MAX + 1, 0]);
  assert.equal(list.keepRejected(EVENT, new RejectedEvent(2), 0), false);
});

test('events that a handler rejects for good fill only a part of the skipped list, and the others wait', () => {
  const list = new SkippedEvents(new UndoLog());
  for (let at = 0; at < REJECTED_EVENTS_MAX + 3; at++) list.keepRejected(EVENT, new RejectedEvent(undefined), 0);
  assert.deepEqual([list.waiting, list.size], [3, REJECTED_EVENTS_MAX]);
  assert.doesNotThrow(() => list.keep(EVENT));
});

test('an operator who drops skipped events leaves the waiting ones of that name', () => {
  const list = new SkippedEvents(new UndoLog());
  list.keepRejected(EVENT, new RejectedEvent(1), 0);
  list.keep(EVENT);
  assert.deepEqual([list.drop(EVENT.event), list.size, list.dueMs], [1, 0, 60_000]);
});

test('a waiting event is saved, needs no operator, and comes due once', () => {
  const [list, loaded, writer] = [new SkippedEvents(new UndoLog()), new SkippedEvents(new UndoLog()), new ByteWriter()];
  list.keepRejected(EVENT, new RejectedEvent(1), 0);
  list.save(writer);
  loaded.load(new ByteReader(writer.finish()), list.layout ?? assert.fail());
  const takeAt = (nowMs: number) => loaded.takeDue(nowMs, () => true)?.taker;
  assert.deepEqual(
    [loaded.counts(), takeAt(59_999), takeAt(60_000), takeAt(60_000)],
    [[], undefined, 'loot', undefined],
  );
});
