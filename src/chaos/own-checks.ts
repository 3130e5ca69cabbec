// What a drill says of a studio's own features, besides the history of their players.
//
// `verdict.ts` adds it to the verdict. Pure.
import { describeItems, describeRequests, describeStacks } from '../world/checks/economy-activity.ts';
import { check, type Check } from './check.ts';
import type { OwnTruth } from './own-truth.ts';
import type { StoreReplay } from './store-truth.ts';

export interface OwnFindings {
  readonly truth: OwnTruth;
  /** Covers the convergent and tunable features. It's `undefined` if there are none. */
  readonly store: Pick<StoreReplay, 'wrong' | 'differing'> | undefined;
  /** Covers the calls in a region that was split. */
  readonly zones?: Check | undefined;
  /** Covers the commands that travel between shards. */
  readonly shards?: Check | undefined;
  /** How many calls of each feature were decided. */
  readonly decided: ReadonlyMap<string, number>;
  /** Counts the decided calls that `nextAction` drew, including those of stock features. */
  readonly actions: number;
  /** What `drawDeed` drew that nobody can do. */
  readonly fault: string | undefined;
}

export function ownChecks({ truth, store, zones, shards, decided, actions, fault }: OwnFindings): readonly Check[] {
  const { unknown, differing, wrong, forgotten } = truth;
  // What is not known of a log may be broken, for all that one can tell.
  const known = (name: string, broken: readonly string[]): Check => {
    if (broken.length > 0 || unknown.length === 0) return check(name, broken);
    return { name, result: 'unknown', sentences: unknown };
  };
  return [
    decided.size === 0 ? wereCalled(actions, fault) : wereAsked(decided, fault),
    check('all nodes make the same of what your features are asked', differing),
    known('your features answer the same when their logs are replayed', wrong),
    known('your features forget nothing when they are saved and loaded', forgotten),
    ...[zones, shards].filter((each) => each !== undefined),
    ...economyChecks(truth),
    ...(store === undefined
      ? []
      : [
          // Scripts find a check by its name, so these names stay.
          check('what has no one order is the same in all regions in the end', store.differing),
          check('your features without one order answer by their states alone', store.wrong),
        ]),
  ];
}

/** A check that held says how much it had to check. These checks compare logs, so they need all of them. */
function economyChecks({ economy, unknown }: OwnTruth): readonly Check[] {
  if (economy === undefined) return [];
  const { activity } = economy;
  const counted = (name: string, broken: readonly string[], ...sentences: string[]): Check => {
    if (unknown.length > 0) return { name, result: 'unknown', sentences: unknown };
    return broken.length > 0 ? check(name, broken) : { name, result: 'held', sentences };
  };
  const goods = [
    counted('the stacks of each kind add up', economy.stacks, describeStacks(activity)),
    counted('each slot holds one item', economy.slots, describeItems(activity)),
    counted('the audit log explains all stacks, items, properties and slots', economy.audit),
  ];
  const broken = [...economy.requests, ...economy.openRequests];
  const requests = counted('each request is decided once, and gets one reply', broken, describeRequests(activity));
  return [...(economy.hasCatalogue ? goods : []), ...(economy.hasRequests ? [requests] : [])];
}

/** Takes the place of `wereAsked` in a world that has only stock features. */
function wereCalled(actions: number, fault: string | undefined): Check {
  const name = 'players made the calls of your nextAction';
  if (fault === undefined && actions > 0) return { name, result: 'held', sentences: [`${actions} decided calls`] };
  return { name, result: 'unknown', sentences: [fault ?? 'none of these calls was answered'] };
}

/** A feature that nobody asked anything has kept every promise. */
function wereAsked(decided: ReadonlyMap<string, number>, fault: string | undefined): Check {
  const name = 'your features were asked';
  const silent = [...decided].filter(([, count]) => count === 0).map(([feature]) => feature);
  const missing = [
    ...(fault === undefined ? [] : [fault]),
    ...silent.map((feature) => `nobody was answered anything by ${feature}`),
  ];
  if (missing.length > 0) return { name, result: 'unknown', sentences: missing };
  const counts = [...decided].map(([feature, count]) => `${feature} ${count} decided calls`);
  return { name, result: 'held', sentences: counts };
}
