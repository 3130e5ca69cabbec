// Makes the hub of older shards leave out the IDs of items that its lost entries may have made.
//
// `log-division.ts` runs it in the entry that records an accepted loss.
import { done } from '../../../base/errors.ts';
import { SHARDS } from '../../../wire/economy/journeys.ts';
import { type Command, command } from '../../core/feature.ts';
import type { LocatedCall } from '../../core/rollback-scope.ts';
import type { RunningFeature } from '../../core/running-features.ts';
import { Shards } from '../state.ts';
import { MARGIN, rewindShape } from '../../rewinds/lost-numbers.ts';

const call = command('service', rewindShape, ({ ledger }: Shards) => {
  ledger.skipItems(MARGIN);
  return done(null);
}) as Command;

/** Returns the work of a hub without homes, whose lost items may live on in other shards. */
export function lostItemsIn(parts: readonly RunningFeature[]): LocatedCall<Command> | undefined {
  const part = parts.find(({ feature }) => feature.name === SHARDS);
  return part?.state instanceof Shards && part.state.tables.homes.size > 0 ? { part, call } : undefined;
}
