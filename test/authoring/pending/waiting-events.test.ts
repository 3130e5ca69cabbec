// No number of rejected events holds up a log, and one player can't use up the room for waiting ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { PLAYER_WAITING_EVENTS_MAX, REJECTED_EVENTS_MAX } from '../../../src/wire/events/skipped-events.ts';
import { RejectedEvent, SkippedEvents } from '../../../src/world/core/skipped-events.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';

const EVENT = { event: 'boss.slain', origin: 1, body: Uint8Array.of(7), taker: 'loot' };

test("a greedy player's events fill only their share and a part of the skipped list", () => {
  const list = new SkippedEvents(new UndoLog());
  let kept = 0;
  while (list.keepRejected(EVENT, new RejectedEvent(1), 0)) kept += 1;
  assert.deepEqual([kept, list.size], [PLAYER_WAITING_EVENTS_MAX + REJECTED_EVENTS_MAX, REJECTED_EVENTS_MAX]);
  assert.ok(list.keepRejected(EVENT, new RejectedEvent(2), 0));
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
