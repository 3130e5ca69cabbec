// Faults planted in what goes through several logs: sagas, and locks with what they guard.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inSagas: readonly PlantedFault[] = [
  {
    name: 'decision-not-logged',
    what: 'a decision about a saga counts, though nobody knows whether it is in the log',
    changes: [
      {
        file: 'services/core/dispatcher.ts',
        from: `const isRecorded = said.kind === 'answered' && decodeReply(said.reply).kind === 'done';`,
        to: `const isRecorded = said.kind !== 'moved';`,
      },
    ],
  },
  {
    name: 'compensation-skipped',
    what: 'what may have happened outside is not taken back',
    changes: [
      {
        file: 'world/sagas/running-saga.ts',
        from: `state === 'done' || state === 'failed'`,
        to: `state === 'done'`,
      },
    ],
  },
  {
    name: 'step-repeated-without-key',
    what: 'another log does a step as often as it is asked',
    changes: [
      {
        file: 'services/sagas/saga-outbox.ts',
        from: `encodeCommand({ session, sessionExpiresAtMs,`,
        to: `encodeCommand({ session: session * 0, sessionExpiresAtMs,`,
      },
    ],
  },
  {
    name: 'payment-repeated-without-key',
    what: 'the outside is given another key each time that it is asked again',
    changes: [
      {
        file: 'world/sagas/saga-states.ts',
        from: "${isUndo ? '/undo' : ''}`",
        to: "${isUndo ? '/undo' : `/${ticket}`}`",
      },
    ],
  },
];

export const inLocks: readonly PlantedFault[] = [
  {
    name: 'lock-without-fencing',
    what: 'what a lock guards takes whoever comes, also with a token of before',
    changes: [
      {
        file: 'sim/play/boss.ts',
        from: `      if (token < state.token) return rejected('stale-token');
`,
        to: `      if (token < 0) return rejected('stale-token');
`,
      },
    ],
  },
  {
    name: 'token-forgotten',
    what: 'tokens begin anew with whoever leads next',
    changes: [
      {
        file: 'stock/locks.ts',
        from: `isSingle: true }`,
        to: `isSingle: true, columns: { token: { ...t.int['~column'].schema, encode: (writer) => void writer.varint(0) } } }`,
      },
    ],
  },
  {
    name: 'lock-never-ends',
    what: 'who waits for a lock is not told when its time is over, and does not get it',
    changes: [
      {
        file: 'stock/locks.ts',
        from: `    passOn(state, ended);`,
        to: `    state.asked.delete(ended.lock);`,
      },
    ],
  },
];
