// Joins a shop with an effect that misbehaves in every way, for a world of real processes.
import { effect, feature, t, table, takes, world } from 'bluemarble';
import { shop } from './voucher-shop.ts';

const way = t.word('hangs', 'throws', 'strays', 'loops', 'spins', 'lies');

const misbehave = effect(
  { takes: { way }, returns: { count: t.int }, secrets: ['TEST_SECRET'], tries: 1, tryMs: 1_000 },
  async (input, { secrets, signal }) => {
    const fail = (): never => {
      throw new Error(secrets.TEST_SECRET);
    };
    await new Promise((resolve) => setTimeout(resolve, 1));
    signal.addEventListener('abort', fail);
    if (input.way === 'throws') fail();
    if (input.way === 'hangs') await new Promise(() => {});
    if (input.way === 'strays') void Promise.resolve(setTimeout(fail, 1)).then(fail);
    while (input.way === 'loops' || input.way === 'spins') if (input.way === 'spins') await Promise.resolve();
    return { count: secrets.TEST_SECRET as never };
  },
);
const unset = effect({ takes: {}, secrets: ['TEST_UNSET_SECRET'] }, () => {});

export const rogue = feature('regional', { misbehave, unset, ends: table({ way: t.text(9).key, kind: t.text(9) }) })
  .commands({
    run: takes({ way }, (context, input) => context.misbehave.start(input)),
    stick: (context) => context.unset.start({}),
  })
  .finished('misbehave', ({ ends }, { kind }, input) => ends.put({ ...input, kind }))
  .finished('unset', ({ ends }, { kind }) => ends.put({ way: 'unset', kind }))
  .queries({ kinds: ({ ends }) => ends.all().map(({ kind }) => kind) });

export default world({ shop, rogue }, { stock: [], topology: 'small', divisible: false });
