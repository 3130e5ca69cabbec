// Has the time of a simulated world go on while a test waits for something in it, as fast as the machine can.
//
// `game.ts` owns one. Between two turns the test does all that it can do by itself, so one seed gives one run as
// long as the test waits for the game alone.
// Invariant: where nobody waits nothing is scheduled, so a game never keeps its process alive.
import { hearFindings } from '../../world/findings/findings.ts';
import type { JudgedWorld } from '../judged-world.ts';
import { takeSteps } from '../machine/take-steps.ts';
import type { TestDice } from './test-dice.ts';
import { onceIdle, withRuleConsole } from './this-process.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { type ReachedLimit, takeReachedLimits } from '../../base/reached-limits.ts';
import { hearOrderAlerts } from '../../world/findings/order-alerts.ts';

const UNITS = { ms: 1, s: 1_000, min: 60_000, h: 3_600_000, d: 86_400_000 } as const;
/** Logs would take a later time for a broken clock. */
const DAYS_MAX = 3_650;
/** Runners notice by timers that a test takes too long: they get a chance after so many steps. */
const STEPS_PER_TURN = 20_000;
/** A push may come a little after the answer of the call that caused it: so long it is waited for. */
const LINGER_US = 3_000_000;
/** Within this time after a fault, other nodes notice it, take over, and get their players back. */
const FAILOVER_US = 5_000_000;

type Ended = (cause: Error) => void;

export class VirtualTime {
  /** Listeners for pushes: a test may wait for what they are told. */
  listeners = 0;
  /** Gets the limits that this world reaches. */
  onLimit: (reached: ReachedLimit) => void = () => {};
  onOrderAlert: Parameters<typeof hearOrderAlerts>[0];
  onFinding: Parameters<typeof hearFindings>[0];
  readonly #judged: Pick<JudgedWorld, 'queue' | 'verdicts'>;
  readonly #whyEnded: () => Error;
  readonly #dice: TestDice | undefined;
  readonly #waiting = new Set<Ended>();
  #lingersUntilUs = 0;
  #failsOverUntilUs = 0;
  #loggedOutAtUs = -Infinity;
  #isTurning = false;
  #isNews = false;
  #holds = 0;

  /** `whyEnded` says what becomes of those who wait once the world has stopped. */
  constructor(judged: Pick<JudgedWorld, 'queue' | 'verdicts'>, whyEnded: () => Error, dice?: TestDice) {
    this.#dice = dice;
    this.#judged = judged;
    this.#whyEnded = whyEnded;
  }

  /** Time goes on until one of the two callbacks was called. */
  until<Value>(begin: (settle: (value: Value) => void, fail: (cause: Error) => void) => void): Promise<Value> {
    return new Promise((resolve, reject) => {
      const ended: Ended = (cause) => {
        if (!this.#waiting.delete(ended)) return;
        this.#isNews = true;
        reject(cause);
      };
      this.#waiting.add(ended);
      this.#lingersUntilUs = this.#judged.queue.nowUs + LINGER_US;
      const settle = (value: Value): void => {
        if (!this.#waiting.delete(ended)) return;
        this.#isNews = true;
        resolve(value);
      };
      try {
        begin(settle, ended);
      } catch (cause) {
        // A wait that never began would keep time running for ever.
        this.#waiting.delete(ended);
        throw cause;
      }
      this.#turn();
    });
  }

  /** Time goes on until it holds; false if that took longer than `limitMs`. */
  untilTrue(holds: () => boolean, limitMs: number, everyMs: number = 1): Promise<boolean> {
    const { queue } = this.#judged;
    const endUs = queue.nowUs + limitMs * 1_000;
    return this.until((settle) => {
      const look = (): void => {
        if (holds()) settle(true);
        else if (queue.nowUs >= endUs) settle(false);
        else queue.at(Math.min(endUs, queue.nowUs + everyMs * 1_000), look);
      };
      look();
    });
  }

  /** The same without a chance for the test's own code in between; it may take some milliseconds of the machine. */
  holdsSoon(holds: () => boolean, limitMs: number): boolean {
    const { queue, verdicts } = this.#judged;
    const endUs = queue.nowUs + limitMs * 1_000;
    return this.#withLimits(() => {
      while (!holds() && !verdicts.isOver) if (!queue.step(endUs)) return holds();
      return !verdicts.isOver;
    });
  }

