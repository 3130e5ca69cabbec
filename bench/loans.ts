// Measures what a call at home, a visit and a loan cost each shard's state machine, without disks or links.
//
// Each call travels alone, which is the worst case: under load, one entry carries many letters.
import { feature, holdings, t, table, takes, world } from '../src/index.ts';
import { LinkedHomes } from '../test/support/linked-homes.ts';
import { mustEqual } from './proof.ts';
import { type Row, spread, table as printed } from './spread.ts';

const GOLD = 1_000_000;
const WAYS = ['home', 'visit', 'loan'] as const;

const shop = feature('linearizable', { holdings, pots: table({ pot: t.int.key, gold: t.counter }) }).commands({
  fill: takes({ count: t.int }, ({ holdings: goods, player }, { count }) => {
    for (let made = 0; made < count; made++) goods.make(player, 'sword');
  }),
  home: ({ holdings: goods, player }) => goods.spend(player, 1),
  visit: ({ holdings: goods, player }) => goods.pay(player, 2, 1),
  loan: ({ holdings: goods, pots, player }) => goods.spend(player, 1) ?? void pots.add(1, { gold: 1 }),
});
const game = world({ shop }, { stock: [], newPlayers: { gold: GOLD } });

export async function benchLoans(rounds: number): Promise<void> {
  const rows: Row[] = [];
  for (const items of [24, 240, 1_000]) {
    for (const way of WAYS) {
      // The first round warms the code up.
      const runs = Array.from({ length: rounds + 1 }, () => microsOf(way, items)).slice(1);
      const of = (shard: number) => spread(runs.map((micros) => micros[shard] ?? 0));
      rows.push({ what: `${way}, ${items} items`, 'home µs': of(1), "partner's home µs": of(2), 'hub µs': of(0) });
    }
  }
  process.stdout.write(printed(rows));
}

/** Returns the time that each shard has spent on one call. */
function microsOf(way: (typeof WAYS)[number], items: number): readonly number[] {
  const calls = way === 'home' ? 5_000 : Math.ceil(24_000 / items);
  const homes = new LinkedHomes(game);
  for (const player of [1, 2]) homes.enter(player);
  homes.play(1, 'shop.fill', { count: items });
  const clocks = homes.shards.map(({ machine }) => {
    const [clock, apply] = [{ ms: 0 }, machine.apply.bind(machine)];
    machine.apply = (entry) => {
      const startMs = performance.now();
      const applied = apply(entry);
      clock.ms += performance.now() - startMs;
      return applied;
    };
    return clock;
  });
  for (let call = 0; call < calls; call++) {
    homes.play(1, `shop.${way}`);
    homes.pass(500);
  }
  mustEqual("the caller's gold", homes.goodsOf(1).gold, GOLD - calls);
  mustEqual("the caller's items", homes.goodsOf(1).items.length, items);
  return clocks.map(({ ms }) => (1_000 * ms) / calls);
}
