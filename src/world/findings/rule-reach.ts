// Notes the findings of the studio's rule that runs now, and decides afterwards what follows from them.
//
// Tables and the ledger report here. The rule runs on, so `try` and `catch` can't hide a finding.
// Invariant: the outcome depends only on the log's state, its code and the world's name. So replays agree.
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { ACROSS_ZONES } from '../../wire/zones/zones.ts';
import type { Surroundings } from '../core/feature.ts';
import { homeHooksOf, residentsIn } from '../division/home-hooks.ts';
import { zoneHooksOf } from '../division/zone-guard.ts';
import { describeFinding, divisionOf, type FindingKind, type Findings, withWayOut } from './findings.ts';
import { RealmBounds } from './realm-bounds.ts';

/** One rule may touch this many players at any size of the world. */
export const RULE_PLAYERS_MAX = 256;
/** A shard refuses a call with this reason if the true answer needs goods that it can't fetch. */
export const ACROSS_SHARDS = 'across-shards';

/** Marks the surroundings of logs in `dev` and in tests. A symbol keeps it out of the type that studios see. */
export const FAILS_EARLY: unique symbol = Symbol('fails early');

interface Log extends Surroundings {
  readonly [FAILS_EARLY]?: boolean;
}

export interface CheckedRule {
  readonly at: string;
  /** It's absent for stock rules, and in a world with `divisible: false`. */
  readonly findings?: Findings | undefined;
  /** Says whether a caller gets the rule's refusal. Other rules throw instead, so that the log reports and keeps their work. */
  readonly hasCaller?: boolean;
}

/** A divided log throws it for a rule without a caller, if it can't know the rule's true outcome. */
export class OutOfReachError extends InvalidInputError {}

interface Access {
  readonly kind: FindingKind;
  readonly access: string;
}

class RuleReach {
  /** Says whether a checked rule of a zoned feature runs. */
  isZoned = false;
  /** Says whether the rule's author accepts one zone's rows. */
  isPerZone = false;
  /** Counts the runs of such rules. The twin test learns from it which rules may differ. */
  perZoneRuns = 0;
  /** It's set while a rule with `perRealm` runs. */
  realm: RealmBounds | undefined;
  /** Counts the runs of such rules, for the twin test. */
  perRealmRuns = 0;
  /** Has the realms that the last rule has asked for, by player, for the twin test. */
  playerRealms: Map<number, string> | undefined;
  #begun: CheckedRule | undefined;
  #rule: CheckedRule | undefined;
  #log: Log | undefined;
  #first: Access | undefined;
  /** This error is made at the access, so its stack shows the author's line. */
  #error: Error | undefined;
  #unknown: Access | undefined;
  /** Most rules touch one or two players, and a set would cost each rule an allocation. */
  readonly #players: number[] = [];
  #playerCount = 0;
  #playersMax = RULE_PLAYERS_MAX;

  /** Rules don't nest. A time limit may cut one off, so this forgets everything of the last one. */
  begin(rule: CheckedRule, log: Log | undefined): void {
    this.#rule = rule.findings === undefined ? undefined : rule;
    this.#begun = rule;
    this.#log = log;
    this.playerRealms = undefined;
    this.realm = undefined;
    this.#playerCount = 0;
    this.#playersMax = RULE_PLAYERS_MAX;
    this.isZoned = false;
    this.isPerZone = false;
    this.forget();
  }

  /** The rule belongs to a zoned feature. */
  enterZones(playersMax: number): void {
    this.isZoned = true;
    this.#playersMax = playersMax;
  }

