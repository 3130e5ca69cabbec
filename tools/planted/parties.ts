// Faults of parties, one for each of their invariants.
import type { PlantedFault } from './fault.ts';

export const inParties: readonly PlantedFault[] = [
  {
    name: 'player-in-two-parties',
    what: "a party's member accepts another invitation",
    changes: [
      {
        file: 'stock/party-members.ts',
        from: `if (state.members.get(state.player)) return reject('in-party');`,
        to: ``,
      },
    ],
  },
  {
    name: 'ticket-matched-twice',
    what: 'a match leaves its tickets in the queue',
    changes: [{ file: 'stock/party-tables.ts', from: `tickets.delete(player);`, to: `` }],
  },
  {
    name: 'ticket-split',
    what: "a match takes a ticket's leader without the other members",
    changes: [
      {
        file: 'stock/party-queue.ts',
        from: `chosen.flatMap(({ leader }) => partyOf(state, leader));`,
        to: `chosen.map(({ leader }) => leader);`,
      },
    ],
  },
];
