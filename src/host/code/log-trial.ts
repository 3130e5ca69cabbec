// Tries a change of rules on one log's state. Reports the result and the duration, or why the change fails.
//
// `change-trial` calls it in a worker thread, for each log that changes. It uses a node's real state machine and a real
// log entry, so copies will get the same result. It writes nothing. Copies must reach the same state, and load it at
// their next start. So the trial applies the change twice, then saves and reloads the state.
import { atOnce, unlessUnsaved } from '../../base/slices.ts';
import { endOfState, type LogPlace, type StoredState } from '../../runtime/stored-log.ts';
import { factsOf } from '../../services/counts/audit-facts.ts';
import { heldByRemoved } from '../../services/counts/held-goods-fact.ts';
import { applyFirstCommands, replay } from '../../services/restore/past-log.ts';
import type { HeldByFeature } from '../../wire/economy/held-goods.ts';
import {
  FEATURES_MAX,
  type FeatureRegistry,
  type FeatureVersions,
  isSameRule,
} from '../../world/core/feature-versions.ts';
import type { Feature, Surroundings } from '../../world/core/feature.ts';
import { holdings } from '../../system/holdings.ts';
import { createVersionedMachine, type VersionedMachine } from '../../world/group-machine.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import type { LostValues } from '../../world/tables/renaming.ts';
import { REVISE } from '../../world/core/revision.ts';
import { trialRefusal } from '../../world/ledger/catalogue-change.ts';
import { rollbackObstacles } from './rollback-obstacles.ts';

const TOO_MANY: string = `a log keeps ${FEATURES_MAX} features with its removed ones. Add tables and calls to a feature that the world has`;

/** A feature's stored state: its size, and the results of its operator queries that take no arguments. */
export interface FeatureStateSummary {
  readonly bytes: number;
  readonly facts: Readonly<Record<string, unknown>>;
}

export interface FeatureTrial {
  readonly name: string;
  /** `before` is absent if the change adds the feature, and `after` if the change removes it. */
  readonly before?: FeatureStateSummary;
  readonly after?: FeatureStateSummary;
}

export interface LogTrial {
  readonly log: string;
  /** The last entry before the change. */
  readonly entry: number;
  /** The features that change. */
  readonly features: readonly FeatureTrial[];
  /** How long the change blocks the calls to this log. */
  readonly waitMs: number;
  /** The tables and columns whose values the change deletes. */
  readonly lost: readonly LostValues[];
  /** The features that the change removes still hold these goods. */
  readonly held: readonly HeldByFeature[];
  /** The removed features that use gold or items and keep no record of them. */
  readonly unrecorded: readonly string[];
  /** It's absent if no rollback was tried. */
  readonly rollback?: Rollback;
}

export interface Rollback {
  /** Why the previous file would be refused right after the change. It's empty if a rollback works. */
  readonly refusals: readonly string[];
  /** A clause for each later state of the world in which the previous file would be refused. */
  readonly obstacles: readonly string[];
}

export interface LogToTry {
  readonly isRegion: boolean;
  /** The log's state, or `undefined` if nothing is stored yet. */
  readonly stored: StoredState | undefined;
  readonly here: Surroundings;
  readonly clock: { monotonicMs(): number };
  /** Returns the log's rules. If the log keeps its old rules, `refused` gets the reason. */
  rules(refused: (sentence: string) => void): FeatureRegistry;
  /** Returns the rules that publishing the previous file would bring back. */
  readonly previousRules?: LogToTry['rules'] | undefined;
  /** The trial then ends after the replay and the crossing. */
  readonly keepsRules?: boolean;
  /** Called if a former engine has decided the log's last entry. The trial then takes the log over. */
  crossing?(): void;
  /** Reports progress: the feature that is changing, or `undefined` while entries are replayed. */
  at(feature: string | undefined): void;
}

/** A log would refuse the change. The message is a sentence about the feature. */
export class ChangeRefused extends Error {}

