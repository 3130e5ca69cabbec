// Decides which work of an entry an exception costs: due work, an event, an edit, a feature's `after`, or the command.
//
// `entry-work` notes here what runs, and calls `leaveOut` when that throws. It then does the entry again without that work.
// Invariant: each call of `leaveOut` takes more out of the step, so every entry comes to an end.
import { invariant } from '../../base/errors.ts';
import type { RowEdit } from '../../wire/personal.ts';
import { EVENTS } from './events.ts';
import type { Faults } from './faults.ts';
import type { Feature } from './feature.ts';
import type { Step } from './rollback-scope.ts';

export interface BlameOptions {
  readonly faults: () => Faults;
  /** `at` names the work that threw. `againMs` says when the log runs it again by itself. */
  readonly report: (at: string, cause: unknown, againMs?: number) => void;
}

export class Blame {
  /** The work that runs now. If none is set, the command runs. */
  advancing: Feature | undefined;
  taking: { readonly event: string; readonly place: number } | undefined;
  editing: RowEdit | undefined;
  finishing: Feature | undefined;
  readonly #o: BlameOptions;
  /** An `after` threw behind the command. The next attempt, without the command, shows which of the two is at fault. */
  #suspicion: { readonly cause: unknown } | undefined;

  constructor(options: BlameOptions) {
    this.#o = options;
  }

  /** An attempt begins. */
  begin(): void {
    this.advancing = undefined;
    this.taking = undefined;
    this.editing = undefined;
    this.finishing = undefined;
  }

  /** Takes the work that threw out of the step, counts it for the log, and reports it. */
  leaveOut(step: Step, cause: unknown): void {
    const { faults, report } = this.#o;
    const { advancing, taking, editing, finishing } = this;
    // The due work of a log's events runs handlers, and each of them fails alone.
    if (advancing !== undefined && (advancing.name !== EVENTS || taking === undefined)) {
      step.idle = new Set([...step.idle, advancing.name]);
      faults().advanceFailed(advancing.name, step.timeMs);
      report(`${advancing.name}.advance`, cause, faults().idleUntilMs(advancing.name));
    } else if (taking !== undefined) {
      step.lost = new Set([...step.lost, taking.place]);
      report(taking.event, cause);
    } else if (editing !== undefined) {
      step.edits = step.edits?.filter((edit) => edit !== editing) ?? [];
      report(`an edit of ${editing.of}`, cause);
    } else if (finishing !== undefined) {
      this.#afterFailed(step, finishing, cause);
    } else {
      invariant(!step.isFaulty, 'what threw is left out');
      this.#commandFailed(step, cause);
    }
  }

  /** An attempt came to its end. If it did so only without the command, the command was at fault. */
  end(step: Step): void {
    const suspicion = this.#suspicion;
    if (suspicion === undefined) return;
    this.#suspicion = undefined;
    this.#commandFailed(step, suspicion.cause);
  }

  #afterFailed(step: Step, { name }: Feature, cause: unknown): void {
    if (step.asked !== undefined && !step.isFaulty) {
      step.isFaulty = true;
      this.#suspicion = { cause };
      return;
    }
    if (this.#suspicion !== undefined) step.isFaulty = false;
    this.#suspicion = undefined;
    step.unfinished = new Set([...(step.unfinished ?? []), name]);
    // Work that is due in `after` stays due. Without a rest, the log would write entries for it without end.
    const faults = this.#o.faults();
    if (faults.idleUntilMs(name) === undefined) faults.advanceFailed(name, step.timeMs);
    this.#o.report(`${name}.after`, cause, faults.idleUntilMs(name));
  }

  #commandFailed(step: Step, cause: unknown): void {
    const { command, timeMs } = step;
    invariant(command !== undefined, 'what threw is left out');
    step.isFaulty = true;
    this.#o.faults().callFailed(command, timeMs);
    this.#o.report(command.call, cause);
  }
}
