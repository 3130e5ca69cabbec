// What lets players watch the queries of a feature: two queries that gateways ask, and no player.
//
// `logged-feature.ts` and `merging-feature.ts` give them to each feature that has queries. A query is run with a context
// that notes what it reads. So a gateway knows when to ask again, and whether other players may see the same result.
import { type Decision, done, InvalidInputError, rejected } from '../base/errors.ts';
import type { GroupRefusal } from '../wire/calls/command.ts';
import {
  CHANGES,
  changes,
  LOOK,
  look,
  type LookResult,
  type LookRequest,
  type PartChange,
  PARTS_MAX,
  playerPart,
  RULES_PART,
  TOUCHED,
  touched,
} from '../wire/clients/live-queries.ts';
import { REGION_VISITS } from '../wire/accounts/region-visits.ts';
import { decodeWith, encodeExactly, encodeWith } from '../wire/schema.ts';
import { type Query, query, type QueryContext } from '../world/feature.ts';
import type { UndoLog } from '../world/tables/undo-log.ts';
import { touchedAfter } from '../world/touched-players.ts';
import { zoneHooksOf } from '../world/zones/zone-guard.ts';
import type { ZoneGuard } from '../world/zones/zoning.ts';
import { answerOf, shapeOf } from './arguments.ts';
import { runForOutsider } from './outsider-query.ts';
import type { FeaturePlan } from './plan.ts';
import { decide } from './rule.ts';

type Context = Readonly<Record<string, unknown>>;

export interface WatchedOptions<State> {
  readonly name: string;
  readonly plan: Pick<FeaturePlan, 'queries' | 'callers' | 'isStock' | 'watchedByPlayer'>;
  /** A feature with `watchedByPlayer` needs it. */
  readonly undoLog?: (state: State) => UndoLog;
  /** What queries get of the state. */
  reading(state: State): Context;
  /** When each part of that has last changed, up to the entry `order`. */
  changes(state: State, order: number): readonly PartChange[];
  /** Returns the guard that hears what a query touches, if the feature is zoned. */
  readonly guardOf?: (state: State, context: QueryContext) => ZoneGuard | undefined;
  /** Only a regional feature with `joined` has it. */
  readonly isOutside?: ((state: State, player: number) => boolean) | undefined;
}

export function watchedQueries<State>(o: WatchedOptions<State>): Readonly<Record<string, Query<State>>> {
  const {
    plan: { callers, watchedByPlayer },
    undoLog,
  } = o;
  if (!Object.values(callers).includes('player')) return {};
  if (watchedByPlayer !== undefined && undoLog !== undefined) return queriesByPlayer(o, watchedByPlayer, undoLog);
  return {
    [LOOK]: query('service', look, (state: State, looking, context) => {
      const guard = o.guardOf?.(state, context);
      const looked = lookAt(o, state, { ...looking, nowMs: context.nowMs });
      // Only the log with the player's slot knows whether they have joined.
      if (o.isOutside !== undefined && looked.kind === 'done' && looked.value.isOwn) guard?.touches(looking.player);
      return looked;
    }) as Query<State>,
    [CHANGES]: query('service', changes, (state: State, _args, context) => {
      const { order = 0 } = context;
      const rules = rulesChange(o, state as object, order);
      // A player or tile without rows may leave, which changes no table. The query must then be sent after them.
      const movedAt = o.guardOf?.(state, context) === undefined ? 0 : (zoneHooksOf(context)?.movedAt ?? 0);
      return done([...o.changes(state, order), { ...rules, order: Math.max(rules.order, movedAt) }]);
    }) as Query<State>,
  };
}

/** These report changes player by player, so a change runs only the queries that depend on its players. */
function queriesByPlayer<State>(
  o: WatchedOptions<State>,
  { playersOf, dependsOn }: NonNullable<FeaturePlan['watchedByPlayer']>,
  undoLog: (state: State) => UndoLog,
): Readonly<Record<string, Query<State>>> {
  return {
    [LOOK]: query('service', look, (state: State, looking, { nowMs }) => {
      const looked = lookAt(o, state, { ...looking, nowMs });
      if (looked.kind !== 'done') return looked;
      const parts = dependsOn(o.reading(state) as never, looking.player).map(playerPart);
      // If the answer can't list all players, the gateway asks again each second.
      const isTimed = looked.value.isTimed || parts.length > PARTS_MAX;
      return done({ ...looked.value, isOwn: true, isTimed, reads: parts.slice(0, PARTS_MAX) });
    }) as Query<State>,
    [TOUCHED]: query('service', touched, (state: State, { after }, { order = 0 }) =>
      done(touchedAfter({ undoLog: undoLog(state), rules: o, playersOf }, after, order)),
    ) as Query<State>,
  };
}

