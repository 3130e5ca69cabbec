// A small game whose rules, costs, timers and clients all read settings. It can have realms, zones and shards.
import { dataTable, feature, holdings, reject, settings, t, table, takes, tilemaps, world } from 'bluemarble';

const KINDS = [
  { kind: 'medkit', price: 10, shelf: 'back' },
  { kind: 'rope', price: 4, shelf: 'back' },
  { kind: 'v1.5', price: 7, shelf: 'front' },
];
export const WARES = dataTable(
  KINDS,
  { kind: t.identifier(32).key, price: t.int(1, 99), shelf: t.word('front', 'back').index },
  { overridable: ['price', 'shelf'] },
);
export const tuning = settings({
  lootTimes: t.int(1, 5).default(1),
  fair: t.flag.default(false).seen,
  motto: t.text(40).default('').seen,
  wares: WARES,
});

const goods = holdings.with({ kinds: WARES });
const field = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

export const hunt = feature('regional', {
  tuning,
  goods,
  maps: tilemaps({ town: field, wood: field }, { start: 'town', realms: true }),
  traps: table({ player: t.player.key, springsAt: t.time.optional, loot: t.int }),
  spawns: table({ map: t.text(40).key, at: t.place, count: t.int }).zonedBy('at'),
})
  .opened(({ spawns, tuning }, { name, spawn }) => void spawns.put({ map: name, at: spawn, count: tuning.lootTimes }), {
    perZone: true,
  })
  .commands({
    kill: ({ tuning, now }) => ({ loot: tuning.lootTimes, now }),
    roam: ({ maps, move, player }) => void move(player, maps.get('wood').spawn),
    lay: takes(
      { ms: t.int },
      ({ traps, player, now }, { ms }) => void traps.put({ player, springsAt: now + ms, loot: 0 }),
    ),
    buy: takes(
      { kind: t.word('medkit', 'rope') },
      ({ tuning }, { kind }) => tuning.wares.get(kind)?.price ?? reject('sold-out'),
      { costs: ({ kind }, { tuning }) => ({ gold: tuning.wares.get(kind)?.price ?? 0 }) },
    ),
  })
  .queries({
    loot: ({ tuning }) => tuning.lootTimes,
    trapped: ({ traps, player }) => traps.get(player)?.loot ?? 0,
    front: ({ tuning }) => tuning.wares.by('shelf', 'front').map(({ kind, price }) => `${kind} ${price}`),
  })
  .queries({ spawned: ({ spawns }) => spawns.get('town')?.count ?? 0 }, { perZone: true })
  .at('traps.springsAt', ({ traps, tuning }, { player }) => void traps.update(player, { loot: tuning.lootTimes }));

export const bank = feature('linearizable', {
  tuning,
  goods,
  pot: table({ id: t.int.key, count: t.counter }),
  crops: table({ player: t.player.key, ripeAt: t.time.optional, loot: t.int }).ownedBy('player'),
})
  .commands({
    /** Runs in the player's home. */
    claim: ({ tuning, now }) => ({ loot: tuning.lootTimes, now }),
    /** Runs in the hub. */
    draw: ({ tuning, pot, now }) => ({ loot: tuning.lootTimes, now, draws: pot.add(1, { count: 1 }).count }),
    sow: takes(
      { ms: t.int },
      ({ crops, player, now }, { ms }) => void crops.put({ player, ripeAt: now + ms, loot: 0 }),
    ),
  })
  .queries({
    loot: ({ tuning }) => tuning.lootTimes,
    jackpot: ({ tuning, pot }) => (pot.get(3) === undefined ? tuning.lootTimes : 0),
    harvest: ({ crops, player }) => crops.get(player)?.loot ?? 0,
  })
  .at('crops.ripeAt', ({ crops, pot, tuning }, { player }) => {
    pot.add(2, { count: 1 });
    crops.update(player, { loot: tuning.lootTimes });
  });

export default world({ hunt, bank }, { topology: 'small', stock: [], newPlayers: { gold: 1_000 } });
