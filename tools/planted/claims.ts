// Faults of the claims by which gateways keep a player in one region, and of how rules see players who have quit.
import type { PlantedFault } from './fault.ts';

export const inClaims: readonly PlantedFault[] = [
  {
    name: 'claim-not-repeated',
    what: "a gateway doesn't repeat a lost claim, so the player stands in two regions",
    changes: [{ file: 'services/space/claims.ts', from: `      this.#repeat();`, to: `` }],
  },
  {
    name: 'earlier-connection-wins',
    what: "a late claim of a player's earlier connection closes the later one",
    changes: [{ file: 'services/space/claims.ts', from: `stay.epoch > own ||`, to: `stay.epoch !== own ||` }],
  },
];

export const inRelays: readonly PlantedFault[] = [
  {
    name: 'search-not-repeated',
    what: "a gateway doesn't ask a relay again who else has its player, so the player stands in two regions",
    changes: [
      {
        file: 'services/links/gateway-search.ts',
        from: `this.#o.subscriptions.has(player))) this.#ask(number, question);`,
        to: `this.#o.subscriptions.has(player))) continue;`,
      },
    ],
  },
  {
    name: 'relay-forgets-gateways',
    what: "a relay that has restarted doesn't name the gateways that have yet to subscribe",
    changes: [{ file: 'services/links/relay.ts', from: `unknown: this.#unsubscribedIn(group)`, to: `unknown: []` }],
  },
];

export const inConnections: readonly PlantedFault[] = [
  {
    name: 'claim-ignored',
    what: 'a gateway keeps a connection although it hears of a later one',
    changes: [
      {
        file: 'services/space/claims.ts',
        from: `if (isLater) presences.supersede(player);`,
        to: `if (isLater) continue;`,
      },
    ],
  },
];

export const inQuitters: readonly PlantedFault[] = [
  {
    name: 'quitter-escapes',
    what: 'rules lose sight of a player as soon as the connection closes',
    changes: [{ file: 'world/space/quitters.ts', from: `untilMs: nowMs + QUIT_MS`, to: `untilMs: nowMs` }],
  },
];
