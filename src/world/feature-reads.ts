// Reads a log's features between entries: answers queries, and finds the time of the next due work.
//
// `group-machine` calls it. A read changes no state, so only the copy that is asked runs it.
// An exception in a read costs that read, whoever wrote the feature.
import { done, ForeignDataError, InvalidInputError, rejected } from '../base/errors.ts';
import { playerId } from '../base/id.ts';
import { runQueryRule } from '../base/query-runner.ts';
import { useStepLimits, withinBudget } from '../base/step-budget.ts';
import { decodeQuery, encodeReply, type QueryEnvelope } from '../wire/calls/command.ts';
import { callerOf } from '../wire/calls/query-caller.ts';
import { HELD_GOODS, heldGoods } from '../wire/economy/held-goods.ts';
import { ELSEWHERE } from '../wire/economy/journeys.ts';
import { SHARD_COUNT, shardCountReply } from '../wire/economy/shard-count.ts';
import { FIND_PERSONAL } from '../wire/personal.ts';
import { FIND_PLAYED } from '../wire/accounts/played.ts';
import { isTry, PREVIEW } from '../wire/calls/preview.ts';
import { trafficOf, hasRowsUnderWay } from './rows/rows-under-way.ts';
import { isOwnFeature } from './core/stock-mark.ts';
import { AWAKE } from './core/duties.ts';
import { needsBudget } from './core/budgeted-calls.ts';
import type { EntryWork, Fault } from './core/entry-work.ts';
import type { Faults } from './core/faults.ts';
import type { FeatureRegistry } from './core/feature-versions.ts';
import type { Surroundings } from './core/feature.ts';
import type { LogScopes } from './core/log-scopes.ts';
import type { RunningFeature, RunningFeatures } from './core/running-features.ts';
import { playedReply } from './personal/find-played.ts';
import { personalReply } from './personal/find-rows.ts';
import { holdersIn } from './personal/retired-rows.ts';
import { movedGoodsReply } from './rows/moved-goods.ts';
import { previewOf } from './rows/preview.ts';
import { goodsOfRemoved } from './changes/removed-goods.ts';
import { argsOf, mayAsk, readable, refusal, replyOf, thrownQueryReply, valueReply } from './core/replies.ts';
import { LocalLimits } from './core/step-limits.ts';
import { beginRun, duringCall, endRun, enterCall } from '../base/running-rule.ts';
import { noteCall } from '../base/rule-call.ts';
import { undoOutput } from '../base/rule-output.ts';
import { FIND_ROWS } from '../wire/staff/row-search.ts';
import type { SessionMachine } from '../protocols/sessions.ts';
import { WENT_BACK } from '../wire/staff/staff-calls.ts';
import { rewindMark } from './rewinds/region-rewinds.ts';
import { searchReply } from './rows/search-rows.ts';
import { PLACE_NEEDED, PLACE_NEEDED_REPLY } from './space/query-place.ts';
import { LAST_CHANGES } from '../wire/clients/live-news.ts';
import { lastChangesReply } from './watched/last-changes.ts';
import type { Division, QueryGuard } from './core/division.ts';

/** The longest wait for a command, if a feature doesn't say when its next work is due. */
const UNSAID_DUE_MS = 1_000;

/** A restore or a change of rules replaces the running features, the scopes and the faults, so these are functions. */
export interface FeatureReadsOptions {
  readonly here: Surroundings;
  readonly work: EntryWork;
  readonly division: { readonly current: Division; readonly stopped?: ReadonlySet<string> | undefined };
  readonly rules: Pick<FeatureRegistry, 'find' | 'allKept' | 'forcedEpoch'>;
  readonly sessions: () => Pick<SessionMachine, 'remembered'>;
  readonly parts: () => RunningFeatures;
  readonly scopes: () => LogScopes;
  readonly faults: () => Faults;
  readonly failed: (fault: Fault) => void;
}

export class FeatureReads {
  readonly #o: FeatureReadsOptions;
  readonly #limits = new LocalLimits();

  constructor(options: FeatureReadsOptions) {
    this.#o = options;
  }

