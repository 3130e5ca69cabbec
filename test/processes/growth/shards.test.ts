// Players of three shards buy by sagas in a real world, while an operator moves them: every coin is somewhere.
//
// The shop is that of the documents. What dies on the way is gone through by `sim/steps`.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Client, OwnCalls } from '../../../src/client/index.ts';
import { storyIn } from '../../../src/host/audit/audit-lines.ts';
import type { SagaView } from '../../../src/wire/calls/saga-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import type { ItemsView } from '../../../src/wire/economy/goods.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { SOURCE_PROGRAM } from '../../support/program.ts';
import { allUp, ask, end, until, upBy, upShardedBy } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const PLAYERS = 6;
const PRICE = 300;
const PLAY = import.meta.resolve('../../../src/sim/play/');
/** The documents' shop for money, and an office where a title costs gold and a lantern. */
const MODULE = `
import shop from './shop.ts';
import { sagaFeature } from 'bluemarble/feature';
import { titles } from '${PLAY}shop.ts';
import { buyTitle, stall } from '${import.meta.resolve('../../sim/worlds/stall.ts')}';
export default [...shop, stall, titles, sagaFeature({ name: 'office', version: 1, sagas: [buyTitle] })];
`;

function studio(t: TestContext): string {
  const folder = studioFolder(t);
  const page = readFileSync(new URL('../../../docs/reference/sagas.md', import.meta.url), 'utf8');
  const [, shop = assert.fail()] = /^```ts\n\/\/ shop\.ts\n([^]*?)^```$/m.exec(page) ?? [];
  const goods = "{ newPlayers: { gold: 1_000, items: ['lantern', 'compass', 'rope'] } }";
  writeFileSync(join(folder, 'shop.ts'), shop.replace('world({ swords },', `$& ${goods},`));
  writeFileSync(join(folder, 'world.ts'), MODULE);
  return join(folder, 'world.ts');
}

/** Buys for money and for gold, and says how both ended, and which lantern it cost. */
async function buy(client: Client): Promise<{ readonly ended: readonly string[]; readonly item: number }> {
  const { items } = valueOf(await client.call('holdings.open', null));
  const item = items.find(({ kind }) => kind === 'lantern')?.id ?? assert.fail();
  const started = [
    ['shop', await client.ask('shop.buySword', { cents: 300 })],
    ['office', await client.ask('office.buyTitle', { gold: PRICE, item })],
  ] as const;
  const ended = started.map(([feature, outcome]) =>
    waitUntil(`the saga of ${feature} is over`, async () => {
      const { state } = valueOf(await client.ask(`${feature}.saga`, valueOf(outcome))) as SagaView;
      return state === 'done' || state === 'undone' ? state : undefined;
    }),
  );
  return { ended: await Promise.all(ended), item };
}

test('players of all shards buy by sagas, also those who are moved meanwhile', { skip: untilNight }, async (t) => {
  const module = studio(t);
  const calls: OwnCalls = playerCalls(
    ((await import(pathToFileURL(module).href)) as { default: readonly Feature[] }).default,
  );
  const { world, basePort } = await upShardedBy(SOURCE_PROGRAM, t, ['--shards', '3', '--world', module]);
  await until(world, allUp);
  const names = Array.from({ length: PLAYERS }, (_, place) => `buyer-${place}`);
  const buyers = await Promise.all(
    names.map((name) => player(t, { name, ports: [basePort + 4, basePort + 5], calls })),
  );
  const buying = buyers.map(buy);
  await ask(world, { kind: 'move', from: 1, upTo: 3, shard: 'economy-2' });
  const bought = await Promise.all(buying);
  assert.deepEqual(
    bought.map(({ ended }) => ended),
    names.map(() => ['done', 'done']),
  );
  for (const buyer of buyers) {
    await waitUntil('all that he has is at home', async () => {
      const { gold, items } = valueOf(await buyer.call('holdings.mine', null));
      const kinds = items.map(({ kind }) => kind).sort();
      return gold === 1_000 - PRICE && kinds.join() === 'compass,rope,sword';
    });
  }
  // The view counts from time to time, and may have looked between a saga's steps.
  const { holdings } = await until(
    world,
    ({ holdings: books }) => books?.gold.expected === PLAYERS * (1_000 - PRICE) && books.items.expected === PLAYERS * 3,
  );
  assert.deepEqual([holdings?.gold.counted, holdings?.items.counted], [PLAYERS * (1_000 - PRICE), PLAYERS * 3]);
  const shown = await ask(world, { kind: 'shards' });
  assert.equal(shown?.kind === 'shards' && shown.shards.length, 3);
  assert.equal(await end(world, 'SIGTERM'), 0);
  for (const { item } of bought) {
    const last = (await storyIn(world.folder, { kind: 'item', id: item })).lines.at(-1);
    assert.deepEqual([last?.group, last?.call], ['economy', 'stall.melt'], 'what bluemarble world audit tells');
  }
});

const LOOT = `
import { feature, holdings, t, world } from 'bluemarble';
const goods = holdings.with({ kinds: [{ kind: 'axe', slot: 'weapon' }], props: { bonus: t.int }, currencies: ['gems'] });
const loot = feature('linearizable', { goods }).commands({
  take({ goods, player }) {
    goods.equip(player, goods.make(player, 'axe', { bonus: 2 }));
    goods.give(player, 'gems', { count: 30 });
  },
});
export default world({ loot }, { stock: [] });
`;

test('a stored world with a catalogue gets more shards, and a player moves there', { skip: untilNight }, async (t) => {
  const module = join(studioFolder(t), 'world.ts');
  writeFileSync(module, LOOT);
  const own = ((await import(pathToFileURL(module).href)) as { default: readonly Feature[] }).default;
  const { world: first, basePort } = await upShardedBy(SOURCE_PROGRAM, t, ['--shards', '1', '--world', module]);
  await until(first, allUp);
  const ann = await player(t, { name: 'ann', ports: [basePort + 4], calls: playerCalls(own) });
  valueOf(await ann.ask('holdings.open', null));
  valueOf(await ann.ask('loot.take', null));
  const before = valueOf(await ann.ask('holdings.mine', null)) as ItemsView;
  assert.partialDeepStrictEqual(before, { items: [{ props: { bonus: 2 }, slot: 'weapon' }], stacks: [{ count: 30 }] });
  assert.equal(await end(first, 'SIGTERM'), 0);

  const world = upBy(SOURCE_PROGRAM, t, first.folder, ['--shards', '2', '--accept-missing-spends']);
  await until(world, allUp);
  await waitUntil('her axe is in the new shard', async () => {
    await ask(world, { kind: 'move', from: 1, upTo: 1, shard: 'economy-2' });
    const shown = await ask(world, { kind: 'shards' });
    return shown?.kind === 'shards' && shown.shards.some(({ shard, items }) => shard === 'economy-2' && items === 1);
  });
  assert.deepEqual(valueOf(await ann.ask('holdings.mine', null)), before);
  const { holdings } = await until(world, ({ holdings: books }) => books?.between !== undefined);
  assert.deepEqual(holdings?.stacks, [{ kind: 'gems', expected: 30, counted: 30, setAside: 0 }]);
  assert.equal(await end(world, 'SIGTERM'), 0);
});
