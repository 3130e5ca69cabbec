// A restore or a loss repeats the positions of a log. Outside services must still tell its sagas apart.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { serviceCommand, serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { answerSteps, startedSaga, type StepToDo, stepsToDo } from '../../../src/wire/calls/saga-calls.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { versionOfFeature } from '../../../src/world/feature-versions.ts';
import type { Feature } from '../../../src/world/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { REVISE } from '../../../src/world/revision.ts';
import { sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { NOWHERE } from '../../support/entry-context.ts';

const NOW_MS = 1_800_000_000_000;
const BUY = { name: 'shop.buy', shape: { args: nothing, value: startedSaga, refusals: [] } };
const STEPS = { name: 'shop.steps', shape: stepsToDo };
const ANSWER = { name: 'shop.answer', shape: answerSteps };

const charge = { name: 'charge', args: nothing, value: nothing, isOutside: true };
const sagas = [saga('buy', 1, nothing, { by: 'service' }).step('payment', charge, () => null)];
const shop = sagaFeature({ name: 'shop', version: 1, sagas, outside: { charge: () => done(null) } }) as Feature;

/** The log's time stands still. */
function openLog(timeMs: number, index = 0) {
  const rules = { founding: [versionOfFeature(shop)], foundingRevision: 0, find: () => shop };
  const { machine } = createVersionedMachine(rules, NOWHERE);
  const apply = (command: Uint8Array) => machine.apply({ index: ++index, timeMs, command }).reply;
  const steps = (after = 0) => serviceValue(STEPS, machine.query(serviceQuery(STEPS, { after }), index, timeMs)) ?? [];
  const buy = () => serviceValue(BUY, apply(serviceCommand(BUY, null)))?.saga ?? assert.fail();
  const answer = ({ ticket }: Pick<StepToDo, 'ticket'>) =>
    apply(serviceCommand(ANSWER, [{ ticket, outcome: 'done', value: new Uint8Array(), reason: '' }]));
  return { machine, apply, steps, buy, answer };
}

test("a new saga doesn't get a lost one's key, and running sagas keep theirs", () => {
  const [lost, restored] = [openLog(NOW_MS), openLog(NOW_MS + 1_000, 3)];
  assert.equal(lost.buy(), 1, 'an entry of 0.2.0 replays as it was decided');
  lost.apply(REVISE);
  const kept = lost.buy();
  restored.machine.restore(lost.machine.snapshot());
  const [gone, next] = [lost.buy(), restored.buy()];
  assert.ok(kept < gone && gone < next);
  assert.deepEqual(
    restored.steps().map(({ key }) => key),
    [1, kept, next].map((number) => `shop/${number}/payment`),
  );
});

test('no number repeats while the time stands still, even if a thousand older sagas outlast the newest', () => {
  const log = openLog(NOW_MS);
  log.apply(REVISE);
  const numbers = Array.from({ length: 1_002 }, log.buy);
  for (let ticket = numbers.length; ticket > 0; ticket--) log.answer({ ticket });
  assert.deepEqual(log.steps(), []);
  log.machine.restore(log.machine.snapshot());
  assert.equal(new Set([...numbers, log.buy()]).size, 1_003);
});
