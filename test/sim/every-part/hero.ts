// One player of a drawn world, with the shipped client.
import assert from 'node:assert/strict';
import type { Outcome } from '../../../src/base/errors.ts';
import type { Position } from '../../../src/client/player.ts';
import type { AnyCalls, Player } from '../../../src/sim/simulate/index.ts';

export type Face = Pick<Player<unknown, Position>, 'session' | 'account'> & {
  readonly position: Position & { layer(name: string): { get(tile: object): object | undefined } };
};

export interface Hero {
  /** The name of the account. */
  readonly name: string;
  readonly player: number;
  readonly face: Face;
  readonly isLaterCharacter: boolean;
  /** The last result of the hero's live query. */
  watchedLevel?: unknown;
  /** The last result of the live query that has guesses. */
  watchedCheers?: unknown;
  /** The last settings that the hero's region has shown. */
  watchedEdict?: unknown;
  /** The hero begins no travel, because one is under way or the test needs them where they are. */
  isHeld?: boolean;
}

export async function ask({ face }: Hero, call: string, args: unknown = null): Promise<Outcome<unknown>> {
  const [feature = '', name = ''] = call.split('.');
  return (face as unknown as AnyCalls)[feature]?.[name]?.(args) ?? assert.fail(call);
}
