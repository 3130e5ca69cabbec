// Describes the moves of rows that a log has seen, so that a reader of several logs notices rows under way.

/** Has the numbers of the last events that a log has sent to other logs, and has taken from them. */
export interface RowTraffic {
  readonly sent: Readonly<Record<number, number>>;
  readonly taken: Readonly<Record<number, number>>;
  /** Some rows have arrived, and are in no table yet. */
  readonly isUnpacking: boolean;
}
