// The text in which a node announces the rules that it wants for each log, and how two such texts compare.
//
// `releases.ts` sends and reads it. Nodes may know different logs for a moment. They then compare
// only the logs that both list. Logs with the same rules are listed once, so the text doesn't grow with the world.
import { InvalidInputError } from '../../base/errors.ts';
import { sameCallsAs } from '../../system/frozen/released-features.ts';
import { STORE } from '../../wire/calls/levels.ts';
import {
  areSameVersions,
  type FeatureVersions,
  featureVersions,
  LOG_RULES,
  versionOfFeature,
} from '../../world/core/feature-versions.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { storeFeatures } from '../topology/store-plan.ts';
import { featuresNow, logRules, type WorldCode } from '../topology/log-rules.ts';
import type { GroupPlan, Topology } from '../topology/topology.ts';

type Entry = readonly [number, FeatureVersions];
type Log = Pick<GroupPlan, 'number' | 'features'>;

/** The rules that any log may ask for, under a number that no log has. */
const OF_ANY_LOG: Entry = [0, LOG_RULES.map((name) => versionOfFeature({ name, version: 1 }))];
/** Without this entry, 0.4.0 takes a text for a list of all logs. No log has this number. */
const SHORTENED: number = STORE + 1;

export interface RulesSource extends WorldCode {
  readonly topology: Topology;
}

export class AnnouncedRules {
  readonly text: string;
  /** By the number of the log. It's empty if the text can't be read. */
  readonly #byLog: ReadonlyMap<number, FeatureVersions>;

  constructor(text: string) {
    this.text = text;
    this.#byLog = versionsIn(text);
  }

  /** Returns the same text wherever the same logs are to have the same rules. */
  static of(source: RulesSource): AnnouncedRules {
    const entries = listedLogs(source).flatMap((plan) => entriesOf(plan.number, logRules(plan, source).wanted ?? []));
    return new AnnouncedRules(JSON.stringify([...entries, OF_ANY_LOG, [SHORTENED, []]]));
  }

  get isReadable(): boolean {
    return this.#byLog.size > 0;
  }

  /** Returns `undefined` for a log that the text doesn't list. */
  versionsOf(log: number): FeatureVersions | undefined {
    return this.#byLog.get(-log) ?? this.#byLog.get(log);
  }

  isLike(other: AnnouncedRules): boolean {
    if (this.text === other.text) return true;
    const shared = [...this.#byLog.keys()].filter((log) => log > 0 && other.#byLog.has(log));
    return [0, STORE, ...shared].every((log) =>
      areSameVersions(this.versionsOf(log) ?? [], other.versionsOf(log) ?? []),
    );
  }
}

/** Returns the log whose entry stands for this one in the node's own text. */
export function listedLogFor(log: number, source: RulesSource): Log | undefined {
  const plan = allLogs(source).find(({ number }) => number === log);
  if (plan === undefined || log === STORE) return plan;
  return listedLogs(source).find((listed) => keyOf(listed, source) === keyOf(plan, source));
}

function listedLogs(source: RulesSource): readonly Log[] {
  const logs = allLogs(source).toSorted((a, b) => a.number - b.number);
  return [...Map.groupBy(logs, (plan) => keyOf(plan, source)).values()].flatMap((same) => same.slice(0, 1));
}

function keyOf({ number, features }: Log, { studio }: WorldCode): string {
  return number === STORE ? 'the store' : (studio?.live?.logs.get(number) ?? features).join();
}

/** All logs, and the store, of which a studio's features are told: no copy of it can be asked what only others know. */
function allLogs(source: RulesSource): readonly Log[] {
  const { groups, regions } = source.topology;
  const inStore = storeFeatures(featuresNow(source))
    .filter(isOwnFeature)
    .map(({ name }) => name);
  return [...groups, ...regions, ...(inStore.length === 0 ? [] : [{ number: STORE, features: inStore }])];
}

/**
 * Lists a log exactly as 0.4.0 does, and serves only that release. The first entry has earlier versions with the same
 * calls. The true versions follow under the log's negative number.
 */
function entriesOf(log: number, wanted: FeatureVersions): readonly Entry[] {
  const known = wanted.map((rule) =>
    rule.code === '' ? { ...rule, version: sameCallsAs[rule.name] ?? rule.version } : rule,
  );
  return areSameVersions(known, wanted)
    ? [[log, wanted]]
    : [
        [log, known],
        [-log, wanted],
      ];
}

function versionsIn(rules: string): ReadonlyMap<number, FeatureVersions> {
  try {
    const logs = JSON.parse(rules) as readonly (readonly [number, unknown])[];
    return new Map(logs.map(([number, each]) => [number, featureVersions.parse(each, 'edition')]));
  } catch (cause) {
    // A later release may write another text. Its rules then count as different.
    if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError || cause instanceof TypeError))
      throw cause;
    return new Map();
  }
}
