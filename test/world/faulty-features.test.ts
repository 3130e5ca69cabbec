// What an exception in a studio's feature costs: the call that it was thrown at, on every copy alike.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { Slices } from '../../src/base/slices.ts';
import { slicesOf } from '../../src/protocols/state-machine.ts';
import { deliverEvents, encodeEvent } from '../../src/wire/events/events.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { ADVANCE_AGAIN_MS, FAULT_PACE } from '../../src/world/core/faults.ts';
import { holdings } from '../../src/system/holdings.ts';
import { trade } from '../../src/system/trade.ts';
import { createGroupMachine } from '../../src/world/group-machine.ts';
import { decodeReply } from '../../src/wire/calls/command.ts';
import { encodeWith, type Schema } from '../../src/wire/schema.ts';
import { type Answer, AskedGroup, reasonOf, serviceCommand } from '../support/asked-group.ts';
import { faultyWays, fragile, poked, type Way } from '../support/fragile-feature.ts';

/** Either its undo log takes back what threw, or all states are loaded again. */
const economy = (isLogged: boolean): readonly Feature[] => [
  holdings,
  trade,
  fragile({ needs: true, isLogged }) as Feature,
];

for (const isLogged of [true, false])
  test(`a call that throws is refused, and nothing that it did, said or emitted is left, ${isLogged ? 'on tables' : 'without an undo log'}`, () => {
    const group = new AskedGroup(economy(isLogged));
    group.ask(1, 'holdings.open');
    group.serve('fragile.serve', { key: 5, how: 'not' });
    const before = group.machine.snapshot();
    for (const how of faultyWays) {
      assert.equal(reasonOf(group.serve('fragile.serve', { key: 6, how })), 'faulty-call', how);
      assert.deepEqual(group.notices, [], how);
      assert.deepEqual(group.machine.snapshot(), before, how);
    }
    assert.equal(reasonOf(group.serve('fragile.serve', { key: 6, how: 'not' })), 'done');
    assert.notDeepEqual(group.machine.snapshot(), before);
  });

test('copies come to the same state wherever they begin, whatever throws, and however it is undone', async () => {
  const deed = fc.record({
    player: fc.integer({ min: 1, max: 3 }),
    key: fc.integer({ min: 0, max: 20 }),
    how: fc.constantFrom<Way>('not', 'not', 'not', ...faultyWays),
    call: fc.constantFrom('fragile.add', 'fragile.add', 'holdings.open', 'stick', 'poke'),
    restarts: fc.boolean(),
    saves: fc.boolean(),
    passedMs: fc.integer({ min: 0, max: 20_000 }),
  });
  await fc.assert(
    fc.property(fc.array(deed, { maxLength: 40 }), (deeds) => {
      const [first, other] = [new AskedGroup(economy(true)), new AskedGroup(economy(false))];
      let pokes = 0;
      // A checkpoint that is walked while entries go on being applied.
      let walk: Slices | undefined;
      for (const { player, key, how, call, restarts, saves, passedMs } of deeds) {
        const args = call === 'fragile.add' ? { key, how } : null;
        const bytes =
          call === 'stick'
            ? serviceCommand('fragile.stick', new Uint8Array(0))
            : call === 'poke'
              ? deliverPokes([key, 13, key + 1].map((each) => [(pokes += 1), each]))
              : first.command(player, call, args);
        for (const group of [first, other]) group.timeMs += passedMs;
        const reply = first.apply(bytes);
        assert.deepEqual(other.apply(bytes), reply);
        assert.deepEqual(other.notices, first.notices);
        if (restarts) other.restart();
        if (saves) walk ??= slicesOf(first.machine);
        if (walk?.next().done === true) walk = undefined;
        assert.deepEqual(other.machine.snapshot(), first.machine.snapshot());
      }
    }),
    { numRuns: 60 },
  );
});

test('due work that throws holds nobody up, and is tried again later', () => {
  const reported: string[] = [];
  const features = [fragile() as Feature];
  const group = new AskedGroup(features);
  group.machine = createGroupMachine(features, undefined, ({ at }) => reported.push(at));
  group.serve('fragile.stick', null);
  for (let i = 0; i < 5; i++) assert.equal(reasonOf(group.serve('fragile.serve', { key: i, how: 'not' })), 'done');
  assert.deepEqual(reported, ['fragile.advance']);
  assert.equal(group.machine.dueMs?.(group.timeMs), group.timeMs + ADVANCE_AGAIN_MS);
  group.timeMs += ADVANCE_AGAIN_MS;
  group.serve('fragile.stick', null);
  assert.deepEqual(reported, ['fragile.advance', 'fragile.advance']);
  assert.deepEqual(group.query(1, 'fragile.look'), { kind: 'done', order: 7, value: [1, 1, 1, 1, 1] });
});

test('an event that throws is taken to no effect, and those beside it are taken', () => {
  const group = new AskedGroup([fragile() as Feature]);
  const deliver = deliverPokes([12, 13, 14].map((key) => [key, key]));
  group.apply(deliver);
  group.apply(deliver);
  assert.deepEqual(group.query(1, 'fragile.look'), { kind: 'done', order: 2, value: [1, 1] });
});

test('a query that throws is refused, and so is an audit', () => {
  const group = new AskedGroup([fragile() as Feature]);
  group.serve('fragile.serve', { key: 13, how: 'not' });
  assert.equal(reasonOf(group.query(1, 'fragile.look')), 'faulty-call');
  assert.equal(reasonOf(group.query(0, 'fragile.audit')), 'faulty-call');
});

test('who makes a call throw again and again is refused without it being run, others are not', () => {
  let threw = 0;
  const features = [fragile() as Feature];
  const group = new AskedGroup(features);
  group.machine = createGroupMachine(features, undefined, () => (threw += 1));
  for (let i = 0; i < 50; i++) {
    assert.equal(reasonOf(group.ask(1, 'fragile.add', { key: 1, how: 'throw' })), 'faulty-call');
  }
  assert.equal(threw, FAULT_PACE.burst);
  assert.equal(reasonOf(group.ask(2, 'fragile.add', { key: 1, how: 'not' })), 'done');
  group.timeMs += FAULT_PACE.everyMs;
  assert.equal(reasonOf(group.ask(1, 'fragile.add', { key: 1, how: 'not' })), 'done');
});

test('a call that answers with a promise is refused, and told as one', () => {
  const asked = fragile();
  const later = { ...asked.commands['serve'], apply: () => Promise.resolve({ kind: 'done', value: null }) };
  const feature = { ...asked, commands: { serve: later } } as unknown as Feature;
  const causes: unknown[] = [];
  const machine = createGroupMachine([feature], undefined, ({ cause }) => causes.push(cause));
  const command = serviceCommand(
    'fragile.serve',
    encodeWith(asked.commands['serve']?.args as Schema<unknown>, { key: 1, how: 'not' }),
  );
  const { reply } = machine.apply({ index: 1, timeMs: 1, command });
  assert.equal(reasonOf(decodeReply(reply) as Answer), 'faulty-call');
  assert.match(
    String(causes[0]),
    /it returned a promise, and neither done\(\.\.\.\) nor rejected\(\.\.\.\): it must decide at once/,
  );
});

function deliverPokes(pokes: readonly (readonly [number, number])[]): Uint8Array {
  const events = pokes.map(([number, key]) => ({ number, body: encodeEvent(poked, key) }));
  return serviceCommand('events.deliver', encodeWith(deliverEvents.args, { origin: 9, events }));
}
