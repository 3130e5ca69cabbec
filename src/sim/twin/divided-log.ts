// Replays one log of the divided world, and reports each try of a rule.
//
// `twin-judge.ts` has one for each log. After each try, this file sends a push of its own. A log that takes the try back
// takes that push back too. So the entry's pushes say which tries were decided, whatever protocol made them.
import type { DueRow } from '../../authoring/core/due-rows.ts';
import { runRule, type RuleTap } from '../../authoring/core/entry.ts';
import type { FeatureState } from '../../authoring/core/feature-state.ts';
import { PendingRule } from '../../authoring/pending/pending-rule.ts';
import { WAITS_FOR_ROWS, type WithPendingWork } from '../../authoring/core/unpaid-waits.ts';
import { type OpenCost, OrdersState } from '../../authoring/region-goods/orders-state.ts';
import { isEqual } from '../../base/bytes.ts';
import { type Decision, done, invariant, rejected } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import type { Applied } from '../../protocols/state-machine.ts';
import { decodeReply } from '../../wire/calls/command.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import type { FeatureRegistry } from '../../world/core/feature-versions.ts';
import type { EntryContext, Feature, Surroundings, Tell } from '../../world/core/feature.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { createVersionedMachine, type VersionedMachine } from '../../world/group-machine.ts';
import type { HomeState, Job } from '../../world/homes/home-state.ts';
import { SlotWatch } from '../../world/homes/slot-watch.ts';
import { Ledger } from '../../world/ledger/ledger.ts';
import { Plots } from '../../world/maps/plots.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { rewoundMsIn } from '../../world/rewinds/lost-numbers.ts';
import { Shards } from '../../world/shards/state.ts';
import { blankingTaps } from '../../world/zones/moving-erasures.ts';
import { EffectWatch, noEffects } from './effects.ts';
import { isAuthored, isRepeated, writtenTables } from './feature-roles.ts';
import { intercept } from './intercept.ts';
import type { RecordedEntry } from './play-record.ts';
import { chanceBy, type Choices, noChoices, type Rule, type RuleContext, type RuleRun } from './rule-run.ts';
import { type FeatureWatcher, watchedFeature } from './watched-feature.ts';
import { recordedRealm } from './realm-record.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';

const TRIED_PUSH = '$tried';

export class DividedLog implements FeatureWatcher {
  /** An event of these features has waited for an unpaid row here. */
  readonly #waitedFor = new Set<string>();
  readonly here: Surroundings;
  readonly #machine: VersionedMachine;
  readonly #watch = new EffectWatch();
  readonly #surroundings: () => RuleRun['surroundings'];
  #tries: RuleRun[] = [];
  #now: RuleRun | undefined;
  #tell: Tell | undefined;
  #isQuery = false;
  /** An event handler returns nothing, so this keeps the decision of its rule. */
  #inner: Decision<unknown> | undefined;
  /** The handler under way has sent for goods, and runs again when they arrive. */
  #isWaiting = false;

