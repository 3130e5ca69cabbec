// The division of a log that runs the older protocol of shards: goods travel to the command that needs them.
//
// `log-division.ts` chooses it for a log with the feature `shards`. Homes extend it, because a log may switch to them.
import { SHARDS } from '../../../wire/economy/journeys.ts';
import type { Command } from '../../core/feature.ts';
import type { NestedCommand } from '../../core/nested-context.ts';
import type { LocatedCall } from '../../core/rollback-scope.ts';
import { Undivided } from '../../division/undivided.ts';
import { type Shards, homeElsewhere } from '../state.ts';
import { waitsForGoods } from './transfers.ts';
import type { RunningFeature } from '../../core/running-features.ts';

export class ShardDivision extends Undivided {
  /** A service or an operator may spend the goods of a player who lives in another shard. The log fetches them first. */
  override waitsForGoods({ part, call }: LocatedCall<Command>, command: NestedCommand, args: unknown): boolean {
    const { here } = this.means;
    if (call.travels === undefined || here.hub === undefined) return false;
    const shards = shardsIn(this.means.parts());
    if (shards === undefined) return false;
    const { index: order, timeMs: nowMs } = this.means.step();
    return waitsForGoods(shards, call.travels(args, part.state), command, { order, nowMs });
  }

  override carriesCommand(work: string): boolean {
    return work.startsWith(`${SHARDS}.`);
  }

  override logOf(player: number, parts: readonly RunningFeature[]): number | undefined {
    const { here } = this.means;
    const shards = here.hub === undefined ? undefined : shardsIn(parts);
    return shards && homeElsewhere(shards, player, here);
  }
}

function shardsIn(parts: readonly RunningFeature[]): Shards | undefined {
  return parts.find(({ featureVersion }) => featureVersion.name === SHARDS)?.state as Shards | undefined;
}
