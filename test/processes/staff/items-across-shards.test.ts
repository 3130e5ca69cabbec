// Staff look after players with stacks and upgraded items, whose homes are two different shards beside the hub.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import type { ItemsView } from '../../../src/wire/economy/goods.ts';
import type { PersonalRow } from '../../../src/wire/personal.ts';
import { ExploitedWorld, type Found } from '../../support/exploited-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { ask } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** The studio's mistake: a sword with a bonus of 8 should cost 500 gems. */
const FORGE = `
import { feature, holdings, reject, t, takes, world } from 'bluemarble';
import { mail } from 'bluemarble/stock';
const goods = holdings.with({ kinds: [{ kind: 'sword', slot: 'weapon' }], props: { bonus: t.int(0, 9) }, currencies: ['gems'] });
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const withItem = { spends: ({ item }: { item: number }) => ({ items: [item] }) };
const forge = feature('linearizable', { goods }).commands({
  dig: takes({}, ({ goods, player }) => unless(goods.give(player, 'gems', { count: 20 })), { spends: () => ({}) }),
  make: takes(
    {},
    ({ goods, player }) =>
      unless(goods.take(player, { stacks: { gems: 5 } }) ?? goods.give(player, 'sword', { props: { bonus: 8 } })),
    { spends: () => ({ stacks: { gems: 5 } }) },
  ),
  equip: takes({ item: t.int }, ({ goods, player }, { item }) => unless(goods.equip(player, item)), withItem),
  hone: takes({ item: t.int }, ({ goods }, { item }) => unless(goods.setProps(item, { bonus: 9 })), withItem),
});
export default world({ forge }, { trade: 'gifts', stock: [mail], newPlayers: { gold: 100, items: ['sword'] } });
`;
const COMMANDS = ['forge.dig', 'forge.make', 'forge.equip', 'forge.hone', 'gifts.take'];

const heldBy = async (client: Client) => valueOf(await client.ask('holdings.mine')) as ItemsView;

async function goodsOf(client: Client): Promise<string> {
  const { items, stacks } = await heldBy(client);
  const swords = items.map(({ props }) => `+${props['bonus']}`).toSorted();
  return [...swords, ...stacks.map(({ kind, count }) => `${count} ${kind}`)].join(', ');
}

/** Runs a command that must succeed, and returns what it printed. */
async function printed(world: ExploitedWorld, ...words: string[]): Promise<string> {
  const { code, out, err } = await world.run(...words).ran;
  assert.equal(code, 0, err);
  return out;
}

/** Runs a command that waits for a second person, and confirms it. */
async function confirmed(world: ExploitedWorld, ...words: string[]): Promise<void> {
  const { out, err } = await world.run(...words, '--why', 'ticket 9').ran;
  const [, staffCall] = /bluemarble access confirm (\d+)/.exec(out + err) ?? assert.fail(out + err);
  await world.confirm(Number(staffCall));
}

const hasGoods = (client: Client, goods: string) =>
  waitUntil(`player ${client.player} has ${goods}`, async () => (await goodsOf(client)) === goods);

/** Returns the player's items and stacks in an export, and the texts of their letters. */
async function exported(world: ExploitedWorld, player: string): Promise<readonly string[]> {
  const { rows } = JSON.parse(await printed(world, 'player', 'export', player)) as {
    rows: (PersonalRow & { log: string })[];
  };
  return rows.flatMap(({ log, of, row }) => {
    if (of === 'items') return `${log}: ${JSON.stringify(row['props'])} in ${row['slot'] ?? 'bag'}`;
    if (of === 'stacks') return `${log}: ${row['count']} ${row['kind']}, ${row['locked']} locked`;
    return of === 'mail' ? `${log}: letter "${row['text']}"` : [];
  });
}

