// The duties of a feature at each entry besides its calls: due work, `after`, and reports for the audit log.
//
// A rollback scope has one `Duties` for each feature with any. It skips a feature that says `isIdle`, until its work is due
// or its undo log notes a change. So the cost of an entry doesn't grow with the number of idle features.
import { isOwnFeature } from './stock-mark.ts';
import { EVENTS } from './events.ts';
import type { Feature } from './feature.ts';
import { isIdle, promisesIdle } from './idle-promise.ts';
import type { RunningFeature } from './running-features.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { withinBudget } from '../../base/step-budget.ts';
import { isHandWritten } from './hand-written-bytes.ts';
import { LocalLimits } from './step-limits.ts';

/** The `wakeMs` of a feature or scope that the next entry must visit. */
export const AWAKE: number = -Infinity;
/** Of `advance`: most features need no more. */
const ARGUMENTS_BEFORE_CONTEXT = 4;

/** An undo log of a rollback scope, with the features whose states it covers. */
export interface WatchedLog {
  readonly undoLog: UndoLog;
  readonly duties: Duties[];
  /** Its place among the scope's changed logs. It is -1 while nothing has changed since the last commit. */
  changedAt: number;
}

export class Duties {
  readonly part: RunningFeature;
  /** The feature's place in its log. The audit log has moves and facts in this order. */
  readonly place: number;
  readonly isOfStudio: boolean;
  readonly isRolledBack: boolean;
  readonly takesContext: boolean;
  readonly promisesIdle: boolean;
  /** Entries before this time skip the feature, unless its state changes. */
  wakeMs: number = AWAKE;
  /** The log that notes changes of its state. Without one, any work in its scope may have changed the state. */
  watched: WatchedLog | undefined = undefined;
  /** Whether the current entry will ask it for moves and facts. */
  isListed = false;
  /** Only a hand-written feature has them. Copies review at different entries, so no overrun counts for the log. */
  readonly #limits: LocalLimits | undefined;

  constructor(part: RunningFeature, place: number, isRolledBack: boolean) {
    this.part = part;
    this.place = place;
    this.isOfStudio = isStudios(part.feature);
    this.isRolledBack = isRolledBack;
    this.takesContext = part.feature.advance.length > ARGUMENTS_BEFORE_CONTEXT;
    this.promisesIdle = promisesIdle(part.feature);
    this.#limits = isHandWritten(part.feature) ? new LocalLimits() : undefined;
  }

  /** Asks the feature how long it can be skipped. Returns whether the answer has changed. */
  review(): boolean {
    if (!this.promisesIdle) return false;
    const before = this.wakeMs;
    try {
      this.wakeMs = this.#limits === undefined ? wakeMsOf(this.part) : budgetedWakeMs(this.part, this.#limits);
    } catch {
      // The log asks an awake feature again, and reports the exception then.
      this.wakeMs = AWAKE;
    }
    return this.wakeMs !== before;
  }
}

/** Whether a copy may skip the feature at this time. One that has just loaded its state visits it anyway. */
export function mayBeSkipped(part: RunningFeature, nowMs: number): boolean {
  return promisesIdle(part.feature) && wakeMsOf(part) > nowMs;
}

function wakeMsOf({ feature, state }: RunningFeature): number {
  return feature[isIdle]?.(state) === true ? (feature.due?.(state) ?? Infinity) : AWAKE;
}

/** The time stays at 0, so a reduced budget never ends. That costs the feature only its rest. */
function budgetedWakeMs(part: RunningFeature, limits: LocalLimits): number {
  return limits.during(0, () => withinBudget(`${part.feature.name}.due`, wakeMsOf, part));
}

export function hasDuties(feature: Feature): boolean {
  return isAdvanced(feature) || (feature.after ?? feature.due ?? feature.moves ?? feature.facts) !== undefined;
}

/** A stock `advance` without parameters never has work. */
export function isAdvanced(feature: Feature): boolean {
  return isStudios(feature) || feature.advance.length > 0;
}

/** A studio's, or whoever's. */
export function isStudios(feature: Feature): boolean {
  return feature.name !== EVENTS && isOwnFeature(feature);
}
