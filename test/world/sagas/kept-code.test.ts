// Sagas that run while the code of their feature changes: what was begun is ended as it was written then.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import {
  decodeReply,
  encodeCommand,
  serviceCommand,
  serviceQuery,
  serviceValue,
} from '../../../src/wire/calls/command.ts';
import { answerSteps, type StepToDo, stepsToDo } from '../../../src/wire/calls/saga-calls.ts';
import { encodeWith, nothing } from '../../../src/wire/schema.ts';
import { type FeatureVersion, versionOfFeature } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { type SagaFeature, sagaFeature } from '../../../src/world/sagas/feature.ts';
import { SagaStates } from '../../../src/world/sagas/saga-states.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { world } from '../../../src/authoring/world.ts';
import { SagaOutbox } from '../../../src/services/sagas/saga-outbox.ts';
import { Dispatcher } from '../../../src/services/core/dispatcher.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** A purchase that is paid, and then ends with this step. */
function shop(name: string, last: string): Feature {
  const outside = (call: string) => ({ name: call, args: nothing, value: nothing, isOutside: true });
  const buy = saga('buy', 1, nothing)
    .step('payment', outside('charge'), () => null)
    .step(last, outside(last), () => null);
  const answer = async () => done(null);
  return sagaFeature({
    name,
    version: 1,
    sagas: [buy],
    outside: { charge: answer, [last]: answer },
  }) as unknown as Feature;
}

const codes: Readonly<Record<string, Feature>> = {
  one: shop('shop', 'thanks'),
  two: { ...shop('store', 'receipt'), formerly: 'shop' },
};
const rules = {
  founding: [versionOfFeature(codes['one'] ?? assert.fail(), 'one')],
  wanted: [versionOfFeature(codes['two'] ?? assert.fail(), 'two')],
  find: ({ code }: FeatureVersion) => codes[code],
};

test('a saga ends with the steps, the functions and the keys that it began with, and the next one has those of today', () => {
  const { machine } = createVersionedMachine(rules, NOWHERE);
  const entries: { readonly index: number; readonly timeMs: number; readonly command: Uint8Array }[] = [];
  const apply = (command: Uint8Array): number => {
    const entry = { index: entries.length + 1, timeMs: 1_000, command };
    entries.push(entry);
    const reply = decodeReply(machine.apply(entry).reply);
    assert.equal(reply.kind, 'done', JSON.stringify(reply));
    return reply.order;
  };
  const buy = (feature: string): number => {
    const number = entries.length + 1;
    const head = { session: 7, sessionExpiresAtMs: 9e12, number, answeredBelow: number, player: 7 };
    return apply(encodeCommand({ ...head, call: `${feature}.buy`, args: encodeWith(nothing, null) }));
  };
  const steps = (feature: string): readonly StepToDo[] => {
    const call = { name: `${feature}.steps`, shape: stepsToDo };
    return serviceValue(call, machine.query(serviceQuery(call, { after: 0 }), entries.length, 1_000)) ?? assert.fail();
  };
  const isDone = ({ ticket }: StepToDo): number =>
    apply(
      serviceCommand({ name: 'store.answer', shape: answerSteps }, [
        { ticket, outcome: 'done', value: new Uint8Array(0), reason: '' },
      ]),
    );

  const first = buy('shop');
  assert.equal(steps('shop')[0]?.began, null);
  apply(machine.opening?.() ?? assert.fail());
  const [payment = assert.fail()] = steps('store');
  const began = { name: 'shop', version: 1, code: 'one' };
  assert.deepEqual([payment.key, payment.began], [`shop/${first}/payment`, began]);
  isDone(payment);
  const next = buy('store');
  assert.deepEqual(
    steps('store').map(({ key }) => key),
    [`shop/${first}/thanks`, `store/${next}/payment`],
  );
  isDone(steps('store')[1] ?? assert.fail());
  assert.deepEqual(
    steps('store').map((step) => [step.call, step.began]),
    [
      ['thanks', began],
      ['receipt', null],
    ],
  );

  const replayed = createVersionedMachine(rules, NOWHERE).machine;
  for (const entry of entries) replayed.apply(entry);
  const restored = createVersionedMachine(rules, NOWHERE).machine;
  restored.restore(machine.snapshot());
  for (const other of [replayed, restored]) assert.deepEqual(other.snapshot(), machine.snapshot());
});

for (const codes of [
  ['plain', 'unique'],
  ['unique', 'plain'],
]) {
  test(`before revision 3, the code that began a saga decides its key, also across a publish from ${codes.join(' to ')}`, () => {
    const built = new Map<string, readonly unknown[]>([
      ['plain', [shop('shop', 'thanks')]],
      ['unique', world({}, {}, shop('shop', 'thanks'))],
    ]);
    const find = ({ code }: { readonly code: string }) => built.get(code)?.at(-1) as Feature & SagaFeature;
    const [founding = [], wanted = []] = codes.map((code) => [versionOfFeature(find({ code }), code)]);
    const { machine, parts } = createVersionedMachine({ founding, wanted, find }, NOWHERE);
    const buy = (number: number): void => {
      const head = { session: 7, sessionExpiresAtMs: 9e12, number, answeredBelow: number, player: 7 };
      const command = encodeCommand({ ...head, call: 'shop.buy', args: encodeWith(nothing, null) });
      machine.apply({ index: number, timeMs: 1_000, command });
    };
    const keysOfNewLeader = (): readonly string[] => {
      const [keys, clock] = [[] as string[], new VirtualClock()];
      for (const { state } of parts()) if (state instanceof SagaStates) state.crossedAtMs = 1_000;
      const read = (request: Uint8Array) => machine.query(request, 3, 1_000);
      const outbox = new SagaOutbox(
        { number: 1, parts, read, leadership: () => ({ term: 1, committed: 3 }), propose: () => assert.fail() },
        {
          route: { ask: () => assert.fail() },
          outside: (_, { key }) => keys.push(key),
          features: () => wanted.map(find),
          former: find,
        },
      );
      new Dispatcher(clock, [outbox]).start();
      clock.advance(1_000);
      return keys;
    };
    const expected = codes.map((code, at) => `shop/${1 + 2 * at}${code === 'unique' ? '-rs' : ''}/payment`);
    buy(1);
    assert.deepEqual(keysOfNewLeader(), expected.slice(0, 1));
    machine.apply({ index: 2, timeMs: 1_000, command: machine.opening?.() ?? assert.fail() });
    buy(3);
    assert.deepEqual(keysOfNewLeader(), expected);
  });
}
