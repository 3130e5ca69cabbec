// An exploit that made upgraded swords is undone, in a studio's world of real processes.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import type { ItemsView } from '../../../src/wire/economy/goods.ts';
import { ExploitedWorld, type Found } from '../../support/exploited-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { ask } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** The studio's mistake: a sword with the best bonus should cost 500 gems. */
const FORGE = `
import { feature, holdings, reject, t, takes, world } from 'bluemarble';
const goods = holdings.with({ kinds: [{ kind: 'sword', slot: 'weapon' }], props: { bonus: t.int(0, 9) }, currencies: ['gems'] });
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const forge = feature('linearizable', { goods }).commands({
  dig: ({ goods, player }) => unless(goods.give(player, 'gems', { count: 20 })),
  make: ({ goods, player }) =>
    unless(goods.take(player, { stacks: { gems: 5 } }) ?? goods.give(player, 'sword', { props: { bonus: 9 } })),
  equip: takes({ item: t.int }, ({ goods, player }, { item }) => unless(goods.equip(player, item))),
});
export default world({ forge }, { stock: [], newPlayers: { gold: 100, items: ['sword'] } });
`;
const COMMANDS = ['forge.dig', 'forge.make', 'forge.equip'];

const heldBy = async (client: Client) => valueOf(await client.ask('holdings.mine')) as ItemsView;

async function goodsOf(client: Client): Promise<string> {
  const { items, stacks } = await heldBy(client);
  const swords = items.map(({ props }) => `+${props['bonus']}`).toSorted();
  return [...swords, ...stacks.map(({ kind, count }) => `${count} ${kind}`)].join(', ');
}

test('an exploit that made upgraded swords is undone, and its gems are refunded', { skip: untilNight }, async (t) => {
  const world = await ExploitedWorld.openWith(t, FORGE);
  const [cheat, honest] = (await world.enter('player', 2, COMMANDS)) as [Client, Client];
  for (const each of [cheat, honest]) valueOf(await each.ask('forge.dig'));
  for (let time = 0; time < 3; time++) valueOf(await cheat.ask('forge.make'));
  const worn = (await heldBy(cheat)).items.find(({ props }) => props['bonus'] === 9);
  valueOf(await cheat.ask('forge.equip', { item: worn?.id }));
  assert.equal(await goodsOf(cheat), '+0, +9, +9, +9, 5 gems');

  const { plan } = await waitUntil('the audit log has all three swords', async () => {
    const { code, out } = await world.run('world', 'undo', 'forge.make', '--from', '1h', '--item', 'sword', '--json')
      .ran;
    const found = code === 0 && (JSON.parse(out) as Found);
    return found && found.players[0]?.items.length === 3 && found;
  });
  const number = String(plan);
  assert.match((await world.run('world', 'undo', number).ran).out, /guilty +3 items, gets 15 × gems back/);
  const { waitsFor } = await world.jsonOf<{ readonly waitsFor: number }>(number, '--do', '--why', 'ticket 9');
  await world.confirm(waitsFor);
  await ask(world.up, { kind: 'kill', nodes: ['leader:economy'] });
  await waitUntil(
    'the plan is carried out',
    async () => (await world.run('world', 'undo', number, '--do').ran).code === 0,
  );
  await world.jsonOf(number, '--do');
  assert.deepEqual([await goodsOf(cheat), await goodsOf(honest)], ['+0, 20 gems', '+0, 20 gems']);

  await world.jsonOf(number, '--give-back', 'player-0', '--why', 'they knew nothing');
  assert.equal(await goodsOf(cheat), '+0, +9, +9, +9, 5 gems');
});
