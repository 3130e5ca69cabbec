// Wraps a feature, so that each of its commands, queries, event handlers and due work passes one function.
//
// `divided-log.ts` makes its state machine of such features. The rules that a feature starts itself pass its `RuleTap`.
import { WAITS_FOR_ROWS } from '../../authoring/core/unpaid-waits.ts';
import { RejectedEvent } from '../../world/core/skipped-events.ts';
import { type Decision, done } from '../../base/errors.ts';
import type { EntryContext, Feature, NeededStates } from '../../world/core/feature.ts';
import { callName, isEngineCall } from '../../world/core/named-calls.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { mapped, withLengthOf } from '../simulate/watched-rules.ts';
import { hasGameRules, isAuthored } from './feature-roles.ts';
import type { Rule } from './rule-run.ts';

export interface FeatureWatcher {
  /** The log has created or loaded a state. */
  opened(feature: Feature, state: unknown): void;
  run(rule: Rule, state: unknown, context: Partial<EntryContext>): Decision<unknown>;
}

export function watchedFeature(feature: Feature, watcher: FeatureWatcher): Feature {
  const opened = (state: unknown): unknown => {
    watcher.opened(feature, state);
    return state;
  };
  const members: Partial<Feature> = {
    create: (needed: NeededStates) => opened(feature.create(needed)),
    *load(...words) {
      return opened(yield* feature.load(...words));
    },
    ...(hasGameRules(feature) && { ...watchedCalls(feature, watcher), ...watchedDueWork(feature, watcher) }),
  };
  // The feature's own methods may stand in its prototype.
  return Object.create(feature, Object.getOwnPropertyDescriptors(members)) as Feature;
}

function watchedCalls(feature: Feature, watcher: FeatureWatcher): Partial<Feature> {
  type Run = (state: unknown, args: unknown, context: never) => Decision<unknown>;
  const through = (rule: Pick<Rule, 'kind' | 'name' | 'event'>, run: Run): Run => {
    if (isEngineCall(rule.name)) return run;
    return (state, args, context) => {
      // A rule may change its arguments.
      const again: Rule['run'] = (own, given) => run(own, structuredClone(args), given as never);
      return watcher.run({ ...rule, feature: feature.name, args, run: again }, state, context);
    };
  };
  const events = feature.events?.map((taker) => {
    const event = taker.event.name;
    const rule = { kind: 'event', name: `${feature.name} on ${event}`, event } as const;
    let waiting: RejectedEvent | undefined;
    const watched = through(rule, (...words) => {
      const result: unknown = taker.take(...words);
      waiting = result instanceof RejectedEvent && result.dueMs !== undefined ? result : undefined;
      return waiting === undefined ? done(result ?? null) : WAITS_FOR_ROWS;
    });
    // The log must keep an event that waits for an unpaid row.
    const take = (...words: Parameters<Run>): unknown => {
      const decision = watched(...words);
      return decision === WAITS_FOR_ROWS ? waiting : decision;
    };
    return { ...taker, take };
  });
  return {
    commands: mapped(feature.commands, (command, call) => {
      const rule = { kind: command.isRequest === true ? 'request' : 'command', name: callName(feature, call) } as const;
      return { ...command, apply: through(rule, (...words) => command.apply(...words)) };
    }),
    queries: mapped(feature.queries, (query, call) => {
      const read = through({ kind: 'query', name: callName(feature, call) }, (...words) => query.read(...words));
      // Each shard has only a part of a gathered answer.
      return query.isGathered === true || query.by !== 'player' ? query : { ...query, read };
    }),
    ...(events && { events }),
  };
}

function watchedDueWork(feature: Feature, watcher: FeatureWatcher): Partial<Feature> {
  const ruleOf = (name: string, work: (state: unknown, context: EntryContext) => void): Rule => ({
    kind: 'due-work',
    name: `${feature.name}.${name}`,
    feature: feature.name,
    run: (state, context) => done(work(state, context) ?? null),
  });
  const advanced = ruleOf('advance', (state, given) =>
    feature.advance(state, given.nowMs, given.tell, given.here, given),
  );
  const finished = ruleOf('after', (state, context) => feature.after?.(state, context));
  const advance: Feature['advance'] = (...words) => {
    const [state, nowMs, tell, here, context] = words;
    const isIdle = !isOwnFeature(feature) && feature.due !== undefined && (feature.due(state) ?? Infinity) > nowMs;
    if (isIdle || (isAuthored(state) && !isOwnFeature(feature))) feature.advance(...words);
    else watcher.run(advanced, state, context ?? { nowMs, tell, ...(here && { here }) });
  };
  const after: Feature['after'] = (state, context) =>
    isAuthored(state) ? feature.after?.(state, context) : void watcher.run(finished, state, context);
  // A shard runs the timers of an unchanged `advance` one by one.
  const isHandWritten = feature.advance.length > 0 && feature.advance !== feature.timers?.advance;
  return {
    ...(isHandWritten && { advance: withLengthOf(feature.advance, advance) }),
    ...(feature.after !== undefined && isOwnFeature(feature) && { after }),
  };
}
