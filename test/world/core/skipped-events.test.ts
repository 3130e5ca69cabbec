// A log keeps an event that it can't take, until an operator has it taken again or drops it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, world } from 'bluemarble';
import { keptEvents } from '../../../src/host/status/skipped-events.ts';
import { heldGoodsFact } from '../../../src/services/counts/held-goods-fact.ts';
import { deliverEvents, encodeEvent, EVENTS_PER_BATCH_MAX } from '../../../src/wire/events/events.ts';
import {
  DROP_EVENTS,
  dropEvents,
  RETRY_EVENTS,
  retryEvents,
  SKIPPED_EVENTS,
  SKIPPED_EVENTS_MAX,
} from '../../../src/wire/events/skipped-events.ts';
import { reviseTo } from '../../../src/world/core/revision.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { ChangingLog } from '../../support/changing-log.ts';

const REGION = 5;

/** The handler throws at `brokenAt` gold, after it has paid. */
function fileOf(brokenAt = 0): readonly Feature[] {
  const hunt = feature('regional', { killed: event({ gold: t.int }) });
  const bounty = feature('linearizable', { paid: table({ id: t.id, gold: t.int }) })
    .on(hunt, 'killed', ({ paid }, { gold }) => {
      paid.insert({ gold });
      if (gold === brokenAt) throw new Error('a bug');
    })
    .queries({ all: ({ paid }) => paid.all().map(({ gold }) => gold) });
  return world({ hunt, bounty }).filter(({ name }) => name === 'bounty');
}

const killed = fileOf()[0]?.events?.[0]?.event ?? assert.fail();

class BountyLog extends ChangingLog {
  #sent = 0;

  deliver(...amounts: readonly number[]): unknown {
    return this.deliverBodies(amounts.map((gold) => encodeEvent(killed, { gold })));
  }

  deliverBodies(bodies: readonly Uint8Array[]): unknown {
    const events = bodies.map((body, at) => ({ number: this.#sent + at + 1, body }));
    const answer = this.serve('events.deliver', deliverEvents, { origin: REGION, events });
    if (typeof answer !== 'string') this.#sent += bodies.length;
    return answer;
  }

  retry(after = 0, player = 0): unknown {
    return this.serve(RETRY_EVENTS, retryEvents, { after }, player);
  }

  get skipped(): unknown {
    return heldGoodsFact(this)[SKIPPED_EVENTS];
  }
}

test('an event whose handler throws survives a restart, and is taken once after the fix', () => {
  const log = new BountyLog(fileOf(13));
  log.deliver(1, 13, 2);
  log.restart();
  const audit = { group: 'economy', applied: 1, epoch: undefined, stateHash: 0, facts: heldGoodsFact(log) };
  assert.match(keptEvents([audit])[0]?.text ?? '', /1 skipped event "hunt.killed".*events.retry.*--region economy/);
  assert.deepEqual(log.retry(), { taken: 0, left: 1, next: 0 });
  log.publish(fileOf());
  assert.equal(log.retry(0, 1), 'not-allowed');
  assert.deepEqual(log.retry(), { taken: 1, left: 0, next: 0 });
  assert.deepEqual(log.retry(), { taken: 0, left: 0, next: 0 });
  assert.deepEqual([log.ask(1, 'bounty.all'), log.skipped], [[1, 2, 13], undefined]);
  log.restart();
});

test('an event for a removed feature is taken after the feature returns', () => {
  const log = new BountyLog(fileOf());
  log.publish([]);
  log.deliver(7);
  log.restart();
  log.publish(fileOf());
  log.retry();
  assert.deepEqual(log.ask(1, 'bounty.all'), [7]);
});

test("an event that its taker can't read is kept", () => {
  const log = new BountyLog(fileOf());
  log.deliverBodies([encodeEvent(killed, { gold: 1 }).slice(0, -1)]);
  assert.deepEqual(log.skipped, [{ event: killed.name, count: 1 }]);
});

test("an event is kept if its handler can't send an event of its own", () => {
  const hunt = feature('regional', { killed: event({ gold: t.int }) });
  const bounty = feature('linearizable', { paid: event({ gold: t.int }) }).on(hunt, 'killed', ({ send }, { gold }) => {
    send('paid', { gold });
  });
  // This log knows no way to the feature that takes the second event.
  const herald = feature('linearizable', {}).on(bounty, 'paid', () => {});
  const log = new BountyLog(world({ hunt, bounty, herald }).filter(({ name }) => name === 'bounty'));
  log.deliver(7);
  assert.deepEqual(log.skipped, [{ event: killed.name, count: 1 }]);
});

test('a full log leaves a failing event with its sender, until an operator makes room', () => {
  const log = new BountyLog(fileOf(13));
  const unknown = encodeEvent({ ...killed, name: 'hunt.fled' }, { gold: 1 });
  for (let sent = 0; sent < SKIPPED_EVENTS_MAX; sent += EVENTS_PER_BATCH_MAX)
    log.deliverBodies(Array.from({ length: EVENTS_PER_BATCH_MAX }, () => unknown));
  assert.deepEqual(log.deliver(1), { upTo: SKIPPED_EVENTS_MAX + 1 });
  assert.equal(log.deliver(2, 13), 'faulty-call');
  assert.deepEqual(log.retry(256), { taken: 0, left: SKIPPED_EVENTS_MAX, next: 512 });
  assert.deepEqual(log.serve(DROP_EVENTS, dropEvents, { event: 'hunt.fled' }), { dropped: SKIPPED_EVENTS_MAX });
  log.deliver(2, 13);
  assert.deepEqual([log.ask(1, 'bounty.all'), log.skipped], [[1, 2], [{ event: killed.name, count: 1 }]]);
  log.restart();
});

test('a log without a mark forgets a skipped event as 0.4.0 does, and its state keeps them from revision 3', () => {
  const { renaming: _, ...handWritten } = fileOf(13)[0] ?? assert.fail();
  const log = new BountyLog([handWritten], undefined, 2);
  log.deliver(13);
  assert.deepEqual([log.skipped, log.retry()], [undefined, 'unknown-call']);
  log.restart();
  log.write(reviseTo(3));
  log.restart();
  assert.deepEqual(log.retry(), { taken: 0, left: 0, next: 0 });
  log.deliver(13);
  assert.deepEqual(log.skipped, [{ event: killed.name, count: 1 }]);
  log.restart();
});
