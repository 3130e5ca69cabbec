// A world with designers' data, a catalogue, characters, a ladder and a request. Tests show it to C# and in the dashboard.
import { dataTable, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import rows from './own-game.csv';

const PRICE = 1_000;
const KINDS = dataTable(rows, { kind: t.slug(32).key, stack: t.int(1), slot: t.word('weapon', 'head').optional });
const props = { bonus: t.int(0, 9), element: t.word('none', 'fire'), engraving: t.text(16).kept };
const goods = holdings.with({ kinds: KINDS, props, currencies: ['gems'], bag: 12 });
const scores = table({ season: t.int.key, player: t.player.key, points: t.int }).index({ board: ['season', 'points'] });

const smith = feature('linearizable', { goods, scores })
  .commands({
    forge: takes({ engraving: t.text(16) }, ({ goods: held, player }, { engraving }) => {
      const item = held.make(player, 'sword', { bonus: 3, element: 'fire', engraving });
      held.equip(player, item);
      held.give(player, 'gems', { count: 40 });
      return { item };
    }),
    sharpen: takes({ item: t.int }, ({ goods: held }, { item }) => void held.setProps(item, { bonus: 4 })),
    score: takes({ season: t.int, points: t.int }, ({ scores: all, player }, score) => all.put({ ...score, player })),
  })
  .requests({
    buy: takes({ kind: t.word('helmet', 'flask') }, ({ goods: held, player }, { kind }) => {
      if (kind === 'helmet' && held.spend(player, PRICE) !== undefined) return reject('too-dear');
      return held.give(player, kind) === undefined ? { kind } : reject('no-room');
    }),
  });

const town = feature('regional', {})
  .commands({ buy: takes({ kind: t.word('helmet', 'flask') }, ({ ask }, { kind }) => ask(smith, 'buy', { kind })) })
  .replied(smith, 'buy', (_context, _outcome, { kind }) => {
    // This mistake keeps the request open, so that support has one to look at.
    if (kind === 'flask') throw new Error('the town has no shelf for flasks');
  });

export default world({ smith, town }, { stock: [], characters: 3, newPlayers: { gold: 100 } });
