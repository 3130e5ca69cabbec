// Faults of an economy in several logs: what is forgotten, or done again, between two of them.
import type { PlantedFault } from './fault.ts';

export const inShards: readonly PlantedFault[] = [
  {
    name: 'hold-forgotten',
    what: 'gold that a refused command took to another shard does not come home',
    changes: [
      {
        file: 'world/shards/older/transfers.ts',
        from: `    const purse: Purse = { gold: isFirst ? free.gold : 0,`,
        to: `    const purse: Purse = { gold: isFirst ? free.gold * 0 : 0,`,
      },
    ],
  },
  {
    name: 'decided-again-elsewhere',
    what: 'a log forgets that it has sent a command to another shard, and sends the repeat too',
    changes: [
      {
        file: 'world/shards/older/remote-commands.ts',
        from: `  if (fate.kind === 'no-room') within.undo();`,
        to: `  within.undo();`,
      },
    ],
  },
  {
    name: 'late-answer-lost',
    what: 'the answer of another shard is told to whoever waits, and to nobody who asks again',
    changes: [
      {
        file: 'protocols/session-table.ts',
        from: `    if (reply !== undefined) this.remember(session, number, reply);`,
        to: `    if (reply !== undefined) this.remember(session, number, Buffer.from(former.reply, 'latin1'));`,
      },
    ],
  },
  {
    name: 'fetched-gold-doubled',
    what: 'gold that a step of a saga takes from another shard stays there, too',
    changes: [
      {
        file: 'world/shards/older/transfers.ts',
        from: `\n  state.ledger.release(holder, purse);`,
        to: `\n  state.ledger.release(holder, { gold: purse.gold * 0, items: purse.items });`,
      },
    ],
  },
  {
    name: 'event-waits-for-a-number',
    what: 'what a shard tells another leaves when the log is as long as the number by which features know the entry',
    changes: [
      {
        file: 'world/core/entry-contexts.ts',
        from: `{ keep, isAnswer, order, nowMs }`,
        to: `{ keep, isAnswer, order: numberOf(this.#o.here.shard ?? 0, order, 0), nowMs }`,
      },
    ],
  },
];

export const betweenShards: readonly PlantedFault[] = [
  {
    name: 'gap-between-batches',
    what: 'a shard takes what follows a batch that was lost on its way',
    changes: [
      {
        file: 'world/core/events.ts',
        from: `if (cursorOf(state, origin) < after)`,
        to: `if (cursorOf(state, origin) < 0)`,
      },
    ],
  },
  {
    name: 'trimmed-before-taken',
    what: 'a shard forgets what it has sent, though less was taken',
    changes: [
      {
        file: 'services/events/event-outbox.ts',
        from: `if (published.kind === 'unknown' || published.upTo < first) return answered(undefined);`,
        to: `if (published.kind === 'unknown') return answered(undefined);`,
      },
      {
        file: 'services/events/event-outbox.ts',
        from: `answered({ to, upTo: published.upTo });`,
        to: `answered({ to, upTo: last });`,
      },
    ],
  },
];