  constructor(rules: FeatureRegistry, here: Surroundings, surroundings: () => RuleRun['surroundings']) {
    const watched = new Map<Feature, Feature>();
    const find: FeatureRegistry['find'] = (version) => {
      const feature = rules.find(version);
      if (feature !== undefined && !watched.has(feature)) watched.set(feature, watchedFeature(feature, this));
      return feature && watched.get(feature);
    };
    this.here = here;
    this.#surroundings = surroundings;
    this.#machine = createVersionedMachine({ ...rules, find }, here, ({ cause }) => {
      const thrown = this.#tries.findLast(({ effects }) => effects.decision === undefined && effects.cause === cause);
      if (thrown !== undefined) thrown.isDecided = true;
    });
  }

  get parts(): readonly RunningFeature[] {
    return this.#machine.parts();
  }

  /** Lists the work that has drawn random numbers here, and waits outside its line for a shard that is away. */
  get lateDraws(): readonly Work[] {
    const homes = this.parts.find(({ feature }) => feature.name === HOMES)?.state as HomeState | undefined;
    const late = homes?.jobs.by('isLate', true) ?? [];
    return late.filter(awaitsShardAfterDraw).map(({ work }) => work);
  }

  /** Returns the tries of the entry, followed by those of the queries after it. */
  apply(entry: RecordedEntry): { readonly applied: Applied; readonly tries: readonly RuleRun[] } {
    const { machine } = this.#machine;
    [this.#tries, this.#isQuery] = [[], false];
    const applied = machine.apply(entry);
    invariant(
      isEqual(applied.reply, entry.reply),
      'a replay gives the same replies, unless a rule reads outside its state',
    );
    for (const { push, value } of applied.notices)
      if (push === TRIED_PUSH) (this.#tries[value as number] as RuleRun).isDecided = true;
    this.#isQuery = true;
    for (const { request, timeMs } of entry.queries) {
      const count = this.#tries.length;
      const reply = decodeReply(machine.query(request, entry.index, timeMs));
      const tried = this.#tries[count];
      const decision = tried?.effects.decision;
      // A log that lacked something has replaced the rule's answer by directions.
      if (tried?.kind === 'query' && decision !== undefined)
        tried.isDecided = reply.kind === 'done' || (decision.kind === 'rejected' && decision.reason === reply.reason);
    }
    return { applied, tries: this.#tries };
  }

  opened(feature: Feature, state: unknown): void {
    const tables = writtenTables({ feature, state });
    for (const table of tables) this.#watch.follow(table);
    if (tables.length > 0) blankingTaps.set(state as object, (blank) => this.#keepUp(feature, blank));
    if (state instanceof Ledger && state !== this.#watch.ledger) {
      this.#watch.ledger = state;
      intercept(state, 'mintItem', (mint) => noted(mint(), ({ id }) => this.#now?.choices.items.push(id)));
    } else if (state instanceof Plots) {
      intercept(state.copies, 'addInstance', (add) => noted(add(), (row) => this.#now?.choices.instances.push(row)));
      if (state.channels !== undefined)
        intercept(state.channels, 'targetOf', (choose) =>
          noted(choose(), ({ id }) => this.#now?.choices.channels.push(id)),
        );
      intercept(state.register.placed, 'vacate', (vacate) => this.#keepUp(feature, vacate));
    } else if (state instanceof Shards) {
      intercept(state, 'fetch', (fetch) => noted(fetch(), (isComing) => (this.#isWaiting ||= isComing)));
    } else if (state instanceof OrdersState) {
      intercept(state.costs, 'update', (update, ..._words) => noted(update(), (cost) => this.#settled(cost)));
      intercept(state, 'endRows', (end) => this.#keepUp(feature, end));
    } else if (isAuthored(state) && isRepeated(feature)) {
      state.call.tap = this.#tapOf(feature, state);
      this.#watchWaits(feature, state);
      intercept(state.turns, 'postpone', (postpone) => this.#keepUp(feature, postpone));
      if (state.timers === undefined) intercept(state.due, 'postpone', (postpone) => this.#keepUp(feature, postpone));
    }
  }

  run(rule: Rule, state: unknown, given: Partial<EntryContext>): Decision<unknown> {
    const context = given as RuleContext;
    if (this.#now !== undefined) return rule.run(state, context);
    const [choices, effects, surroundings] = [noChoices(), noEffects(), this.#surroundings()];
    const tried: RuleRun = {
      ...rule,
      log: this.here.number,
      context,
      surroundings,
      choices,
      effects,
      isDecided: false,
    };
    const heard = rule.kind === 'query' ? context : this.#watch.heard(choosing(context, choices));
    [this.#now, this.#inner, this.#isWaiting, this.#tell] = [tried, undefined, false, given.tell ?? this.#tell];
    const { perZoneRuns, perRealmRuns } = reach;
    let decision: Decision<unknown> | undefined;
    this.#watch.run(effects, () => {
      decision = rule.run(state, heard);
      return rule.kind === 'event' ? (this.#inner ?? decision) : decision;
    });
    this.#now = undefined;
    tried.isPerZone = reach.perZoneRuns > perZoneRuns;
    if (reach.perRealmRuns > perRealmRuns) choices.realm = recordedRealm(context);
    choices.knownRealms = { log: this.here.number, realms: realmsIn(given.here) };
    choices.playerRealms = reach.playerRealms;
    choices.rewoundMs = rewoundMsIn(given.here);
    const guard = this.#watch.ledger?.guard;
    if (guard instanceof SlotWatch) tried.keptBy = guard.needs?.cause;
    if (rule.kind === 'event' && this.#isWaiting && this.#inner === undefined) return done(null);
    if (decision === WAITS_FOR_ROWS && rule.kind === 'event') this.#waitedFor.add(rule.feature);
    if (decision === WAITS_FOR_ROWS) return WAITS_FOR_ROWS;
    if (this.#waitedFor.has(rule.feature)) tried.mayOvertake = true;
    const place = this.#tries.push(tried) - 1;
    if (effects.decision === undefined) throw effects.cause;
    if (this.#isQuery) return effects.decision;
    if (this.#tell === undefined) tried.isDecided = true;
    else this.#tell(playerId(1), TRIED_PUSH, place);
    return effects.decision;
  }

  #tapOf({ name: feature }: Feature, state: FeatureState): RuleTap {
    let next: DueRow | undefined;
    return {
      due: (due) => void (next = due),
      id: (id) => noted(id, () => this.#now?.choices.ids.push(id)),
      run: (entry, options, work, proceed) => {
        if (this.#now !== undefined) return (this.#inner = proceed());
        const due = next;
        next = undefined;
        const kind = due === undefined ? 'other' : entry.look === undefined ? 'timer' : 'turn';
        const keepsRows = state.call.undoable?.keepsRows;
        // This log's own rule must keep its changes, because their locks hold up later rules.
        const run: Rule['run'] = (own, context) =>
          keepsRows === undefined || own === state
            ? runRule(own as FeatureState, context, options, work)
            : new PendingRule(own as FeatureState, context, keepsRows).run(options, work);
        return this.run({ kind, name: options.at, feature, due, run }, state, entry);
      },
    };
  }

  /** A timer that waits for an unpaid row counts as rejected, because calls may overtake it. */
  #watchWaits({ name: feature }: Feature, state: FeatureState & WithPendingWork): void {
    const { runDue } = state;
    if (runDue === undefined) return;
    const watched: typeof runDue = (entry, options, task) => {
      const decision = runDue(entry, options, task);
      if (decision === WAITS_FOR_ROWS && task.isTimer)
        this.run(
          { kind: 'timer', name: options.at, feature, due: task.due, run: () => rejected('waits') },
          state,
          entry,
        );
      return decision;
    };
    Object.assign(state, { runDue: watched });
  }

  /** A refund takes back the push of the rule that refused, although that refusal stands. */
  #settled({ stage, by }: OpenCost): void {
    const tried = this.#tries.at(-1);
    if (stage !== 'refunded' || tried?.name !== by.call || tried.effects.decision?.kind !== 'rejected') return;
    const { session, number } = nestedContextOf(tried.context);
    if (session === by.session && number === by.number) this.#tell?.(playerId(1), TRIED_PUSH, this.#tries.length - 1);
  }

  #keepUp({ name }: Feature, work: () => unknown): unknown {
    let result: unknown;
    this.run({ kind: 'upkeep', name, feature: name, run: () => done((result = work())) }, undefined, {});
    return result;
  }
}

function noted<Value>(value: Value, note: (value: Value) => unknown): Value {
  note(value);
  return value;
}

/** Returns a context that notes the rule's random numbers, and the restrictions that it asks for. */
function choosing(context: RuleContext, { draws, restrictions }: Choices): RuleContext {
  const { chance: own } = context;
  if (own === undefined) return context;
  const chance = chanceBy((min, max) => noted(own.int(min, max), (value) => draws.push({ min, max, value })));
  const means = nestedContextOf(context);
  const restrictionOf: typeof means.restrictionOf = (owner, purpose) =>
    noted(means.restrictionOf(owner, purpose), (found) => restrictions.set(owner, found));
  return Object.assign({ ...context, chance }, { within: { ...means, restrictionOf } });
}

/** A log also sets a job aside after an exception. That job waits for no shard or slot, so nothing may overtake it. */
export function awaitsShardAfterDraw({ draw, sender, needs, awaitedLog }: Job): boolean {
  return draw !== null && sender === 0 && (needs.length > 0 || awaitedLog !== null);
}
