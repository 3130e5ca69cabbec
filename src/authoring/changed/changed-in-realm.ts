// Takes a change of a player's status to their realm, for `.changed` rules with `{ perRealm: true }`.
//
// Only the hub follows the statuses, so a player who travels misses no change. It sends itself an event with an owner,
// which goes home like any other. So it borrows nobody, and a realm that is cut off delays only its own players.
import { InvalidInputError } from '../../base/errors.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { type Infer, integer, object } from '../../wire/schema.ts';
import { type Sanction, SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import type { EntryContext, Surroundings } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import type { SanctionList } from '../../world/core/sanctions.ts';
import { type FeaturePlan, isPerRealm } from '../core/plan.ts';
import { isRejection } from '../core/reject.ts';
import { withPerRealm } from '../homes/per-realm.ts';

/** A home may have forgotten the sanction already. So the rules wait for it only this long. */
const WAIT_MS_MAX = 86_400_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `change` numbers the player's last sanction in the hub. */
const news = object({ player: count, change: count, untilMs: count });
type News = Infer<typeof news>;

function eventOf(feature: string): EventShape<News> {
  return { name: `${feature}.$changed`, args: news };
}

/** Returns `false` if the event finds no room. */
export function sendChange(feature: string, player: number, { emit, here, nowMs }: EntryContext): boolean {
  const { change = 0, forgottenAtMs } = lastSanction(player, { here }) ?? {};
  const untilMs = Math.min(forgottenAtMs ?? Infinity, nowMs + WAIT_MS_MAX);
  return emit(eventOf(feature), { player, change, untilMs }, { to: here.number, keep: 'always' });
}

/** Adds the handler of that event, if the feature needs one. */
export function withChangeHandler(feature: string, plan: FeaturePlan): FeaturePlan {
  const runs = (plan.changed ?? []).map(({ run }) => run).filter(isPerRealm);
  if (runs.length === 0) return plan;
  const handle = (context: object, value: unknown): unknown => {
    const [{ player, change, untilMs }, log] = [value as News, { here: reach.log as Surroundings }];
    // Each log gets the sanctions by itself. The rule must not run before this one has the new status.
    const isBehind = (lastSanction(player, log)?.change ?? 0) < change && (context as { now: number }).now < untilMs;
    if (isBehind) return homeHooksOf(log)?.tryLater();
    for (const run of runs) {
      const result = run({ ...context, player });
      if (isRejection(result))
        throw new InvalidInputError(`${feature} changed was rejected with "${result.reason}" for player ${player}`);
      if (typeof result === 'object' && result !== null && 'then' in result) return result;
    }
    return undefined;
  };
  const shape = eventOf(feature) as EventShape<unknown>;
  const handler = { event: shape.name, shape, owner: 'player', run: withPerRealm(handle, { perRealm: true }) };
  return { ...plan, taken: [...plan.taken, handler] };
}

function lastSanction(player: number, log: Parameters<typeof runningFeaturesOf>[0]): Sanction | undefined {
  const list = runningFeaturesOf(log).find(({ feature }) => feature.name === SANCTIONS)?.state as SanctionList;
  return list
    .of(player)
    .toSorted((a, b) => a.change - b.change)
    .at(-1);
}
