// Has the time of a simulated world go on while a test waits for something in it, as fast as the machine can.
//
// `game.ts` owns one. Between two turns the test does all that it can do by itself, so one seed gives one run as
// long as the test waits for the game alone.
// Invariant: where nobody waits nothing is scheduled, so a game never keeps its process alive.
import type { JudgedWorld } from '../judged-world.ts';
import { onceIdle } from './this-process.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import type { Cluster } from '../cluster/cluster.ts';

/** The last of any span passes without a jump: what was due has then reached everybody. */
const WHOLE_MS = 1_000;
/** A leader does due work with its next heartbeat. One that can't, such as a group without a majority, is not waited for. */
const DO_MS_MAX = 1_000;
const LOOK_MS = 5;
/** Some seconds of a processor. */
const STOPS_MAX = 10_000;
/** Behind all times: what a log does once a second, since its features don't say when, is asked for with it. */
const FAR_MS = 8_000_000_000_000;
const UNITS = { ms: 1, s: 1_000, min: 60_000, h: 3_600_000, d: 86_400_000 } as const;
/** Logs would take a later time for a broken clock. */
const DAYS_MAX = 3_650;
/** Runners notice by timers that a test takes too long: they get a chance after so many steps. */
const STEPS_PER_TURN = 20_000;
/** A push may come a little after the answer of the call that caused it: so long it is waited for. */
const LINGER_US = 3_000_000;

type Ended = (cause: Error) => void;

export class VirtualTime {
  /** Listeners for pushes: a test may wait for what they are told. */
  listeners = 0;
  readonly #judged: Pick<JudgedWorld, 'queue' | 'verdicts'>;
  readonly #whyEnded: () => Error;
  readonly #waiting = new Set<Ended>();
  #lingersUntilUs = 0;
  #isTurning = false;
  #isNews = false;

  /** `whyEnded` says what becomes of those who wait once the world has stopped. */
  constructor(judged: Pick<JudgedWorld, 'queue' | 'verdicts'>, whyEnded: () => Error) {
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
      begin((value) => {
        if (!this.#waiting.delete(ended)) return;
        this.#isNews = true;
        resolve(value);
      }, ended);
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
    while (!holds() && !verdicts.isOver) if (!queue.step(endUs)) return holds();
    return !verdicts.isOver;
  }

  /** A listener was told something: the test's code may go on with it. */
  notify(): void {
    this.#isNews = true;
  }

  #turn(): void {
    if (this.#isTurning) return;
    this.#isTurning = true;
    onceIdle(() => {
      this.#isTurning = false;
      this.#isNews = false;
      if (this.#goOn()) this.#turn();
    });
  }

  /** False once nobody waits any more. */
  #goOn(): boolean {
    const { queue, verdicts } = this.#judged;
    for (let steps = 0; steps < STEPS_PER_TURN && !this.#isNews; steps++) {
      if (verdicts.isOver) {
        for (const ended of [...this.#waiting]) ended(this.#whyEnded());
        return false;
      }
      const isAwaited = this.#waiting.size > 0;
      if (!isAwaited && (this.listeners === 0 || queue.nowUs >= this.#lingersUntilUs)) return false;
      queue.step(isAwaited ? Number.POSITIVE_INFINITY : this.#lingersUntilUs);
    }
    return true;
  }
}

// Spans of time as a test writes them: '2 h', '30 min', '1.5 d'.

type Unit = keyof typeof UNITS;

/** A time in words, such as `5 s`. */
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

// Lets hours or months pass in a simulated world: clocks jump from one piece of due work to the next. All that is due
// happens at its own time and in its order, as it would in a world that runs for so long; only the quiet in between is
// left out.

/** Throws `InvalidInputError` where work is due so often that the span would take too long. */
export async function passTime(cluster: Cluster, time: VirtualTime, ms: number): Promise<void> {
  const clocks = [...cluster.globals.keys(), ...cluster.regions.keys()].map((node) => cluster.machine(node));
  const nowMs = (): number => clocks[0]?.wallMs ?? 0;
  const endMs = nowMs() + ms;
  for (let stops = 0; endMs - nowMs() > WHOLE_MS; stops++) {
    if (stops === STOPS_MAX) {
      const leftS = Math.round((endMs - nowMs()) / 1_000);
      throw new InvalidInputError(
        `work was due ${STOPS_MAX} times, and ${leftS} s are left of what was to pass: pass less at once`,
      );
    }
    const dueMs = nextDueMs(cluster, nowMs()) ?? Number.POSITIVE_INFINITY;
    const jumpMs = Math.min(dueMs, endMs - WHOLE_MS) - nowMs();
    for (const clock of clocks) clock.jumpWall(jumpMs);
    const isDone = (): boolean => !isWorkDue(cluster, nowMs());
    await time.untilTrue(isDone, Math.min(DO_MS_MAX, endMs - nowMs()), LOOK_MS);
  }
  await time.untilTrue(() => nowMs() >= endMs, WHOLE_MS);
}

/** When the next work of any log is due, after this moment. */
function nextDueMs(cluster: Cluster, nowMs: number): number | undefined {
  const later = duesOf(cluster).filter((dueMs) => dueMs > nowMs);
  return later.length === 0 ? undefined : Math.min(...later);
}

function isWorkDue(cluster: Cluster, nowMs: number): boolean {
  return duesOf(cluster).some((dueMs) => dueMs <= nowMs);
}

/** Of each log that somebody leads. */
function duesOf(cluster: Cluster): readonly number[] {
  const { topology } = cluster.world;
  const machines: readonly (StateMachine | undefined)[] = [
    ...topology.groups.map(({ number }) => cluster.globals.get(cluster.leaderOf(number) ?? 0)?.machines.get(number)),
    ...topology.regions.map(({ number }) => cluster.regions.get(cluster.primaryOf(number) ?? 0)?.machines.get(number)),
  ];
  return machines.flatMap((machine) => machine?.dueMs?.(FAR_MS) ?? []).filter((dueMs) => dueMs < FAR_MS);
}