  /** A node was killed or cut off. */
  noteFault(): void {
    this.#failsOverUntilUs = this.#judged.queue.nowUs + FAILOVER_US;
  }

  /** Returns how long the failover after the last fault may still take. */
  get failoverMs(): number {
    return Math.max(0, Math.ceil((this.#failsOverUntilUs - this.#judged.queue.nowUs) / 1_000));
  }

  noteLogOut(): void {
    this.#loggedOutAtUs = this.#judged.queue.nowUs;
  }

  /** Returns how long the nodes have run since a player last logged out. Jumps of the clocks don't count. */
  get sinceLogOutMs(): number {
    return Math.floor((this.#judged.queue.nowUs - this.#loggedOutAtUs) / 1_000);
  }

  /** Counts a listener until the test calls the result, which also calls `stop`. */
  keepRunning(stop: () => void): () => void {
    let isCounted = true;
    this.listeners += 1;
    return () => {
      if (isCounted) this.listeners -= 1;
      isCounted = false;
      stop();
    };
  }

  /** A listener was told something: the test's code may go on with it. */
  notify(): void {
    this.#isNews = true;
  }

  /** Stops the time for work in real time, until the caller calls the result. */
  hold(): () => void {
    this.#holds += 1;
    return () => {
      this.#holds -= 1;
      this.#turn();
    };
  }

  #turn(): void {
    if (this.#isTurning || this.#holds > 0) return;
    this.#isTurning = true;
    onceIdle(() => void this.#takeTurn());
  }

  async #takeTurn(): Promise<void> {
    this.#isTurning = false;
    this.#isNews = false;
    let steps = 0;
    const isTurnOver = (): boolean => this.#isNews || this.#holds > 0 || steps >= STEPS_PER_TURN;
    await takeSteps(() => {
      steps += 1;
      return !isTurnOver() && this.#withLimits(() => this.#step());
    });
    if (isTurnOver()) this.#turn();
  }

  /** Only this world runs during `steps`, so the process's limits and findings meanwhile are its own. */
  #withLimits(steps: () => boolean): boolean {
    takeReachedLimits();
    const outer = hearFindings(this.onFinding);
    const outerAlerts = hearOrderAlerts(this.onOrderAlert);
    const result = withRuleConsole(() => this.#dice?.during(steps) ?? steps());
    hearOrderAlerts(outerAlerts);
    hearFindings(outer);
    for (const reached of takeReachedLimits()) this.onLimit(reached);
    return result;
  }

  /** False once nobody waits any more. */
  #step(): boolean {
    const { queue, verdicts } = this.#judged;
    if (verdicts.isOver) {
      for (const ended of [...this.#waiting]) ended(this.#whyEnded());
      return false;
    }
    const isAwaited = this.#waiting.size > 0;
    if (!isAwaited && (this.listeners === 0 || queue.nowUs >= this.#lingersUntilUs)) return false;
    return queue.step(isAwaited ? Number.POSITIVE_INFINITY : this.#lingersUntilUs);
  }
}

// Spans of time as a test writes them: '2 h', '30 min', '1.5 d'.

type Unit = keyof typeof UNITS;

/**
 * A length of time for `game.pass`, such as `5 s` or `1.5 h`. The units are `ms`, `s`, `min`, `h` and `d`. The maximum
 * is 3,650 days.
 */
export type Span = `${number} ${Unit}`;

/** Throws `InvalidInputError` for a text that is no span. */
export function msOf(span: string): number {
  const [, count = '', unit = ''] = /^(\d+(?:\.\d+)?) ?([a-z]+)$/.exec(String(span)) ?? [];
  const ms = Object.hasOwn(UNITS, unit) ? Math.round(Number(count) * UNITS[unit as Unit]) : Number.NaN;
  if (ms >= 0 && ms <= DAYS_MAX * UNITS.d) return ms;
  const units = Object.keys(UNITS).join(', ');
  throw new InvalidInputError(
    Number.isNaN(ms)
      ? `"${span}" is no span of time: write a number and one of ${units}, such as '2 h'`
      : `'${span}' is too long: a game can pass ${DAYS_MAX} d at a time`,
  );
}
