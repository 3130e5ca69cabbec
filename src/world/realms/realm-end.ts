// Finds out when the realm of a region or zone was merged. The studio's timers and creatures then stand still for good.
//
// `log-division.ts` has one. The log goes on taking events, erasures and staff's calls, so no other log waits for it.
import type { RealmPlan } from '../../wire/topology/realms.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { studioFeatures } from '../core/stock-mark.ts';
import { realmsIn } from './realms-feature.ts';

/** Returns whether this log has learnt that its realm was merged. */
export function isMerged(here: Surroundings): boolean {
  return realmOf(here)?.state === 'merged';
}

export class RealmEnd {
  /** The studio's features. */
  readonly names: ReadonlySet<string>;
  readonly #here: Surroundings;
  #known: readonly RealmPlan[] | undefined;
  #realm: RealmPlan | undefined;

  /** Returns `undefined` for a log that no merge can stop. */
  static of(here: Surroundings, features: readonly Feature[]): RealmEnd | undefined {
    return here.realm?.region === (here.zoneOf ?? here.number) ? new RealmEnd(here, features) : undefined;
  }

  constructor(here: Surroundings, features: readonly Feature[]) {
    this.#here = here;
    this.names = new Set(studioFeatures(features).map(({ name }) => name));
  }

  /** It's also true before the log has learnt of its realm. */
  get mayBeOpening(): boolean {
    return (this.#realmNow()?.state ?? 'opening') === 'opening';
  }

  /** Whether players must build nothing more, because the operator expects that no row stays behind. */
  get isFrozen(): boolean {
    const realm = this.#realmNow();
    return realm?.state === 'merging' && !realm.acceptsLoss;
  }

  /** Returns the features whose due work must not run any more, or `undefined` while the realm lives. */
  stopped(): ReadonlySet<string> | undefined {
    return this.#realmNow()?.state === 'merged' ? this.names : undefined;
  }

  #realmNow(): RealmPlan | undefined {
    const known = realmsIn(this.#here);
    if (known !== this.#known) this.#realm = realmOf(this.#here);
    this.#known = known;
    return this.#realm;
  }
}

function realmOf(here: Surroundings): RealmPlan | undefined {
  return realmsIn(here).find(({ name }) => name === here.realm?.name);
}
