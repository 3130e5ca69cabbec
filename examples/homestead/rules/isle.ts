// Players join, fight, step into traps and die. These rules extend `building`, and complete the feature.
import { reject, t, takes } from 'bluemarble';
import { building } from './building.ts';
import { type Context, HEARTS, MINUTE_MS, type Place, reaches, teamsOf, trySwing } from './parts.ts';

type Scene = Pick<Context, 'settlers' | 'boxes' | 'goods' | 'maps' | 'move' | 'now'>;

/** A player without hearts can do nothing until the economy has taken their goods. */
function hurt({ settlers, boxes, goods, maps, move, now }: Scene, player: number, place: Place, damage: number) {
  const hearts = settlers.get(player)?.hearts;
  if (!hearts || settlers.update(player, { hearts: Math.max(0, hearts - damage) }).hearts > 0) return;
  const corpse = boxes.insert({ place, owner: player, team: null, rotsAt: now + 5 * MINUTE_MS });
  goods.move(player, corpse.bag, 'all', { endOffers: 'all' }).reportTo('died', { player });
  move(player, maps.get('isle').spawn);
}

export const isle = building
  // The row outlives a log-out, so leaving heals nobody.
  .joined(({ settlers, names, player }) => {
    settlers.put({ ...settlers.get(player), player, name: names.of(player) ?? '' });
  })
  .changed('names', ({ settlers, names, player }) => {
    if (settlers.get(player)) settlers.update(player, { name: names.of(player) ?? '' });
  })
  .sight(({ clans, player }) => ({ groups: teamsOf(clans, player), shownTo: null }))
  .commands({
    strike: takes(
      { target: t.player },
      (it, { target }) => {
        const place = it.placeOf(target);
        if (!place || !it.standsAt || !reaches(it, place)) return reject('too-far');
        if (teamsOf(it.clans, target)[0] === teamsOf(it.clans, it.player)[0]) return reject('friend');
        if ([place, it.standsAt].some((at) => it.land.get(at)?.kind === 'square')) return reject('peace');
        return trySwing(it) ? hurt(it, target, place, 1) : reject('too-soon');
      },
      { locates: (_, { target }) => [target] },
    ),
    eat: takes(
      {},
      (it) => {
        const hearts = it.settlers.get(it.player)?.hearts;
        // The dead pay for nothing, as in `build`.
        if (!hearts) return;
        if (hearts === HEARTS) return reject('not-hungry');
        return trySwing(it) ? void it.settlers.update(it.player, { hearts: hearts + 1 }) : reject('too-soon');
      },
      { costs: () => ({ stacks: { berry: 2 } }) },
    ),
  })
  .queries({
    me: ({ settlers, clans, player }) => ({
      name: settlers.get(player)?.name ?? '',
      hearts: settlers.get(player)?.hearts ?? HEARTS,
      clan: clans.of(player)?.name ?? null,
      teams: teamsOf(clans, player),
    }),
  })
  .met('traps.place', 0.5, (it, { id, place, team }, player) => {
    if (teamsOf(it.clans, player).includes(team)) return;
    it.traps.delete(id);
    hurt(it, player, place, HEARTS);
  })
  .reported('died', { player: t.player }, ({ settlers, goods }, outcome, { player }) => {
    // A guest can't give goods away, not even to a corpse. So their goods are destroyed.
    if (outcome.kind === 'rejected' && outcome.reason === 'may-not-give') {
      goods.take(player, 'all', { endOffers: 'all' }).reportTo('died', { player });
    } else if (settlers.get(player)) settlers.update(player, { hearts: HEARTS });
  });
