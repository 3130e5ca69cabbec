// Describes how far a node has written its audit logs, for commands that are about to read the files.
//
// A node answers with it at `WRITTEN_PATH`. Supervisors pass it on between machines, so only add fields.

export const WRITTEN_PATH = '/v1/written';

/** One node's copy of one log. */
export interface WrittenLog {
  readonly log: string;
  /** The node's audit files have all its lines up to this position. */
  readonly written: number;
  /** The position of the copy's last entry, committed or not. It's absent if the copy may lack what it acknowledged. */
  readonly last?: number | undefined;
}

/** Says whether one node has answered the request. */
export type NodeWriting =
  | { readonly node: string; readonly state: 'answered'; readonly logs: readonly WrittenLog[] }
  /**
   * - `silent`: it may be running, and didn't answer in time.
   * - `stopped`: it ended in order, so it has written its lines.
   * - `crashed`: it has ended, maybe without writing its lines. With `isDamaged`, it wrote them, and a file has lost some.
   */
  | { readonly node: string; readonly state: 'silent' | 'stopped' | 'crashed'; readonly isDamaged?: true };