  /** Returns the encoded reply. `index` is the last applied entry. */
  answer(request: Uint8Array, index: number, timeMs: number): Uint8Array {
    const query = readable(request, decodeQuery);
    if (query === undefined) return refusal('unreadable-command', index);
    if (query.call === WENT_BACK.name && query.player === 0) {
      const mark = rewindMark(this.#o.sessions(), this.#o.rules.forcedEpoch?.());
      return valueReply(WENT_BACK.shape.value, done(mark), index);
    }
    const guard = this.#o.division.current.queryGuard;
    return guard === undefined ? this.#readOrRefuse(query, index, timeMs) : this.#tried(guard, query, index, timeMs);
  }

  /** The guard may send the caller to another log. The rule then runs again there, so its output here is dropped. */
  #tried(guard: QueryGuard, query: QueryEnvelope, index: number, timeMs: number): Uint8Array {
    let own: Uint8Array | undefined;
    const read = (): Uint8Array => {
      undoOutput(0);
      return (own = this.#readOrRefuse(query, index, timeMs));
    };
    const reply = guard.read(query, read, index, timeMs);
    if (reply !== own) undoOutput(0);
    return reply;
  }

  #readOrRefuse(query: QueryEnvelope, index: number, timeMs: number): Uint8Array {
    const outerLimits = this.#limits.use(timeMs, () => callerOf(query).player);
    beginRun(this.#o.here.number, 0, 0, 0);
    try {
      return withinBudget(query.call, () => this.#read(query, index, timeMs));
    } catch (cause) {
      if (cause === PLACE_NEEDED) {
        undoOutput(0);
        return PLACE_NEEDED_REPLY;
      }
      if (this.#o.division.current.queryGuard?.isLacking === true) return refusal('faulty-call', index);
      this.#report(callerOf(query).call, cause, this.#o.parts().query(query.call)?.part);
      const lacksCode = [FIND_PERSONAL, FIND_PLAYED].includes(query.call) && cause instanceof ForeignDataError;
      return lacksCode ? refusal('faulty-call', index, cause.message) : thrownQueryReply(cause, index);
    } finally {
      endRun();
      useStepLimits(outerLimits);
    }
  }

  #read(query: QueryEnvelope, index: number, timeMs: number): Uint8Array {
    const { work } = this.#o;
    const parts = this.#o.parts();
    if (isTry(query.call)) {
      const log = { work, parts, scopes: this.#o.scopes().all, index: index + 1, timeMs };
      return query.call === PREVIEW ? previewOf(query, log) : movedGoodsReply(query, log);
    }
    if (query.call === FIND_PERSONAL)
      return personalReply(query, holdersIn(parts, this.#o.rules), index, trafficOf(parts.all));
    if (query.call === FIND_ROWS) return searchReply(query, parts.all, index);
    if (query.call === FIND_PLAYED)
      return playedReply(query, holdersIn(parts, this.#o.rules), index, (guest) => hasRowsUnderWay(parts.all, guest));
    if (query.call === HELD_GOODS && query.player === 0)
      return valueReply(heldGoods.value, done(goodsOfRemoved(parts, this.#o.rules)), index);
    if (query.call === SHARD_COUNT.name && query.player === 0)
      return shardCountReply((call) => this.#read({ ...query, call }, index, timeMs), index);
    const context = { player: playerId(query.player), nowMs: timeMs, order: index, here: this.#o.here, at: query.at };
    if (query.call === LAST_CHANGES.name && query.player === 0) return lastChangesReply(query.args, parts, context);
    const found = parts.query(query.call);
    if (found === undefined) return refusal('unknown-call', index);
    const { part, call } = found;
    const caller = callerOf(query);
    enterCall(isOwnFeature(part.feature) ? caller.call : '', caller.player, 0);
    if (!mayAsk(call.by, query.player > 0)) return refusal('not-allowed', index);
    const args = argsOf(call.args, query.args);
    if (args instanceof InvalidInputError) return refusal('invalid-input', index, args.message);
    const other = call.isAtHome === true ? this.#o.division.current.logOf(query.player, parts.all) : undefined;
    if (other !== undefined) return encodeReply({ ...rejected(ELSEWHERE, String(other)), order: index });
    noteCall(query.call, query.player, args, call.args);
    const decision = runQueryRule(caller, () => call.read(part.state, args, context));
    return replyOf(found, decision, index);
  }

  /** The earliest time at which a feature has work. `lastMs` is the time of the last entry. */
  dueMs(lastMs: number): number | undefined {
    const areAllAwake = this.#o.faults().idle.size === 0 && this.#o.division.stopped === undefined;
    const earliestMs = areAllAwake ? this.#dueOfAwake(lastMs) : this.#dueOfAll(lastMs);
    // Overdue work may be waiting for rows, and then needs no entry.
    const mayWait = earliestMs <= lastMs && this.#o.division.current.dueGuard !== undefined;
    const dueMs = mayWait ? this.#dueOfAll(lastMs) : earliestMs;
    return dueMs === Infinity ? undefined : dueMs;
  }

  /** Idle features have told their times already. */
  #dueOfAwake(lastMs: number): number {
    const scopes = this.#o.scopes();
    if (scopes.wakeMs !== AWAKE) return scopes.wakeMs;
    let earliestMs = Infinity;
    for (const { duties } of scopes.all) {
      for (const { part, wakeMs } of duties)
        earliestMs = Math.min(earliestMs, wakeMs === AWAKE ? (this.#dueOf(part, lastMs) ?? Infinity) : wakeMs);
    }
    return earliestMs;
  }

  #dueOfAll(lastMs: number): number {
    return Math.min(...this.#o.parts().all.map((part) => this.#dueOf(part, lastMs) ?? Infinity));
  }

  /** An `advance` without parameters sees neither state nor time, so it never has work. */
  #dueOf(part: RunningFeature, lastMs: number): number | undefined {
    const { feature, state } = part;
    if (this.#o.division.current.dueGuard?.isPaused(feature) === true) return undefined;
    if (this.#o.division.stopped?.has(feature.name) === true) return undefined;
    const idleUntilMs = this.#o.faults().idleUntilMs(feature.name);
    if (idleUntilMs !== undefined) return idleUntilMs;
    const unsaidMs = feature.advance.length === 0 ? undefined : lastMs + UNSAID_DUE_MS;
    if (feature.due === undefined) return unsaidMs;
    try {
      return needsBudget(feature) ? this.#countedDue(part, lastMs) : feature.due(state);
    } catch (cause) {
      this.#report(`${feature.name}.due`, cause, part);
      return unsaidMs;
    }
  }

  #countedDue({ feature, state }: RunningFeature, lastMs: number): number | undefined {
    const rule = `${feature.name}.due`;
    const outerLimits = this.#limits.use(lastMs);
    try {
      return duringCall(rule, 0, () => withinBudget(rule, () => feature.due?.(state)));
    } finally {
      useStepLimits(outerLimits);
    }
  }

  /** `part` is `undefined` for a query of the log itself. */
  #report(at: string, cause: unknown, part: RunningFeature | undefined): void {
    const { failed, here } = this.#o;
    failed({ log: here.name, at, cause, isStock: part === undefined || !isOwnFeature(part.feature) });
  }
}
