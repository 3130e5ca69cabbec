// Players form parties and queue for a dungeon. Their region starts a run for each match.
import { feature, mirror, push, t, table, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';

const RUNS_MAX = 100;

const party = parties({ max: 5, queues: { vault: { size: 3 } } });

export const dungeon = feature('regional', {
  party: mirror(party),
  runs: table({ id: t.id, players: t.list(t.player, 5), endsAt: t.time }),
  began: push({ run: t.int }),
  full: push({}),
})
  .on(party, 'matched', ({ runs, tell, now }, { players }) => {
    if (runs.count >= RUNS_MAX) return players.forEach((player) => tell(player, 'full', {}));
    const { id } = runs.insert({ players, endsAt: now + 600_000 });
    for (const player of players) tell(player, 'began', { run: id });
  })
  .at('runs.endsAt', ({ runs }, { id }) => void runs.delete(id))
  .queries({ share: ({ party, player }) => Math.floor(60 / party.of(player).length) });

export const nextAction = party.nextAction;

export default world({ dungeon }, { stock: [party] });
