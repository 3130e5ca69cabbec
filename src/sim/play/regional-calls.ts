// Chooses the calls that probes and drills make in a region, from the features that the world has.
//
// `client.ts` and `drill-player.ts` use it. A world that lacks the stock chat or crafting gets the studio's own regional
// calls instead, so that its regions are still written to and read while they fail.
import type { Random } from '../../base/random.ts';
import { encodeWith } from '../../wire/schema.ts';
import { type Deed, sound } from '../../world/test-players/deed.ts';
import type { Stage } from './stage.ts';

/** A studio's regional calls may be a small share of what its players do. */
const DRAWS = 200;
/** The first goes on to all other regions. Both are entries even if they are refused as too fast. */
const STOCK_WRITES: readonly Deed[] = [
  { call: 'chat.say', args: { channel: 'world', text: 'Beware' } },
  { call: 'crafting.gather', args: { material: 'wood' } },
];
const STOCK_READS: readonly Deed[] = [
  { call: 'crafting.mine', args: null },
  { call: 'chat.history', args: { channel: 'region' } },
];

interface Caller {
  readonly player: number;
  readonly random: Random;
}

/** Returns true if the deed calls a stock feature that the world has now. */
export function isStockDeed(stage: Pick<Stage, 'hasStock'>, { call }: Pick<Deed, 'call'>): boolean {
  return stage.hasStock(call.slice(0, call.indexOf('.')));
}

/** Returns commands that a region decides. The list is empty if players make none in this world. */
export function regionalWrites(stage: Stage, caller: Caller): readonly Deed[] {
  const stock = STOCK_WRITES.filter((deed) => isStockDeed(stage, deed));
  return stock.length === STOCK_WRITES.length ? stock : [...stock, ...drawRegional(stage, 'command', caller)];
}

/** Returns queries that a region answers. The list is empty if players make none in this world. */
export function regionalReads(stage: Stage, caller: Caller): readonly Deed[] {
  const stock = STOCK_READS.find((deed) => isStockDeed(stage, deed));
  return stock === undefined ? drawRegional(stage, 'query', caller) : [stock];
}

/** The studio's `nextAction` chooses the arguments, because its rules may expect certain ones. */
function drawRegional(stage: Stage, mode: 'command' | 'query', { player, random }: Caller): readonly Deed[] {
  const deeds = Array.from({ length: DRAWS }, () => stage.drawDeed(random, player, stage.known));
  return deeds.filter((deed) => {
    const plan = stage.calls.get(deed.call);
    if (plan === undefined || plan.group !== undefined || plan.mode !== mode) return false;
    sound(deed, plan.by === 'player', () => encodeWith(plan.args, deed.args));
    return true;
  });
}
