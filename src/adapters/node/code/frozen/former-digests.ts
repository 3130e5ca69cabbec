// Lists the digests by which releases up to 0.4.0 named a studio's files.
//
// `code-digest.ts` calls it. Frozen: stored logs name their code by these digests.
import { firstDigests, type Source } from './first-digests.ts';

/** Those releases kept code with one of these numbers. A file could name a higher API level in its text. */
export const FORMER_LEVELS = [1, 2] as const;
export type FormerLevel = (typeof FORMER_LEVELS)[number];

export interface FormerDigests {
  /** Has one digest for each of `FORMER_LEVELS`. */
  readonly byLevel: readonly string[];
  /** Has the digests of 0.1.0: for these bytes, and for both kinds of line ends. They don't count the files that the code reads. */
  readonly released: readonly string[];
}

/** `reads` is the mark of the files that the code reads. `digestAt` is today's formula, with another number. */
export function formerDigests(
  sources: readonly Source[],
  reads: string,
  digestAt: (level: number) => string,
): FormerDigests {
  const released = firstDigests(sources);
  return {
    released,
    byLevel: FORMER_LEVELS.map((level) => (level === 1 && reads === '' ? (released[0] ?? '') : digestAt(level))),
  };
}
