// Plants faults in the visits, loans and lines of an economy with homes.
import type { PlantedFault } from './fault.ts';

export const inHomes: readonly PlantedFault[] = [
  {
    name: 'absent-looks-empty',
    what: 'a rule counts although a player whom it touched is in another shard',
    changes: [
      { file: 'world/homes/slot-watch.ts', from: 'return absent.size > 0 || (', to: 'return absent.size < 0 || (' },
    ],
  },
  {
    name: 'new-dice',
    what: 'each try of a rule draws other random numbers',
    changes: [
      {
        file: 'world/homes/tries.ts',
        from: 'secret, name }',
        to: 'secret, name: `${shard.number} ${shard.step.index}` }',
      },
    ],
  },
  {
    name: 'a-visit-waits',
    what: 'a visit that lacks a player stays in the other home, and waits there',
    changes: [
      {
        file: 'world/homes/inbox.ts',
        from: '    slot &&= takeSlot(shard, slot.player, slot.ticket);',
        to: "    slot = outcome.result !== 'decided' ? null : slot && takeSlot(shard, slot.player, slot.ticket);",
      },
    ],
  },
  {
    name: 'hub-request-forgotten',
    what: 'a home forgets that the hub wants a slot that is on a visit',
    changes: [
      {
        file: 'world/homes/loans.ts',
        from: 'if (away.get(player)?.log !== shard.hub) wanted',
        to: 'if (!away.has(player)) wanted',
      },
    ],
  },
  {
    name: 'needed-slot-returned',
    what: 'the hub returns a slot that a waiting job still needs',
    changes: [
      {
        file: 'world/homes/loans.ts',
        from: "jobs.count('needing', player) > 0",
        to: "jobs.count('needing', player) < 0",
      },
    ],
  },
  {
    name: 'calls-overtake',
    what: "a player's call overtakes their earlier one",
    changes: [
      {
        file: 'world/homes/lines.ts',
        from: 'if (player > 0) return playerLine(player);',
        to: "if (player > 0) return '';",
      },
    ],
  },
  {
    name: 'events-overtake',
    what: "a region's event overtakes an earlier one that waits for a slot",
    changes: [{ file: 'world/homes/lines.ts', from: "? logLine(origin) : ''", to: "? '' : ''" }],
  },
  {
    name: 'calls-overtake-timers',
    what: 'a call overtakes a due timer that waits for a slot',
    changes: [
      {
        file: 'world/homes/lines.ts',
        from: 'if (timers === undefined || work.kind',
        to: 'if (id > 0 || timers === undefined || work.kind',
      },
    ],
  },
];
