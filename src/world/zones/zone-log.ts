// Connects `$zones` with the engine: each rule of a zoned feature passes through here, and so does the end of each entry.
//
// `log-division.ts` has one for its log. In a log without `$zones`, `hooks` is `undefined` and nothing else runs.
// Invariant: all that this file changes happens within a step of the rollback scope, so a reload repeats it.
import { invariant } from '../../base/errors.ts';
import type { TileOwners } from '../../base/zone-tiles.ts';
import type { Applied, Notice } from '../../protocols/state-machine.ts';
import type { CommandEnvelope, QueryEnvelope } from '../../wire/calls/command.ts';
import { FIND_PERSONAL, type RowEdit } from '../../wire/personal.ts';
import { isTry } from '../../wire/calls/preview.ts';
import { ZONES } from '../../wire/zones/zones.ts';
import { type FeatureRegistry, versionOfFeature } from '../core/feature-versions.ts';
import type { Command, Feature, Surroundings } from '../core/feature.ts';
import type { RunningFeatures } from '../core/running-features.ts';
import type { LocatedCall, RollbackScope, Step } from '../core/rollback-scope.ts';
import { type ShownRow, SHOWN_PUSH } from '../hooks/shown-rows.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { answerLate } from './answers.ts';
import { linkOf } from './copied-news.ts';
import { endEntry } from './entry-end.ts';
import { absentPlayer, pointerOfEdits } from './moving-erasures.ts';
import { ownersNotice } from './owner-notices.ts';
import { isConfirmed, rowId } from './pointers.ts';
import { Reruns } from './reruns.ts';
import { isLacking, RuleWatch } from './rule-watch.ts';
import { hasRoomForEvents, WaitingEvents } from './waiting-events.ts';
import type { GuardHolder, LateReply, ZoneHooks } from '../division/zone-guard.ts';
import { Zone } from './zone.ts';
import type { EntryMeans } from '../core/division.ts';
import { isPlayers, replyFor, runCommand, runQuery } from './zoned-calls.ts';
import { zonesFeature } from './zones-feature.ts';
import type { ZoneLink } from '../partitions/zoning.ts';

/** A zone's log begins with `$zones`, though no topology names it. */
export function withZonesFounded(rules: FeatureRegistry, { zoneOf }: Surroundings): FeatureRegistry {
  if (zoneOf === undefined || rules.founding.some(({ name }) => name === ZONES)) return rules;
  const founding = [...rules.founding, versionOfFeature(zonesFeature)];
  return Object.create(rules, { founding: { value: founding } }) as FeatureRegistry;
}

/** Holds the hooks of a log for as long as its machine lives. */
export class ZoneHolder implements GuardHolder {
  guard: RuleWatch | undefined;
  hooks: ZoneLog | undefined;

  /** Other features decide from now on. */
  settle(here: Surroundings, parts: RunningFeatures, means: EntryMeans): void {
    const own = parts.all.find(({ feature }) => feature.name === ZONES);
    this.guard = own && (this.guard ?? new RuleWatch());
    this.hooks = own && this.guard && new ZoneLog(new Zone(here, parts, own, means), this.guard);
  }
}

export class ZoneLog implements ZoneHooks {
  readonly zone: Zone;
  readonly link: ZoneLink;
  readonly reruns: Reruns;
  readonly #watch: RuleWatch;
  readonly #events: WaitingEvents;
  /** The last entry whose command got `UNDER_WAY`. */
  #underWayAt = -1;
  /** The same for edits, which are judged before their entry begins. */
  #editsWaitAt = -1;

  constructor(zone: Zone, watch: RuleWatch) {
    this.zone = zone;
    this.link = linkOf(zone);
    this.#watch = watch;
    this.reruns = new Reruns(zone, watch);
    this.#events = new WaitingEvents(zone, watch, this.reruns);
  }

  get feature(): Feature {
    return this.zone.own.feature;
  }

  get owners(): TileOwners {
    return this.zone.owners;
  }

  get undoLog(): ZoneHooks['undoLog'] {
    return this.zone.state.undoLog;
  }

  get isLacking(): boolean {
    return this.#watch.isLacking;
  }

  /** Whether the caller's partition remembers this command's answer, in place of the log's own sessions. */
  keepsAnswer(command: CommandEnvelope): boolean {
    const part = this.zone.parts.command(command.call)?.part;
    return part !== undefined && isPlayers(command) && this.zone.zoned.includes(part);
  }

  /** An attempt at a step begins. Returns `undefined` for a scope without `$zones`. */
  enter(scope: RollbackScope, { index, timeMs, secret }: Step): ZoneLog | undefined {
    this.#watch.stop();
    if (!scope.parts.includes(this.zone.own)) return undefined;
    this.zone.index = index;
    this.zone.nowMs = timeMs;
    this.zone.secret = secret;
    this.#watch.claims = [];
    this.#watch.leaving.length = 0;
    this.#events.reset();
    this.#underWayAt = -1;
    return this;
  }

