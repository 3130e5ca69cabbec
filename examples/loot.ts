// A small game with loot. Players fight in regions, and the economy keeps their gear, flasks and gems.
import { dataTable, event, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import type { NextAction } from 'bluemarble/feature';
import { auctions, mail } from 'bluemarble/stock';
import rows from './data/loot.csv';

const [kind, item, count] = [t.slug(32), t.int(1), t.int(1, 10)];
const ITEMS = dataTable(rows, {
  kind: kind.key,
  slot: t.word('weapon', 'armor').optional,
  stack: t.int(1),
  power: t.int,
  price: t.int(1),
});
const KINDS = ITEMS.all().map((each) => each.kind);
const [HP_MAX, XP_FOR_A_LEVEL, WEAR_MAX] = [100, 30, 20];

const props = { bonus: t.int(0, 9), wear: t.int(0, WEAR_MAX) };
const goods = holdings.with({ kinds: ITEMS, props, currencies: ['gems'], bag: 24 });
const drop = { kind, count, props: t.object(props).optional };

const fieldParts = feature('regional', {
  fighters: table({ player: t.player.key, hp: t.int, level: t.int }),
  drops: table({ player: t.player.key, ...drop, isTaken: t.flag.default(false) }),
  earned: event({ player: t.player, xp: t.int }),
});

// With several shards, `spends` names the goods that a call needs from the player's own shard.
const theItem = { spends: (args: { item: number }) => ({ items: [args.item] }) };
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const priceOf = (ware: { kind: string; count: number }) => (ITEMS.get(ware.kind)?.price ?? 0) * ware.count;

const heroes = feature('linearizable', {
  goods,
  levels: table({ player: t.player.key, xp: t.counter }),
  levelled: event({ player: t.player, level: t.int }),
})
  .commands({
    equip: takes({ item }, ({ goods, player }, { item }) => unless(goods.equip(player, item)), theItem),
    unequip: takes({ item }, ({ goods, player }, { item }) => unless(goods.unequip(player, item)), theItem),
  })
  .requests({
    loot: takes(drop, ({ goods, player }, { kind, ...more }) => unless(goods.give(player, kind, more)), {
      spends: () => ({}),
    }),
    drink: takes({}, ({ goods, player }) => unless(goods.take(player, { stacks: { flask: 1 } })), {
      spends: () => ({ stacks: { flask: 1 } }),
    }),
    buy: takes(
      { kind, count },
      ({ goods, player }, ware) => {
        if (!ITEMS.get(ware.kind)) return reject('not-for-sale');
        return unless(goods.spend(player, priceOf(ware)) ?? goods.give(player, ware.kind, { count: ware.count }));
      },
      { spends: (ware) => ({ gold: priceOf(ware) }) },
    ),
    repair: takes(
      { item },
      ({ goods, player }, { item }) => {
        const worn = goods.item(player, item);
        if (!worn) return reject('not-yours');
        return unless(goods.spend(player, worn.props.wear) ?? goods.setProps(item, { wear: 0 }));
      },
      { spends: ({ item }) => ({ items: [item], gold: WEAR_MAX, isAtMost: true }) },
    ),
  })
  .on(fieldParts, 'earned', ({ goods, levels, send }, { player, xp }) => {
    const total = levels.add(player, { xp }).xp;
    if (total % XP_FOR_A_LEVEL >= xp) return;
    send('levelled', { player, level: 1 + Math.floor(total / XP_FOR_A_LEVEL) });
    return unless(goods.give(player, 'gems', { count: 5 }));
  });

const field = fieldParts
  .joined(({ fighters, player }) => void (fighters.get(player) ?? fighters.insert({ player, hp: HP_MAX, level: 1 })))
  .commands({
    fight: ({ fighters, drops, random, send, player }) => {
      const { hp, level } = fighters.get(player) ?? { hp: HP_MAX, level: 1 };
      const left = Math.max(1, hp - Math.max(0, random.int(1, 20) - level));
      fighters.put({ player, hp: left, level });
      send('earned', { player, xp: 10 });
      if (drops.get(player)) return { hp: left };
      const kind = KINDS[random.int(0, KINDS.length - 1)] ?? 'arrow';
      if (ITEMS.get(kind)?.stack !== 1) drops.insert({ player, kind, count: random.int(1, 10) });
      else drops.insert({ player, kind, count: 1, props: { bonus: random.int(0, 9), wear: random.int(0, WEAR_MAX) } });
      return { hp: left };
    },
    pick: ({ drops, player, ask }) => {
      const found = drops.get(player);
      if (!found || found.isTaken) return reject('nothing-here');
      drops.update(player, { isTaken: true });
      return ask(heroes, 'loot', { kind: found.kind, count: found.count, props: found.props });
    },
    drink: ({ fighters, player, ask }) =>
      (fighters.get(player)?.hp ?? HP_MAX) < HP_MAX ? ask(heroes, 'drink', {}) : reject('not-hurt'),
    buy: takes({ kind, count }, ({ ask }, ware) => ask(heroes, 'buy', ware)),
    repair: takes({ item }, ({ ask }, args) => ask(heroes, 'repair', args)),
  })
  .queries({ me: ({ fighters, player }) => fighters.get(player) })
  // If the bag is full, the drop lies there again.
  .replied(heroes, 'loot', ({ drops, player }, outcome) => {
    if (outcome.kind === 'done') drops.delete(player);
    else drops.update(player, { isTaken: false });
  })
  .replied(heroes, 'drink', ({ fighters, player }, outcome) => {
    const hp = (fighters.get(player)?.hp ?? 0) + (ITEMS.get('flask')?.power ?? 0);
    if (outcome.kind === 'done') fighters.update(player, { hp: Math.min(HP_MAX, hp) });
  })
  .on(heroes, 'levelled', ({ fighters }, { player, level }) => {
    fighters.put({ player, hp: fighters.get(player)?.hp ?? HP_MAX, level });
  });

export default world(
  { heroes, field },
  { stock: [mail, auctions], characters: 3, newPlayers: { gold: 500, items: ['sword', 'flask'] } },
);

/** Chooses the calls of test players. `sim` and `chaos` add trades, letters and auctions by themselves. */
export const nextAction: NextAction = (random, player, known) => {
  const dice = random.integer(1, 20);
  const mine = { item: random.pick(known.items.get(player) ?? []) ?? 1 };
  if (dice <= 6) return { call: 'field.fight', args: null };
  if (dice <= 12) return { call: 'field.pick', args: null };
  if (dice <= 14) return { call: 'field.drink', args: null };
  if (dice === 15) return { call: 'field.buy', args: { kind: random.pick(KINDS), count: random.integer(1, 2) } };
  if (dice === 16) return { call: 'field.repair', args: mine };
  if (dice === 17) return { call: 'field.me', args: null };
  return { call: dice === 18 ? 'heroes.unequip' : 'heroes.equip', args: mine };
};
