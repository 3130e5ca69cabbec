// The glade: heroes strike slimes, slimes bite back, and a stall sells wares. Players see the `.seen` columns.
import { event, feature, mirror, placeAt, playerNames, push, reject, t, table, takes } from 'bluemarble';
import { maps } from './maps.ts';
import { goods, shop, ware } from './shop.ts';

const [HERO_HEALTH, SLIME_HEALTH, BOUNTY] = [10, 6, 10];
const [STALL_METRES, STRIKE_METRES, BITE_METRES, HUNT_METRES, WAKE_METRES] = [3, 2, 1.2, 4, 20];
const [STRIKE_MS, BITE_MS, TURN_MS, RESPAWN_MS] = [400, 1_500, 400, 10_000];
const SLIME_SPEED = 1.5;

const health = { health: t.int.seen, fullHealth: t.int.seen };

export const glade = feature('regional', {
  maps,
  goods,
  names: mirror(playerNames),
  gear: mirror(goods),
  heroes: table({
    player: t.player.key,
    name: t.text(128).optional.seen,
    isArmed: t.flag.seen,
    strikesAt: t.time,
    ...health,
  }),
  slimes: table({ id: t.int.key, place: t.place.seen, turnsAt: t.time.optional, ...health }).zonedBy('place'),
  stalls: table({ id: t.int.key, place: t.place.seen }).zonedBy('place'),
  struck: push({ player: t.player, slime: t.int, damage: t.int }),
  fainted: push({}),
  slew: event({ player: t.player, gold: t.int }),
})
  .opened(({ slimes, stalls }, map) => {
    for (const { id, place } of map.objects('stall')) stalls.put({ id, place });
    for (const { id, place } of map.objects('slime')) {
      slimes.put({ id, place, turnsAt: null, health: SLIME_HEALTH, fullHealth: SLIME_HEALTH });
    }
  })
  // The row outlives a log-out, so leaving heals nobody.
  .joined(({ heroes, names, gear, player }) => {
    const hero = heroes.get(player) ?? { player, strikesAt: 0, health: HERO_HEALTH, fullHealth: HERO_HEALTH };
    heroes.put({ ...hero, name: names.of(player), isArmed: !!gear.equipped(player).weapon });
  })
  .changed('names', ({ heroes, names, player }) => {
    if (heroes.get(player)) heroes.update(player, { name: names.of(player) });
  })
  .changed('gear', ({ heroes, gear, player }) => {
    if (heroes.get(player)) heroes.update(player, { isArmed: !!gear.equipped(player).weapon });
  })
  // A slime takes turns only while a player is near, so an empty glade costs nothing.
  .met('slimes.place', WAKE_METRES, ({ slimes, now }, { id, turnsAt }) => {
    if (turnsAt === null) slimes.update(id, { turnsAt: now });
  })
  .at(
    'slimes.turnsAt',
    ({ slimes, heroes, maps, near, move, tell, now }, { id, place, health }) => {
      const home = maps.object(id)?.place;
      if (!home) return void slimes.delete(id);
      if (health === 0) return void slimes.update(id, { place: home, health: SLIME_HEALTH, turnsAt: now + TURN_MS });

      const around = near(place, WAKE_METRES + 5);
      const prey = around.find((each) => maps.distance(each.place, home) < HUNT_METRES);
      const hero = prey && heroes.get(prey.player);
      if (!hero || maps.distance(place, prey.place) > BITE_METRES) {
        const way = maps.walk(place, prey?.place ?? home, SLIME_SPEED) ?? place;
        return void slimes.update(id, { place: way, turnsAt: around.length > 0 ? now + TURN_MS : null });
      }
      slimes.update(id, { place: placeAt(place, now), turnsAt: now + BITE_MS });
      heroes.update(hero.player, { health: hero.health > 1 ? hero.health - 1 : HERO_HEALTH });
      if (hero.health > 1) return;
      move(hero.player, maps.at(place).spawn);
      tell(hero.player, 'fainted', {});
    },
    { sees: WAKE_METRES + 5 },
  )
  .commands({
    strike: takes({}, ({ heroes, slimes, standsAt, send, tellNear, player, now }) => {
      const hero = heroes.get(player);
      if (!hero || !standsAt) return reject('not-here');
      if (now < hero.strikesAt) return reject('tired');
      const slime = slimes.near(standsAt, STRIKE_METRES).find((each) => each.health > 0);
      if (!slime) return reject('no-slime-near');

      const damage = Math.min(hero.isArmed ? 3 : 2, slime.health);
      heroes.update(player, { strikesAt: now + STRIKE_MS });
      slimes.update(slime.id, { health: slime.health - damage });
      tellNear(player, WAKE_METRES, 'struck', { player, slime: slime.id, damage });
      if (damage < slime.health) return;
      slimes.update(slime.id, { place: placeAt(slime.place, now), turnsAt: now + RESPAWN_MS });
      send('slew', { player, gold: BOUNTY });
    }),
    // The economy takes the potion, and gives it back if the rule refuses.
    drink: takes(
      {},
      ({ heroes, player }) =>
        heroes.get(player) ? void heroes.update(player, { health: HERO_HEALTH }) : reject('not-here'),
      { costs: () => ({ stacks: { potion: 1 } }) },
    ),
    buy: takes({ ware }, ({ stalls, standsAt, ask }, order) =>
      standsAt && stalls.near(standsAt, STALL_METRES).length > 0 ? ask(shop, 'buy', order) : reject('no-stall-near'),
    ),
  });
