// Applies the entry that changes a log's rules.
//
// `feature-machine.ts` has one. `rules-goal.ts` writes the command, and `changes/next-features.ts` carries the states
// over.
import { done, InvalidInputError, rejected } from '../base/errors.ts';
import type { SessionMachine } from '../protocols/sessions.ts';
import type { CommandEnvelope } from '../wire/calls/command.ts';
import type { AuditLine, Fact } from '../wire/staff/audit-log.ts';
import {
  areSameVersions,
  changeRules,
  type FeatureRegistry,
  type FeatureVersions,
  isSameRule,
  isStudiosCode,
  studioCodeOf,
} from './core/feature-versions.ts';
import { Faults } from './core/faults.ts';
import type { Surroundings } from './core/feature.ts';
import { rulesAskedBy, wantedOf } from './built-in/joined-features.ts';
import { LogScopes } from './core/log-scopes.ts';
import { checkMapEdits, noteMapEdits } from './maps/map-edits.ts';
import { RunningFeatures, RulesRefused } from './core/running-features.ts';
import { checkStockChange, takenOverBy } from './changes/removed-stock.ts';
import { revisionHas, revisionIn } from './core/revision.ts';
import { mayCommand, refusal, valueReply } from './core/replies.ts';
import { noteAllFacts } from './core/hand-written-bytes.ts';
import { checkReachableBags } from './changes/reachable-bags.ts';
import { LogDivision } from './log-division.ts';
import { NextFeatures } from './changes/next-features.ts';
import { RulesGoal } from './rules-goal.ts';
import type { LogSettings } from './log-settings.ts';

export interface RulesChangeOptions {
  readonly rules: FeatureRegistry;
  readonly here: Surroundings;
  readonly division: LogDivision;
  readonly goal: RulesGoal;
  readonly settings: LogSettings;
  readonly parts: () => RunningFeatures;
  readonly scopes: () => LogScopes;
  readonly faults: () => Faults;
  readonly sessions: () => SessionMachine;
  readonly setParts: (parts: RunningFeatures) => void;
  readonly setScopes: (scopes: LogScopes) => void;
  /** The entry reports these facts before those of its features. */
  readonly reportFirst: (facts: readonly Fact[]) => void;
  readonly factsFailed: (at: string, cause: unknown) => void;
  /** Updates all that the machine derives from its features. */
  readonly settle: () => void;
  /** Hears that the new rules are in force. */
  readonly changed: () => void;
}

export class RulesChange {
  readonly #o: RulesChangeOptions;

  constructor(options: RulesChangeOptions) {
    this.#o = options;
  }

  /** Changes the rules from this entry on. If the log refuses the new rules, those in force stay. */
  apply(command: CommandEnvelope, order: number, atMs: number): Uint8Array {
    if (!mayCommand('service', command)) return refusal('not-allowed', order);
    const { rules, goal, settings, parts } = this.#o;
    const before = parts();
    const to = rulesAskedBy(command, before.featureVersions);
    if (to instanceof InvalidInputError) return refusal('invalid-input', order, to.message);
    const revision = revisionIn(to);
    if (revision !== undefined) return settings.revise(revision, order, atMs);
    if (areSameVersions(to, before.featureVersions) || this.#isOutdated(to, before))
      return valueReply(changeRules.value, done({ isChanged: false }), order);
    const change = new NextFeatures(before, to, rules);
    this.#o.reportFirst(before.factsOfRows());
    try {
      checkStockChange(to, before, rules, this.#o.here);
      this.#replace(before, this.#checkedNext(before, change, order), { order, atMs });
    } catch (cause) {
      if (!(cause instanceof RulesRefused)) throw cause;
      goal.refuse();
      rules.refused?.(cause.message, to);
      // A replay refuses earlier code again, which says nothing about the code that is wanted now.
      if (studioCodeOf(to) !== studioCodeOf(goal.next ?? parts().featureVersions)) this.#o.settle();
      return valueReply(changeRules.value, rejected('rules-refused', cause.message), order);
    }
    this.#noteNewRows(before, change);
    const formerCodes = before.featureVersions.filter(isStudiosCode).map(({ code }) => code);
    if (to.some((each) => isStudiosCode(each) && !formerCodes.includes(each.code))) this.#forgiveFaults();
    rules.changed?.(order);
    this.#o.settle();
    this.#o.changed();
    return valueReply(changeRules.value, done({ isChanged: true }), order);
  }

  /** The new code may have fixed the rules that hung, threw or ran out of steps. */
  #forgiveFaults(): void {
    const faults = this.#o.faults();
    faults.turnAllOn();
    if (revisionHas(this.#o.settings.revision, 'bounded-rules')) faults.forgetFailedCalls();
  }

  /**
   * A leader that still replays its log may write a change for an earlier state. Such a change lacks the features that
   * came later, and would delete their states. The leader writes another once it has caught up.
   */
  #isOutdated(to: FeatureVersions, before: RunningFeatures): boolean {
    const whole = wantedOf(to, takenOverBy(to, before, this.#o.rules), before.featureVersions);
    return whole.slice(to.length).some(({ isAsleep }) => isAsleep);
  }

  /** Builds the next features, or throws `RulesRefused`. */
  #checkedNext(before: RunningFeatures, change: NextFeatures, order: number): RunningFeatures {
    const { rules, here, division, settings } = this.#o;
    const next = change.build(order, { number: here.number, here, revision: settings.revision });
    const removed = before.all.filter(({ feature }) => !next.all.some((each) => each.feature.name === feature.name));
    const misfit = [
      ...next.all.map(({ feature, state, since }) => (since === order ? feature.refusesChange?.(state) : undefined)),
      ...removed.map(({ feature, state }) => feature.refusesRemoval?.(state)),
    ].find((each) => each !== undefined);
    if (misfit !== undefined) throw new RulesRefused(misfit);
    division.checkChange(before, next);
    checkMapEdits(before, next, rules);
    checkReachableBags(before, next);
    return next;
  }

  #replace(before: RunningFeatures, next: RunningFeatures, { order, atMs }: Pick<AuditLine, 'order' | 'atMs'>): void {
    const { rules, here, division, settings, sessions } = this.#o;
    this.#o.setParts(next);
    this.#o.scopes().close();
    if (revisionHas(settings.revision, 'lasting-places')) noteMapEdits(before, next, rules);
    division.takeChange(before, next, { here, order, atMs, sessions: sessions() });
    const scopes = new LogScopes(next.all);
    this.#o.setScopes(scopes);
    scopes.listAll();
    scopes.inheritMoves(before.all);
    for (const scope of scopes.all) scope.replaced();
  }

  /** The former rules may not have reported these rows to the archive. */
  #noteNewRows(before: RunningFeatures, change: NextFeatures): void {
    const { division, parts, factsFailed } = this.#o;
    for (const { feature, featureVersion, state } of parts().all) {
      const isKnown =
        before.featureVersions.some((known) => isSameRule(known, featureVersion)) || change.handsOver(feature);
      if (!isKnown && !division.isSummed(feature)) noteAllFacts({ feature, state }, factsFailed);
    }
  }
}
