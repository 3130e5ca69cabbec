// What the calls and events of stock features take, beside those of a release: the same is refused, with the same words.
//
// Logs hold commands with spoiled arguments, too, and remember why they were refused.
import assert from 'node:assert/strict';
import test from 'node:test';
import { decodeWith, encodeWith, formOf, type Schema } from '../../src/wire/schema.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { formerCode } from '../released/former-code.ts';
import { settlePlayer } from '../../src/wire/economy/shard-calls.ts';
import { formerFormOf, underFormerLimits } from '../../src/wire/widened.ts';

const FORMER = await formerCode('05569ab');

/** Today's forms also say what is distinct, which texts others see, and that gateways make a parcel of a place. */
function asThen(_name: string, today: unknown): unknown {
  const form = formerFormOf(today);
  const {
    kind,
    looks,
    isDistinct: _isDistinct,
    isShown: _isShown,
    ...rest
  } = (typeof form === 'object' && !Array.isArray(form) ? (form ?? {}) : {}) as Readonly<Record<string, unknown>>;
  if (kind === undefined) return form;
  return kind === 'any' && looks !== undefined ? looks : { kind, ...rest };
}

function formsOf({ name, commands, queries, events = [] }: Feature): readonly (readonly [string, unknown])[] {
  const calls = Object.entries({ ...commands, ...queries }).map(
    ([call, { args }]) => [`${name}.${call}`, args] as const,
  );
  const taken = events.map(({ event }) => [`event ${event.name}`, event.args] as const);
  return [...calls, ...taken].map(([of, args]) => [
    of,
    JSON.parse(JSON.stringify(formOf(args as Schema<unknown>), asThen)),
  ]);
}

test('each command, query and event of 05569ab takes what it took', () => {
  const today = new Map(stockFeatures.flatMap(formsOf));
  for (const [name, form] of FORMER.stockFeatures.flatMap(formsOf)) assert.deepEqual(today.get(name), form, name);
});

test('an older entry is still refused for a value that only today has room for', () => {
  const bytes = encodeWith(settlePlayer.args, { player: 1, among: [1_003] });
  assert.deepEqual(decodeWith(settlePlayer.args, bytes).among, [1_003]);
  assert.throws(() => underFormerLimits(decodeWith, settlePlayer.args, bytes), /out of range/);
});