  /** Timers undo their own rules. If other due work needed an absent player, all of it is undone here, and stays due. */
  advance(feature: Feature, work: () => void): void {
    if (!this.zone.zoned.some((part) => part.feature === feature)) return work();
    const takeBack = this.zone.markTry();
    this.#watch.begin(this.zone);
    try {
      work();
    } catch (cause) {
      if (!this.#watch.isLacking) {
        this.#watch.stop();
        throw cause;
      }
    }
    const needs = this.#watch.end();
    if (!isLacking(needs)) return;
    takeBack();
    if (needs.lacksPlayers) this.#watch.claims.push(needs.players);
  }

  answer({ part, call }: LocatedCall<Command>, command: CommandEnvelope, run: () => Uint8Array): Uint8Array {
    if (!this.zone.zoned.includes(part)) return run();
    const seeded = (): Uint8Array => this.reruns.command(command, run);
    const outcome = runCommand(this.zone, this.#watch, { command, value: call.value, run: seeded });
    if (outcome instanceof Uint8Array) return outcome;
    invariant(outcome !== this.zone.number, 'a log never sends a caller to itself');
    if (outcome === undefined) this.#underWayAt = this.zone.index;
    return replyFor(outcome, this.zone.index);
  }

  finish(): void {
    invariant(this.zone.index === this.zone.means.step().index, 'all work of $zones belongs to the step under way');
    endEntry(this.zone, this.#watch, this.#events);
  }

  /** Returns whether the log takes the next event of this origin now. */
  takesFrom(origin: number): boolean {
    return hasRoomForEvents(this.zone, origin);
  }

  /** Runs a feature's handler. Returns `undefined` if it was undone, and the event goes on or waits. */
  take<Result>(feature: string, origin: number, body: Uint8Array, run: () => Result): Result | undefined {
    const part = this.zone.zoned.find((each) => each.feature.name === feature);
    return part === undefined ? run() : this.#events.take(part, origin, body, run);
  }

  answerLate(late: LateReply): void {
    if (!this.zone.zoned.some(({ feature }) => feature.name === late.feature)) return;
    this.#watch.touches(late.player);
    if (this.zone.has(late.player)) answerLate(this.zone, late);
  }

  read(query: QueryEnvelope, read: () => Uint8Array, index: number): Uint8Array {
    const { call, args } = query;
    const absent = call === FIND_PERSONAL ? absentPlayer(this.zone, args) : undefined;
    if (absent !== undefined) return replyFor(undefined, index, String(absent));
    const found = this.zone.parts.query(call);
    if (!isTry(call) && (found === undefined || !this.zone.zoned.includes(found.part))) return read();
    const isInternal = found?.call.by === 'service' && (call.includes('$') || !isOwnFeature(found.part.feature));
    return runQuery(this.zone, this.#watch, { query, read, isInternal }, index);
  }

  /** Returns the reply to edits of a row that has left, which says where to send them. */
  refusalOf(edits: readonly RowEdit[], index: number): Uint8Array | undefined {
    const pointer = pointerOfEdits(this.zone, edits);
    if (pointer === undefined) return undefined;
    if (isConfirmed(this.zone, pointer)) return replyFor(pointer.to, index);
    this.#editsWaitAt = index;
    return replyFor(undefined, index);
  }

  /** Adds what `$zones` has to say of an entry. */
  completed(applied: Applied, index: number): Applied {
    const isUndone = this.#underWayAt === index || this.#editsWaitAt === index;
    const hasNews = this.zone.head.ownersAt === index;
    if (!isUndone && !hasNews && applied.notices.length === 0) return applied;
    const notices = applied.notices.map((notice) => (notice.push === SHOWN_PUSH ? this.#withMoves(notice) : notice));
    return {
      ...applied,
      notices: hasNews ? [ownersNotice(this.owners), ...notices] : notices,
      ...(isUndone && { isUndone }),
    };
  }

  /** Tells rows that have moved from rows that were deleted. */
  #withMoves(notice: Notice): Notice {
    const { pointers } = this.zone.state;
    const value = notice.value as { readonly rows: readonly ShownRow[] };
    if (pointers.size === 0 || value.rows.every(({ place }) => place !== null)) return notice;
    const rows = value.rows.map((row) => {
      const movedTo = row.place === null ? pointers.get(rowId(row.of, JSON.stringify(row.key)))?.to : undefined;
      return movedTo === undefined || movedTo === this.zone.number ? row : { ...row, movedTo };
    });
    return { ...notice, value: { ...value, rows } };
  }
}
