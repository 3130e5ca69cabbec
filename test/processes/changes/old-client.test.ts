// Clients that were made for an earlier world file, in a world that has changed since.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { Development, type News } from '../../../src/dev/development.ts';
import { feature, t as type, table, takes, world } from '../../../src/index.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const lots = table({ lot: type.id, gold: type.int });
/** What the clients know. */
const shop = feature('linearizable', { lots })
  .commands({
    open: ({ lots: all }) => all.insert({ gold: 1 }),
    bid: takes({ lot: type.int, gold: type.int }, ({ lots: all }, { lot, gold }) => all.update(lot, { gold })),
    close: takes({ lot: type.int }, ({ lots: all }, { lot }) => all.delete(lot)),
  })
  .queries({ all: ({ lots: all }) => all.all(), count: ({ lots: all }) => all.count });
const _known = world({ shop });

const worldFile = (columns: string, calls: string, queries: string): string => `
import { feature, t, table, takes, world } from 'bluemarble';
const shop = feature('linearizable', { lots: table({ lot: t.id, gold: t.int${columns} }) })
  .commands({ open: ({ lots }) => lots.insert({ gold: 1 }), ${calls} })
  .queries({ all: ({ lots }) => lots.all()${queries} });
export default world({ shop }, { newPlayers: { gold: 1000, items: ['lantern', 'compass', 'rope'] }, trade: 'gifts' });`;
const BEFORE = worldFile(
  '',
  `bid: takes({ lot: t.int, gold: t.int }, ({ lots }, { lot, gold }) => lots.update(lot, { gold })),
   close: takes({ lot: t.int }, ({ lots }, { lot }) => lots.delete(lot))`,
  ', count: ({ lots }) => lots.count',
);
/** A bid is in silver, nobody closes lots, and each has a colour. */
const after = (queries: string): string =>
  worldFile(
    `, colour: t.text(9).default('red')`,
    'bid: takes({ lot: t.int, silver: t.int }, ({ lots }, { lot, silver }) => lots.update(lot, { gold: silver }))',
    queries,
  );

async function developing(t: TestContext) {
  const studio = studioFolder(t);
  const file = join(studio, 'world.ts');
  writeFileSync(file, BEFORE);
  const news: News[] = [];
  const heard = <Kind extends News['kind']>(kind: Kind): Promise<Extract<News, { kind: Kind }>> =>
    waitUntil(`the world says "${kind}"`, () =>
      news.find((each): each is Extract<News, { kind: Kind }> => each.kind === kind),
    );
  const development = new Development({
    file,
    basePort: await freeBasePort(),
    folder: join(studio, 'data'),
    isAnew: true,
    version: 'test',
    notify: (each) => void news.push(each),
    fail: (cause) => assert.fail(String(cause)),
  });
  t.after(() => development.stop());
  await development.start();
  return { address: (await heard('ready')).address, heard, save: (text: string) => writeFileSync(file, text) };
}

test('an older client is told to update itself by the calls that have changed, and goes on with all others', async (t) => {
  const { address, heard, save } = await developing(t);
  const entrance = connect<typeof _known>(address);
  const enter = async (name: string) => {
    const me = await entrance.enter({ name, password: 'long enough' });
    t.after(() => me.session.close());
    return me;
  };
  const ann = await enter('ann');
  const { lot } = await ann.shop.open().orThrow();
  await ann.shop.bid({ lot, gold: 5 }).orThrow();
  const seen: unknown[] = [];
  const failures: string[] = [];
  ann.shop.all.watch((rows) => seen.push(rows));
  const counts: number[] = [];
  ann.shop.count.watch(
    (count) => counts.push(count),
    ({ message }) => failures.push(message),
  );
  // If nobody listens for it, the program goes on: this test would fail of an unhandled rejection.
  ann.shop.count.watch(() => undefined);
  await waitUntil('ann sees the lot', () => seen.length > 0 && counts.length > 0);

  save(after(''));
  await heard('saved');
  // Ann's page was open all the while. Bob's comes from a cache.
  for (const me of [ann, await enter('bob')]) {
    const advice = /reload the page or update the client/;
    await assert.rejects(
      () => me.shop.bid({ lot, gold: 6 }),
      ({ message }: Error) => advice.test(message) && /silver|gold/.test(message),
    );
    await assert.rejects(() => me.shop.close({ lot }), advice);
    assert.deepEqual(
      (await me.shop.all().orThrow())[0],
      { lot, gold: 5, colour: 'red' },
      'a further column does no harm',
    );
    assert.equal((await me.shop.open().orThrow()).gold, 1);
  }
  await waitUntil('ann still sees what changes', () => JSON.stringify(seen.at(-1)).includes('"lot":3'));
  assert.match(failures.join(), /^shop\.count: this world has no such call\. .*reload the page or update the client/);

  save(after(', count: ({ lots }) => lots.count'));
  await waitUntil('a query that comes back is still watched', () => counts.at(-1) === 3);
});
