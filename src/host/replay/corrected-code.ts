// Puts corrected code in the place of the code that ran a call.
//
// If its tables are the same, it simply loads the state under the former code's name. The call then meets exactly what
// it met before. Otherwise the state first changes as in a publish, which also drops calls that wait for another shard.
import { StartError } from '../../adapters/node/start-error.ts';
import type { LogPlace } from '../../runtime/stored-log.ts';
import { logRules, type WorldCode } from '../../services/topology/log-rules.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { formOf, layoutOf, type Schema } from '../../wire/schema.ts';
import type { FeatureRegistry, FeatureVersion } from '../../world/core/feature-versions.ts';
import type { Feature, Surroundings } from '../../world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../../world/group-machine.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';

export interface CorrectedCode extends WorldCode {
  /** Returns the topology after a publish of this code. Throws `StartError` if that would be refused. */
  published(): Topology;
}

export interface StateToCorrect {
  readonly past: VersionedMachine;
  readonly rules: FeatureRegistry;
  readonly here: Surroundings;
  readonly number: number;
  readonly end: LogPlace;
}

export interface RuledState {
  readonly rules: FeatureRegistry;
  readonly state: Uint8Array;
}

/** Throws `StartError` if the code can't take the log's rows. */
export function withCorrectedCode(log: StateToCorrect, corrected: CorrectedCode): RuledState {
  const { past } = log;
  const features = withFormerArguments(corrected.features, past.features());
  const running = new Set(past.features().map(({ name }) => name));
  const standIn = ({ name, version, code }: FeatureVersion): Feature | undefined =>
    code === '' ? undefined : features.find((each) => each.name === name && each.version === version);
  const fits = past
    .featureVersions()
    .every((each) => each.code === '' || each.isAsleep || standIn(each)?.needs.every((name) => running.has(name)));
  if (!fits) return afterPublish(log, { ...corrected, features });
  // A skip was meant for the rule that hung.
  const rules = {
    ...log.rules,
    skips: () => [],
    find: (each: FeatureVersion) => standIn(each) ?? log.rules.find(each),
  };
  return { rules, state: past.machine.snapshot() };
}

function afterPublish(
  { past, rules: former, here, number, end }: StateToCorrect,
  corrected: CorrectedCode,
): RuledState {
  const topology = corrected.published();
  const plan = [...topology.groups, ...topology.regions].find((each) => each.number === number);
  if (plan === undefined) throw new StartError(`The corrected world has no log ${here.name}.`);
  let refusal: string | undefined;
  const next = logRules(plan, { ...corrected, topology }, { refused: (sentence) => void (refusal = sentence) });
  const find = (each: FeatureVersion): Feature | undefined => next.find(each) ?? former.find(each);
  const rules = { ...next, founding: former.founding, skips: () => [], find };
  const { machine } = createVersionedMachine(rules, here);
  machine.restore(past.machine.snapshot());
  const command = machine.opening?.();
  // The change takes the place of the entry before, so that the call keeps its own number and its random draws.
  if (command !== undefined) machine.apply({ index: end.index, timeMs: end.timeMs, command });
  if (refusal !== undefined) throw new StartError(`The corrected code can't take the rows of ${plan.name}: ${refusal}`);
  return { rules, state: machine.snapshot() };
}

/** The log has a call's arguments as the former code wrote them. New code would read those bytes as other values. */
export function withFormerArguments(features: readonly Feature[], former: readonly Feature[]): readonly Feature[] {
  return features.map((feature) => {
    const old = former.find(({ name }) => name === feature.name);
    if (old === undefined || !isOwnFeature(feature)) return feature;
    // Its own methods may stand in its prototype.
    return Object.create(feature, {
      commands: { value: readingAs(feature.commands, old.commands) },
      queries: { value: readingAs(feature.queries, old.queries) },
    }) as Feature;
  });
}

type Calls = Readonly<Record<string, { readonly args: Schema<unknown> }>>;

function readingAs(calls: Calls, former: Calls): Calls {
  const entries = Object.entries(calls).map(([name, call]) => {
    const [args, written] = [call.args, former[name]?.args ?? call.args];
    if (layoutOf(formOf(written)) === layoutOf(formOf(args))) return [name, call] as const;
    const decode: Schema<unknown>['decode'] = (reader) => args.parse(written.decode(reader) ?? {}, 'args');
    return [name, { ...call, args: { ...args, decode } }] as const;
  });
  return Object.fromEntries(entries);
}
