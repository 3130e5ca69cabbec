// The features that a world wants at this moment, for logs that change their rules while they run.
//
// Nodes of `bluemarble up` have one for what an operator publishes, and `bluemarble dev` for saved files.
import type { Skip } from '../../wire/status/hangs.ts';
import type { FeatureVersions, MissedRules } from '../../world/core/feature-versions.ts';
import type { Feature } from '../../world/core/feature.ts';
import { featureVersionsOf, type KnownPublish, type LiveCode, type PlannedLog } from './log-rules.ts';
import { featuresNamed } from './surroundings.ts';
import type { LogFeatures } from './topology.ts';
import { zoneFeatureNames } from './zone-features.ts';

/** All that a world has by one code of its studio's. */
export interface CodedFeatures {
  readonly features: readonly Feature[];
  /** Of the studio's code. */
  readonly digest: string;
  /** A log that isn't named keeps the features that its plan names. */
  readonly logs: LogFeatures;
}

export class LiveFeatures implements LiveCode {
  /** Set it just before `want`. */
  publish: KnownPublish | undefined;
  /** Set it before a log opens. */
  loses: LiveCode['loses'];
  #now: CodedFeatures;
  /** By the number of the log. */
  readonly #versionsByLog = new Map<number, FeatureVersions>();
  readonly #changed: (() => void)[] = [];
  readonly #skipWatchers: (() => void)[] = [];
  #refusal: string | undefined;
  #taken: string;
  #skips: readonly Skip[] | undefined;
  /** What logs are to be decided by next, and are not yet. */
  #coming: CodedFeatures | undefined;

  readonly #featuresOf: (digest: string) => readonly Feature[];

  /** All features of the world, and the digest of the studio's code. `featuresOf` returns those of a missed publish. */
  constructor(
    features: readonly Feature[],
    digest: string,
    featuresOf = (_digest: string): readonly Feature[] => features,
  ) {
    this.#featuresOf = featuresOf;
    this.#now = { features, digest, logs: new Map() };
    this.#taken = digest;
  }

  /** The digest of the code that this node has taken whole: its logs are to have it, and players make its calls. */
  get taken(): string {
    return this.#taken;
  }

  /** Players make the calls of what is wanted. */
  take(): void {
    this.#taken = this.digest;
  }

  /** Logs are to build what these need, and go on by the rules that they have. Returns false for what is wanted already. */
  expect(next: CodedFeatures): boolean {
    this.#coming = next.digest === this.digest ? undefined : next;
    return this.#coming !== undefined;
  }

  /** All logs are to be decided by these from now on. */
  want(next: CodedFeatures): void {
    this.#coming = undefined;
    this.#now = next;
    this.#refusal = undefined;
    this.#versionsByLog.clear();
    for (const changed of this.#changed) changed();
  }

  /** The node has accepted these skips of entries. */
  skip(skips: readonly Skip[]): void {
    this.#skips = skips;
    for (const skipped of this.#skipWatchers) skipped();
  }

  watchSkips(skipped: () => void): void {
    this.#skipWatchers.push(skipped);
  }

  get skips(): readonly Skip[] | undefined {
    return this.#skips;
  }

  get digest(): string {
    return this.#now.digest;
  }

  get features(): readonly Feature[] {
    return this.#now.features;
  }

  get logs(): LogFeatures {
    return this.#now.logs;
  }

  wanted(log: PlannedLog): FeatureVersions {
    const featureVersions = this.#versionsByLog.get(log.number) ?? versionsIn(this.#now, log);
    this.#versionsByLog.set(log.number, featureVersions);
    return featureVersions;
  }

  coming(log: PlannedLog): FeatureVersions | undefined {
    return this.#coming && versionsIn(this.#coming, log);
  }

  missed(log: PlannedLog, as: PlannedLog = log): readonly MissedRules[] {
    const { digest: published, missed = [] } = this.publish ?? {};
    // A start may have brought other code since.
    if (published !== this.digest) return [];
    return missed
      .filter(({ by }) => by.includes(log.number))
      .map(({ digest, logs }) => ({
        code: digest,
        rules: () =>
          versionsIn(
            {
              features: this.#featuresOf(digest),
              digest,
              logs: new Map(logs.map(({ number, features }) => [number, features])),
            },
            as,
          ),
      }));
  }

  watch(changed: () => void): void {
    this.#changed.push(changed);
  }

  /** Why a log has refused what is wanted. */
  get refusal(): string | undefined {
    return this.#refusal;
  }

  /** A log that is replayed refuses earlier code again. That refusal doesn't count. */
  refused(why: string, rules: FeatureVersions = []): void {
    if (rules.some(({ code }) => code === this.digest)) this.#refusal ??= why;
  }
}

function versionsIn(
  { features, digest, logs }: CodedFeatures,
  { number, zoneOf, features: planned }: PlannedLog,
): FeatureVersions {
  const ofRegion = zoneOf === undefined ? undefined : logs.get(zoneOf);
  const names = ofRegion === undefined ? (logs.get(number) ?? planned) : zoneFeatureNames(ofRegion, features);
  return featureVersionsOf(featuresNamed(names, features), digest);
}
