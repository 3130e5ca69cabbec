// The code of a studio's features in a world whose nodes share one process, and take changed files while they run.
//
// `dev/dev-world.ts` adds each saved file, a simulated world each change that is tried in it. The logs of all nodes ask here by
// what they are to decide. Every save has a name of its own, so that a file that was refused once is tried again.
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { FeatureVersion } from '../../world/core/feature-versions.ts';
import type { Feature } from '../../world/core/feature.ts';
import { featureThatReads } from '../../world/core/former-layouts.ts';
import { LiveFeatures } from './live-features.ts';
import type { LiveCode, StudioCode } from './log-rules.ts';
import type { LogFeatures } from './topology.ts';

/** Returns a version of a stock feature that the current save lacks. */
type FindStock = (name: string, version: number) => Feature | undefined;

export class SavedCode {
  /** All features of the world by each save: entries of a log are replayed by the code of their time. */
  readonly #saves = new Map<string, readonly Feature[]>();
  readonly #earlier: (save: string) => readonly Feature[];
  readonly #findStock: FindStock;
  #now = '';
  #live: LiveFeatures | undefined;

  /** `earlier`: those of a save that was never kept here. */
  constructor(findStock: FindStock = () => undefined, earlier: (save: string) => readonly Feature[] = () => []) {
    this.#findStock = findStock;
    this.#earlier = earlier;
  }

  /** Keeps the features of a save; nothing is decided by them yet. */
  keep(save: string, features: readonly Feature[]): void {
    this.#saves.set(save, features);
  }

  featuresOf(save: string): readonly Feature[] {
    const features = this.#saves.get(save) ?? this.#earlier(save);
    this.#saves.set(save, features);
    return features;
  }

  /** Logs that prepare now do so for this save. */
  expect(save: string, logs: LogFeatures): void {
    this.#live?.expect({ features: this.featuresOf(save), digest: save, logs });
  }

  /** All logs are to be decided by this save, and to have these features. */
  want(save: string, logs: LogFeatures = new Map()): void {
    this.#now = save;
    this.#live?.want({ features: this.featuresOf(save), digest: save, logs });
  }

  /** Why a log has refused the save that is wanted. */
  get refusal(): string | undefined {
    return this.#live?.refusal;
  }

  /** For nodes that start now, with the save that is wanted. */
  begin(loses?: LiveCode['loses']): StudioCode {
    this.#live = new LiveFeatures(this.featuresOf(this.#now), this.#now);
    this.#live.loses = loses;
    const former = (wanted: FeatureVersion): Feature | undefined =>
      wanted.code === ''
        ? this.#findStock(wanted.name, wanted.version)
        : featureThatReads(this.featuresOf(wanted.code), wanted);
    const allKept = (): readonly Feature[] => [...this.#saves.values()].toReversed().flat();
    return {
      digest: this.#now,
      former,
      allKept,
      named: (name) => allKept().filter((feature) => feature.name === name),
      featuresOf: (save) => this.featuresOf(save).filter(isOwnFeature),
      live: this.#live,
    };
  }
}
