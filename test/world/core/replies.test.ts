// A log checks that a studio's feature answers what it has described.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, InvalidInputError } from '../../../src/base/errors.ts';
import { nothing, type Schema } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { replyOf } from '../../../src/world/core/replies.ts';
import { candle } from '../../support/candle-feature.ts';

test('a log checks the answers of a schema that is a changed copy of `nothing`', () => {
  const part = { feature: candle('linearizable', true) as Feature };
  const value: Schema<unknown> = { ...nothing, decode: () => 1 };
  assert.doesNotThrow(() => replyOf({ part, call: { value } }, done(1), 1));
  assert.throws(() => replyOf({ part, call: { value } }, done(2), 1), InvalidInputError);
});
