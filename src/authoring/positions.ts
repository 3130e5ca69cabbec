// The part by which a feature declares that it needs players' positions.
//
// The region's primary adds the caller's position to each command of such a feature, and newcomers' commands wait for it.
// Other features don't pay for that.
import { InvalidInputError } from '../base/errors.ts';

/** The type of `positions`. */
export interface Positions {
  readonly kind: 'positions';
}

/**
 * A part that gives a regional feature's commands `isNear` and `standsAt`: `feature('regional', { positions })`. A
 * feature with maps or a `t.place` column has them already.
 */
export const positions: Positions = Object.freeze({ kind: 'positions' });

type Parts = Readonly<Record<string, { readonly kind: string }>>;

export function declaresPositions(parts: Parts): boolean {
  return Object.values(parts).some(({ kind }) => kind === 'positions');
}

/** Throws `InvalidInputError` if a feature lists `positions`, but can't have them. */
export function checkPositions(guarantee: string, parts: Parts): void {
  if (!declaresPositions(parts)) return;
  if (guarantee === 'regional') return;
  throw new InvalidInputError(`a ${guarantee} feature lists positions, but players stand in regions: make it regional`);
}

/** Fails a rule that uses `member` in a feature without positions. */
export function lacksPositions(member: string): never {
  throw new InvalidInputError(
    `${member} needs players' positions: import positions from 'bluemarble', and write feature('regional', { positions })`,
  );
}
