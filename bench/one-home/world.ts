// Quest's own economy. The field sends it quest's requests and events, but believes what a player claims.
import { feature, t, table, takes, world } from 'bluemarble';
import { item, kind, props } from '../../examples/quest/rules/goods.ts';
import { heroes } from '../../examples/quest/rules/heroes.ts';
import { market } from '../../examples/quest/rules/market.ts';
import { season } from '../../examples/quest/rules/season.ts';
import { shop } from '../../examples/quest/rules/shop.ts';
import { fieldParts } from './field-parts.ts';
import { FIRST_GOODS } from './first-goods.ts';

const ware = { kind, count: t.int(1, 20) };

const field = fieldParts
  .commands({
    slay: takes({ xp: t.int }, ({ send, player }, { xp }) => void send('earned', { player, xp })),
    stand: takes(
      { x: t.int, y: t.int },
      ({ maps, move, player }, at) => void move(player, maps.get('plain').placeOf(at)),
    ),
    score: takes({ points: t.int }, ({ points, player }, score) => points.award(player, score.points)),
    climb: ({ send, player }) => void send('climbed', { player }),
    pick: takes({ ...ware, props: t.object(props).optional }, ({ ask }, drop) => ask(heroes, 'loot', drop)),
    drink: takes({}, ({ ask }) => ask(heroes, 'drink', {})),
    buy: takes(ware, ({ ask }, args) => ask(shop, 'buy', args)),
    sell: takes({ item }, ({ ask }, args) => ask(shop, 'sell', args)),
    sellStack: takes(ware, ({ ask }, args) => ask(shop, 'sellStack', args)),
  })
  .queries({ xp: ({ experience, player }) => experience.get(player)?.xp ?? 0 });

/** A season's points reach the hub in batches. `central.ts` measures this ladder, which gets an event for each. */
const board = feature('linearizable', {
  ranks: table({ player: t.player.key, points: t.counter }).index({ board: ['points', 'player'] }),
})
  .on(fieldParts, 'climbed', ({ ranks }, { player }) => ranks.add(player, { points: 1 }))
  .queries({ total: ({ ranks }) => ranks.all().reduce((sum, { points }) => sum + points, 0) });

export default world(
  { heroes, shop, market, board, field },
  { trade: false, stock: [season], newPlayers: FIRST_GOODS },
);