  /** The rule has `perRealm`. */
  enterRealm(): void {
    this.perRealmRuns += 1;
    this.realm ??= new RealmBounds(residentsIn(this.#log));
  }

  /** Describes the log of the rule that has begun. */
  get log(): Surroundings | undefined {
    return this.#log;
  }

  /** Nothing is checked until the next rule begins. */
  stop(): void {
    this.#rule = undefined;
    this.realm = undefined;
    this.isZoned = false;
    this.isPerZone = false;
  }

  forget(): void {
    this.#first = undefined;
    this.#error = undefined;
    this.#unknown = undefined;
  }

  get isChecking(): boolean {
    return this.#rule !== undefined;
  }

  /** Returns whether the rule has a finding already. Only its first one counts. */
  get hasFinding(): boolean {
    return this.#first !== undefined;
  }

  /** The rule makes an access that some division would break. */
  finds(kind: FindingKind, access: string): void {
    if (this.#rule === undefined || this.#first !== undefined) return;
    this.#first = { kind, access };
    if (this.#log?.[FAILS_EARLY] === true)
      this.#error = new InvalidInputError(withWayOut(describeFinding(this.#rule.at, kind, access)));
  }

  /** This log is divided, and can't know the true result of the access. */
  lacks(kind: FindingKind, access: string): void {
    if (this.isChecking) this.#unknown ??= { kind, access };
  }

  /** The rule makes an access whose true result no shard knows. */
  exceedsShard(kind: FindingKind, access: string): void {
    this.finds(kind, access);
    if (this.#log?.hub !== undefined) this.lacks(kind, access);
  }

  /** The rule uses a player's goods, or their rows in a zoned table. */
  touches(player: number): void {
    this.realm?.touches(player);
    if (this.#rule === undefined || this.hasTouched(player) || !(player > 0)) return;
    this.#players[this.#playerCount++] = player;
    if (this.#playerCount <= this.#playersMax) return;
    if (this.isZoned) this.finds('crowd', `uses the rows of more than ${this.#playersMax} players`);
    else this.exceedsShard('many-owners', `uses the goods of more than ${this.#playersMax} players`);
  }

  /** Beyond the limit, the rule has its finding, and every player counts as touched. */
  hasTouched(player: unknown): boolean {
    if (this.#playerCount > this.#playersMax) return true;
    for (let at = this.#playerCount - 1; at >= 0; at--) if (this.#players[at] === player) return true;
    return false;
  }

  /**
   * Ends the rule, also one that threw. Returns the refusal that replaces its outcome, and the caller undoes the rule.
   * Throws for a finding in `dev` and in tests, and in place of a refusal that nobody would get.
   */
  end(): Decision<never> | undefined {
    const rule = this.#rule;
    const { realm } = this;
    this.stop();
    if (realm?.isExceeded === true) return realm.refusalOf(this.#begun?.at ?? '', this.#begun?.hasCaller === true);
    if (rule === undefined) return undefined;
    if (this.#first !== undefined && !runsAgain(this.#log))
      rule.findings?.count(rule.at, this.#first.kind, this.#first.access);
    if (this.#error !== undefined) throw this.#error;
    if (this.#unknown === undefined) return undefined;
    const { kind, access } = this.#unknown;
    if (rule.hasCaller !== true) throw new OutOfReachError(describeFinding(rule.at, kind, access));
    return rejected(divisionOf(kind) === 'zones' ? ACROSS_ZONES : ACROSS_SHARDS, `it ${access}`);
  }

  /** Ends a rule that threw. Absent rows may explain the exception, so a refusal or a finding replaces it. */
  endWith(cause: unknown): Decision<never> {
    const refusal = this.end();
    if (refusal === undefined) throw cause;
    return refusal;
  }

  /** Runs the rule that has begun, and ends it. It undoes nothing, so the rule must only read or have no caller. */
  run<Result>(work: () => Result): Result | Decision<never> {
    let result: Result;
    try {
      result = work();
    } catch (cause) {
      return this.endWith(cause);
    }
    return this.end() ?? result;
  }
}

/** A run that lacked rows is undone. Their absence may have caused its finding, so only the last run counts. */
export function runsAgain(here: Log | undefined): boolean {
  return (zoneHooksOf({ here }) ?? homeHooksOf({ here }))?.isLacking === true;
}

export const reach: RuleReach = new RuleReach();
