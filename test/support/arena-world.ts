// A small action game. Tests of figures, poses and nearby pushes play it.
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const yard = { rows: Array<string>(20).fill('.'.repeat(90)), objects: [{ type: 'spawn', x: 10.5, y: 8.5 }] };

const arena = feature('regional', {
  maps: tilemaps({ yard }, { start: 'yard', speed: 6 }),
  heroes: table({ player: t.player.key, weapon: t.word('axe', 'bow').seen }),
  crates: table({ id: t.id, place: t.place, gold: t.int.seen }),
}).commands({
  arm: takes({ weapon: t.word('axe', 'bow') }, ({ heroes, player }, { weapon }) => void heroes.put({ player, weapon })),
  drop: ({ crates, standsAt }) => (standsAt ? crates.insert({ place: standsAt, gold: 5 }).id : reject('nowhere')),
  take: takes({ id: t.int }, ({ crates }, { id }) => void crates.delete(id)),
  time: ({ now }) => now,
});

export default world({ arena }, { stock: [] });