/** Returns `undefined` if the log has the new rules already. Throws `ChangeRefused`, or what a feature throws. */
export function tryLog(log: LogToTry): LogTrial | undefined {
  const { here, clock } = log;
  let refusal: string | undefined;
  const book = log.rules((sentence) => (refusal = sentence));
  const heard: LostValues[] = [];
  // The machine looks up each feature just before it builds that feature's state. So `find` can report progress.
  const rules: FeatureRegistry = {
    ...book,
    loses: (each) => heard.push(...each),
    find: (ruled) => {
      log.at(ruled.name);
      return book.find(ruled);
    },
  };
  const first = createVersionedMachine(rules, here);
  const end = replayForChange(first, log);
  const command = first.machine.opening?.();
  if (command === undefined || log.keepsRules === true) return undefined;
  // Leaders raise their logs' revision before they change the rules.
  const revising = { index: end.index + 1, timeMs: end.timeMs, command: REVISE };
  first.machine.apply(revising);
  const change = ({ machine }: VersionedMachine): void => {
    refusal = undefined;
    machine.apply({ index: end.index + 2, timeMs: end.timeMs, command });
    if (refusal !== undefined) throw new ChangeRefused(refusal);
  };
  mustFitLog(first, book);
  // The change may correct a `save` that fails.
  const former = unlessUnsaved(() => first.machine.snapshot());
  const before = keptIn(first, rules, end.timeMs);
  // Copies do this work before their log changes, while they still answer calls. The second machine must reach the same
  // state without it.
  finishChores(first);
  const beganMs = clock.monotonicMs();
  // The replay has reported earlier changes.
  heard.length = 0;
  change(first);
  const lost = [...heard];
  const waitMs = clock.monotonicMs() - beganMs;
  const states = first.states();
  const second = createVersionedMachine(rules, here);
  if (former === undefined) replayForChange(second, log);
  else second.machine.restore(former);
  if (former === undefined) second.machine.apply(revising);
  change(second);
  const varies = 'returns a different state each time. It must not use the time, random numbers or outside variables';
  mustBeSame(states, second.states(), varies);
  const saved = first.machine.snapshot();
  second.machine.restore(saved);
  mustBeSame(states, second.states(), "`load` doesn't return the state that `save` wrote");
  return {
    log: here.name,
    ...goodsOfRemoved(first, before, end.timeMs),
    entry: end.index,
    waitMs,
    lost,
    features: changed(before, keptIn(first, rules, end.timeMs)),
    ...(log.previousRules && { rollback: tryRollback(log.previousRules, here, { saved, ...end }) }),
  };
}

/** Returns the last stored entry. Like a leader, the trial first turns off the rules that would hang. */
function replayForChange(versioned: VersionedMachine, log: LogToTry): Pick<LogPlace, 'index' | 'timeMs'> {
  replay(versioned, log);
  const { index, timeMs } = log.stored === undefined ? { index: 0, timeMs: 0 } : endOfState(log.stored);
  if (versioned.former() !== undefined) log.crossing?.();
  applyFirstCommands(versioned, { index, timeMs });
  return { index, timeMs };
}

function finishChores(machine: VersionedMachine): void {
  const chores = machine.chores();
  if (chores !== undefined) atOnce(chores);
}

function mustFitLog({ parts, featureVersions }: VersionedMachine, rules: FeatureRegistry): void {
  // Removed features stay in a log's list, so only the log knows how long that gets.
  const names = new Set([...featureVersions(), ...(rules.wanted ?? [])].map(({ name }) => name));
  const refusal = names.size > FEATURES_MAX ? TOO_MANY : trialRefusal(parts(), rules);
  if (refusal !== undefined) throw new ChangeRefused(refusal);
}

