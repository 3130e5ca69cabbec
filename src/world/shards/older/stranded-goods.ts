// Sends home the goods that releases before 0.3.0 left in a shard where their owner doesn't live.
//
// In those releases, one event that couldn't be sent stopped all returns, and the shard forgot which were due.
// `log-division.ts` runs this once, in the entry that revises the log.
import { done } from '../../../base/errors.ts';
import { SHARDS } from '../../../wire/economy/journeys.ts';
import { changeRules } from '../../core/feature-versions.ts';
import { type Command, command, type EntryContext } from '../../core/feature.ts';
import { nestedContextOf } from '../../core/nested-context.ts';
import type { RunningFeature } from '../../core/running-features.ts';
import type { LocatedCall } from '../../core/rollback-scope.ts';
import { returnDue } from '../events.ts';
import { Shards } from '../state.ts';
import { returnGoods } from './transfers.ts';

/** One entry returns the goods of this many players. An event to the log itself goes on with the others. */
export const RETURNED_AT_ONCE = 1_000;

const call = command('service', changeRules, (state: Shards, _revision, context) => {
  returnStranded(state, { after: 0 }, context);
  return done({ isChanged: true });
}) as Command;

/** Returns the work of the entry that revises a log, or `undefined` if the log knows no players of other shards. */
export function strandedGoodsIn(parts: readonly RunningFeature[]): LocatedCall<Command> | undefined {
  const part = parts.find(({ feature }) => feature.name === SHARDS);
  return part?.state instanceof Shards && part.state.tables.homes.size > 0 ? { part, call } : undefined;
}

/** Also tells each player's home what is locked here. */
export function returnStranded(state: Shards, { after }: { readonly after: number }, context: EntryContext): void {
  const { homes, reported } = state.tables;
  const due = Array.from(homes)
    .filter(({ player }) => player > after && (state.ledger.hasGoods(player) || reported.has(player)))
    .sort((one, other) => one.player - other.player);
  for (const { player, log: home } of due.slice(0, RETURNED_AT_ONCE)) {
    returnGoods(state, player, { home, isMoving: false }, context);
  }
  const next = due[RETURNED_AT_ONCE];
  if (next !== undefined)
    nestedContextOf(context).emitSurely(returnDue, { after: next.player - 1 }, context.here.number);
}
