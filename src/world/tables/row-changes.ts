// Row changes that a feature reports to the archive: each row as it is now, or that it was removed.
//
// Tables report changes of their rows by themselves. This is for everything else that an archive needs. Features keep one
// beside their state and hand it out by `facts`; `group-machine` asks after each entry. It is no part of the state: what is
// loaded was written down when it happened.
import type { Fact } from '../../wire/staff/audit-log.ts';
import type { Undoable, UndoLog } from './undo-log.ts';

const NONE: readonly Fact[] = [];

/**
 * Collects the rows that a feature has changed, for the archive. Keep one beside your state, and return `take()` from
 * the feature's `facts`.
 */
export class RowChanges {
  #noted: Fact[] = [];
  readonly #undoLog: UndoLog | undefined;
  readonly #undoable: Undoable = { undo: (count) => void (this.#noted.length = Math.min(count, this.#noted.length)) };

  /** Pass the undo log of the feature's state, if it has one. An undone call then leaves no changes here. */
  constructor(undoLog?: UndoLog) {
    this.#undoLog = undoLog;
  }

  /** Records a row's new columns, or `null` if it was deleted. Within an entry, the last record for a key wins. */
  note(of: string, key: Fact['key'], row: Fact['row']): void {
    this.#undoLog?.begin(this.#undoable, this.#noted.length, undefined);
    this.#noted.push({ of, key, row });
    this.#undoLog?.end();
  }

  /** Records any number of rows at once. This can't be undone. */
  noteAll(facts: Iterable<Fact>): void {
    for (const fact of facts) this.#noted.push(fact);
  }

  /** Returns and clears the recorded changes. They can't be undone afterwards. */
  take(): readonly Fact[] {
    if (this.#noted.length === 0) return NONE;
    const noted = this.#noted;
    this.#noted = [];
    return noted;
  }
}
