// At the end of a run, every event must have reached its region, even while creatures send further ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { areEventsTaken } from '../../../src/sim/drills/region-events.ts';
import { decodeQuery } from '../../../src/wire/calls/command.ts';
import { eventProgress, pendingEvents } from '../../../src/wire/events/events.ts';
import { decodeWith } from '../../../src/wire/schema.ts';
import { valueReply } from '../../../src/world/core/replies.ts';

const [EU, ASIA, BITE] = [101, 102, 7];

/** The region `eu` hasn't trimmed its bite for `asia`, which has this cursor. */
function regionsWith(cursor: { origin: number; upTo: number }) {
  const primary = (number: number) => ({
    name: String(number),
    number,
    read(request: Uint8Array) {
      const { call, args } = decodeQuery(request);
      const progress = { sent: [], taken: number === ASIA ? [cursor] : [], waiting: [] };
      if (call === 'events.progress') return valueReply(eventProgress.value, done(progress), 1);
      const isTaken = decodeWith(pendingEvents.args, args).taken.some(({ to, upTo }) => to === ASIA && upTo >= BITE);
      const batch = { origin: EU, to: ASIA, events: [{ number: BITE, body: new Uint8Array(1) }] };
      return valueReply(pendingEvents.value, done(number === EU && !isTaken ? [batch] : []), 1);
    },
  });
  return [primary(EU), primary(ASIA)];
}

test('an event counts as taken before its sender has trimmed it', () => {
  assert.ok(areEventsTaken(regionsWith({ origin: EU, upTo: BITE })));
});

test("an event that its region hasn't taken still fails the run", () => {
  assert.ok(!areEventsTaken(regionsWith({ origin: EU, upTo: BITE - 1 })));
  assert.ok(!areEventsTaken(regionsWith({ origin: 103, upTo: BITE })));
});
