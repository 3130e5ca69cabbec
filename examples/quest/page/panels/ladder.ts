// The leaderboard of the season: its best heroes, and the player's own place.
import { type AnswerOf, type Game, Live, type Me } from '../play/game.ts';
import { element, fill, part } from './elements.ts';

type Board = AnswerOf<Me['ladder']['best']>;
const DAY_MS = 86_400_000;

export function showLadder(game: Game): void {
  const { ladder, session } = game.me;
  const [best, around] = [new Live<Board>(), new Live<Board>()];
  ladder.best.watch((board) => best.set(board));
  ladder.around.watch((board) => around.set(board));
  const rowOf = ({ rank, player, points }: Board['rows'][number]) => {
    const cells = [element('span', `rank rank-${rank}`, `${rank}`), element('b', 'words', game.nameOf(player))];
    return element('div', player === session.player ? 'row own' : 'row', ...cells, `${points} XP`);
  };
  const draw = () => {
    const days = Math.ceil(((best.value?.endsAt ?? 0) - session.now) / DAY_MS);
    const end = days > 1 ? `in ${days} days` : 'within a day';
    part('season').textContent = `The season ends ${end}. Its best three win gold.`;
    fill(part('best'), ...(best.value?.rows ?? []).map(rowOf));
    const own = around.value?.rows.find(({ player }) => player === session.player);
    fill(part('own-rank'), own ? rowOf(own) : element('p', 'quiet', 'Defeat a monster to get on the board.'));
  };
  for (const live of [best, around, game.names]) live.on(draw);
}
