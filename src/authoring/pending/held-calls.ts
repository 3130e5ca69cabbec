// Holds back the events, effects, moves and pushes of a rule that waits for the economy, because they can't go back.
//
// `pending-rule.ts` runs such a rule a second time, with methods that note their calls. `outcomes.ts` makes those calls
// once the outcome is `done`. So a rule that doesn't wait pays nothing for this.
import { InvalidInputError } from '../../base/errors.ts';
import type { EntryChance } from '../../world/core/chance.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import { type Call, type RuleOptions, runRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { partNamed } from '../core/part-named.ts';
import { actorOf, type Payer } from '../core/rule-shares.ts';
import type { HeldCall } from './changes.ts';
import { authorsOfEvent } from './erased-changes.ts';

type Methods = Record<string, unknown>;
type Method = (...args: readonly unknown[]) => unknown;
type Made = Pick<HeldCall, 'part' | 'method'> & { readonly args: readonly unknown[] };

const OF_CONTEXT = ['send', 'trySend', 'tell', 'tellRegion', 'tellNear', 'move'];
/** The methods of parts, by the kind of part. */
const OF_PARTS = [
  ['start', 'tryStart'],
  ['setSpeed', 'setMovement', 'boost', 'allowDash', 'shove', 'close'],
  ['award'],
];
/** Nobody could hear that a later try has failed. A shove's way is known only now. */
const LATER: Readonly<Record<string, string>> = { trySend: 'send', tryStart: 'start', shove: 'move' };

export interface WithHeldOptions {
  /** Held calls run as a rule with these options. */
  readonly heldOptions: RuleOptions;
}

/** Changes a rule's own context, so that these methods have no effect yet, and add their calls to `held`. */
export function holdCalls(given: object, call: Call, options: RuleOptions, held: HeldCall[]): object {
  const holding = (of: Methods, names: readonly string[], part?: string): Methods => {
    const hold = (method: string, args: readonly unknown[]): unknown => {
      const result = tried(call, () => (of[method] as Method)(...args));
      const made = laterCall({ ...(part !== undefined && { part }), method, args }, result);
      if (made !== undefined) held.push({ ...described(made, call, options), payer: laterPayer(call, method) });
      return result;
    };
    const methods = names.filter((name) => typeof of[name] === 'function');
    return Object.fromEntries(methods.map((name) => [name, (...args: readonly unknown[]) => hold(name, args)]));
  };
  const own: Methods = { ...given };
  for (const [name, part] of Object.entries(own)) {
    const names = OF_PARTS.find((each) => each.every((method) => typeof Object(part)[method] === 'function'));
    if (names !== undefined)
      Object.assign(given, { [name]: { ...(part as Methods), ...holding(part as Methods, names, name) } });
  }
  return Object.assign(given, holding(own, OF_CONTEXT));
}

/** The rule gets the method's result or error, and draws the same numbers as in its first run. That run has passed all checks. */
function tried(call: Call, method: () => unknown): unknown {
  const [takeBack, chance] = [nestedContextOf(call.entry).mark(), call.entry.chance as EntryChance | undefined];
  const checks = call.endChecks?.slice();
  const result = method();
  const drawn = chance?.drawn ?? 0;
  takeBack();
  if (chance !== undefined) chance.drawn = drawn;
  call.endChecks = checks;
  return result;
}

/** Returns `undefined` for a call that has done nothing. */
function laterCall(made: Made, result: unknown): Made | undefined {
  const [first, ...rest] = made.args;
  const method = LATER[made.method] ?? made.method;
  if (made.method === 'shove') {
    const way = result as { readonly metres: number; readonly end: unknown } | undefined;
    return way?.metres ? { method, args: [first, way.end] } : undefined;
  }
  if (method === 'close') return { ...made, args: [{ id: (first as Methods)['id'] }, ...rest] };
  return result === false ? undefined : { ...made, method };
}

/** No share refuses a report or an event. An event's shove is nobody's own move. */
function laterPayer(call: Call, method: string): Payer {
  return call.payer?.kind === 'event' && method !== 'shove' ? call.payer : { kind: 'report', player: actorOf(call) };
}

function described(
  { args, ...named }: Made,
  { entry }: Call,
  { author, events }: RuleOptions,
): Omit<HeldCall, 'payer'> {
  const [name, value] = args;
  const authors = named.method === 'send' ? authorsOfEvent({ event: events(name as string).shape, value }) : [];
  return {
    kind: 'call',
    feature: author?.feature ?? '',
    ...named,
    // JSON would turn a missing argument into `null`.
    args: JSON.stringify(args.slice(0, args.findLastIndex((each) => each !== undefined) + 1)),
    authors: entry.player ? [entry.player, ...authors] : authors,
  };
}

/** Throws if an event or an effect fails, so that the log keeps the outcome as a skipped event. */
export function makeCalls(
  calls: readonly HeldCall[],
  { rule, player }: { readonly rule: string; readonly player: number },
  context: EntryContext,
): void {
  const entry = player > 0 ? { ...context, player } : context;
  let firstRule: number | undefined;
  for (const { feature, part, method, args, payer } of calls) {
    const state = partNamed(feature, context)?.state as (FeatureState & WithHeldOptions) | undefined;
    const takeBack = nestedContextOf(context).mark();
    try {
      if (state === undefined) throw new InvalidInputError(`the world no longer has "${feature}"`);
      const options = { ...state.heldOptions, at: `${rule} after its outcome` };
      const decision = runRule(state, entry, options, (given) => {
        // The calls count as one rule, which may stun a player and then move them.
        state.call.rulesBegun = firstRule ??= state.call.rulesBegun;
        state.call.payer = payer;
        const made = (Object(part === undefined ? given : (given as Methods)[part]) as Methods)[method];
        if (typeof made !== 'function') throw new InvalidInputError(`"${feature}" no longer has ${part ?? method}`);
        made(...(JSON.parse(args) as readonly unknown[]));
      });
      if (decision.kind === 'rejected')
        throw new InvalidInputError(`its ${method}() found no room, because too many events wait for another log`);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError) || method === 'send' || method === 'start') throw cause;
      // The log will undo the outcome, and run it again.
      if (zoneHooksOf(context)?.isLacking === true) return;
      takeBack();
      nestedContextOf(context).failed(`${rule} after its outcome`, cause);
    }
  }
}
