// The leaderboard of all realms. Each season lasts a week, and pays gold to its best three heroes.
import { seasons } from 'bluemarble/stock';

const PRIZES = [500, 200, 100];

export const season = seasons({
  days: 7,
  pays: (rank) => (rank <= PRIZES.length ? { gold: PRIZES[rank - 1] } : undefined),
});
