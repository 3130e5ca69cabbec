// Finishes every change of the topology that this node has a part in. It owns the timer and reports stuck changes.
//
// `node.ts` has one. Each source decides its own steps from the topology and its logs, so a new leader can go on.
// 1. A task has at most one step in flight.
// 2. A node without tasks has no timer.
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';

const LOOK_MS = 100;
const IDLE_LOOK_MS = 2_000;
/** A failover or the start of a node takes less, so a longer wait needs an operator. */
export const STUCK_MS = 15_000;
/** A step may pause a log. One source takes so many at once, and its other tasks wait for their turn. */
export const STEPS_AT_ONCE_MAX = 16;

/** One unfinished change, as its source sees it now. */
export interface Task {
  /** Identifies the task on this node, and names its trouble. */
  readonly about: string;
  /** Takes the next step, which must be safe to repeat. It's absent while the task can only wait. */
  readonly step?: (() => Promise<unknown>) | undefined;
  /** Says what the task waits for, and what helps. `status` shows it after `STUCK_MS`. */
  readonly waiting?: string | undefined;
  /** The wait begins again whenever this value changes. */
  readonly progress?: unknown;
  /** The task only checks for work, so it runs less often. */
  readonly isIdle?: boolean;
}

export interface TaskSource {
  tasks(): readonly Task[];
}

export interface ReconcilerOptions {
  readonly clock: Clock;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  /** It's false until the log has the topology. Before that, supervisors finish replacements. */
  isActive(): boolean;
  /** Gets the exception of a step. */
  fail(cause: unknown): void;
}

interface AddedSource {
  readonly source: TaskSource;
  readonly inFlight: Set<string>;
  /** The next look begins with this task, so that none starves. */
  next: number;
}

export class Reconciler {
  readonly #o: ReconcilerOptions;
  readonly #sources: AddedSource[] = [];
  #waits = new Map<string, { readonly sinceMs: number; readonly progress: unknown }>();
  #timer: { readonly atMs: number; cancel(): void } | undefined;
  #isStopped = false;

  constructor(options: ReconcilerOptions) {
    this.#o = options;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  add(source: TaskSource): void {
    this.#sources.push({ source, inFlight: new Set(), next: 0 });
  }

  /** Call this whenever a source may have a new task, such as after an election or a change of the topology. */
  wake(): void {
    if (this.#o.isActive()) this.#lookWithin(LOOK_MS);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #lookWithin(ms: number): void {
    const { clock } = this.#o;
    const atMs = nextTickMs(clock.monotonicMs(), ms);
    if (this.#isStopped || (this.#timer?.atMs ?? Infinity) <= atMs) return;
    this.#timer?.cancel();
    this.#timer = { atMs, cancel: clock.wakeAt(atMs, () => this.#look()) };
  }

  #look(): void {
    this.#timer = undefined;
    const all = this.#sources.flatMap((added) => {
      const tasks = added.source.tasks();
      this.#takeSteps(added, tasks);
      return tasks;
    });
    this.#reportStuck(all);
    if (all.length > 0) this.#lookWithin(all.every(({ isIdle }) => isIdle === true) ? IDLE_LOOK_MS : LOOK_MS);
  }

  #takeSteps(added: AddedSource, tasks: readonly Task[]): void {
    const { inFlight } = added;
    for (let tried = 0; tried < tasks.length && inFlight.size < STEPS_AT_ONCE_MAX; tried++) {
      const task = tasks[added.next++ % tasks.length];
      if (task?.step === undefined || inFlight.has(task.about)) continue;
      inFlight.add(task.about);
      task.step().then(
        () => inFlight.delete(task.about),
        (cause: unknown) => this.#o.fail(cause),
      );
    }
  }

  #reportStuck(tasks: readonly Task[]): void {
    const { clock, troubles } = this.#o;
    const [before, nowMs] = [this.#waits, clock.monotonicMs()];
    this.#waits = new Map();
    for (const { about, waiting, progress } of tasks) {
      if (waiting === undefined) continue;
      const known = before.get(about);
      const wait = known !== undefined && known.progress === progress ? known : { sinceMs: nowMs, progress };
      this.#waits.set(about, wait);
      if (nowMs - wait.sinceMs >= STUCK_MS) troubles.report(about, waiting);
    }
    for (const [about, wait] of before) if (this.#waits.get(about) !== wait) troubles.end(about);
  }
}
