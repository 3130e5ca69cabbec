// Remembers the versions of a studio's code that this process has loaded, for as long as somebody uses them.
//
// `kept-module.ts` has one. Invariant: a process loads a version at most twice, because a load can take seconds.
import type { Exports } from './freeable-modules.ts';

/** These stay without a user: the coming version, the running one, and the one for a rollback. */
const NEWEST_KEPT = 3;

export class LoadedVersions {
  readonly #loaded = new Map<string, WeakRef<Exports>>();
  readonly #forGood = new Set<Exports>();
  /** A feature in use keeps its version, even if it has no function of the studio's. */
  readonly #byFeature = new WeakMap<object, Exports>();
  #newest: readonly Exports[] = [];

  get(home: string): Exports | undefined {
    return this.#loaded.get(home)?.deref();
  }

  get isEmpty(): boolean {
    return this.#loaded.size === 0;
  }

  add(home: string, exports: Exports): void {
    if (this.isEmpty || this.#loaded.has(home)) this.#forGood.add(exports);
    this.#loaded.set(home, new WeakRef(exports));
    this.#newest = [exports, ...this.#newest].slice(0, NEWEST_KEPT);
    for (const feature of [exports['default']].flat()) this.#byFeature.set(Object(feature), exports);
  }
}
