// Swords with properties, flasks that stack, and gems. docs/build/items.md lists this file.
import { feature, holdings, reject, t, takes, world } from 'bluemarble';

const goods = holdings.with({
  kinds: [{ kind: 'sword', slot: 'weapon' }, { kind: 'flask', stack: 10 }, { kind: 'sextant' }],
  props: { bonus: t.int(0, 9), wear: t.int },
  currencies: ['gems'],
  bag: 24,
});
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);

const armory = feature('linearizable', { goods })
  .commands({
    buy: takes({ kind: t.text(32), count: t.int(1, 10) }, ({ goods, player }, { kind, count }) =>
      unless(goods.spend(player, 5 * count) ?? goods.give(player, kind, { count })),
    ),
    drink: ({ goods, player }) => unless(goods.take(player, { stacks: { flask: 1 } })),
    equip: takes({ item: t.int }, ({ goods, player }, { item }) => unless(goods.equip(player, item))),
    upgrade: takes({ item: t.int }, ({ goods, player }, { item }) => {
      const bonus = goods.item(player, item)?.props.bonus;
      if (bonus === undefined) return reject('not-yours');
      if (bonus === 9) return reject('fully-upgraded');
      return unless(goods.take(player, { stacks: { gems: 3 } }) ?? goods.setProps(item, { bonus: bonus + 1 }));
    }),
  })
  .queries({ power: ({ goods, player }) => 1 + (goods.equipped(player).weapon?.props.bonus ?? 0) });

export default world({ armory }, { stock: [], newPlayers: { gold: 500, items: ['sword', 'flask'] } });
