// Decides the requests that regions send, each as its player's own command, and sends the replies back.
//
// `world()` adds this feature to a world with requests. It shares the log of the features that answer them.
// 1. A request is decided once, because its event is taken once.
// 2. Each request gets one reply, also if its rule throws or a publish has removed it.
// 3. With homes, a request is a job of its player. With older shards, one with `spends` travels like their command.
import { type Decision, done, InvalidInputError } from '../../base/errors.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { type Request, REQUEST_BYTES_MAX, requested, REQUESTS } from '../../wire/events/requests.ts';
import { decodeWith, encodeExactly, encodeWith, nothing } from '../../wire/schema.ts';
import { type Command, type EventContext, type Feature, taker } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { answerRequest, carryRequest } from '../../world/shards/older/remote-commands.ts';
import { refused, type Shards } from '../../world/shards/state.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';
import { type Probe, probeTaker, type Stop } from '../../world/rewinds/outcome-probes.ts';
import { ofTables, type TablesState } from '../../world/tables/of-tables.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { anything, fittingJson, plain } from '../core/answer.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { readArgs, type Requests } from './requests.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';

export function requestsFeature(requests: Requests): Feature<TablesState> {
  const isUnderstood = (request: Request): boolean => {
    const known = requests.find(request.call);
    try {
      return known !== undefined && !(readArgs(known, request.args) instanceof InvalidInputError);
    } catch {
      // A studio's schema threw. The leader asks this outside any entry, where an exception would end the node.
      return false;
    }
  };
  const take = (_state: TablesState, request: Request, context: EventContext): void =>
    decide(requests, request, context);
  const spoiled = (_state: TablesState, request: Request, context: EventContext): void =>
    answerRequest(request, refused('faulty-call'), context);
  return vouched<Feature<TablesState>>({
    ...ofTables<TablesState>(() => ({ undoLog: new UndoLog(), tables: [] })),
    name: REQUESTS,
    promise: 'linearizable',
    version: 1,
    needs: requests.answering,
    slots: { owned: [], watch() {} },
    commands: {},
    queries: {},
    events: [{ ...taker({ ...requested, isUnderstood }, take), spoiled }, probeTaker(REQUESTS, { visit: otherHomes })],
    advance() {},
    [isIdle]: () => true,
  });
}

/** Lists the shards that may have got a request. A realm's requests go only to its own shard, or to the hub. */
function otherHomes(_state: TablesState, { stops }: Probe, context: EventContext): readonly Stop[] {
  const ofRealms = new Set(realmsIn(context.here).map(({ shard }) => shard));
  if (stops.some(({ log }) => ofRealms.has(log))) return [];
  const shards = runningFeaturesOf(context).find(({ feature }) => feature.name === SHARDS)?.state as Shards | undefined;
  const logs = new Set(
    homeHooksOf(context)?.peers() ?? Iterator.from(shards?.tables.homes ?? []).map(({ log }) => log),
  );
  return Array.from(logs.difference(ofRealms), (log) => ({ log, feature: SHARDS }));
}

function decide(requests: Requests, request: Request, context: EventContext): void {
  const known = requests.find(request.call);
  if (known === undefined) return answerRequest(request, refused('unknown-call', request.call), context);
  const args = readArgs(known, request.args);
  if (args instanceof InvalidInputError) return answerRequest(request, refused('invalid-input', args.message), context);
  const command = { ...request, call: known.call, args: encodeWith(known.args, args) };
  if (known.run.spends !== undefined && context.here.hub !== undefined && homeHooksOf(context) === undefined)
    return carryRequest(command, context);
  answerRequest(request, nestedContextOf(context).decide(command), context);
}

/**
 * Turns a player's command into a request. Its result travels as JSON. A result that is too long throws, so that the
 * request is rolled back: a region must never get a refusal for a request that was done.
 */
export function asRequest(call: string, command: Command<FeatureState>): Command<FeatureState> {
  const apply: Command<FeatureState>['apply'] = (state, args, context): Decision<unknown> => {
    const decision = command.apply(state, args, context);
    if (decision.kind === 'rejected') return decision;
    const value = command.value === anything ? decision.value : described(command, decision.value);
    fittingJson(value, `the result of ${call} has`, REQUEST_BYTES_MAX);
    return done(value);
  };
  return { ...command, isRequest: true, value: anything, apply };
}

/** Fields that the author of a `call()` didn't list stay on the server. */
function described({ value: schema }: Command<FeatureState>, value: unknown): unknown {
  return schema === nothing ? null : plain(decodeWith(schema, encodeExactly(schema, value)));
}
