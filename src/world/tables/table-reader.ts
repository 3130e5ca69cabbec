// Lets a watched query hear what it reads of any table.
//
// Tables report here, and `watched/read-set.ts` listens. Without a listener, a read costs one comparison.
// Nothing that a log decides or saves depends on it.
import type { Value } from './slots.ts';

export interface ReadTable {
  readonly name: string;
  readonly undoLog: object;
}

/** A stretch of an ordered index. An absent end is open. */
export interface ReadRange {
  readonly from?: Value | undefined;
  /** This end is included. It takes precedence over `below`. */
  readonly to?: Value | undefined;
  readonly below?: Value | undefined;
}

export interface TableReader {
  /** The query has asked for the rows with this value in the key or an index. There may be none. */
  value(table: ReadTable, index: string, value: Value): void;
  /** `least` is the index's first value, which shows the type of all. */
  range(table: ReadTable, index: string, range: ReadRange, least: Value | undefined): void;
  /** The query depends on which rows exist, and on their order of insertion. */
  members(table: ReadTable): void;
  whole(table: ReadTable): void;
  /** The query has read a value that is in no table. */
  other(undoLog: object): void;
}

export const watching: { reader: TableReader | undefined } = { reader: undefined };

/** A time limit may end `read` without `finally`. The next call then replaces the reader, so calls don't nest. */
export function readWith<Result>(reader: TableReader, read: () => Result): Result {
  watching.reader = reader;
  try {
    return read();
  } finally {
    watching.reader = undefined;
  }
}

/** Runs reads on which the watched query doesn't depend. */
export function unwatched<Result>(read: () => Result): Result {
  const { reader } = watching;
  watching.reader = undefined;
  try {
    return read();
  } finally {
    watching.reader = reader;
  }
}
