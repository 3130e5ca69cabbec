// A studio's world with gold, an error and a slow call, for the tests of the charts.
export const CHARTED_FILE = `import { feature, holdings, reject, t, takes, tilemaps, world } from 'bluemarble';
import { guilds } from 'bluemarble/stock';

const goods = holdings.with({ kinds: [{ kind: 'sword' }] });
const quests = feature('linearizable', { holdings: goods })
  .commands({
    claim: takes({ gold: t.int(1) }, ({ holdings, player }, { gold }) => void holdings.earn(player, gold)),
    repair({ holdings, player }) {
      const refused = holdings.spend(player, 7);
      return refused && reject(refused);
    },
    brittle: takes({ password: t.text(32) }, (_, { password }) => {
      throw new Error('<b>no</b> door opens to ' + password);
    }),
    ponder() {
      let sum = 0;
      for (let round = 0; round < 5; round++) sum += new Float64Array(1_000_000).map(Math.sqrt).sort().length;
      return sum;
    },
  })
  .queries({
    broken() {
      throw new Error('no list');
    },
  });

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const hunt = feature('regional', { goods, maps: tilemaps({ town }, { start: 'town' }) }).commands({
  loot: ({ goods, player }) => void goods.earn(player, 3),
});

export default world({ quests, hunt }, { stock: [guilds], trade: 'gifts', newPlayers: { gold: 10, items: [] } });`;

export const SECRET = 'open-sesame';

/** The same world with a product, which the pretend store of `dev` sells. */
export const CHARTED_SHOP_FILE: string = CHARTED_FILE.replace('[guilds]', '[guilds, shop]').replace(
  'const goods =',
  `import { purchases } from 'bluemarble/stock';
const closed = async () => reject('closed');
const web = { secrets: ['WEB_KEY'], skuOf: (listing) => listing, begin: closed, ask: closed, changes: closed };
const shop = purchases({ stores: { web }, products: { sword: { gives: { items: ['sword'] }, web: 'sword' } } });
const goods =`,
);
