// The rollback scopes of one log. Leads each entry through the scopes that it concerns, and collects their moves and facts.
//
// `group-machine` makes a new one after a restore or a change of rules. An entry concerns a scope if it asks or edits one of
// its features, or if one of them has work. Skipping the others changes no reply, push, state or audit line.
import type { Fact, Move } from '../../wire/staff/audit-log.ts';
import type { RowEdit } from '../../wire/personal.ts';
import { AWAKE, type Duties } from './duties.ts';
import type { EntryWork, RowEditor } from './entry-work.ts';
import { EVENTS } from './events.ts';
import type { Feature } from './feature.ts';
import type { RunningFeature } from './running-features.ts';
import { RollbackScope, type ScopeOwner, type Step } from './rollback-scope.ts';
import { isOwnFeature, traitsOf } from './stock-mark.ts';
import { catalogueOf } from './world-setup.ts';
import { takeFacts } from './hand-written-bytes.ts';

const NONE: readonly never[] = [];

export class LogScopes implements ScopeOwner {
  readonly all: readonly RollbackScope[];
  /** The earliest `wakeMs` of all scopes. */
  wakeMs: number = AWAKE;
  changedLogs = 0;
  /** How many rows the last entry has edited. */
  edited = 0;
  /** `takeReports` leaves its results here. */
  moves: readonly Move[] = NONE;
  facts: readonly Fact[] = NONE;
  readonly #scopeOf = new Map<RunningFeature, RollbackScope>();
  /** The first `#listedCount` are the features that the entry has visited, in the log's order. */
  readonly #listed: Duties[] = [];
  #listedCount = 0;
  #inherited: readonly Move[] = NONE;

  constructor(parts: readonly RunningFeature[]) {
    this.all = setsOf(parts).map((set) => new RollbackScope(parts, set, this));
    for (const scope of this.all) for (const part of scope.parts) this.#scopeOf.set(part, scope);
  }

  /** A scope reloads an unsaved state by creating it, and that gives a ledger no catalogue. So this saves those states. */
  static founded(parts: readonly RunningFeature[]): LogScopes {
    const scopes = new LogScopes(parts);
    if (catalogueOf(parts.map(({ feature }) => feature)) !== undefined) for (const each of scopes.all) each.replaced();
    return scopes;
  }

  /** Does the work of an entry. Returns the reply, if a feature was asked. */
  apply(work: EntryWork, entry: Step, edits: readonly RowEdit[] | undefined): Uint8Array | undefined {
    const asked = entry.asked === undefined ? undefined : this.#scopeOf.get(entry.asked.part);
    if (entry.timeMs < this.wakeMs && edits === undefined && this.changedLogs === 0)
      return asked === undefined ? undefined : work.do(asked, entry);
    let reply: Uint8Array | undefined;
    this.edited = 0;
    for (let at = 0; at < this.all.length; at++) {
      const scope = this.all[at] as RollbackScope;
      const own = edits === undefined ? NONE : editsOf(scope, edits, work.editor);
      if (scope !== asked && entry.timeMs < scope.wakeMs && own.length === 0 && scope.changedCount === 0) continue;
      const said = work.do(scope, stepOf(entry, scope === asked, own));
      if (scope === asked) reply = said;
      if (own.length > 0) this.edited += work.edited;
    }
    return reply;
  }

  list(duties: Duties): void {
    const listed = this.#listed;
    let at = this.#listedCount++;
    for (; at > 0 && (listed[at - 1] as Duties).place > duties.place; at--) listed[at] = listed[at - 1] as Duties;
    listed[at] = duties;
    duties.isListed = true;
  }

  /** Makes `takeReports` ask every feature, as the entry that changes the rules must. */
  listAll(): void {
    for (const scope of this.all) for (const duties of scope.duties) if (!duties.isListed) this.list(duties);
  }

