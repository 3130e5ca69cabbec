// Lets a player's debts take the goods that a rule has just brought them, before any other rule runs.
//
// `entry-work.ts` calls it after each command, event handler, timer and hook, within that work's job. So the player's
// slot is still here, and both count together or not at all. A scope has one only if a feature of it keeps debts.
// The ledger can't collect in the middle of a rule, which may go on to pass a fee or to change the item that it made.
import type { Move } from '../../wire/staff/audit-log.ts';
import type { CommandContext, Feature } from './feature.ts';
import type { RunningFeature } from './running-features.ts';

/** A feature that keeps debts has this method. `gains` are the moves that have ended in somebody's free goods. */
export interface KeepsDebts<State = unknown> {
  '~collect'?(state: State, gains: readonly Move[], context: () => CommandContext): void;
}

export function keepsDebts(feature: Feature): boolean {
  return '~collect' in feature;
}

export class DebtCollector {
  readonly #ledger: RunningFeature;
  readonly #creditor: RunningFeature;

  static of(parts: readonly RunningFeature[]): DebtCollector | undefined {
    const creditor = parts.find(({ feature }) => keepsDebts(feature));
    const ledger = creditor && parts.find(({ feature }) => feature.movesSoFar !== undefined);
    return creditor && ledger && new DebtCollector(ledger, creditor);
  }

  private constructor(ledger: RunningFeature, creditor: RunningFeature) {
    this.#ledger = ledger;
    this.#creditor = creditor;
  }

  /** Counts the entry's moves so far. */
  get moved(): number {
    return this.#ledger.feature.moved?.(this.#ledger.state) ?? 0;
  }

  /** Collects from the players who have gained goods since the count `since`. */
  collect(since: number, context: () => CommandContext): void {
    if (this.moved <= since) return;
    const moves = this.#ledger.feature.movesSoFar?.(this.#ledger.state) ?? [];
    const gains = moves.slice(since).filter(({ to, isLocked }) => to > 0 && !isLocked);
    if (gains.length > 0) (this.#creditor.feature as KeepsDebts)['~collect']?.(this.#creditor.state, gains, context);
  }
}
