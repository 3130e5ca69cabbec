// Support gives players swords and titles: its calls go through the log that records them to two others.
//
// A gateway records each call, asks again until it has an answer, and asks once more when all is over, as people do who saw none. In the
// end each call was made once, or refused, and a call that needs two people was made only after the second one.
import { decodeReply, serviceCommand } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import {
  confirmCall,
  outcomeOfCall,
  recordCall,
  staffSteps,
  type WantedCall,
} from '../../../src/wire/staff/staff-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts } from '../../../src/system/accounts.ts';
import { staff } from '../../../src/system/staff.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { giving, NAMELESS, stockOf, swords, titles } from '../../../src/sim/play/shop.ts';
import { dispatchFor, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const HOMES: Readonly<Record<string, number>> = { staff: 1, swords: 2, titles: 3 };
const AGAIN_MS = 1_000;

interface Gift {
  readonly of: 'swords' | 'titles';
  readonly player: number;
  readonly needsSecond?: boolean;
}
const GIFTS: readonly Gift[] = [
  { of: 'swords', player: 1 },
  { of: 'swords', player: 2, needsSecond: true },
  { of: 'titles', player: NAMELESS },
];

export const staffScenario: Scenario = {
  name: 'staff who give',
  invariant: 'STAFF',
  parties: ['staff', 'swords', 'titles', 'gateway'],
  shipped: ['staff'],
  play: (faults) => new Office(faults).play(),
};

class Office {
  readonly #harness: Harness;
  readonly #groups: ReadonlyMap<number, SteppedGroup>;
  /** Of calls that their gateway knows to be decided. */
  readonly #decided = new Set<number>();
  /** Repeated when they were decided. */
  readonly #repeated = new Set<number>();
  #wasEarly = false;

  constructor(faults: readonly InjectedFault[]) {
    const harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    this.#harness = harness;
    const group = (feature: Feature): [number, SteppedGroup] => {
      const number = HOMES[feature.name] ?? 0;
      const here = { number, name: feature.name, otherRegions: [], homeOf: (name: string) => HOMES[name] };
      const leads = (life: VirtualProcess) => dispatchFor(life, { groups: this.#groups, number, feature });
      return [
        number,
        new SteppedGroup(harness, {
          here,
          features: feature === (staff as Feature) ? [accounts as Feature, feature] : [feature],
          ...(feature.asksLogs === undefined ? {} : { leads }),
        }),
      ];
    };
    this.#groups = new Map([group(swords as Feature), group(titles as Feature), group(staff as Feature)]);
    harness.join('gateway', (life) => GIFTS.forEach((_, place) => this.#give(life, place)), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#repeated.size === GIFTS.length,
      state: () => JSON.stringify([...this.#decided]),
      wrong: () => this.#wrong(),
    });
  }

  get #staff(): SteppedGroup {
    return this.#groups.get(HOMES['staff'] ?? 0) as SteppedGroup;
  }

  #give(life: VirtualProcess, place: number): void {
    const { of, player, needsSecond = false } = GIFTS[place] as Gift;
    const args = encodeWith(giving(of).args, { player });
    const wanted: WantedCall = {
      key: `gift ${place}`,
      by: 'mara',
      call: `${of}.give`,
      args,
      shownArgs: '',
      why: 'a ticket',
      log: HOMES[of] ?? 0,
      needsSecond,
      keyNumber: 0,
      role: 'support',
      gold: 0,
      items: 0,
      players: [player],
    };
    this.#staff.askUntil(life, serviceCommand({ name: 'staff.record', shape: recordCall }, wanted), (reply) => {
      const answer = decodeReply(reply);
      if (answer.kind === 'rejected') return false;
      const { staffCall, state } = decodeWith(recordCall.value, answer.value);
      if (state === 'waiting') {
        if ((this.#groups.get(HOMES[of] ?? 0)?.see(0, `${of}.of`, stockOf, { player })?.now ?? 0) > 0)
          this.#wasEarly = true;
        this.#confirm(life, staffCall);
      }
      if (state === 'waiting' || state === 'asked') {
        life.clock.wakeAt(life.clock.monotonicMs() + AGAIN_MS / 10, () => this.#give(life, place));
      } else if (this.#decided.has(place)) this.#repeated.add(place);
      else {
        this.#decided.add(place);
        life.clock.wakeAt(life.clock.monotonicMs() + AGAIN_MS, () => this.#give(life, place));
      }
      return true;
    });
  }

  #confirm(life: VirtualProcess, staffCall: number): void {
    this.#staff.ask(
      life,
      serviceCommand({ name: 'staff.confirm', shape: confirmCall }, { staffCall, by: 'ole', keyNumber: 0 }),
      () => undefined,
    );
  }

  #wrong(): string | undefined {
    if (this.#wasEarly) return 'a call that needs two people was made for one';
    for (const { of, player } of GIFTS) {
      const now = this.#groups.get(HOMES[of] ?? 0)?.see(0, `${of}.of`, stockOf, { player })?.now;
      const wanted = player === NAMELESS ? 0 : 1;
      if (now !== wanted) return `player ${player} has ${now} ${of}, and not ${wanted}`;
    }
    const recorded = GIFTS.map((_, place) =>
      this.#staff.see(0, 'staff.outcome', outcomeOfCall, { staffCall: place + 1 }),
    );
    const states = recorded.map((each) => each?.state ?? 'missing').toSorted();
    if (states.join() !== 'done,done,refused') return `the calls are recorded as ${states.join()}`;
    const open = this.#staff.see(0, 'staff.steps', staffSteps, { after: 0 }) ?? [];
    return open.length === 0 ? undefined : `${open.length} calls are asked when all is over`;
  }
}