  /** Due work runs before a change of rules in the same entry. This keeps its moves if the change replaces the ledger. */
  inheritMoves(before: readonly RunningFeature[]): void {
    const replaced = before.filter((part) => !this.#scopeOf.has(part) && !isOwnFeature(part.feature));
    this.#inherited = replaced.flatMap(({ feature, state }) => feature.moves?.(state) ?? []);
  }

  rescheduled(): void {
    let wakeMs = Infinity;
    for (let at = 0; at < this.all.length; at++) wakeMs = Math.min(wakeMs, (this.all[at] as RollbackScope).wakeMs);
    this.wakeMs = wakeMs;
  }

  /** Asks the visited features for the entry's `moves` and `facts`. The facts follow those of `before`. */
  takeReports(before: readonly Fact[], failed: (at: string, cause: unknown) => void): void {
    this.moves = this.#inherited;
    this.#inherited = NONE;
    this.facts = before;
    for (let at = 0; at < this.#listedCount; at++) {
      const duties = this.#listed[at] as Duties;
      const { feature, state } = duties.part;
      duties.isListed = false;
      if (feature.moves !== undefined) this.moves = joined(this.moves, feature.moves(state));
      if (feature.facts === undefined) continue;
      // Nearly every entry passes here with tables or the ledger, which need no guard.
      const isOurs = feature.undoLog !== undefined;
      this.facts = joined(this.facts, isOurs ? feature.facts(state) : takeFacts(duties.part, failed));
    }
    this.#listedCount = 0;
  }

  /** Stops watching the states. The state of a removed feature would otherwise keep all former states in memory. */
  close(): void {
    for (const scope of this.all) scope.unwatch();
  }
}

function editsOf({ parts }: RollbackScope, edits: readonly RowEdit[], editor: RowEditor): readonly RowEdit[] {
  return edits.filter((edit) => editor.holderOf(parts, edit) !== undefined);
}

/** Each scope gets its own step, because an exception changes the step. */
function stepOf(entry: Step, isAsked: boolean, edits: readonly RowEdit[]): Step {
  return {
    index: entry.index,
    timeMs: entry.timeMs,
    command: entry.command,
    asked: isAsked ? entry.asked : undefined,
    edits: edits.length === 0 ? undefined : edits,
    isFaulty: entry.isFaulty,
    idle: entry.idle,
    revision: entry.revision,
    reduced: entry.reduced,
    spent: entry.spent,
    rewoundMs: entry.rewoundMs,
    secret: entry.secret,
    lost: entry.lost,
    unfinished: undefined,
  };
}

/** Groups the features that can change each other's states: through `needs`, the log's events or its division. */
function setsOf(parts: readonly RunningFeature[]): readonly ReadonlySet<RunningFeature>[] {
  const sets: Set<RunningFeature>[] = [];
  const features = parts.map(({ feature }) => feature);
  const moved = features.flatMap((feature): readonly object[] => {
    const divided = traitsOf(feature).divides?.(features);
    return divided === undefined ? NONE : [feature, ...divided];
  });
  const areMoved = (...both: readonly Feature[]): boolean => both.every((feature) => moved.includes(feature));
  for (const part of parts) {
    const met = sets.filter((set) =>
      [...set].some((other) => touches(part.feature, other.feature) || areMoved(part.feature, other.feature)),
    );
    for (const set of met) sets.splice(sets.indexOf(set), 1);
    sets.push(new Set([...met.flatMap((set) => [...set]), part]));
  }
  return sets;
}

function touches(later: Feature, earlier: Feature): boolean {
  return later.needs.includes(earlier.name) || (hasEvents(later) && hasEvents(earlier));
}

function hasEvents({ name, events }: Feature): boolean {
  return events !== undefined || name === EVENTS;
}

/** Mostly one of them is empty. */
function joined<Item>(some: readonly Item[], more: readonly Item[] = NONE): readonly Item[] {
  if (more.length === 0) return some;
  return some.length === 0 ? more : [...some, ...more];
}
