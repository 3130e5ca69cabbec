// What a player types: a broken limit is an outcome from API level 4, and a wrong type stays an exception.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CallError } from '../../src/client/index.ts';
import { feature, t, table, takes, world } from '../../src/index.ts';
import { simulate } from '../../src/sim/simulate/index.ts';

/** A schema of another library, with Zod's codes. */
const motto = {
  '~standard': {
    version: 1,
    vendor: 'other',
    validate(value: unknown) {
      const { text } = value as { readonly text: unknown };
      if (text === 'fine') return { value: { text } };
      return {
        issues: [{ message: 'No', path: ['text'], code: typeof text === 'string' ? 'too_big' : 'invalid_type' }],
      };
    },
  },
} as const;

function shopWorld() {
  const order = {
    note: t.visibleText(8),
    count: t.int(1, 9).default(1),
    tip: t.int.optional,
    size: t.word('small', 'large').optional,
    lines: t.list(t.object({ gold: t.int(1, 5) }), 2).optional,
  };
  const shop = feature('linearizable', { orders: table({ player: t.player.key }) })
    .commands({ order: takes(order, () => 'ordered'), motto: takes(motto, () => 'set') })
    .queries({ find: takes({ text: t.text(4), from: t.int.optional }, () => 'found') });
  return world({ shop }, { stock: [] });
}

test('a value that breaks a limit is rejected, with its field and a detail for the player', async () => {
  await simulate(shopWorld(), { seed: 1 }, async (game) => {
    const ann = await game.player('ann');
    for (const [args, field, detail] of [
      [{ note: ' ' }, 'note', 'note must have something that can be seen'],
      [{ note: 'a', count: 1.5 }, 'count', 'count must be an integer from 1 to 9'],
      [
        { note: 'a', lines: [{ gold: 1 }, { gold: 6 }] },
        'lines[1].gold',
        'lines[1].gold must be an integer from 1 to 5',
      ],
      [{ note: 'a', tip: Number('ten') }, 'tip', 'tip must be a number'],
      [{ note: 'a', lines: [{ gold: -Infinity }] }, 'lines[0].gold', 'lines[0].gold must be a number'],
      [{ note: 'a'.repeat(20_000) }, '', 'the arguments do not fit in a frame'],
    ] as const) {
      assert.deepEqual(await ann.shop.order(args), { kind: 'rejected', reason: 'bad-arguments', detail, field });
    }
    await assert.rejects(ann.names.claim({ name: 'Ann!' }).orThrow(), { reason: 'bad-arguments', field: 'name' });
    assert.equal((await ann.shop.motto({ text: 'long' } as never)).kind, 'rejected');
    assert.equal(await ann.shop.order({ note: 'null', tip: null }).orThrow(), 'ordered');
  });
});

test('a wrong type throws, even beside a broken limit', async () => {
  await simulate(shopWorld(), { seed: 1 }, async (game) => {
    const ann = await game.player('ann');
    const wrong = [{}, { note: 5 }, { note: ' ', tip: '5' }, { note: ' ', size: 'huge' }, { note: ' ', nots: 1 }];
    for (const args of wrong) await assert.rejects(ann.shop.order(args as never), { reason: 'bad-arguments' });
    await assert.rejects(ann.shop.motto({ text: 5 } as never), { reason: 'bad-arguments' });
  });
});

test("a watch reports a broken limit to its game, and doesn't throw", async () => {
  await simulate(shopWorld(), { seed: 1 }, async (game) => {
    const ann = await game.player('ann');
    for (const [args, field] of [
      [{ text: 'too long' }, 'text'],
      [{ text: 'a', from: NaN }, 'from'],
    ] as const) {
      const failed = Promise.withResolvers<CallError>();
      const stops = [ann.shop.find.watch(args, assert.fail), ann.shop.find.watch(args, assert.fail, failed.resolve)];
      assert.equal((await failed.promise).field, field);
      for (const stop of stops) stop();
    }
  });
});
