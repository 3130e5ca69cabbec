// Which logs a gateway asks, and for how long, until a command's events have run.
import assert from 'node:assert/strict';
import test from 'node:test';
import { followEvents } from '../../../src/services/gateway/event-trail.ts';
import type { EventProgress } from '../../../src/wire/events/events.ts';

const [REGION, HUB, HOME, OTHER] = [10, 1, 2, 3];

/** Returns a function that answers the trail's question, and returns its next one. */
function trail(): (log: number, progress?: Partial<EventProgress>) => readonly number[] | void {
  const steps = followEvents([
    { logs: [REGION], near: [REGION] },
    { logs: [HUB, HOME, OTHER], near: [HUB, HOME] },
  ]);
  assert.deepEqual(steps.next(new Map()).value, [REGION]);
  return (log, progress) =>
    steps.next(new Map(progress && [[log, { sent: [], taken: [], waiting: [], ...progress }]])).value;
}

test('a trail waits until an event is taken and has run, and never for later ones', () => {
  const answer = trail();
  const taken = [{ origin: REGION, upTo: 7 }];
  assert.deepEqual(answer(REGION), [REGION]);
  assert.deepEqual(answer(REGION, { sent: [{ to: HUB, upTo: 7 }] }), [HUB]);
  assert.deepEqual(answer(HUB, { taken: [{ origin: REGION, upTo: 6 }] }), [HUB]);
  assert.deepEqual(answer(HUB, { taken, waiting: [40, 41] }), [HUB]);
  assert.deepEqual(answer(HUB, { taken, waiting: [41, 42] }), [HUB]);
  assert.equal(answer(HUB, { taken, waiting: [42, 43] }), undefined);
});

test("a trail follows the hub to the player's home, and to no other shard", () => {
  const answer = trail();
  answer(REGION, { sent: [{ to: HUB, upTo: 0 }] });
  assert.deepEqual(answer(HUB, { sent: [HOME, OTHER].map((to) => ({ to, upTo: 5 })) }), [HOME]);
  assert.equal(answer(HOME, { taken: [{ origin: HUB, upTo: 5 }] }), undefined);
});
