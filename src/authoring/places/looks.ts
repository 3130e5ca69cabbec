// Reads the options by which a rule asks for other players: `sees`, `max` and `locates`.
//
// The region's primary runs `locates` before it makes the entry, and writes the places into it. So all copies decide alike.
// `logged-calls.ts` uses this for commands, and `turns.ts` for the rules of rows.
import { InvalidInputError } from '../../base/errors.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import { LOCATED_MAX, NEAR_MAX, type SeenPast, WIDE_NEAR_MAX } from '../../wire/space/turns.ts';
import type { Command } from '../../world/core/feature.ts';
import type { WantedPlayers } from '../../world/hooks/looking.ts';
import type { Call } from '../core/entry.ts';
import { decide } from '../core/rule.ts';
import type { LookOptions } from '../core/plan.ts';
import { refuseRewinds } from './as-seen.ts';

/** Farther than players see things on most maps. */
export const LOOK_METRES_MAX = 5_000;

/** A primary with other code may have written no past into the entry. */
const PRESENT: SeenPast = { agoMs: 0, players: [], things: [] };

type Rules = Readonly<Record<string, LookOptions>>;

/** The parts of a feature's plan that this file reads. */
interface LookingPlan {
  readonly guarantee: string;
  readonly commands: Rules;
  readonly queries: Rules;
  readonly requests?: Rules;
  readonly callers: Readonly<Record<string, string>>;
  readonly due: readonly (LookOptions & { readonly at: string })[];
}

export function asksForPlayers({ sees, max, locates }: LookOptions): boolean {
  return sees !== undefined || max !== undefined || locates !== undefined;
}

/** Returns the options of `.at` or `.met`. A rule that only locates players looks 0 metres far. */
export function dueLooks({ sees, max, locates }: LookOptions): LookOptions {
  return { sees: sees ?? (locates === undefined ? undefined : 0), max, locates };
}

/** Throws `InvalidInputError` with a sentence for the author, if a rule can't have its options. */
export function refuseLooks(name: string, plan: LookingPlan): void {
  const asking = (rules: Rules = {}) => Object.entries(rules).filter(([, rule]) => asksForPlayers(rule));
  const commands = asking(plan.commands);
  refuseRewinds(name, plan);
  const [misplaced] = [
    ...asking(plan.queries),
    ...asking(plan.requests),
    ...(plan.guarantee === 'regional' ? [] : commands),
  ];
  if (misplaced !== undefined)
    refuseNewCode(`${name}.${misplaced[0]} asks where players stand: make it a command of a regional feature`);
  for (const [call, rule] of commands) {
    const { sees } = rule;
    if (sees !== undefined && plan.callers[call] !== 'player')
      refuseNewCode(`${name}.${call} has no player to look around: use locates in place of sees`);
    if (sees !== undefined && !(sees > 0 && sees <= LOOK_METRES_MAX))
      refuseNewCode(`${name}.${call} sees ${sees} metres far: say more than 0, and ${LOOK_METRES_MAX} at most`);
    refuseOptions(`${name}.${call}`, rule);
  }
  for (const rule of plan.due) refuseOptions(`${name}.${rule.at}`, rule);
}

function refuseOptions(at: string, { sees, max, locates }: LookOptions): void {
  if (locates !== undefined && typeof locates !== 'function')
    refuseNewCode(`locates of ${at} must be a function that returns players: (context, args) => [args.target]`);
  if (max === undefined) return;
  if (!sees) refuseNewCode(`${at} sets max, but doesn't look around: add sees, as in { sees: 40, max: 256 }`);
  if (!Number.isInteger(max) || max < 1 || max > WIDE_NEAR_MAX)
    refuseNewCode(`${at} has a max of ${max} players: say a whole number from 1 to ${WIDE_NEAR_MAX}`);
}

/** Returns the command with the look that its options ask for. `at` is its name. */
export function lookingCommand<State extends { readonly reading: object; readonly call: Pick<Call, 'guard'> }>(
  at: string,
  rule: LookOptions,
  call: Command<State>,
): Command<State> {
  if (!asksForPlayers(rule)) return call;
  const { rewinds } = rule;
  return {
    ...call,
    lookMetres: rule.sees ?? 0,
    ...(rewinds !== undefined && { looksBack: true }),
    wants({ reading }, args, { player, nowMs }) {
      const wanted = wantedBy(at, rule, { ...reading, player, now: nowMs }, args);
      if (rewinds === undefined) return wanted;
      const seenAt = (args as Readonly<Record<string, unknown>>)[rewinds];
      return { ...wanted, agoMs: typeof seenAt === 'number' ? nowMs - seenAt : 0 };
    },
    apply(state, args, context) {
      const { others: { near = [], located = [], past } = {}, player, nowMs } = context;
      state.call.guard?.follow(context);
      // The primary finds nobody if `locates` throws. So it runs again here, where the log reports the error.
      if (located.length === 0) mustLocate(at, rule, { ...state.reading, player, now: nowMs }, args);
      const look = { near, located, metres: rule.sees ?? 0 };
      const looking = { ...context, look: rewinds === undefined ? look : { ...look, past: past ?? PRESENT } };
      return call.apply(state, args, looking);
    },
  };
}

/** Returns what a rule needs. It never throws, because the primary calls it outside an entry. */
export function wantedBy(at: string, rule: LookOptions, context: object, given: unknown): WantedPlayers {
  const { sees: metres = 0, max = NEAR_MAX } = rule;
  try {
    return { metres, max, named: mustLocate(at, rule, context, given) };
  } catch {
    return { metres, max, named: [] };
  }
}

/** Runs a rule's `locates`, and returns the players. Throws if it throws or returns anything else. */
export function mustLocate(at: string, { locates }: LookOptions, context: object, given: unknown): readonly number[] {
  if (locates === undefined) return [];
  const named = decide(at, () => locates(context as never, given as never));
  if (!Array.isArray(named))
    throw new InvalidInputError(`locates of ${at} must return a list of players, such as [target]`);
  const players = new Set<number>();
  for (const player of named as readonly unknown[]) {
    // A command's arguments may hold any integer, and nobody has a number below 1.
    if (player === null || player === undefined || (typeof player === 'number' && player < 1)) continue;
    if (typeof player !== 'number' || !Number.isSafeInteger(player))
      throw new InvalidInputError(
        `locates of ${at} returned a ${typeof player} that is no player: return players' numbers`,
      );
    players.add(player);
  }
  if (players.size > LOCATED_MAX)
    throw new InvalidInputError(
      `locates of ${at} names ${players.size} players: name ${LOCATED_MAX} at most, or use sees`,
    );
  return [...players];
}
