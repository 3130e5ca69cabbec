// A town, a meadow and a vault for each run, with a troll on each. Every rule counts what it does.
import { event, feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const HEALTH = 1_000_000;

const room = (trollX: number) => ({
  rows: ['..........#...', '..............', '..........#...'],
  objects: [
    { type: 'spawn', x: 0.5, y: 1.5 },
    { type: 'troll', x: trollX, y: 0.5 },
    { type: 'door', x: 10.5, y: 1.5 },
  ],
});

/** A later edition adds a map whose name sorts first. It moves the meadow's troll, and may rename or remove the meadow. */
export function zonedMapsWorld(isLater = false, meadow: 'kept' | 'renamed' | 'removed' = 'kept') {
  const rooms: Record<string, ReturnType<typeof room>> = { town: room(3.5), meadow: room(3.5), vault: room(3.5) };
  if (isLater) Object.assign(rooms, { meadow: room(4.5), cave: room(3.5) });
  if (meadow === 'renamed') rooms['pasture'] = room(4.5);
  if (meadow !== 'kept') delete rooms['meadow'];
  const change = { kept: {}, renamed: { formerly: { pasture: 'meadow' } }, removed: { removed: ['meadow'] } }[meadow];
  const maps = tilemaps(rooms, { start: 'town', instanced: ['vault'], ...change });

  const queue = feature('linearizable', { matched: event({ players: t.list(t.player, 4) }) }).commands({
    match: takes({ players: t.list(t.player, 4) }, ({ send }, { players }) => send('matched', { players })),
  });

  const field = feature('regional', {
    maps,
    trolls: table({ id: t.int.key, place: t.place.seen, health: t.int.seen, openings: t.int }).zonedBy('place'),
    doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
    scars: table({ id: t.int.key, count: t.counter }).zonedBy('id', { of: 'maps' }),
    heroes: table({ player: t.player.key, strikes: t.counter, joins: t.counter }),
    graves: table({ player: t.player.key, diedAt: t.place.optional }).zonedBy('player'),
    camps: table({ player: t.player.key, wood: t.int, place: t.place }).zonedBy('place'),
  })
    .opened(({ trolls, doors }, map) => {
      for (const { id, place } of map.objects('troll'))
        trolls.put({
          id,
          place,
          health: trolls.get(id)?.health ?? HEALTH,
          openings: (trolls.get(id)?.openings ?? 0) + 1,
        });
      for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    })
    .joined(({ heroes, player }) => void heroes.add(player, { joins: 1 }))
    .commands({
      /** Strikes the troll of the player's map. */
      strike({ maps, trolls, scars, heroes, isNear, player }) {
        const troll = trolls.get(maps.of(player).objects('troll')[0]?.id ?? 0);
        if (!troll) return reject('gone');
        if (!isNear(troll.place, 20)) return reject('too-far');
        heroes.add(player, { strikes: 1 });
        scars.add(troll.id, { count: 1 });
        return void trolls.update(troll.id, { health: troll.health - 1 });
      },
      travel: takes({ to: t.text(16) }, ({ maps, move, player }, { to }) => move(player, maps.get(to).spawn)),
      descend({ maps, move, player }) {
        const run = maps.open('vault');
        return run ? move(player, run.spawn) : reject('no-room');
      },
      die({ maps, graves, camps, player }) {
        graves.put({ player, diedAt: maps.of(player).spawn });
        camps.put({ player, wood: 3, place: maps.of(player).spawn });
      },
      close: takes({ id: t.int }, ({ maps }, { id }) => maps.close({ id })),
    })
    .queries({
      me({ maps, trolls, scars, heroes, player }) {
        const map = maps.of(player);
        const id = map.objects('troll')[0]?.id ?? 0;
        const { health = HEALTH, openings = 0 } = trolls.get(id) ?? {};
        return {
          ...heroes.get(player),
          map: map.id,
          wounds: HEALTH - health,
          scars: scars.get(id)?.count ?? 0,
          openings,
        };
      },
    })
    .on(queue, 'matched', ({ maps, move }, { players }) => {
      const run = maps.open('vault');
      if (run) for (const player of players) move(player, run.spawn);
    });

  return world({ queue, field }, { stock: [] });
}
