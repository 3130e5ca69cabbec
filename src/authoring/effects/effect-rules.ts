// Connects effects to the rules of their feature: `start` sends an event, and `.finished` handles one.
//
// So effects inherit what events promise. A rule that is undone starts nothing, and only a committed start leaves its
// log. An outcome is taken once, follows its rows through shards and zones, and is kept if its rule throws.
import { InvalidInputError, invariant } from '../../base/errors.ts';
import { withStandIn } from '../../base/sealing/stand-in.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { EVENT_NAME_MAX } from '../../wire/events/events.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { isRevised } from '../../world/core/revision.ts';
import { lostNumbers } from '../../world/rewinds/lost-numbers.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { EFFECTS, INPUT_BYTES_MAX, toJsonBytes } from '../../world/sagas/effects.ts';
import { fittingJson } from '../core/answer.ts';
import { formOfColumns, outcomeForm, shapeOfPart } from '../core/argument-shapes.ts';
import type { Call } from '../core/entry.ts';
import type { FeaturePlan, FinishedRun, SomeFeature, TakenRun } from '../core/plan.ts';
import { canRead, type Finished, finished, outcomeMark, started, type Values } from './effect-events.ts';
import type { DescribedEffect, Effects, EffectStarter, Effect } from './effect.ts';
import { reach } from '../../world/findings/rule-reach.ts';

const DRAW_MAX: number = 2 ** 40 - 1;
/** An event has this much room beside the largest input, its names and its key. */
const MARKS_BYTES_MAX = 700;

/** Lists all effects of a world. A feature's present name wins over another one's former name. */
export function effectsOf(features: Readonly<Record<string, SomeFeature>>): Effects {
  const named = Object.entries(features).flatMap(([name, { '~plan': plan }]) => namedEffects(name, plan, features));
  return new Map(named.map(({ name, effect }) => [name, effect]));
}

/** Adds a handler for the outcomes of each effect to the plan. */
export function withOutcomeHandlers(feature: string, plan: FeaturePlan, features: object): FeaturePlan {
  const handlers = namedEffects(feature, plan, features).map(({ name, part, effect }) =>
    handlerOf(name, effect, plan.finished?.get(part)),
  );
  return handlers.length === 0 ? plan : { ...plan, taken: [...plan.taken, ...handlers] };
}

/** Adds the rule of `.finished`. Node runs world files without checking their types. */
export function withFinished(plan: FeaturePlan, part: string, run: FinishedRun): FeaturePlan {
  if (plan.parts[part]?.kind !== 'effect')
    throw new InvalidInputError(`there is no effect "${part}": add it to the parts of the feature, with effect(…)`);
  if (plan.finished?.has(part) === true)
    throw new InvalidInputError(`"${part}" has two rules of .finished, and only one can run: join them`);
  return { ...plan, finished: new Map(plan.finished).set(part, run) };
}

export function starterOf(name: string, effect: DescribedEffect, call: Call): EffectStarter<unknown> {
  const marked = toJsonBytes(effect.marks).length <= MARKS_BYTES_MAX && { marks: effect.marks };
  const [outcome, form] = [finished(name).name, formOfColumns(effect.takes)];
  const tryStart = (given: unknown): boolean => {
    if (!call.isRunning) throw new InvalidInputError(`only a running rule of its own feature can start ${name}`);
    const { entry, heedsOwners } = call;
    addSteps(STEPS_OF.message);
    (reach.realm ?? homeHooksOf(entry)?.guard)?.needsHub(`the effect ${name}`);
    const checked = effect.readComputedInput(given);
    const input = (call.stampPlaces?.(form, checked) ?? checked) as Values;
    fittingJson(input, `the input of ${name} has`, INPUT_BYTES_MAX);
    const to = entry.here.homeOf(EFFECTS);
    const start = { effect: name, key: newKey(entry), input: { [name]: input }, ...marked };
    (call.causes ??= []).push(outcome);
    return to !== undefined && entry.emit(started, start, { to, keep: 'always', heedsOwners });
  };
  const start = (given: unknown): void => {
    if (!tryStart(given)) call.isOutboxFull = true;
  };
  return Object.freeze({ start, tryStart });
}

/**
 * A restored world repeats its positions and counters. It repeats its times too, if a wrong clock has put the log's time
 * ahead. So the draws move by the lost numbers. They tell one moment's starts apart.
 */
function newKey({ nowMs, chance, here }: EntryContext): string {
  invariant(chance !== undefined, 'a log gives its rules chance');
  // These draws aren't the rule's own, so they move none of its numbers in a test.
  const draws = withStandIn(undefined, () => [chance.int(0, DRAW_MAX), chance.int(0, DRAW_MAX)]);
  const lost = isRevised(here, 'unused-keys') ? lostNumbers(here) : 0;
  return [nowMs, ...draws.map((draw) => draw + lost)].map((each) => each.toString(36)).join('-');
}

function namedEffects(
  feature: string,
  { parts, guarantee, formerly = feature }: FeaturePlan,
  features: object,
): readonly { readonly name: string; readonly part: string; readonly effect: DescribedEffect }[] {
  const names = Object.hasOwn(features, formerly) ? [feature] : [feature, formerly];
  return Object.entries(parts).flatMap(([part, each]) => {
    if (each.kind !== 'effect') return [];
    if (guarantee !== 'linearizable' && guarantee !== 'regional')
      throw new InvalidInputError(`"${feature}" is ${guarantee}: only linearizable and regional features have effects`);
    if (new TextEncoder().encode(`${feature}.${part}`).length > EVENT_NAME_MAX)
      throw new InvalidInputError(
        `the name of the effect ${feature}.${part} has over ${EVENT_NAME_MAX} bytes: shorten it`,
      );
    return names.map((name) => ({ name: `${name}.${part}`, part, effect: (each as Effect)['~effect'] }));
  });
}

function handlerOf(name: string, effect: DescribedEffect, run: FinishedRun | undefined): TakenRun {
  const read = (event: unknown): readonly [outcome: unknown, input: unknown] => {
    const { $outcome: outcome } = event as Finished;
    const known = outcome.kind === 'done' ? { ...outcome, value: effect.readStoredResult(outcome.value) } : outcome;
    return [known, effect.readInput(event)];
  };
  const shape = {
    ...finished(name),
    personal: { marks: { ...effect.erased.takes, $outcome: outcomeMark(effect.erased.returns) } },
    isUnderstood: (event: unknown) => canRead(() => read(event)),
  };
  const described = shapeOfPart({ columns: effect.takes }, { $outcome: outcomeForm(effect.returns) });
  return { event: name, shape, described, run: (context, event) => run?.(context, ...read(event)) };
}
