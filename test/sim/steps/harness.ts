// The harness of scenarios: processes that exchange messages in virtual time, with a fault at any step.
//
// Scenarios play on it. It is what `cluster` is not: no consensus, no disk and no chance, hence a
// run takes a millisecond or two, and all of them can be gone through. A group is its log here, which outlives
// whoever leads it.
// Invariant: without a fault, or up to it, all runs of a conversation are the same.
import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { EventQueue, MachineClock } from '../../../src/sim/machine/queue.ts';
import { Killed, type ProcessWatcher, VirtualProcess } from '../../../src/sim/machine/process.ts';
import type { InjectedFault, Played } from './scenario.ts';

const TRAVEL_US = 1_000;
/** Before a process is back, or another has taken its place. */
const AWAY_US = 150_000;
const LATE_US = 2_000_000;
const LOOK_US = 200_000;
/** The last of all tries is long over by then. */
const MS_MAX = 30_000;

interface Party {
  readonly name: string;
  /** It is no part of the world, and goes on when that gets other code. */
  readonly isOutside: boolean;
  readonly begin: (life: VirtualProcess) => void;
  life: VirtualProcess | undefined;
  hasDied: boolean;
}

/** How a scenario ends. */
export interface Ending {
  readonly isOver: () => boolean;
  /** For people, where it does not end. */
  readonly state: () => string;
  /** `undefined` when all is as it must be. */
  readonly wrong: () => string | undefined;
}

export class Harness {
  readonly queue: EventQueue = new EventQueue();
  /** Messages that have arrived. */
  steps = 0;
  readonly #faults: readonly InjectedFault[];
  readonly #machine: MachineClock;
  readonly #parties: Party[] = [];
  readonly #newCode: () => void;
  /** What a process threw by itself. */
  broken: unknown;

  /** `newCode` is called while nobody lives. */
  constructor(faults: readonly InjectedFault[], newCode: () => void = () => {}) {
    this.#faults = faults;
    this.#newCode = newCode;
    this.#machine = new MachineClock(this.queue, { driftPpm: 0, skewMs: 0 });
  }

  get wallMs(): number {
    return this.#machine.wallMs;
  }

  /** A process that begins when the harness runs, and after each of its deaths. */
  join(name: string, begin: (life: VirtualProcess) => void, isOutside: boolean = false): void {
    const party: Party = { name, begin, isOutside, life: undefined, hasDied: false };
    this.#parties.push(party);
    this.queue.after(0, () => this.#start(party));
  }

  #hasDied(name: string): boolean {
    return this.#parties.some((party) => party.name === name && party.hasDied);
  }

  /** A message travels. To a process by name it comes whoever that is by then, to a life only while it lasts. */
  send(to: string | VirtualProcess, arrives: () => void): void {
    this.queue.after(TRAVEL_US, () => {
      this.steps += 1;
      const faults = this.#faults.filter(({ step }) => step === this.steps);
      const befalls = (kind: InjectedFault['kind']): boolean => faults.some((fault) => fault.kind === kind);
      for (const fault of faults) if (fault.kind === 'dies-before') this.#kill(fault.party);
      if (befalls('new-code')) this.#changeCode();
      const take = (): void => this.#lifeOf(to)?.take('frames', arrives);
      if (!befalls('lost') && !befalls('late')) take();
      if (befalls('doubled')) take();
      if (befalls('late') || befalls('late-again')) this.queue.after(LATE_US, take);
      for (const fault of faults) if (fault.kind === 'dies-after') this.#kill(fault.party);
    });
  }

  /** Goes on until the scenario is over, also after messages that come late, and finds out what is wrong then. */
  play({ isOver, state, wrong }: Ending): Played {
    const hasEnded = this.#until(isOver) && this.#pass(LATE_US + AWAY_US) && this.#until(isOver);
    const found = hasEnded ? wrong() : `it does not end: ${state()}`;
    const { steps, broken } = this;
    return { steps, hasDied: (name) => this.#hasDied(name), wrong: broken === undefined ? found : String(broken) };
  }

  #until(isOver: () => boolean): boolean {
    while (!isOver() && this.broken === undefined && this.queue.nowMs < MS_MAX) this.#pass(LOOK_US);
    return isOver();
  }

  #pass(us: number): true {
    const untilUs = this.queue.nowUs + us;
    while (this.queue.step(untilUs));
    return true;
  }

  #lifeOf(to: string | VirtualProcess): VirtualProcess | undefined {
    return typeof to === 'string' ? this.#parties.find(({ name }) => name === to)?.life : to;
  }

  #start(party: Party): void {
    const watcher: ProcessWatcher = {
      stepping: () => {},
      stepped: () => {},
      ended: (_life, cause) => this.#ended(party, cause),
    };
    const random = new Random(party.name);
    const { queue } = this;
    const life = new VirtualProcess({
      node: nodeId(1),
      queue,
      random,
      machine: this.#machine,
      watcher,
      timerLateUsMax: 0,
    });
    party.life = life;
    for (const fault of this.#faults) {
      if (fault.kind === 'dies-within' && fault.party === party.name && !party.hasDied) life.killAfter(fault.calls);
    }
    life.take('start', () => party.begin(life));
  }

  #ended(party: Party, cause: unknown): void {
    party.life = undefined;
    if (!(cause instanceof Killed)) this.broken ??= cause;
    party.hasDied = true;
    this.queue.after(AWAY_US, () => this.#start(party));
  }

  #kill(name: string): void {
    this.#lifeOf(name)?.killAfter(0);
  }

  #changeCode(): void {
    for (const { life, isOutside } of this.#parties) if (!isOutside) life?.killAfter(0);
    this.#newCode();
  }
}
