// A game with realms, a catalogue, characters, chat and tools for its staff. The console's tests support its players.
import { call, feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { chat, reports } from 'bluemarble/stock';

const field = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const kinds = [{ kind: 'sword', slot: 'weapon' }, { kind: 'helmet' }, { kind: 'flask', stack: 10 }] as const;
const props = { bonus: t.int(0, 9), engraving: t.text(16).kept };
const goods = holdings.with({ kinds, props, currencies: ['gems'], bag: 12 });
const scores = table({ player: t.player.key, season: t.int.default(1), points: t.int.index, motto: t.text(60) }).index({
  board: ['season', 'points'],
});

const smith = feature('linearizable', { goods, scores })
  .commands({
    forge: takes({ engraving: t.text(16) }, ({ goods: held, player }, { engraving }) => {
      held.give(player, 'gems', { count: 40 });
      return { item: held.make(player, 'sword', { bonus: 3, engraving }) };
    }),
    sharpen: takes({ item: t.int }, ({ goods: held, player }, { item }) => held.setProps(item, { bonus: 4 }, player)),
    melt: takes({ item: t.int }, ({ goods: held, player }, { item }) => held.useUp(player, [item])),
    score: takes({ points: t.int, motto: t.text(60) }, ({ scores: all, player }, score) =>
      all.put({ ...score, player }),
    ),
  })
  .requests({ buy: takes({ kind: t.word('flask') }, (_, { kind }) => ({ kind })) })
  .commandsBy('operator', {
    compensate: call(
      {
        role: 'support',
        takes: { player: t.player, gold: t.int(1, 5_000), boostForMs: t.int.default(0) },
        refuses: ['no-score'],
      },
      ({ goods: held, scores: all }, { player, gold }) => {
        const score = all.get(player);
        if (score === undefined) return reject('no-score');
        held.earn(player, gold);
        all.update(player, { points: score.points + 1 });
      },
    ),
    resetScores: call({ role: 'lead' }, ({ scores: all }) => {
      for (const { player } of all.range('points', { max: 100 })) all.delete(player);
    }),
  })
  .queriesBy('operator', { best: ({ scores: all }) => all.range('points', { descending: true, max: 10 }) });

const heroes = feature('linearizable', { heroes: table({ player: t.player.key, level: t.int(1, 60) }) }).commands({
  train: ({ heroes: all, player }) => all.put({ player, level: (all.get(player)?.level ?? 0) + 1 }).level,
});

const town = feature('regional', { maps: tilemaps({ town: field }, { start: 'town', realms: true }) })
  .commands({ buy: ({ ask }) => ask(smith, 'buy', { kind: 'flask' }) })
  .replied(smith, 'buy', () => {
    // This mistake keeps the request open, so that staff have one to look at.
    throw new Error('the town has no shelf for flasks');
  });

export default world(
  { smith, heroes, town },
  { topology: 'small', stock: [chat, reports], characters: 3, newPlayers: { gold: 100 }, trade: 'gifts' },
);