/** By state: the rules that have answered for it last, and at which entry they first did. Nothing that is saved depends on it. */
const answeringRules = new WeakMap<object, { readonly rules: object; readonly order: number }>();

function rulesChange(rules: object, state: object, order: number): PartChange {
  const known = answeringRules.get(state);
  const since = known?.rules === rules ? known : { rules, order };
  answeringRules.set(state, since);
  return { part: RULES_PART, order: since.order };
}

function lookAt<State>(
  { name, plan, reading, isOutside }: WatchedOptions<State>,
  state: State,
  { player, call, args, nowMs }: LookRequest & Pick<QueryContext, 'nowMs'>,
): Decision<LookResult, never> {
  const run = plan.callers[call] === 'player' ? plan.queries[call] : undefined;
  if (run === undefined) return rejected('unknown-call' satisfies GroupRefusal) as Decision<never, never>;
  const read = new Set<string>();
  const noted = noting({ ...reading(state), player, now: nowMs }, read);
  const shape = shapeOf(run);
  let said: unknown;
  try {
    said = decodeWith(shape.args, args);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    // The gateway has other code than the log. No rule has thrown.
    const refused = { reason: 'invalid-input' satisfies GroupRefusal, detail: cause.message };
    return done({ isOwn: false, isTimed: false, reads: [], refused, isList: false, rows: [] });
  }
  const result = answerOf(
    run,
    decide(`${name}.${call}`, () => (isOutside?.(state, player) ? runForOutsider(run, noted, said) : run(noted, said))),
  );
  // The result passes the schema of an answer, which leaves out undescribed fields and refuses too long a text.
  // Rows that come one by one may read on until then.
  const encode = plan.isStock === true ? encodeWith : encodeExactly;
  const shown = result.kind === 'done' ? decodeWith(shape.value, encode(shape.value, result.value)) : undefined;
  const isOwn = read.delete('player');
  const isTimed = read.delete('now');
  if (isOwn && isOutside !== undefined) read.add(REGION_VISITS);
  const about = { isOwn, isTimed, reads: [...read] };
  if (result.kind === 'rejected') {
    const { reason, detail = null } = result;
    return done({ ...about, refused: { reason, detail }, isList: false, rows: [] });
  }
  const isList = Array.isArray(shown);
  const rows = isList ? shown.map((row: unknown) => JSON.stringify(row)) : [JSON.stringify(shown)];
  return done({ ...about, refused: null, isList, rows });
}

/** The same context. Whoever reads a part of it, or copies it, is noted. */
function noting(context: Context, read: Set<string>): Context {
  const parts = Object.keys(context).map((name): [string, PropertyDescriptor] => [
    name,
    {
      enumerable: true,
      get() {
        read.add(name);
        return context[name];
      },
    },
  ]);
  return Object.defineProperties({}, Object.fromEntries(parts)) as Context;
}

/** When the parts of a state have last changed, as far as one copy of the log can tell: rather too late than too early. */
export class PartChanges {
  readonly #parts: ReadonlyMap<string, Pick<UndoLog, 'commits'> | undefined>;
  readonly #seen = new Map<Pick<UndoLog, 'commits'>, { readonly commits: number; readonly order: number }>();

  /** By part: what its changes are noted in. Without that a part always counts as changed. */
  constructor(parts: ReadonlyMap<string, Pick<UndoLog, 'commits'> | undefined>) {
    this.#parts = parts;
  }

  upTo(order: number): readonly PartChange[] {
    return Array.from(this.#parts, ([part, undoLog]) => ({
      part,
      order: undoLog === undefined ? order : this.#lastOf(undoLog, order),
    }));
  }

  /** A copy that was just loaded doesn't know what came before: its first answer is "now". */
  #lastOf(undoLog: Pick<UndoLog, 'commits'>, order: number): number {
    const { commits } = undoLog;
    const seen = this.#seen.get(undoLog);
    if (seen?.commits === commits) return seen.order;
    this.#seen.set(undoLog, { commits, order });
    return order;
  }
}