/** Takes the change back on its result. The findings only warn, so nothing that the previous code throws is passed on. */
function tryRollback(
  rules: LogToTry['rules'],
  here: Surroundings,
  { saved, index, timeMs }: { readonly saved: Uint8Array; readonly index: number; readonly timeMs: number },
): Rollback {
  const refusals: string[] = [];
  try {
    const versioned = createVersionedMachine(
      rules((sentence) => refusals.push(sentence)),
      here,
    );
    const { machine, parts } = versioned;
    machine.restore(saved);
    applyFirstCommands(versioned, { index: index + 2, timeMs });
    const [after, command] = [parts(), machine.opening?.()];
    if (command !== undefined) machine.apply({ index: index + 3, timeMs, command });
    return { refusals, obstacles: refusals.length > 0 ? [] : rollbackObstacles(after, parts()) };
  } catch (cause) {
    return { refusals: [String(cause)], obstacles: [] };
  }
}

/** `before` lists the features that were active until the change. */
function goodsOfRemoved(
  { machine, featureVersions }: VersionedMachine,
  before: readonly KeptFeature[],
  timeMs: number,
): Pick<LogTrial, 'held' | 'unrecorded'> {
  const asleep = featureVersions().flatMap(({ name, isAsleep }) => (isAsleep ? [name] : []));
  const removed = before.map(({ feature }) => feature).filter(({ name }) => asleep.includes(name));
  const held = heldByRemoved({ read: (request) => machine.query(request, 0, timeMs) });
  return {
    held: held.filter(({ feature }) => removed.some(({ name }) => name === feature)),
    // The log itself refuses to remove a stock feature that holds goods.
    unrecorded: studioFeatures(removed).flatMap(({ name, needs, goods }) =>
      goods === undefined && needs.includes(holdings.name) ? [name] : [],
    ),
  };
}

interface KeptFeature extends FeatureStateSummary {
  readonly feature: Feature;
  readonly ruled: FeatureVersions[number];
}

function keptIn(
  { machine, featureVersions, states }: VersionedMachine,
  { find }: FeatureRegistry,
  timeMs: number,
): readonly KeptFeature[] {
  const saved = unlessUnsaved(states);
  return featureVersions().flatMap((ruled) => {
    const feature = ruled.isAsleep ? undefined : find(ruled);
    if (feature === undefined) return [];
    const facts = factsOf([feature], { read: (request) => machine.query(request, 0, timeMs) });
    return [{ feature, ruled, bytes: saved?.get(ruled.name)?.length ?? 0, facts }];
  });
}

function changed(before: readonly KeptFeature[], after: readonly KeptFeature[]): readonly FeatureTrial[] {
  const named = (name: string | undefined): KeptFeature | undefined => before.find(({ ruled }) => ruled.name === name);
  const trials = after.map((today) => {
    const former = named(today.ruled.name) ?? named(today.feature.formerly);
    return { former, today };
  });
  const gone = before.filter((each) => !trials.some(({ former }) => former === each));
  return [
    ...trials
      .filter(({ former, today }) => !isSameRule(today.ruled, former?.ruled))
      .map(({ former, today }) => ({
        name: today.ruled.name,
        ...(former === undefined ? {} : { before: keptOf(former) }),
        after: keptOf(today),
      })),
    ...gone.map((former) => ({ name: former.ruled.name, before: keptOf(former) })),
  ];
}

function keptOf({ bytes, facts }: KeptFeature): FeatureStateSummary {
  return { bytes, facts };
}

function mustBeSame(
  one: ReadonlyMap<string, Uint8Array>,
  other: ReadonlyMap<string, Uint8Array>,
  otherwise: string,
): void {
  for (const [name, bytes] of one) {
    if (!isEqual(bytes, other.get(name))) throw new ChangeRefused(`${name}: ${otherwise}`);
  }
}

function isEqual(one: Uint8Array, other: Uint8Array | undefined): boolean {
  return one.length === other?.length && one.every((byte, at) => byte === other[at]);
}
