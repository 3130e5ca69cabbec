// Quest's own heroes and shop. The field sends them quest's requests and events, but believes what a player claims.
import { t, takes, world } from 'bluemarble';
import { item, kind, props } from '../../examples/quest/rules/goods.ts';
import { heroes } from '../../examples/quest/rules/heroes.ts';
import { shop } from '../../examples/quest/rules/shop.ts';
import { fieldParts } from './field-parts.ts';
import { FIRST_GOODS } from './first-goods.ts';

const ware = { kind, count: t.int(1, 20) };

const field = fieldParts
  .commands({
    slay: takes({ xp: t.int }, ({ send, player }, { xp }) => void send('earned', { player, xp })),
    pick: takes({ ...ware, props: t.object(props).optional }, ({ ask }, drop) =>
      ask(heroes, 'loot', { drop: 1, ...drop }),
    ),
    drink: takes({}, ({ ask }) => ask(heroes, 'drink', {})),
    buy: takes(ware, ({ ask }, args) => ask(shop, 'buy', args)),
    sell: takes({ item }, ({ ask }, args) => ask(shop, 'sell', args)),
    sellStack: takes(ware, ({ ask }, args) => ask(shop, 'sellStack', args)),
  })
  .queries({ xp: ({ experience, player }) => experience.get(player)?.xp ?? 0 });

export default world({ heroes, shop, field }, { apiLevel: 4, trade: false, stock: [], newPlayers: FIRST_GOODS });
