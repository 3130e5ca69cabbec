// Builds the features that a log begins with, and those that it goes on with after a change of rules.
//
// `rules-change.ts` calls it. Each state is carried over as its kind needs: tables by `handed-over.ts`, other states by
// their bytes. The ledger, bags and sagas get what they must keep across the change.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { atOnce, UnsavedError } from '../../base/slices.ts';
import {
  type FeatureRegistry,
  type FeatureVersion,
  type FeatureVersions,
  isSameRule,
} from '../core/feature-versions.ts';
import type { Feature, NeededStates, Surroundings } from '../core/feature.ts';
import { handedOver, isHandedOver, preparations } from './handed-over.ts';
import { catalogueRefusal, recordCatalogue } from '../ledger/catalogue-change.ts';
import { REVISION, revisionHas } from '../core/revision.ts';
import { SagaStates } from '../sagas/saga-states.ts';
import { DisabledFeature } from '../core/disabled-feature.ts';
import { continueBags } from '../ledger/bag-changes.ts';
import { beginCalendar } from './first-calendar.ts';
import { isHandWritten, savedFor, savedWhole } from '../core/hand-written-bytes.ts';
import {
  type Chore,
  codeOf,
  neededBy,
  type RunningFeature,
  RunningFeatures,
  RulesRefused,
} from '../core/running-features.ts';

interface Successor {
  readonly feature: Feature;
  readonly featureVersion: FeatureVersion;
  readonly former: RunningFeature | undefined;
  /** Whether its rules change, or those of a feature that it needs. */
  readonly isRenewed: boolean;
}

export function foundedFeatures(rules: FeatureRegistry, number: number): RunningFeatures {
  const states = new Map<string, unknown>();
  const parts = rules.founding.map((featureVersion): RunningFeature => {
    const feature = codeOf(featureVersion, rules);
    const state = feature.create(neededBy(feature, states));
    states.set(featureVersion.name, state);
    return { feature, featureVersion, since: 0, state };
  });
  recordCatalogue(parts);
  return RunningFeatures.first(parts, number);
}

/** Leads from the features in force to those of the rules `to`. */
export class NextFeatures {
  readonly #before: RunningFeatures;
  readonly #to: FeatureVersions;
  readonly #rules: FeatureRegistry;

  constructor(before: RunningFeatures, to: FeatureVersions, rules: FeatureRegistry) {
    this.#before = before;
    this.#to = to;
    this.#rules = rules;
  }

