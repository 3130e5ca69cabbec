// The promise of live queries at their limits: a watch shows its result or a typed refusal, and recovers afterwards.
//
// The tests of both clients call it with their drivers. A seed draws the order in which the results grow and shrink.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { call, feature, reject, t, table, takes, world } from 'bluemarble';
import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { SeedWorld } from '../seed-world.ts';
import type { Driver } from '../vectors/runner.ts';
import { DrivenPlayer } from './driven-player.ts';

const STEP_MS = 100;
/** Simulated time. The longest result uses up its watch's share for half a minute. */
const PATIENCE_MS = 40_000;

const listOf = <Item>(length: number, item: Item): Item[] => Array.from({ length }, () => item);
const RESULTS = {
  long: (size: number) => ({ texts: listOf(size, '.'.repeat(997)) }),
  wide: (size: number) => listOf(size, '€'.repeat(1_000)),
  many: (size: number) => listOf(size, listOf(1_000, 1)).flat(),
  deep: (size: number): Record<string, string> => JSON.parse(`${'{"[":'.repeat(size)}"[\\"{"${'}'.repeat(size)}`),
  plain: (size: number) => '.'.repeat(size),
};

/** Without a reason, the watch shows the result. */
const CASES: readonly (readonly [query: keyof typeof RESULTS | 'detail' | 'reason', size: number, reason?: string])[] =
  [
    ['long', 70],
    ['long', 999],
    ['long', 1_001, 'answer-too-long'],
    ['long', 2_200, 'answer-too-long'],
    ['wide', 340, 'answer-too-long'],
    ['many', 70],
    ['deep', 192],
    ['deep', 193, 'answer-too-deep'],
    ['deep', 500, 'answer-too-deep'],
    ['plain', 61_000, 'answer-too-long'],
    ['detail', 3_000, 'no'],
    ['reason', 300, 'faulty-call'],
  ];

const texts = t.list(t.text(1_000), 3_000);
const sizeOf = (sizes: { get(query: string): { size: number } | null | undefined }, query: string): number =>
  sizes.get(query)?.size ?? 1;
const edges = feature('linearizable', { sizes: table({ query: t.text(9).key, size: t.int }) })
  .commands({ resize: takes({ query: t.text(9), size: t.int }, ({ sizes }, row) => void sizes.put(row)) })
  .queries({
    long: call({ returns: t.object({ texts }) }, ({ sizes }) => RESULTS.long(sizeOf(sizes, 'long'))),
    wide: call({ returns: texts }, ({ sizes }) => RESULTS.wide(sizeOf(sizes, 'wide'))),
    many: call({ returns: t.list(t.int, 100_000) }, ({ sizes }) => RESULTS.many(sizeOf(sizes, 'many'))),
    deep: ({ sizes }) => RESULTS.deep(sizeOf(sizes, 'deep')),
    plain: ({ sizes }) => RESULTS.plain(sizeOf(sizes, 'plain')),
    detail: ({ sizes }) => (sizeOf(sizes, 'detail') > 1 ? reject('no', '.'.repeat(sizeOf(sizes, 'detail'))) : 1),
    reason: ({ sizes }) => (sizeOf(sizes, 'reason') > 1 ? reject('x'.repeat(sizeOf(sizes, 'reason'))) : 1),
  });

export async function checkLiveLimits(drive: Driver, seed: number): Promise<void> {
  const random = new Random(seed);
  const game = new SeedWorld({}, world({ edges }));
  const ann = new DrivenPlayer(drive, game);
  const until = async (
    label: string,
    isThere: (outcome: Readonly<Record<string, unknown>>) => boolean,
  ): Promise<void> => {
    for (let leftMs = PATIENCE_MS; !isThere(ann.outcomes.get(label) ?? {}); leftMs -= STEP_MS) {
      assert.ok(
        leftMs > 0,
        `LIVE_SEEDS=${seed}: ${label} shows ${JSON.stringify(ann.outcomes.get(label))?.slice(0, 200)}`,
      );
      game.clock.advance(STEP_MS);
      await ann.pass(STEP_MS);
    }
  };
  const resize = async (...[query, size, reason]: (typeof CASES)[number]): Promise<void> => {
    const value = query === 'detail' || query === 'reason' ? 1 : RESULTS[query](size);
    await ann.do({ do: 'call', as: 'resize', call: 'edges.resize', args: { query, size } });
    await until(query, (shown) =>
      reason === undefined ? isDeepStrictEqual(shown['value'], value) : shown['reason'] === reason,
    );
  };
  await game.ready();
  await ann.start([nodeId(7)]);
  await ann.do({ do: 'register', name: 'ann', password: 'long enough' });
  await until('register', ({ kind }) => kind === 'done');
  for (const query of new Set(CASES.map(([name]) => name)))
    await ann.do({ do: 'watch', as: query, call: `edges.${query}`, args: {} });
  for (const left = [...CASES]; left.length > 0;) {
    const [each = assert.fail()] = left.splice(random.integer(0, left.length - 1), 1);
    await resize(...each);
    await resize(each[0], 1);
  }
}
