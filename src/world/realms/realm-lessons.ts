// Keeps one log's list of realms up to date, and shows their regions to its rules.
//
// `log-division.ts` has one.
import { type RealmPlan, realmRegionName, REALMS } from '../../wire/topology/realms.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { realmsIn, realmsOpening } from './realms-feature.ts';

type Realms = readonly RealmPlan[];

/** A node tells a log this fact besides its rules. */
export interface RealmRegistry {
  /** Returns the realms of the node's topology, if the log must know them. */
  realms?(): Realms | undefined;
}

export class RealmLessons {
  readonly #registry: RealmRegistry;
  #here!: Surroundings;
  #showsRegions = false;
  /** A leader asks at each tick, so this remembers the lists that agreed last. */
  #agreed: { readonly wanted: Realms; readonly known: Realms } | undefined;

  constructor(registry: RealmRegistry) {
    this.#registry = registry;
  }

  /** Call it when the log has other features or states. */
  settle(here: Surroundings, features: readonly Feature[]): void {
    this.#here = here;
    if (this.#showsRegions || features.every(({ name }) => name !== REALMS)) return;
    this.#showsRegions = true;
    showRealmRegions(here);
  }

  /** Whether the log was made for a realm, and has yet to learn of it. It takes no call until then. */
  get isAwaited(): boolean {
    return (
      this.#here.realm !== undefined && this.#registry.realms?.() !== undefined && realmsIn(this.#here).length === 0
    );
  }

  /** Returns the next command that the leader must append. */
  opening(): Uint8Array | undefined {
    const wanted = this.#registry.realms?.();
    if (wanted === undefined) return undefined;
    const known = realmsIn(this.#here);
    if (this.#agreed?.wanted === wanted && this.#agreed.known === known) return undefined;
    const command = realmsOpening(this.#here, wanted);
    if (command === undefined) this.#agreed = { wanted, known };
    return command;
  }
}

/** A node's surroundings have only the regions that can't change. This adds those of the realms that the log knows. */
function showRealmRegions(here: Surroundings): void {
  const { otherRegions, regionNamed, number, zoneOf: own = number } = here;
  const added = (): Realms =>
    realmsIn(here).filter(({ site, state, region }) => site !== null && state !== 'merged' && region !== own);
  Object.defineProperty(here, 'otherRegions', { get: () => [...otherRegions, ...added().map(({ region }) => region)] });
  here.regionNamed = (name) =>
    regionNamed?.(name) ?? added().find((realm) => realmRegionName(realm.name) === name)?.region;
}
