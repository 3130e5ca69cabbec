// Faults of mirrors, one for each of their invariants.
import type { PlantedFault } from './fault.ts';

export const inMirrors: readonly PlantedFault[] = [
  {
    name: 'mirror-of-another-shard',
    what: 'a shard answers for a player who has left it, so the mirror shows a state that the player never had',
    changes: [
      {
        file: 'authoring/goods/mirrored-goods.ts',
        from: `if (home === undefined) return here.number;`,
        to: `if (home === undefined || here.number !== here.hub) return here.number;`,
      },
    ],
  },
  {
    name: 'mirror-goes-back',
    what: "a region takes late rows of a player's former shard",
    changes: [
      {
        file: 'authoring/mirrors/copies-feature.ts',
        from: `if (version <= (state.copyOf(player, sender)?.version ?? 0)) continue;`,
        to: ``,
      },
    ],
  },
  {
    name: 'mirror-left-behind',
    what: 'a subscription stays in the shard that its player has left, so the mirror never catches up',
    changes: [
      {
        file: 'authoring/mirrors/sender-feature.ts',
        from: `if (state.watches.size > 0) markChanged(state, context);`,
        to: `if (state.watches.size > 0 && context.here.number === context.here.hub) markChanged(state, context);`,
      },
    ],
  },
];
