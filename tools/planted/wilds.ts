// Faults planted in what rules see of players, and what players see of things and beasts.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inLooks: readonly PlantedFault[] = [
  {
    name: 'copies-see-for-themselves',
    what: 'each copy of a region asks its own node where a player stands, and not the entry',
    changes: [
      {
        file: 'services/regions/region-copies.ts',
        from: `    const machine = reports.watch(checked.guard(versionedMachine.machine));`,
        to: `    const decided = versionedMachine.machine;
    const live = (entry) => {
      const asked = versionedMachine.space.seeing(entry.command);
      if (asked === undefined || asked.player === 0) return entry;
      const { at: _said, ...rest } = asked;
      const seen = this.#space?.seenAt(number, asked.player);
      return { ...entry, command: encodeCommand(seen === undefined || 'inMs' in seen ? rest : { ...rest, at: seen }) };
    };
    const machine = new Proxy(decided, {
      get(target, name) {
        if (name === 'apply') return (entry) => target.apply(live(entry));
        return typeof target[name] === 'function' ? target[name].bind(target) : target[name];
      },
    });`,
      },
    ],
  },
  {
    name: 'turns-without-look',
    what: 'a beast whose time has come acts in any entry, though nobody has looked around it',
    changes: [
      {
        file: 'authoring/logged-feature.ts',
        from: `    if (context === undefined || (state.due.nextMs ?? Infinity) > nowMs) return;`,
        to: `    if (context === undefined) return;`,
      },
      {
        file: 'authoring/logged-feature.ts',
        from: `    due: ({ due: rows }) => rows.nextMs,`,
        to: `    due: ({ due: rows, turns }) => (turns.nextMs === undefined ? rows.nextMs : Math.min(turns.nextMs, rows.nextMs ?? Infinity)),`,
      },
      {
        file: 'authoring/timers/due-work.ts',
        from: `  return (state, entry) => {
    for (let count = `,
        to: `  return (state, entry) => {
    for (const due of state.turns.all(entry.nowMs, DUE_PER_ENTRY_MAX)) {
      const rule = rules.get(due.at);
      if (rule !== undefined) seeTo(state, { ...entry, look: { near: [], metres: rule.sees } }, { due, rule, work: state.turns });
    }
    for (let count = `,
      },
    ],
  },
  {
    name: 'rules-see-leaps',
    what: 'rules see a player who has leapt where the leap ended, and at once',
    changes: [
      {
        file: 'world/space/follower.ts',
        from: `    return farMm - reachMm <= SPARE_MM ? seen : this.#place;`,
        to: `    return seen;`,
      },
    ],
  },
  {
    name: 'picked-and-still-there',
    what: 'what a player picks up lies there for the next one',
    changes: [
      {
        file: 'demo/wilds.ts',
        from: `        finds.delete(asked);`,
        to: ``,
      },
    ],
  },
  {
    name: 'new-primary-sees-nobody',
    what: 'a region looks around its beasts before its players are back at its new primary',
    changes: [
      {
        file: 'services/space/space.ts',
        from: `nowMs - this.#openedAtMs >= GATHERED_MS`,
        to: `nowMs >= this.#openedAtMs`,
      },
    ],
  },
];

export const inScenes: readonly PlantedFault[] = [
  {
    name: 'next-cell-not-shown',
    what: 'a player who comes into another cell is not shown what is around it',
    changes: [
      {
        file: 'world/space/scenes.ts',
        from: `    else view.fresh.add(player);
    this.#viewOf.set(player, view);`,
        to: `    else (former === undefined ? view.fresh : view.settled).add(player);
    this.#viewOf.set(player, view);`,
      },
    ],
  },
  {
    name: 'gone-not-shown',
    what: 'players are not told that a thing is gone',
    changes: [
      {
        file: 'world/space/scenes.ts',
        from: `      else gone.push(number);`,
        to: ``,
      },
    ],
  },
  {
    name: 'shown-before-majority',
    what: 'players are shown a row as one copy has it, and a promotion may take that back',
    changes: [
      {
        file: 'runtime/replica-set.ts',
        from: `      if (!this.#notices.hold(entry.index, unsent)) this.#shownIn = 0;`,
        to: `      const shown = unsent.filter(({ push }) => push === '$shown');
      const others = unsent.filter(({ push }) => push !== '$shown');
      if (shown.length > 0) this.#options.onNotices(shown);
      if (!this.#notices.hold(entry.index, others)) this.#shownIn = 0;`,
      },
    ],
  },
  {
    name: 'late-cell-taken',
    what: 'a message that comes late brings things back as they were',
    changes: [
      {
        file: 'world/space/scenes.ts',
        from: `each.from === undefined ? each.version >= cell.version : each.from === cell.version`,
        to: `each.from === undefined || each.from === cell.version`,
      },
    ],
  },
];

export const afterPromotions: readonly PlantedFault[] = [
  {
    name: 'deposed-shows-things',
    what: 'a gateway shows its players the outdated things of a deposed primary',
    changes: [
      {
        file: 'services/space/spaces.ts',
        from: `    if (this.#primaries.get(region) !== from) return;`,
        to: `    if (this.#primaries.get(region) !== from && message.kind !== 'things') return;`,
      },
    ],
  },
];
