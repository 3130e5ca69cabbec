// Tracks which rules the world wants for one log, and leads the log to them.
//
// `feature-machine.ts` has one. It writes the leader's command for a change, and holds back requests for the wanted
// rules. A log whose realm was cut off takes the publishes that it has missed one by one.
// Nothing here is stored, because copies learn what the world wants at different entries.
import {
  type CommandEnvelope,
  decodeCommand,
  decodeQuery,
  encodeCommand,
  OF_A_SERVICE,
} from '../wire/calls/command.ts';
import { encodeWith } from '../wire/schema.ts';
import {
  areSameVersions,
  changeRules,
  type FeatureRegistry,
  type FeatureVersions,
  isAskedAlike,
  isRuledAlike,
  isStudiosCode,
  RULES_CHANGE,
  RULES_STEP,
  stepRules,
  studioCodeOf,
} from './core/feature-versions.ts';
import { deliversEarly } from './changes/early-events.ts';
import { wantedOf } from './built-in/joined-features.ts';
import type { Chore, RunningFeatures } from './core/running-features.ts';
import { takenOverBy } from './changes/removed-stock.ts';
import { readable } from './core/replies.ts';
import { withRuleMarks } from './built-in/rule-marks.ts';
import { revisionHas } from './core/revision.ts';
import type { SkippedRules } from './core/skipped-rules.ts';
import type { LogDivision } from './log-division.ts';
import { NextFeatures } from './changes/next-features.ts';
import { renewals } from './changes/handed-over.ts';

export interface RulesGoalOptions {
  readonly rules: FeatureRegistry;
  readonly parts: () => RunningFeatures;
  readonly division: LogDivision;
  readonly skipped: SkippedRules;
  readonly revision: () => number;
}

export class RulesGoal {
  /** It's `undefined` while the rules in force are those that the world wants. */
  wanted: FeatureVersions | undefined;
  /** These rules come first on the way to `wanted`. They differ from it only after several missed publishes. */
  next: FeatureVersions | undefined;
  /** Whether this log has refused the next rules. */
  isRefused = false;
  /** Numbers the offers of refused rules that the world wants again. A leader appends equal bytes only once a term. */
  offers = 0;
  readonly #o: RulesGoalOptions;

  constructor(options: RulesGoalOptions) {
    this.#o = options;
  }

  /** Call it when the log has other features or states, or when the world wants other rules. */
  settle(): void {
    this.isRefused = false;
    this.wanted = this.#unlessInForce(this.#o.division.goal.wanted);
    this.next = this.wanted && (this.#firstMissed(this.wanted) ?? this.wanted);
    this.#settleSkips();
    this.#o.rules.settled?.(this.wanted === undefined);
  }

  /** Call it when the log has refused a change. */
  refuse(): void {
    this.isRefused = true;
    this.#settleSkips();
  }

  /** Returns the command that leads to the next rules, if one is due. */
  nextChange(): Uint8Array | undefined {
    const { division, parts, rules } = this.#o;
    if (this.next === undefined || (division.goal.missed ?? []).length === 0) return this.changeTo(this.next);
    if (rules.mayChange?.() === false) return undefined;
    const args = encodeWith(stepRules.args, { from: studioCodeOf(parts().featureVersions), to: this.next });
    return encodeCommand({ ...OF_A_SERVICE, number: this.offers, call: RULES_STEP, args });
  }

  /** Returns the command that changes to these rules, unless some node may not know them yet. */
  changeTo(to: FeatureVersions | undefined): Uint8Array | undefined {
    if (to === undefined || this.#o.rules.mayChange?.() === false) return undefined;
    const args = encodeWith(changeRules.args, to);
    return encodeCommand({ ...OF_A_SERVICE, number: this.offers, call: RULES_CHANGE, args });
  }

  /** Returns the background work before the next change, or after the last one. */
  chores(): Chore | undefined {
    const { rules, division, parts } = this.#o;
    // Refused rules are wanted until others come.
    const next =
      this.next === undefined || this.isRefused ? (this.#unlessInForce(division.goal.coming) ?? this.next) : this.next;
    const chores =
      next === undefined ? parts().all.flatMap(renewals) : new NextFeatures(parts(), next, rules).preparations();
    return chores.length === 0 ? undefined : oneByOne(chores);
  }

  /**
   * Returns whether a request must wait, because its caller knows only the wanted rules. During an upgrade, or after
   * a refusal, that wait could be long. The rules in force then decide each call that both rules understand.
   */
  holdsBack(request: Uint8Array, kind: 'command' | 'query'): boolean {
    const { rules, division, skipped, parts } = this.#o;
    const asked = readable<Pick<CommandEnvelope, 'call' | 'args' | 'player'>>(
      request,
      kind === 'query' ? decodeQuery : decodeCommand,
    );
    if (this.wanted === undefined || asked === undefined) return false;
    const both = [this.wanted, parts().featureVersions] as const;
    if (deliversEarly(asked, both, rules)) return true;
    const isLong = rules.mayChange?.() === false || (this.isRefused && this.#isOfTables(asked.call));
    if (isLong) return !isAskedAlike(asked.call, both, rules);
    if (kind === 'command' && skipped.awaitsCode) return true;
    // A log that passes commands on can't tell whether the other log's features change too.
    if (kind === 'command' && !this.isRefused && division.relayFor(asked.player) !== undefined) return true;
    const [feature = ''] = asked.call.split('.');
    return !isRuledAlike(feature, both, rules);
  }

  #isOfTables(call: string): boolean {
    const parts = this.#o.parts();
    return (parts.command(call) ?? parts.query(call))?.part.feature.tables !== undefined;
  }

  /** A log that has refused the wanted rules keeps its code, maybe for long. */
  #settleSkips(): void {
    const { all, featureVersions } = this.#o.parts();
    const since = all.find(({ featureVersion }) => isStudiosCode(featureVersion))?.since ?? 0;
    const next = this.isRefused ? undefined : this.wanted;
    const [code, wanted] = [studioCodeOf(featureVersions), studioCodeOf(next ?? featureVersions)];
    const barsPlayers = revisionHas(this.#o.revision(), 'bounded-rules');
    this.#o.skipped.settle({ code, since, wanted, barsPlayers });
  }

  /** After a rollback, the same code is listed twice. The log then skips all that lies between. */
  #firstMissed(wanted: FeatureVersions): FeatureVersions | undefined {
    const { missed = [] } = this.#o.division.goal;
    const own = studioCodeOf(this.#o.parts().featureVersions);
    if (own === '' || own === studioCodeOf(wanted)) return undefined;
    return this.#unlessInForce(missed[missed.findLastIndex(({ code }) => code === own) + 1]?.rules());
  }

  /** Returns this log's next rules in a world that wants these, or `undefined` if they're in force already. */
  #unlessInForce(wanted: FeatureVersions | undefined): FeatureVersions | undefined {
    if (wanted === undefined) return undefined;
    const [parts, { rules, revision }] = [this.#o.parts(), this.#o];
    const inForce = parts.featureVersions;
    const target = wantedOf(wanted, takenOverBy(wanted, parts, rules), inForce);
    if (areSameVersions(target, inForce)) return undefined;
    return revisionHas(revision(), 'unmarked-changes') ? target : withRuleMarks(target, parts, rules);
  }
}

function* oneByOne(chores: readonly Chore[]): Chore {
  for (const chore of chores) yield* chore;
}