/** The cheat makes four swords, hones two, wears one of them, and gives the other away. Returns that one. */
async function exploit(cheat: Client, friend: Client): Promise<number> {
  for (const each of [cheat, friend]) valueOf(await each.ask('forge.dig', {}));
  for (let time = 0; time < 4; time++) valueOf(await cheat.ask('forge.make', {}));
  const [worn, given] = (await heldBy(cheat)).items.filter(({ props }) => props['bonus'] === 8).map(({ id }) => id);
  valueOf(await cheat.ask('forge.equip', { item: worn }));
  for (const item of [worn, given]) valueOf(await cheat.ask('forge.hone', { item }));
  valueOf(await cheat.ask('trade.give', { to: friend.player, gold: 0, items: [given] }));
  return given ?? assert.fail();
}

test('staff commands cover stacks and properties in all shards', { skip: untilNight }, async (t) => {
  const world = await ExploitedWorld.openWith(t, FORGE, '--shards', '3');
  const [cheat] = (await world.enter('cheat', 1, COMMANDS)) as [Client];
  const [friend] = (await world.enter('friend', 1, COMMANDS)) as [Client];
  const given = await exploit(cheat, friend);
  const stacks = [{ kind: 'gems', count: 3 }];
  const sent = { to: cheat.player, text: 'my secret', gold: 0, items: [], stacks };
  valueOf(await friend.ask('mail.send', sent));

  await t.test('`who`, `export` and `audit item` show them', async () => {
    assert.match(
      await printed(world, 'player', 'who', 'cheat-0'),
      /properties: sword \d+ \(bonus 9\), sword \d+ \(bonus 8\)/,
    );
    assert.deepEqual(await exported(world, 'friend-0'), [
      'economy: {"bonus":0} in bag',
      'economy: {"bonus":9} in bag',
      'economy: 17 gems, 3 locked',
      'economy: letter "my secret"',
    ]);
    const story = await printed(world, 'world', 'audit', 'item', String(given));
    const changes = story.split('\n').map((line) => line.split(`sword ${given} `)[1]);
    const made = ['comes to player 1', 'now has {"bonus":8}'];
    assert.deepEqual(changes, [...made, 'now has {"bonus":9}', 'from player 1 to player 2']);
  });

  await t.test('`undo` holds both players, takes the swords, refunds the gems once, and gives back', async () => {
    const { plan } = await world.jsonOf<Found>('forge.make', '--from', '1h', '--item', 'sword');
    const number = String(plan);
    await world.jsonOf(number, '--hold', '1h');
    const fleeing = { ...sent, text: 'hide it' };
    assert.partialDeepStrictEqual(await friend.ask('mail.send', fleeing), { reason: 'goods-held' });
    await world.jsonOf(number, '--judge', '2=guilty');
    await confirmed(world, 'world', 'undo', number, '--do');
    await ask(world.up, { kind: 'kill', nodes: ['leader:economy-2'] });
    await waitUntil(
      'the plan is carried out',
      async () => (await world.run('world', 'undo', number, '--do').ran).code === 0,
    );
    await world.jsonOf(number, '--do');
    await Promise.all([hasGoods(cheat, '+0, 15 gems'), hasGoods(friend, '+0, 17 gems')]);
    await world.jsonOf(number, '--give-back', 'cheat-0', '--why', 'they knew nothing');
    await hasGoods(cheat, '+0, +8, +8, +9');
  });

  await t.test('`gift` sends gems, and `erase` blanks a text and keeps the goods', async () => {
    await confirmed(world, 'player', 'gift', '--to', 'all', '--stacks', 'gems=50');
    const [gift] = JSON.parse(await printed(world, 'player', 'gift', '--json')) as readonly { readonly gift: number }[];
    valueOf(await cheat.ask('gifts.take', { gift: gift?.gift }));
    await hasGoods(cheat, '+0, +8, +8, +9, 50 gems');
    await confirmed(world, 'player', 'erase', 'friend-0', '--in', '0');
    await waitUntil(
      'the letter is blank',
      async () => !JSON.stringify(await cheat.ask('mail.mine')).includes('secret'),
    );
    const kept = ['economy: {"bonus":0} in bag', 'economy: 17 gems, 3 locked', 'economy: letter ""'];
    assert.deepEqual(await exported(world, '#2'), kept);
    await waitUntil('no shard has an older copy of a slot', async () =>
      (await printed(world, 'player', 'erasures', '--json')).includes('in old files'),
    );
  });
});
