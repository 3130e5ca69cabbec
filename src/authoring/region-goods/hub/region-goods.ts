// Adds the features that let regional rules use the economy's goods, and refuses a wrong use of them.
//
// `world.ts` calls it. A world in which no regional feature lists the goods gets none of these features.
import { InvalidInputError } from '../../../base/errors.ts';
import { refuseNewCode } from '../../../base/former-code.ts';
import type { Catalogue } from '../../../wire/economy/item-catalogue.ts';
import type { Feature } from '../../../world/core/feature.ts';
import { type Described, optionsOf } from '../../core/described.ts';
import { readerOf } from '../../core/event-schema.ts';
import { contentsFeature } from './contents-feature.ts';
import { goodsFeature, type Assemble } from './goods-feature.ts';
import { ordersFeature } from '../orders-feature.ts';
import { hasBags, listsGoods } from '../region-part.ts';
import { OrderAlerts } from '../../../world/findings/order-alerts.ts';
import { refuseEconomyHabits } from '../economy-habits.ts';
import { endingCalls } from '../ending-bags.ts';

const REPORT_NAME = /^\w{1,32}$/;

/** `first` goes before the studio's features, and `last` after them. Throws `InvalidInputError`. */
export function regionGoodsFeatures(
  all: readonly Described[],
  catalogue: Catalogue | undefined,
  assemble: Assemble,
): { readonly first: readonly Feature[]; readonly last: readonly Feature[] } {
  for (const each of all) refuseMisuse(each);
  const using = all.filter(({ plan }) => listsGoods(plan));
  if (using.length === 0 || catalogue === undefined) return { first: [], last: [] };
  const rules = using.flatMap((o) =>
    (o.plan.reported ?? []).map((rule) => ({
      ...rule,
      feature: o.name,
      formerly: o.plan.formerly,
      options: optionsOf(o, `${o.name} reported ${rule.name}`),
      read: readerOf(rule.values, rule.name, 'stored'),
    })),
  );
  const alerts = new OrderAlerts();
  return {
    first: [ordersFeature(rules, alerts, endingCalls(using)) as Feature],
    last: [contentsFeature(), goodsFeature(catalogue, rules, alerts, assemble)] as readonly Feature[],
  };
}

/** Node runs world files without checking their types. A cost that nobody takes would make a command free. */
function refuseMisuse({ name, plan }: Described): void {
  const costly = Object.entries({ ...plan.commands, ...plan.queries, ...plan.requests }).filter(
    ([, run]) => run?.costs !== undefined,
  );
  for (const [call, { costs }] of costly) {
    if (plan.guarantee !== 'regional' || plan.callers[call] !== 'player' || !Object.hasOwn(plan.commands, call))
      throw new InvalidInputError(
        `${name}.${call} has costs, which only players' regional commands have: call take() in the rule`,
      );
    if (typeof costs !== 'function')
      throw new InvalidInputError(`costs of ${name}.${call} must be a function: write costs: () => ({ gold: 5 })`);
  }
  const [free] = Object.entries(plan.commands).find(([, run]) => 'cost' in Object(run)) ?? [];
  if (free !== undefined)
    refuseNewCode(`${name}.${free} has the unknown option cost, so it would be free: write costs`);
  if (listsGoods(plan)) refuseEconomyHabits(name, plan);
  const reports = (plan.reported ?? []).map((rule) => rule.name);
  const wrong = reports.find((each, at) => !REPORT_NAME.test(each) || reports.indexOf(each) !== at);
  if (wrong !== undefined)
    throw new InvalidInputError(
      `"${name}" can't report to "${wrong}": use each name once, with up to 32 letters or digits`,
    );
  if (listsGoods(plan)) return;
  if (costly.length + reports.length > 0 || (plan.guarantee === 'regional' && hasBags(plan)))
    throw new InvalidInputError(
      `"${name}" has costs, bags or .reported(): make it regional, and list the result of holdings.with() among its parts`,
    );
}