  /**
   * Returns the features under the next rules, from the position `since` on. Both sets share the unchanged features.
   * Throws `RulesRefused`, and then changes nothing.
   */
  build(
    since: number,
    o: { readonly number: number; readonly here?: Surroundings; readonly revision?: number },
  ): RunningFeatures {
    const to = this.#to;
    const states = new Map<string, unknown>();
    const successors = this.#successors();
    const refusal = catalogueRefusal(this.#before.all, successors, o.here);
    if (refusal !== undefined) throw new RulesRefused(refusal);
    const parts = successors.map(({ feature, featureVersion, former, isRenewed }): RunningFeature => {
      const part =
        former === undefined || isRenewed
          ? {
              feature,
              featureVersion,
              since,
              state: this.#stateFor(feature, { former, states, revision: o.revision ?? REVISION }),
            }
          : former;
      states.set(featureVersion.name, part.state);
      return part;
    });
    // The log saves these states right after the change, when it can't refuse any more.
    for (const part of parts.filter(({ feature }) => isHandWritten(feature))) refusing(() => savedWhole(part));
    const disabled = to.filter(({ isAsleep }) => isAsleep).map((featureVersion) => this.#disable(featureVersion));
    recordCatalogue(parts);
    continueBags(this.#before.all, parts);
    beginCalendar(this.#before.all, parts, o.here);
    return this.#before.followedBy(parts, disabled, o.number);
  }

  /** Returns the work that can be done beforehand, so that the entry that changes the rules stays short. */
  preparations(): readonly Chore[] {
    const states = new Map<string, unknown>();
    return this.#successors().flatMap(({ feature, featureVersion, former, isRenewed }) => {
      const needed = neededBy(feature, states);
      states.set(featureVersion.name, former === undefined || isRenewed ? feature.create(needed) : former.state);
      if (former === undefined) return this.#preparationsOfReturn(feature, { needed, states });
      const handOver = { needed, former, loses: this.#rules.loses };
      return isRenewed && isHandedOver(former.feature, feature) ? preparations(feature, handOver) : [];
    });
  }

  /** Returns the work that can be done before a disabled feature returns. */
  #preparationsOfReturn(
    feature: Feature,
    o: { readonly needed: NeededStates; readonly states: NeededStates },
  ): readonly Chore[] {
    const slept = this.#disabledAs(feature);
    const before = slept?.codeIn(this.#rules);
    if (slept === undefined || before === undefined || !isHandedOver(before, feature)) return [];
    const { loses } = this.#rules;
    const waking = function* (): Chore {
      const state = yield* slept.load(before, o.states);
      for (const chore of preparations(feature, { ...o, former: { feature: before, state }, loses })) yield* chore;
      return undefined;
    };
    return [waking()];
  }

  /** Returns whether one of the next features takes over rows, from an enabled or a disabled feature. */
  handsOver(feature: Feature): boolean {
    const former =
      this.#successors().find((each) => each.feature.name === feature.name)?.former?.feature ??
      this.#disabledAs(feature)?.codeIn(this.#rules);
    return former !== undefined && isHandedOver(former, feature);
  }

  /** Returns the enabled features of the next rules, each with the running feature that it replaces. */
  #successors(): readonly Successor[] {
    const [to, rules] = [this.#to, this.#rules];
    const renewed = new Set<string>();
    const awake = to
      .filter(({ isAsleep }) => !isAsleep)
      .map((featureVersion) => ({ featureVersion, feature: codeOf(featureVersion, rules) }));
    const kept = [...to.map(({ name }) => name), ...awake.map(({ feature }) => feature.formerly)];
    return awake.map(({ featureVersion, feature }) => {
      const former = this.#former(feature, kept);
      const isRenewed =
        !isSameRule(featureVersion, former?.featureVersion) || feature.needs.some((need) => renewed.has(need));
      if (isRenewed) renewed.add(featureVersion.name);
      return { feature, featureVersion, former, isRenewed };
    });
  }

  /**
   * Finds the running feature that this one replaces. `kept` lists the names that the next rules claim. A renamed
   * feature that they don't claim gets its former name back.
   */
  #former({ name, formerly }: Feature, kept: readonly (string | undefined)[]): RunningFeature | undefined {
    const heir = this.#before.heirOf(name);
    const names = [name, formerly, kept.includes(heir) ? undefined : heir].filter((each) => each !== undefined);
    return names
      .map((each) => this.#before.all.find(({ featureVersion }) => featureVersion.name === each))
      .find((part) => part !== undefined);
  }

  #disabledAs({ name, formerly }: Feature): DisabledFeature | undefined {
    return this.#before.disabled.find(
      ({ featureVersion }) => featureVersion.name === name || featureVersion.name === formerly,
    );
  }

  #stateFor(
    feature: Feature,
    o: {
      readonly former: RunningFeature | undefined;
      readonly states: ReadonlyMap<string, unknown>;
      readonly revision: number;
    },
  ): unknown {
    const needed = neededBy(feature, o.states);
    const former = o.former ?? this.#disabledAs(feature);
    if (former === undefined) return feature.create(needed);
    const before = codeOf({ ...former.featureVersion, isAsleep: false }, this.#rules);
    const own =
      'bytes' in former
        ? o.states
        : new Map(this.#before.all.map(({ featureVersion, state }) => [featureVersion.name, state]));
    if (isHandedOver(before, feature)) {
      const state = 'bytes' in former ? former.wake(before, own) : former.state;
      const handOver = { needed, former: { feature: before, state }, loses: this.#rules.loses };
      return refusing(() => handedOver(feature, handOver, revisionHas(o.revision, 'hidden-values')));
    }
    const bytes = 'bytes' in former ? former.bytes : refusing(() => savedFor(feature, former));
    const state = carried(feature, needed, {
      bytes,
      featureVersion: former.featureVersion,
      feature: before,
      needed: own,
    });
    if (state instanceof SagaStates) state.keepCode(former.featureVersion);
    return state;
  }

  #disable(featureVersion: FeatureVersion): DisabledFeature {
    const slept = this.#before.disabled.find((each) => each.featureVersion.name === featureVersion.name);
    if (slept !== undefined) return slept;
    const part = this.#before.all.find((each) => each.featureVersion.name === featureVersion.name);
    if (part === undefined)
      throw new RulesRefused(`"${featureVersion.name}" is not in this log: nothing can be taken out`);
    if (part.feature.isCache !== true) return refusing(() => DisabledFeature.of(part));
    const states = new Map(this.#before.all.map(({ feature, state }) => [feature.name, state]));
    return DisabledFeature.of({ ...part, state: part.feature.create(neededBy(part.feature, states)) });
  }
}

/** Converts a state of former rules. It loads a copy first, so that a failed migration changes nothing. */
function carried(
  feature: Feature,
  needed: ReadonlyMap<string, unknown>,
  former: {
    readonly bytes: Uint8Array;
    readonly featureVersion: FeatureVersion;
    readonly feature: Feature;
    readonly needed: ReadonlyMap<string, unknown>;
  },
): unknown {
  const { name, version } = feature;
  const from = former.featureVersion.version;
  const migrate = feature.migrate?.[from];
  if (migrate === undefined && from !== version) {
    throw new RulesRefused(`"${name}" is at version ${from} in this world: add migrate[${from}]`);
  }
  try {
    if (migrate === undefined) return loadWhole(feature, former.bytes, needed);
    const migrated = migrate as (state: unknown) => unknown;
    const next = migrated(loadWhole(former.feature, former.bytes, former.needed));
    const writer = new ByteWriter();
    feature.save(next, writer);
    return loadWhole(feature, writer.finish(), needed);
  } catch (cause) {
    const what = migrate === undefined ? "the state that it had can't be loaded" : `migrate[${from}]`;
    throw new RulesRefused(`${name}, ${what}: ${cause instanceof Error ? cause.message : String(cause)}`, {
      cause,
    });
  }
}

/** Turns rows that don't fit, and a state that can't be saved, into a refusal. */
function refusing<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    if (cause instanceof UnsavedError)
      throw new RulesRefused(`${cause.message}. First publish a corrected \`save\` under the same version`, { cause });
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new RulesRefused(cause.message, { cause });
  }
}

function loadWhole(feature: Feature, bytes: Uint8Array, needed: ReadonlyMap<string, unknown>): unknown {
  const reader = new ByteReader(bytes);
  const state = atOnce(feature.load(reader, needed));
  reader.end();
  return state;
}
