// The part by which a feature declares that it needs players' positions.
//
// The region's primary adds the caller's position to each command of such a feature, and newcomers' commands wait for it.
// Other features don't pay for that.
import { InvalidInputError } from '../../base/errors.ts';
import type { SomeParts } from './some-part.ts';

/** The type of `positions`. */
export interface Positions {
  readonly kind: 'positions';
}

/**
 * A part that gives a regional feature's commands `isNear` and `standsAt`: `feature('regional', { positions })`. A
 * feature with maps or a `t.place` column has them already.
 */
export const positions: Positions = Object.freeze({ kind: 'positions' });

export function declaresPositions(parts: SomeParts): boolean {
  return Object.values(parts).some(({ kind }) => kind === 'positions');
}

/** Fails a rule that uses `member` in a feature without positions. */
export function lacksPositions(member: string): never {
  throw new InvalidInputError(
    `${member} needs players' positions: import positions from 'bluemarble', and write feature('regional', { positions })`,
  );
}
