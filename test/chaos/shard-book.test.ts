// A drill compares the answers of commands that travel between shards with the shards' logs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, type Outcome, rejected } from '../../src/base/errors.ts';
import { ShardBook } from '../../src/chaos/shard-book.ts';
import { encodeReply } from '../../src/wire/calls/command.ts';
import { carryReply } from '../../src/wire/economy/journeys.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { namedCalls } from '../../src/world/core/named-calls.ts';
import { purse } from '../support/purse-feature.ts';

const features = [purse()];
const add = namedCalls(features).find(({ name }) => name === 'purse.add') ?? assert.fail();
const [ARGS, VALUE] = [{ amount: 5 }, { sum: 5, adds: 1 }];

/** The shards have run the command this many times, and the player has got this outcome. */
function judged(times: number, outcome: Outcome<unknown>): string {
  const book = new ShardBook([{ features }]);
  book.add({ process: '7', f: add.name, args: ARGS, outcome });
  const reply = carryReply(encodeReply({ kind: 'done', order: 3, value: encodeWith(add.value, VALUE) }));
  const answer = { player: 7, call: add.name, args: encodeWith(add.args, ARGS), reply };
  const carried = Array.from({ length: times }, () => answer);
  const { result, sentences } = book.judge({ applied: [], carried, unknown: [] }) ?? assert.fail();
  return `${result}: ${sentences.join('; ')}`;
}

test('an answer that a shard gave is right, and an uncertain command may have run or not', () => {
  assert.match(judged(1, done(VALUE)), /^held/);
  for (const times of [0, 1]) assert.match(judged(times, { kind: 'uncertain' }), /^held/);
  assert.match(judged(0, rejected('unknown-call')), /^held/);
});

test('a lost command, a changed value and an invented refusal each break the drill', () => {
  assert.match(judged(0, done(VALUE)), /^broken.*no shard gave that answer/);
  assert.match(judged(1, done({ ...VALUE, sum: 6 })), /^broken.*no shard gave that answer/);
  assert.match(judged(0, rejected('not-enough-gold')), /^broken.*no shard gave that answer/);
});

test('a command that ran twice, or ran although it was unavailable, breaks the drill', () => {
  assert.match(judged(2, done(VALUE)), /^broken.*ran 2 times/);
  assert.match(judged(1, { kind: 'unavailable', retryAfterMs: 1 }), /^broken.*allow 0/);
});
