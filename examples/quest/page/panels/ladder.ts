// The leaderboard of the season: the realm's best heroes, and the player's own place.
import { liveStore } from 'bluemarble/stores';
import type { AnswerOf, Game, Me } from '../play/game.ts';
import { element, fill, part } from './elements.ts';

type Board = AnswerOf<Me['ladder']['best']>;
const DAY_MS = 86_400_000;

export function showLadder(game: Game): void {
  const { ladder, session } = game.me;
  const [best, around] = [liveStore(ladder.best), liveStore(ladder.around)];
  const rowOf = ({ rank, player, points }: Board['rows'][number]) => {
    const cells = [element('span', `rank rank-${rank}`, `${rank}`), element('b', 'words', game.nameOf(player))];
    return element('div', player === session.player ? 'row own' : 'row', ...cells, `${points} XP`);
  };
  const draw = () => {
    const days = Math.ceil(((best.get().value?.endsAt ?? 0) - session.now) / DAY_MS);
    const end = days > 1 ? `in ${days} days` : 'within a day';
    part('season').textContent = `The season ends ${end}. The best three of all realms win gold.`;
    fill(part('best'), ...(best.get().value?.rows ?? []).map(rowOf));
    const own = around.get().value?.rows.find(({ player }) => player === session.player);
    fill(part('own-rank'), own ? rowOf(own) : element('p', 'quiet', 'Defeat a monster to get on the board.'));
  };
  for (const live of [best, around, game.names]) live.subscribe(draw);
}
