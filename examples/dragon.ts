// A world boss chases the player who has hurt it most, and pays each attacker once. `docs/build/places.md` explains it.
import { event, feature, holdings, placeAt, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const objects = [
  { type: 'spawn', x: 1.5, y: 1.5 },
  { type: 'dragon', x: 9.5, y: 1.5 },
];
const maps = tilemaps({ lair: { rows: Array(8).fill('............'), objects } }, { start: 'lair' });

export const raid = feature('regional', {
  maps,
  dragons: table({ id: t.int.key, place: t.place.seen, health: t.int.seen, turnsAt: t.time.optional }).zonedBy('place'),
  threats: table({ dragon: t.int.key.index, player: t.player.key, damage: t.counter }).zonedBy('dragon', {
    of: 'dragons',
  }),
  heroes: table({ player: t.player.key, burns: t.counter }),
  won: event({ player: t.player }),
})
  .opened(({ dragons }, map) => {
    for (const { id, place } of map.objects('dragon')) dragons.put({ id, place, health: 100 });
  })
  .met('dragons.place', 20, ({ dragons, now }, { id, turnsAt }) => dragons.update(id, { turnsAt: turnsAt ?? now }), {
    max: 256,
  })
  .at(
    'dragons.turnsAt',
    ({ dragons, threats, heroes, maps, near, now }, { id, place, health }) => {
      const threatOf = ({ player }: { player: number }) => threats.get({ dragon: id, player })?.damage ?? 0;
      const [prey] = near(place, 30).toSorted((a, b) => threatOf(b) - threatOf(a));
      if (prey && maps.distance(place, prey.place) < 2) heroes.add(prey.player, { burns: 1 });
      dragons.update(id, {
        place: maps.walk(place, prey?.place, 4) ?? placeAt(place, now),
        health: health || 100, // a dead dragon returns
        turnsAt: prey ? now + 500 : null,
      });
    },
    { sees: 30, max: 256 },
  )
  .commands({
    strike: takes({ dragon: t.int }, ({ dragons, threats, isNear, send, player, now }, { dragon: id }) => {
      const dragon = dragons.get(id);
      if (!dragon?.health) return reject('gone');
      if (!isNear(dragon.place, 10)) return reject('too-far');
      threats.add({ dragon: id, player }, { damage: 1 });
      if (dragon.health > 1) return void dragons.update(id, { health: dragon.health - 1 });
      dragons.update(id, { health: 0, turnsAt: now + 3_600_000 });
      for (const threat of threats.by('dragon', id)) {
        send('won', { player: threat.player });
        threats.delete(threat);
      }
    }),
  });

export const prizes = feature('linearizable', { holdings }).on(
  raid,
  'won',
  ({ holdings }, { player }) => {
    const refused = holdings.earn(player, 50);
    return refused && reject(refused);
  },
  { owner: 'player' },
);

export default world({ raid, prizes });
