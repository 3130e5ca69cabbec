// Sessions that each leave a long answer behind take a limited amount of memory.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import type { StateMachine } from '../../../src/protocols/state-machine.ts';
import { decodeReply, encodeCommand } from '../../../src/wire/calls/command.ts';
import { ConvergentStates } from '../../../src/world/convergent/states.ts';
import { isConvergent } from '../../../src/world/convergent/feature.ts';
import { memoryBudgetCommand } from '../../../src/world/core/memory-budget.ts';
import { createGroupMachine } from '../../../src/world/group-machine.ts';
import { MEMORY } from '../../../src/world/tables/player-shares.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const PAGE = 'w'.repeat(50_000);
const SESSIONS = 250;
/** The snapshot has these sessions in reverse. Some of them must keep their values to the end. */
const LOADED = 180;
const LIMIT = 8_000_000;
const parts = () => ({ pages: table({ id: t.int.key }) });

function commandOf(session: number): Uint8Array {
  const head = { session, sessionExpiresAtMs: 86_400_000 - session, number: 1, answeredBelow: 1 };
  return encodeCommand({ ...head, player: 7, call: 'book.read', args: new Uint8Array(0) });
}

function outcomeOf({ reply }: { readonly reply: Uint8Array }): string {
  const decoded = decodeReply(reply);
  return decoded.kind === 'rejected' ? decoded.reason : decoded.kind;
}

test("a log's oldest long answers lose their values, alike at a copy that has loaded a snapshot", () => {
  const book = feature('linearizable', parts()).commands({ read: () => PAGE });
  const features = world({ book }, { divisible: false }).filter(({ name }) => name === 'book');
  const [one, other] = [createGroupMachine(features, HERE), createGroupMachine(features, HERE)];
  const ask = (copy: StateMachine, session: number, index = session + 1): string =>
    outcomeOf(copy.apply({ index, timeMs: 1, command: commandOf(session) }));
  one.apply({ index: 1, timeMs: 1, command: memoryBudgetCommand(LIMIT) });
  for (let session = 1; session <= SESSIONS; session++) {
    assert.equal(ask(one, session), 'done');
    if (session === LOADED) other.restore(one.snapshot());
    else if (session > LOADED) ask(other, session);
  }
  assert.ok(one.snapshot().length < LIMIT);
  assert.equal(Buffer.compare(one.snapshot(), other.snapshot()), 0);
  assert.deepEqual([ask(one, 1, 900), ask(one, SESSIONS - 100, 901)], ['already-answered', 'done']);
});

test('a copy of the CRDT store limits them too, also those that it learns from another copy', () => {
  const book = feature('convergent', parts()).commands({ read: () => PAGE });
  const features = Iterator.from(world({ book }, { stock: [] }))
    .filter(isConvergent)
    .toArray();
  const create = () => new ConvergentStates({ features, here: HERE, failed() {}, shortage: () => MEMORY.short });
  const [one, other] = [create(), create()];
  for (let session = 1; session <= SESSIONS; session++) {
    assert.equal(outcomeOf(one.decide(commandOf(session), { index: session, timeMs: 1 })), 'done');
    other.did({ kind: 'answers', answers: [one.answerTo(commandOf(session)) ?? assert.fail()] }, 1);
  }
  for (const copy of [one, other]) {
    const repeats = [1, SESSIONS].map((each) => outcomeOf(copy.decide(commandOf(each), { index: 900, timeMs: 1 })));
    assert.deepEqual(repeats, ['already-answered', 'done']);
  }
});
