// Faults planted in calls by staff: in how they are done once, and in each rule that holds even for an operator.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inStaffCalls: readonly PlantedFault[] = [
  {
    name: 'staff-call-recorded-twice',
    what: 'a repeat under the same key is another call',
    changes: [
      {
        file: 'system/staff.ts',
        from: `if (known !== undefined)\n`,
        to: `if (known !== undefined && known.state === 'asked')\n`,
      },
    ],
  },
  {
    name: 'second-person-not-awaited',
    what: 'a call that needs two people is made as soon as one wants it',
    changes: [
      {
        file: 'system/staff.ts',
        from: `if (!needsSecond) return ask(state, row, args);`,
        to: `if (needsSecond) ask(state, row, args);\n      else return ask(state, row, args);`,
      },
    ],
  },
  {
    name: 'staff-answer-forgotten',
    what: 'a call counts as answered when it is asked',
    changes: [
      {
        file: 'system/staff.ts',
        from: `        pending.delete(ticket);\n`,
        to: `        if (said !== 'refused') pending.delete(ticket);\n`,
      },
    ],
  },
];

export const inStaffLimits: readonly PlantedFault[] = [
  {
    name: 'staff-overdraw',
    what: 'staff take gold that a player does not have',
    changes: [
      {
        file: 'authoring/goods/ledger-holdings.ts',
        from: `if (holder.gold.balance < amount(gold))\n      return this.#absent.refuse('holdings.spend', 'not-enough-gold', player, gold);`,
        to: ``,
      },
    ],
  },
  {
    name: 'staff-without-reason',
    what: 'a call that acts on a player needs no reason',
    changes: [
      {
        file: 'services/outside/refusals.ts',
        from: `why === '' && role !== undefined`,
        to: `why === '' && role === undefined`,
      },
    ],
  },
  {
    name: 'staff-record-rewritten',
    what: 'the record of a call loses its reason',
    changes: [{ file: 'system/staff.ts', from: `    ...rest,\n`, to: `    ...rest,\n    why: '',\n` }],
  },
  {
    name: 'staff-log-in-as-player',
    what: "operators make the calls of the world's own services",
    changes: [
      {
        file: 'services/outside/permissions.ts',
        from: `call.by === 'service' && isStudios(call) &&`,
        to: `call.by === 'service' &&`,
      },
    ],
  },
  {
    name: 'staff-help-own-player',
    what: 'people act on their own players',
    changes: [{ file: 'system/staff.ts', from: `if (actsOnOwn(state, asked)) return reject('own-player');`, to: `` }],
  },
  {
    name: 'staff-raise-own-role',
    what: 'every role may add people',
    changes: [
      {
        file: 'services/outside/staff-roles.ts',
        from: `role: 'operator',\n    does: 'add, renew`,
        to: `role: 'support',\n    does: 'add, renew`,
      },
      { isSafeguard: true, file: 'system/staff.ts', from: 'return name === ADD_CALLER;', to: 'return false;' },
    ],
  },
  {
    name: 'staff-exceed-limit-alone',
    what: 'a person gives more than their limit without a second one',
    changes: [
      {
        file: 'system/staff.ts',
        from: `asked.needsSecond || isTooMuch === 'needs-second'`,
        to: `asked.needsSecond`,
      },
    ],
  },
];
