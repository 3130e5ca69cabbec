// The division of a log that runs the older protocol of shards: goods travel to the command that needs them.
//
// `log-division.ts` chooses it for a log with the feature `shards`. Homes extend it, because a log may switch to them.
import { SHARDS } from '../../wire/economy/journeys.ts';
import type { Command } from '../feature.ts';
import type { NestedCommand } from '../nested-context.ts';
import type { LocatedCall } from '../rollback-scope.ts';
import { Undivided } from '../undivided.ts';
import type { Shards } from './state.ts';
import { waitsForGoods } from './transfers.ts';

export class ShardDivision extends Undivided {
  /** A service or an operator may spend the goods of a player who lives in another shard. The log fetches them first. */
  override waitsForGoods({ part, call }: LocatedCall<Command>, command: NestedCommand, args: unknown): boolean {
    const { here } = this.means;
    if (call.travels === undefined || here.hub === undefined) return false;
    const shards = this.means.parts().find(({ featureVersion }) => featureVersion.name === SHARDS);
    if (shards === undefined) return false;
    const { index: order, timeMs: nowMs } = this.means.step();
    return waitsForGoods(shards.state as Shards, call.travels(args, part.state), command, { order, nowMs, here });
  }

  override carriesCommand(work: string): boolean {
    return work.startsWith(`${SHARDS}.`);
  }
}
