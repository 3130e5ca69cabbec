// A map of a few values that are never deleted and change as a whole: outboxes, and what sagas ask of other logs.
//
// It is for what a table would be wrong for, such as queues. The undo log takes back each `set`, so that the order of the
// keys is that of their first use, whatever was undone.
import type { Undoable, UndoLog } from './undo-log.ts';

export class UndoableMap<Value extends object> implements Iterable<readonly [number, Value]> {
  readonly #undoLog: UndoLog;
  readonly #values = new Map<number, Value>();
  readonly #undoable: Undoable;

  constructor(undoLog: UndoLog) {
    this.#undoLog = undoLog;
    this.#undoable = {
      undo: (key, before) => {
        if (before === undefined) this.#values.delete(key);
        else this.#values.set(key, before as Value);
      },
    };
  }

  get size(): number {
    return this.#values.size;
  }

  get(key: number): Value | undefined {
    return this.#values.get(key);
  }

  set(key: number, value: Value): void {
    this.#undoLog.begin(this.#undoable, key, this.#values.get(key));
    this.#values.set(key, value);
    this.#undoLog.end();
  }

  [Symbol.iterator](): Iterator<readonly [number, Value]> {
    return this.#values[Symbol.iterator]();
  }
}
