// Brings a shard's log to the rules of homes, and refuses the changes of rules that homes can't follow.
//
// `log-division.ts` calls it. The leader appends each step as an entry, so replays and late members need no topology.
// A home gets the studio's features only after the guard is on. Otherwise their timers would run in every shard.
import { serviceCommand } from '../../wire/calls/command.ts';
import {
  ACCEPT_LOSS,
  type AcceptedLoss,
  BEGIN_HOMES,
  COMPARE_DEALS,
  HOMES,
  learnShards,
} from '../../wire/economy/homes.ts';
import { HUB_MARK } from '../../wire/economy/journeys.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { type RunningFeature, type RunningFeatures, RulesRefused } from '../core/running-features.ts';
import { guardedFeatures, unguardedAdvice, unguardedFeatures } from './home-features.ts';
import type { HomeState } from './home-state.ts';
import type { Shard } from './shard.ts';
import { isRevised } from '../core/revision.ts';
import { type FeatureRegistry, JOIN } from '../core/feature-versions.ts';
import type { RealmRegistry } from '../realms/realm-lessons.ts';
import type { Keeper } from '../../wire/economy/realm-bags.ts';
import { GOODS } from '../../wire/economy/orders.ts';

/** A node tells a shard's log these facts besides its rules. */
export interface HomeRegistry extends FeatureRegistry, RealmRegistry {
  /** A further shard wants these instead, once its log has homes on. */
  atHome?(): Pick<FeatureRegistry, 'wanted' | 'coming' | 'missed'>;
  /** Returns the shards of the log's site, if the log is a shard whose leader must turn homes on. */
  nearbyHomes?(): readonly number[] | undefined;
  /** Lists the shards that keep the bags of realms. It's the same list until the topology changes. */
  keepers?(): readonly Keeper[];
  /** Returns the entry from which the log must refuse players' commands, because its numbers run out. */
  lastEntry?(): number | undefined;
  /** Returns the world's last accepted loss, unless a restore has followed it. */
  acceptedLoss?(): AcceptedLoss | undefined;
}

const LEARN = { name: `${HOMES}.learn`, shape: learnShards };

/** Returns the next command that turns homes on, or that teaches the log its nearby shards. */
export function homesOpening(
  here: Surroundings,
  part: RunningFeature | undefined,
  nearby: readonly number[],
): Uint8Array | undefined {
  if (here.shard === undefined) return serviceCommand(JOIN, HUB_MARK);
  if (part === undefined) return serviceCommand(JOIN, HOMES);
  const head = (part.state as HomeState).head.get();
  if (!head.isOn) return serviceCommand(BEGIN_HOMES, null);
  return head.nearby.join() === nearby.join() ? undefined : serviceCommand(LEARN, nearby);
}

/** Returns the command that tells a log with homes of an accepted loss, unless the log knows of it. */
export function lossOpening({ state, here }: Shard, loss: AcceptedLoss | undefined): Uint8Array | undefined {
  if (loss === undefined || loss.atMs === state.loss.get().atMs) return undefined;
  if (isRevised(here, 'lost-moves')) return serviceCommand(ACCEPT_LOSS, loss);
  return serviceCommand(COMPARE_DEALS, { atMs: loss.atMs, shards: loss.shards });
}

/** Throws `RulesRefused` if a log with `$homes` can't take the next features. */
export function checkHomesChange(before: RunningFeatures, next: RunningFeatures): void {
  const [former, coming] = [featuresOf(before), featuresOf(next)];
  if (!coming.some(({ name }) => name === HOMES)) return;
  mustKeepOrders(before, coming);
  const unguarded = unguardedFeatures(coming).map(({ name }) => name);
  if (unguarded.length > 0)
    throw new RulesRefused(`this world's shards decide their players' calls. ${unguardedAdvice(unguarded)}`);
  const [wereGuarded, areGuarded] = [guardedFeatures(former), guardedFeatures(coming)];
  for (const feature of coming) {
    const known = former.find(({ name }) => name === feature.name || name === feature.formerly);
    if (known === undefined || wereGuarded.includes(known) === areGuarded.includes(feature)) continue;
    throw new RulesRefused(
      `the calls of "${feature.name}" would start in another shard, so a repeated call could run twice. ` +
        'Keep the way in which it and the features that it needs save their state, or add a feature with a new name',
    );
  }
}

/** A slot in a letter may carry a reservation or an heir, which no shard could take afterwards. */
function mustKeepOrders({ all }: RunningFeatures, coming: readonly Feature[]): void {
  const homes = all.find(({ feature }) => feature.name === HOMES)?.state as HomeState | undefined;
  if (!homes?.keepers.size || !all.some(({ feature }) => feature.name === GOODS)) return;
  if (coming.some(({ name }) => name === GOODS)) return;
  throw new RulesRefused(
    "this world's realms may still have bags or reserved costs, so keep the goods among the parts of one regional feature",
  );
}

function featuresOf({ all }: RunningFeatures): readonly Feature[] {
  return all.map(({ feature }) => feature);
}
