// A game that awards a season's points from a region, the economy and the CRDT store, and helpers that play it.
import assert from 'node:assert/strict';
import { feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { type SeasonOptions, seasons } from 'bluemarble/stock';
import { type Player as PlayerOf, type SimulateOptions, simulate } from 'bluemarble/test';

export const DAY_MS = 86_400_000;
/** A season is paid this long after its last report, also in a world with several shards. */
export const PAID_MS = 10_000;
const room = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const goods = holdings.with({ kinds: [{ kind: 'crown' }, { kind: 'rock' }], currencies: ['gems'], bag: 2 });
const amount = { points: t.int };

/** Ranks 1 to 3 get 1,000, 100 and 10 gold. */
export const byRank: SeasonOptions['pays'] = (rank) => (rank <= 3 ? { gold: 10 ** (4 - rank) } : undefined);

export function seasonWorld(options: Partial<SeasonOptions> = {}, realms = true) {
  const season = seasons({ days: 7, pays: byRank, ...options });
  const shop = feature('linearizable', { goods, points: season.points })
    .commands({
      earn: takes(amount, ({ points, player }, args) => points.award(player, args.points)),
      fail: takes(amount, ({ points, player }, args) => (points.award(player, args.points), reject('no'))),
      fill: ({ goods, player }) => void goods.give(player, 'rock', { count: 2 }),
      empty: ({ goods, player }) =>
        void goods.take(player, { items: goods.of(player)?.items.map(({ id }) => id) ?? [] }),
    })
    .requests({ pay: takes({ isPaid: t.flag }, (_, { isPaid }) => (isPaid ? undefined : reject('unpaid'))) });
  const titles = feature('linearizable', {
    won: table({ player: t.player.key, ranks: t.list(t.int, 100) }).ownedBy('player'),
  })
    .on(
      season,
      'placed',
      ({ won }, { player, rank }) => won.put({ player, ranks: [...(won.get(player)?.ranks ?? []), rank] }),
      {
        owner: 'player',
      },
    )
    .queries({ mine: ({ won, player }) => won.get(player)?.ranks ?? [] });
  const fame = feature('linearizable', { places: table({ id: t.id, rank: t.int }) })
    .on(season, 'placed', ({ places }, { rank }) => void places.insert({ rank }))
    .queries({ ranks: ({ places }) => places.all().map(({ rank }) => rank) });
  const field = feature('regional', {
    maps: tilemaps({ town: room, cave: room }, { start: 'town', realms }),
    points: season.points,
  }).commands({
    earn: takes(amount, ({ points, player }, args) => points.award(player, args.points)),
    praise: takes({ player: t.player }, ({ points }, { player }) => points.award(player, 9)),
    praiseStrangers: takes({ count: t.int }, ({ points }, { count }) => {
      for (let at = 0; at < count; at++) points.award(1_000 + at, 1);
    }),
    descend: ({ maps, move, player }) => move(player, maps.get('cave').spawn),
    buy: takes(
      { isPaid: t.flag },
      ({ points, player, ask }, args) => (points.award(player, 7), ask(shop, 'pay', args)),
    ),
  });
  const notes = feature('convergent', { seen: table({ player: t.player.key }), points: season.points }).commands({
    earn: takes(amount, ({ points, player }, args) => (points.award(player, args.points), points.award(player, 1))),
  });
  return world({ shop, titles, fame, field, notes }, { topology: 'small', stock: [season], newPlayers: { gold: 0 } });
}

export const startSeasons = (options: SimulateOptions = {}, made = seasonWorld()) => simulate(made, options);
export type Game = Awaited<ReturnType<typeof startSeasons>>;
export type Player = PlayerOf<ReturnType<typeof seasonWorld>>;

export const idOf = ({ session }: Player): number => session.player;
export const goldOf = async (player: Player): Promise<number> => (await player.holdings.mine().orThrow()).gold;
export const goldOfAll = (...players: readonly Player[]): Promise<number[]> => Promise.all(players.map(goldOf));

export async function enter(game: Game, name: string, realm = 'eu'): Promise<Player> {
  const player = await game.player(name, realm);
  await player.position.enter();
  return player;
}

/** Returns the ranking that a player sees, as pairs of a player and their points. */
export async function boardOf(player: Player, season?: number): Promise<number[][]> {
  const { rows } = await player.seasons.top({ max: 100, ...(season && { season }) }).orThrow();
  assert.deepEqual(
    rows.map(({ rank }) => rank),
    rows.map((_, at) => at + 1),
  );
  return rows.map((row) => [row.player, row.points]);
}

/** Passes the time until `afterMs` after the running season's end. */
export async function passToEnd(game: Game, player: Player, afterMs: number): Promise<void> {
  const { endsAt } = await player.seasons.top({}).orThrow();
  await game.pass(`${Math.round(endsAt + afterMs - player.session.now)} ms`);
}

export interface SeasonStatus {
  readonly seasons: readonly { season: number; state: string; waitsFor: { name: string; realm: string | null }[] }[];
  readonly owed: readonly { realm: string; prizes: number }[];
}

export async function statusOf(game: Game): Promise<SeasonStatus> {
  return (await game.call('seasons.status').orThrow()) as SeasonStatus;
}
