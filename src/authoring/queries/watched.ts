// Runs the queries of a studio's feature for the gateways whose players watch them.
//
// `logged-feature.ts` and `merging-feature.ts` use it for each feature that has queries. A query is run with a context
// that notes what it reads. So a gateway knows when to ask again, and whether other players may see the same result.
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { noteCall } from '../../base/rule-call.ts';
import type { GroupRefusal } from '../../wire/calls/command.ts';
import type { LookResult, LookRequest } from '../../wire/clients/live-queries.ts';
import { REGION_VISITS } from '../../wire/accounts/region-visits.ts';
import { decodeWith, encodeExactly, encodeWith } from '../../wire/schema.ts';
import type { Query, QueryContext } from '../../world/core/feature.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { watchQueries } from '../../world/watched/watch-queries.ts';
import type { PartsByName } from '../../world/watched/watched-parts.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { ZoneGuard } from '../../world/partitions/zoning.ts';
import { answerOf, shapeOf } from '../core/arguments.ts';
import { runForOutsider } from './outsider-query.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { decide } from '../core/rule.ts';
import { readingStandIn } from '../core/rule-stand-ins.ts';
import { sanctionsLentTo } from '../../world/core/player-status.ts';
import { playerId } from '../../base/id.ts';
import type { QuerySight } from './query-sight.ts';
import { noting } from './noting-context.ts';

type Context = Readonly<Record<string, unknown>>;

export interface WatchedOptions<State> {
  readonly name: string;
  readonly plan: Pick<FeaturePlan, 'queries' | 'callers' | 'isStock' | 'maxAgesMs'>;
  /** What queries get of the state. */
  reading(state: State): Context;
  /** Describes each part of that. */
  partsOf(state: State): PartsByName;
  /** Any result may change when this returns another object. It covers reads outside the parts. */
  readonly basisOf?: ((state: State, context: QueryContext) => object) | undefined;
  /** Returns the guard that hears what a query touches, if the feature is zoned. */
  readonly guardOf?: (state: State, context: QueryContext) => ZoneGuard | undefined;
  /** Starts to look for the query's findings. Only a feature in a log has it. */
  readonly begin?: (state: State, context: QueryContext, call: string) => void;
  /** Only a regional feature with `joined` has it. */
  readonly isOutside?: ((state: State, player: number) => boolean) | undefined;
  readonly sight?: QuerySight<State> | undefined;
}

export function watchedQueries<State extends object>(o: WatchedOptions<State>): Readonly<Record<string, Query<State>>> {
  const { plan, guardOf, isOutside } = o;
  if (!Object.values(plan.callers).includes('player')) return {};
  return watchQueries<State>({
    partsOf: o.partsOf,
    rulesOf: o.basisOf ?? (() => o),
    maxAgeMsOf: (call) => plan.maxAgesMs?.get(call),
    zonesOf: (state, context) => guardOf?.(state, context) && zoneHooksOf(context),
    look(state, request, context, tracked) {
      const guard = guardOf?.(state, context);
      const isOutsider = isOutside?.(state, request.player) === true;
      const begin = (): void => (o.begin === undefined ? reach.stop() : o.begin(state, context, request.call));
      const looked = tracked(() => lookAt(o, state, { ...request, context, isOutsider }, begin));
      // A shared result is the same for players outside the region.
      if (isOutside === undefined || looked.kind !== 'done' || !looked.value.isOwn) return looked;
      tracked(() => isOutside(state, request.player));
      // Only the log with the player's slot knows whether they have joined.
      tracked(() => guard?.touches(request.player));
      return looked;
    },
  });
}

function lookAt<State>(
  { name, plan, reading, isOutside, sight }: WatchedOptions<State>,
  state: State,
  {
    player,
    call,
    args,
    context,
    isOutsider,
  }: LookRequest & { readonly context: QueryContext; readonly isOutsider: boolean },
  begin: () => void,
): Decision<LookResult, never> {
  const run = plan.callers[call] === 'player' ? plan.queries[call] : undefined;
  if (run === undefined) return rejected('unknown-call' satisfies GroupRefusal) as Decision<never, never>;
  const read = new Set<string>();
  const noted = noting({ ...reading(state), player, now: context.nowMs }, read);
  // Only queries of the CRDT store lack surroundings.
  if (context.here === undefined) Object.assign(noted, sanctionsLentTo(context));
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
  begin();
  const at = `${name}.${call}`;
  noteCall(at, player, said, shape.args);
  const work = (): unknown => (isOutsider ? runForOutsider(run, noted, said) : run(noted, said));
  const seeing = sight === undefined ? work : () => sight(state, { ...context, player: playerId(player) }, noted, work);
  const watched = { nowMs: context.nowMs, dependOnPlayer: () => void read.add('player') };
  const standIn = Object.assign(readingStandIn(at, noted), { watched });
  const result = reach.run(() => answerOf(run, decide(at, seeing, undefined, standIn)));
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
