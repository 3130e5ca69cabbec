// The outbox that sends staff calls to their logs, after a restore and in a region with zones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import type { Ask } from '../../../src/services/calls/route.ts';
import { Dispatcher, type LedLog } from '../../../src/services/core/dispatcher.ts';
import { openOutside } from '../../../src/services/sagas/outside.ts';
import { SagaOutbox } from '../../../src/services/sagas/saga-outbox.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';
import type { GroupAnswer } from '../../../src/wire/peers/peer.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { refusal } from '../../../src/world/core/replies.ts';
import { replyFor } from '../../../src/world/zones/zoned-calls.ts';
import { accounts } from '../../../src/system/accounts.ts';
import { staff } from '../../../src/system/staff.ts';
import { AskedGroup, START_MS } from '../../support/asked-group.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** Returns how many of two calls have run. The log first answers `UNDER_WAY` this often. */
function grantsAfter(waits: number, isRegion = false): number {
  let grants = 0;
  const shop: Feature<null> = {
    name: 'shop',
    promise: 'linearizable',
    version: 1,
    needs: [],
    commands: { grant: command('operator', shape(nothing, nothing, []), () => (grants++, done(null))) },
    queries: {},
    create: () => null,
    advance() {},
    save() {},
    *load() {
      return null;
    },
  };
  const clock = new VirtualClock(START_MS);
  const [office, economy] = [
    new AskedGroup([accounts as Feature, staff as Feature]),
    new AskedGroup([shop as Feature]),
  ];
  const apply = (log: AskedGroup, body: Uint8Array, answer: (said: GroupAnswer) => void): void =>
    void clock.wakeAt(clock.monotonicMs() + 1, () => answer({ kind: 'answered', reply: log.apply(body) }));
  const wanted = { by: 'mara', keyNumber: 0, call: 'shop.grant', role: 'support', args: new Uint8Array(0), log: 2 };
  const rest = { shownArgs: '', why: '', needsSecond: false, gold: 0, items: 0, players: [] };
  office.serve('staff.record', { ...wanted, ...rest, key: 'before' });
  office.serve('accounts.jumpNumbers', { rewind: 'monday' });
  office.serve('staff.record', { ...wanted, ...rest, key: 'after' });
  const log: LedLog = {
    number: 1,
    leadership: () => ({ term: 1, committed: 0 }),
    read: (request) => office.machine.query(request, 0, clock.wallMs()),
    propose: (body, answer) => apply(office, body, answer),
  };
  let asks = 0;
  const route = {
    ask({ mode, body, answer }: Ask): void {
      if (mode === 'query') return answer({ kind: 'answered', reply: refusal('unknown-call', 1) });
      if (asks++ >= waits) return apply(economy, body, answer as (said: GroupAnswer) => void);
      clock.wakeAt(clock.monotonicMs() + 1, () => answer({ kind: 'answered', reply: replyFor(undefined, 1) }));
    },
  };
  new Dispatcher(clock, [
    new SagaOutbox(log, { route, outside: openOutside(clock), features: () => [staff], isRegion: () => isRegion }),
  ]).start();
  clock.advance(30_000);
  return grants;
}

test('a call whose number has jumped is done once the older call before it has its answer', () => {
  assert.equal(grantsAfter(0), 2);
});

test('a region that knows no marks still gets its calls', () => {
  assert.equal(grantsAfter(0, true), 2);
});

test('a call whose rows are under way between zones is asked again, and runs once', () => {
  assert.equal(grantsAfter(5), 2);
});
