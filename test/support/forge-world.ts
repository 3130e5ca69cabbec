// A world with ovens, sales, swaps and keys, whose rules are written the plain way.
import { call, type ContextOf, feature, holdings, reject, t, table, takes, world } from 'bluemarble';

const goods = holdings.with({
  kinds: [{ kind: 'ore', stack: 10 }, { kind: 'ingot', stack: 10 }, { kind: 'key' }, { kind: 'stick' }],
  bag: 4,
});
const parts = feature('regional', {
  goods,
  ovens: table({
    id: t.int.key,
    runs: t.counter,
    firesAt: t.time.optional,
    paysAt: t.time.optional,
    bag: goods.bag(2),
  }),
  reports: table({ id: t.id, text: t.text(80) }),
});
type Context = Pick<ContextOf<typeof parts>, 'goods' | 'ovens'>;
const counted = { count: t.int };
const costs = () => ({ gold: 3 });

/** The first rule that needs the oven builds it. */
const bagIn = ({ ovens }: Context) => (ovens.get(1) ?? ovens.insert({ id: 1 })).bag;

function smelt(it: Context): number {
  it.goods.take(bagIn(it), { stacks: { ore: 1 } });
  it.goods.give(bagIn(it), 'ingot');
  return it.ovens.add(1, { runs: 1 }).runs;
}

const bank = feature('linearizable', { goods }).requests({ lend: () => {} });
const forge = parts
  .commands({
    load: takes(counted, (it, { count }) => void it.goods.give(bagIn(it), 'ore', { count })),
    smelt,
    smeltAll: (it) => {
      while (it.goods.of(bagIn(it))?.stacks['ore'] && it.goods.fits(bagIn(it), 'ingot')) smelt(it);
    },
    restock: (it) => void (it.goods.of(bagIn(it))?.items.length === 0 && it.goods.give(bagIn(it), 'key')),
    put: takes(counted, (it, { count }) => it.goods.move(it.player, bagIn(it), { stacks: { ore: count } })),
    buy: call({ takes: counted, returns: t.int }, (it, { count }) => {
      it.goods.move(bagIn(it), it.player, { stacks: { ore: count } });
      it.goods.move(it.player, bagIn(it), { gold: 4 * count });
      return count;
    }),
    swap: takes({ other: t.player, gold: t.int }, (it, { other, gold }) => {
      it.goods.move(it.player, other, { gold: 1 }).reportTo('noted', { name: 'mine' });
      it.goods.move(other, it.player, { gold }).reportTo('noted', { name: 'theirs' });
    }),
    rob: takes({ other: t.player }, (it, { other }) => {
      it.goods.move(other, bagIn(it), 'all', { endOffers: false }).alone().reportTo('noted', { name: 'robbed' });
      it.goods.earn(it.player, 5).alone();
    }),
    rain: takes(counted, (it, { count }) => {
      for (let coin = 0; coin < 600; coin++) it.goods.earn(bagIn(it), 1);
      it.goods.take(it.player, { gold: count });
    }),
    craft: takes(counted, (it, { count }) => it.goods.give(it.player, 'key', { count }), { costs }),
    unlock: takes(counted, () => 'open', { costs: ({ count }) => ({ stacks: { key: count } }) }),
    turn: takes({ id: t.int }, () => 'open', { costs: ({ id }) => ({ items: [{ id, kind: 'key' }] }) }),
    borrow: (it) => {
      it.goods.earn(it.player, 1);
      return it.ask(bank, 'lend');
    },
    wind: takes(
      { timer: t.word('firesAt', 'paysAt') },
      (it, { timer }) => void it.ovens.update(1, { [timer]: it.now + 1 }),
    ),
  })
  .commandsBy('service', { grant: (it) => void it.goods.earn(1, 5) })
  .queries({
    look: (it) => {
      const oven = it.ovens.get(1);
      const held = oven && it.goods.of(oven.bag);
      return held ? { runs: oven.runs, gold: held.gold, items: held.items.length, ...held.stacks } : reject('no-oven');
    },
    bag: ({ ovens }) => Number(ovens.get(1)?.bag.split(':')[1]),
    reports: ({ reports }) => Array.from(reports.all(), ({ text }) => text),
  })
  .at('ovens.firesAt', smelt)
  .at('ovens.paysAt', (it) => void it.goods.take(1, { gold: 99 }).alone())
  .reported('noted', { name: t.text(9) }, ({ reports }, outcome, { name }) => {
    reports.insert({ text: `${name} ${outcome.kind === 'done' ? 'done' : outcome.reason}` });
  });

export const forgeWorld = () =>
  world({ forge, bank }, { stock: [], newPlayers: { gold: 10, items: ['stick', 'key'] } });
