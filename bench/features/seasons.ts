// The cases of a season's ranking. `../seasons.ts` measures the payment of its ranks.
import { feature, takes, world } from '../../src/index.ts';
import { seasons } from '../../src/presets/stock.ts';
import { mustEqual } from '../proof.ts';
import { type Scene, scene } from './scene.ts';
import { called, crowdIn, fill, openGame, operated, PART } from './simulated.ts';

const season = seasons({ days: 366 });
const play = feature('linearizable', { points: season.points })
  .commands({ win: ({ points, player }) => points.award(player, 1) })
  .commandsBy('operator', {
    fill: takes(PART, ({ points }, { from, count }) => {
      for (let player = from + 1; player <= from + count; player++) points.award(player, 1 + (player % 5_000));
    }),
  });

const ranked = scene('ranked players', 500, async (size, ending) => {
  const game = await openGame(world({ play }, { stock: [season] }), ending);
  const ann = await game.player('ann');
  await crowdIn(game, size - 1, async ({ session }) => session.close());
  await fill(size, (part) => game.call('play.fill', part));
  await game.pass('10 min');
  const check = async () => mustEqual('the ranked players', (await ann.seasons.top({}).orThrow()).players, size);
  return { game, ann, size, check };
}).cases({
  'seasons: a rule awards points': called(({ ann }) => ann.play.win()),
  'seasons: a point reaches the board': called(async ({ game, ann }) => {
    await ann.play.win().orThrow();
    await game.pass('10 s');
    return ann.seasons.around({});
  }, 2),
  'seasons.top: the last page': called(({ ann, size }) => ann.seasons.top({ offset: size - 10 })),
  'seasons.around': called(({ ann }) => ann.seasons.around({})),
  'seasons.status': operated(({ game }) => game.call('seasons.status')),
  'seasons.remove and reinstate': operated(async ({ game }) => {
    await game.call('seasons.remove', { player: 7 }).orThrow();
    return game.call('seasons.reinstate', { player: 7 });
  }),
  'seasons.award': operated(({ game }, turn) => game.call('seasons.award', { player: 7, points: 1, key: `${turn}` })),
});

export const SEASON_SCENES: readonly Scene[] = [ranked];
