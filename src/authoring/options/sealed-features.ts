// Seals the functions of a world file that aren't rules of `feature()`: their options, and hand-written features.
//
// `world.ts` and `hand-written.ts` call it. A later check reports whatever is malformed, so that passes unchanged.
import { entryTimeMs } from '../../base/running-rule.ts';
import { type StandIn, withStandIn } from '../../base/sealing/stand-in.ts';
import type { Feature } from '../../world/core/feature.ts';
import { extended, withWrappedHooks } from '../../world/findings/checked-feature.ts';
import { isSagaFeature } from '../../world/sagas/feature.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { FeaturePlan, Run, SomeFeature } from '../core/plan.ts';
import { type DrawingContext, EntryStandIn, readingStandIn, timeless } from '../core/rule-stand-ins.ts';

/** Returns the stand-in for a call with these arguments. */
type StandInFor = (words: readonly unknown[]) => StandIn;

export function withSealedPlans(features: Readonly<Record<string, SomeFeature>>): Record<string, SomeFeature> {
  return mapped(features, (feature, name) =>
    feature?.['~plan'] === undefined ? feature : { ...feature, '~plan': sealedPlan(name, feature['~plan']) },
  );
}

function sealedPlan(name: string, plan: FeaturePlan): FeaturePlan {
  const optionsOf = (rule: object, at: string): object =>
    sealedMethods(rule, {
      costs: () => new EntryStandIn(`the cost of ${name}.${at}`, {}),
      spends: () => new EntryStandIn(`spends of ${name}.${at}`, {}),
      locates: ([context]) => readingStandIn(`${name}.${at}`, Object(context)),
    });
  const command = (run: Run, call: string): Run => {
    const options = optionsOf(run, call);
    return Object.keys(options).length === 0 ? run : Object.assign(run.bind(undefined), run, options);
  };
  return {
    ...plan,
    commands: mapped(plan.commands, command),
    due: plan.due.map((rule) => ({ ...rule, ...optionsOf(rule, rule.at) })),
    ...(plan.sight && { sight: plan.sight.map((run) => timeless(`${name} sight`, run)) }),
  };
}

export function sealedFeature(feature: Feature): Feature {
  if (!feature?.commands || !feature.queries || !isOwnFeature(feature)) return feature;
  const { name, commands, queries, events, migrate, promise } = feature;
  const isLogged = promise === 'linearizable' || promise === 'regional';
  const drawing = (at: string, context?: unknown): StandIn => new EntryStandIn(`${name}.${at}`, Object(context));
  const reading = (at: string, now?: number): StandIn => readingStandIn(`${name}.${at}`, { now });
  const sealed = <Call extends object>(call: Call, methods: Record<string, StandInFor>): Call =>
    typeof call === 'object' && call !== null ? extended(call, sealedMethods(call, methods)) : call;
  const migrations = mapped(migrate ?? {}, () => () => reading('migrate', entryTimeMs()));
  return withWrappedHooks(feature, {
    ...sealedMethods(feature, {
      create: () => reading('create'),
      due: () => drawing('due'),
      advance: ([, nowMs, , , context]) => drawing('advance', context ?? { nowMs }),
      after: ([, context]) => drawing('after', context),
    }),
    commands: mapped(commands, (each, call) => sealed(each, { apply: (words) => drawing(call, words[2]) })),
    queries: mapped(queries, (each, call) =>
      sealed(each, { read: (words) => reading(call, (words[2] as DrawingContext | undefined)?.nowMs) }),
    ),
    ...(Array.isArray(events) && {
      events: events.map((each) => sealed(each, { take: (words) => drawing(each.event.name, words[2]) })),
    }),
    ...(migrate && { migrate: sealed(migrate, migrations) }),
    // Without a secret, players could foresee `Math.random()`.
    ...(isLogged && { drawsChance: true }),
    ...(isLogged && !isSagaFeature(feature) && sealedBytes(feature, drawing('load'), drawing('save'))),
  });
}

/** A state that `load` sorts must get the order that the rules gave it. */
function sealedBytes(feature: Feature, loading: StandIn, saving: StandIn): Partial<Feature> {
  const inSlices = <Work extends Iterator<unknown>>(own: StandIn, begin: () => Work): Work => {
    const work = withStandIn(own, begin);
    return work && Object.assign(work, sealedMethods(work, { next: () => own }));
  };
  const { load, slices } = feature;
  return {
    ...sealedMethods(feature, { save: () => saving }),
    ...(typeof load === 'function' && { load: (...words) => inSlices(loading, () => load.apply(feature, words)) }),
    ...(typeof slices === 'function' && { slices: (state) => inSlices(saving, () => slices.call(feature, state)) }),
  };
}

/** Returns those of the named methods that the holder has. */
function sealedMethods(holder: object, methods: Readonly<Record<string, StandInFor>>): object {
  const sealed = Object.entries(methods).flatMap(([name, standInFor]) => {
    const work = Reflect.get(Object(holder), name) as (...words: readonly unknown[]) => unknown;
    if (Object.prototype.toString.call(work) !== '[object Function]') return [];
    const run = (...words: unknown[]): unknown => withStandIn(standInFor(words), () => work.apply(holder, words));
    // Logs count the parameters of `advance`.
    return [[name, Object.defineProperty(run, 'length', { value: work.length })]];
  });
  return Object.fromEntries(sealed);
}

function mapped<From, To>(all: Readonly<Record<string, From>>, change: (each: From, name: string) => To) {
  return Object.fromEntries(Object.entries(all).map(([name, each]) => [name, change(each, name)]));
}
