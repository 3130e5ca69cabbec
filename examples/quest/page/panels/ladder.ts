// The leaderboard of the season: the best heroes of all realms, and the player's own place.
import { liveStore } from 'bluemarble/stores';
import type { AnswerOf, Game, Me } from '../play/game.ts';
import { element, fill, part } from './elements.ts';
import { announce } from './notices.ts';

type Board = AnswerOf<Me['seasons']['top']>;
const DAY_MS = 86_400_000;

export function showLadder(game: Game): void {
  const { seasons, session } = game.me;
  const [best, around] = [liveStore(seasons.top, {}), liveStore(seasons.around, { max: 1 })];
  const rowOf = ({ rank, player, points }: Board['rows'][number]) => {
    const cells = [element('span', `rank rank-${rank}`, `${rank}`), element('b', 'words', game.nameOf(player))];
    return element('div', player === session.player ? 'row own' : 'row', ...cells, `${points} XP`);
  };
  const draw = () => {
    const { season = 1, endsAt = 0, rows = [] } = best.get().value ?? {};
    const days = Math.ceil((endsAt - session.now) / DAY_MS);
    const end = days > 1 ? `in ${days} days` : 'within a day';
    part('season').textContent = `Season ${season} ends ${end}. The best three of all realms win gold.`;
    fill(part('best'), ...rows.map(rowOf));
    const own = rows.find(({ player }) => player === session.player) ?? around.get().value?.mine;
    fill(part('own-rank'), own ? rowOf(own) : element('p', 'quiet', 'Defeat a monster to get on the board.'));
  };
  for (const live of [best, around, game.names]) live.subscribe(draw);
  seasons.paid.on(({ season, rank, gold }) => announce(`Rank ${rank} in season ${season}`, `You win ${gold} gold.`));
}
