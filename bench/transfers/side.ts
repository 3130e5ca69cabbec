// Describes one contender of the benchmark of transfers: a bank with five copies, each of which has its own files.
import type { Ending } from '../../test/support/players.ts';

export const ACCOUNTS = 100_000;
export const OPENING_BALANCE = 1_000_000;

/** Moves one coin. It resolves with true once three copies have it on disk, and with false if nothing was done. */
export type Transfer = (from: number, to: number) => Promise<boolean>;

export interface Bank {
  /** Opens the connection with this number. */
  connect(number: number): Promise<Transfer>;
  /** Reads the balance of each account, in the order of their numbers. */
  balances(): Promise<readonly number[]>;
  /** Lists the processes whose time and memory count. It is empty if they aren't known. */
  readonly pids: readonly number[];
}

export interface Side {
  readonly name: string;
  /** A side that has a limit takes one call at a time on each connection. */
  readonly linksMax?: number;
  /** Starts a bank whose accounts have their opening balance. */
  start(ending: Ending): Promise<Bank>;
}
