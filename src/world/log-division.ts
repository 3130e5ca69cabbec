// Chooses the division of one log, and does what its protocol needs between entries: openings, pauses and checks.
//
// `feature-machine.ts` has one, and so needs no branch for zones or homes. A region's log may have `$zones`, and a
// shard of the economy may have `$homes`. No log has both.
import type { CommandEnvelope } from '../wire/calls/command.ts';
import { HOLDINGS } from '../wire/economy/goods.ts';
import { LANE, SHARDS } from '../wire/economy/journeys.ts';
import type { RowEdit } from '../wire/personal.ts';
import type { Division, EntryMeans } from './core/division.ts';
import type { DivisionService } from './core/event-division.ts';
import type { FeatureRegistry, KnownRewind } from './core/feature-versions.ts';
import type { Command, Feature, Surroundings } from './core/feature.ts';
import { bookedMs } from './homes/books.ts';
import { inPlaceOfEdits } from './homes/edits.ts';
import { HomeDivision } from './homes/home-division.ts';
import { HomeHolder } from './homes/home-holder.ts';
import type { HomesService } from './division/home-hooks.ts';
import { checkHomesChange, type HomeRegistry, homesOpening, lossOpening } from './homes/home-rules.ts';
import { checkOwnedChange } from './homes/owned-changes.ts';
import { needsSwitch, waitsForSwitch } from './homes/switching.ts';
import type { LocatedCall } from './core/rollback-scope.ts';
import type { RunningFeatures } from './core/running-features.ts';
import { followHubMark } from './shards/hub-mark.ts';
import { lostItemsIn } from './shards/older/lost-items.ts';
import { ShardDivision } from './shards/older/shard-division.ts';
import { Undivided } from './division/undivided.ts';
import { ZoneDivision } from './zones/zone-division.ts';
import type { ZonesService } from './division/zone-guard.ts';
import { withZonesFounded, ZoneHolder, type ZoneLog } from './zones/zone-log.ts';
import { checkZonedChange, prepareZones } from './zones/zoned-rule-changes.ts';
import { RealmLessons } from './realms/realm-lessons.ts';
import { keepersOpening } from './homes/kept-bags.ts';
import { GOODS } from '../wire/economy/orders.ts';
import { deliveryIn } from './changes/early-events.ts';
import { lacksLayout } from './maps/realm-layout.ts';
import { PLOTS } from './terrain/terrain.ts';
import { CalendarWait } from './division/calendar-wait.ts';
import { RealmEnd } from './realms/realm-end.ts';

type Call = LocatedCall<Command>;

export class LogDivision {
  /** `settle` sets it before the first entry. */
  current!: Division;
  /** It's set if the division keeps some answers in place of the log's sessions, and adds to what entries return. */
  answers: Pick<ZoneLog, 'keepsAnswer' | 'completed'> | undefined;
  /** Names the features whose due work doesn't run. It's set before a realm has its maps, and after its merge. */
  stopped: ReadonlySet<string> | undefined;
  /** It's set until the log has had the calendar of settings once. */
  calendarWait: CalendarWait | undefined;
  readonly zones: ZoneHolder = new ZoneHolder();
  readonly #homes = new HomeHolder();
  readonly #realms: RealmLessons;
  readonly #rules: HomeRegistry;
  readonly #parts: () => RunningFeatures;
  #here!: Surroundings;
  #end: RealmEnd | undefined;
  #awaitsLayout = false;
  /** Whether the opening or the merge of its realm keeps players' commands out. */
  #isClosed = false;
  /** Whether homes were on after the last entry. */
  #hadHomes = false;

  constructor(rules: HomeRegistry, parts: () => RunningFeatures) {
    this.#rules = rules;
    this.#realms = new RealmLessons(rules);
    this.#parts = parts;
  }

  /** Rules reach the division through these. */
  get services(): DivisionService & ZonesService & HomesService {
    return { division: this, zones: this.zones, homes: this.#homes };
  }

  /** Adds the features that a part of a divided log begins with. */
  founded(rules: FeatureRegistry, here: Surroundings): FeatureRegistry {
    return withZonesFounded(rules, here);
  }

  /** Call it when the log has other features or states. */
  settle(means: EntryMeans): void {
    const parts = this.#parts();
    const features = parts.all.map(({ feature }) => feature);
    this.#here = means.here;
    followHubMark(means.here, features);
    this.#realms.settle(means.here, features);
    this.#end = RealmEnd.of(means.here, features);
    this.calendarWait = CalendarWait.of(parts.all);
    this.#followRealm();
    this.zones.settle(means.here, parts, means);
    this.#homes.settle(means.here, parts.all, means);
    this.#hadHomes = this.#homes.hooks !== undefined;
    this.answers = this.zones.hooks;
    this.current = this.#choose(features, means);
  }

  #choose(features: readonly Feature[], means: EntryMeans): Division {
    if (this.zones.hooks !== undefined) return new ZoneDivision(means, this.zones.hooks);
    if (this.#homes.part !== undefined) return new HomeDivision(means, this.#homes);
    return features.some(({ name }) => name === SHARDS) ? new ShardDivision(means) : new Undivided(means);
  }

  /** Call it after each entry, and before each query. Returns `true` if homes have begun, so that the log must settle. */
  follow(): boolean {
    if (this.#end !== undefined || this.calendarWait !== undefined) this.#followRealm();
    if (this.#homes.part === undefined) return false;
    this.#homes.follow();
    const hadHomes = this.#hadHomes;
    this.#hadHomes = this.#homes.hooks !== undefined;
    return this.#hadHomes && !hadHomes;
  }

  #followRealm(): void {
    this.#awaitsLayout = this.#end?.mayBeOpening === true && lacksLayout(this.#here);
    this.stopped = this.#awaitsLayout ? new Set(this.#end?.names).add(PLOTS) : this.#end?.stopped();
    this.#isClosed = this.stopped !== undefined || this.#end?.isFrozen === true;
    if (this.calendarWait?.isOver === true) this.calendarWait = undefined;
    if (this.calendarWait !== undefined)
      this.stopped = this.calendarWait.stopped.union(this.stopped ?? new Set<string>());
  }

  /** The log's own state chooses a home's features, because a node's topology may be outdated. */
  get goal(): Pick<FeatureRegistry, 'wanted' | 'coming' | 'missed'> {
    return this.#homes.hooks?.shard.isHub === false ? (this.#rules.atHome?.() ?? {}) : this.#rules;
  }

  /** It's `undefined` unless the log has homes on, or its leader can simply turn them on. */
  #nearbyHomes(): readonly number[] | undefined {
    const nearby = this.#rules.nearbyHomes?.();
    if (nearby === undefined || this.#homes.hooks !== undefined) return nearby;
    return this.#homes.paused !== undefined || needsSwitch(this.#here) ? undefined : nearby;
  }

  /** A new home takes nothing until it has the guard and its features. `awaitsRules` says that it wants other ones. */
  isPreparing(awaitsRules: boolean): boolean {
    if (this.#realms.isAwaited) return true;
    if (this.#homes.hooks === undefined) return this.#nearbyHomes() !== undefined;
    return awaitsRules && this.#homes.isEmptyHome;
  }

  /** Whether a shard must take no further command of a player. A new letter could get the number of a living one. */
  lacksNumbers(index: number): boolean {
    // No limit is this low, so young logs needn't read the topology for each call.
    return index > LANE / 2 && index >= (this.#rules.lastEntry?.() ?? Infinity);
  }

  /** Returns the next command that the leader must append for the division. */
  opening(): Uint8Array | undefined {
    const nearby = this.#nearbyHomes();
    if (nearby === undefined) return this.#realms.opening();
    return homesOpening(this.#here, this.#homes.part, nearby) ?? this.#realms.opening() ?? this.#keepersOpening();
  }

  /** A world whose regions order no goods needs no keepers. */
  #keepersOpening(): Uint8Array | undefined {
    const shard = this.#homes.hooks?.shard;
    const keepers = shard?.guarded(GOODS) && this.#rules.keepers?.();
    return shard && keepers && keepersOpening(shard, keepers);
  }

  /** Returns the command that tells the division of lost entries. */
  lossOpening(): Uint8Array | undefined {
    const { hooks } = this.#homes;
    return hooks && lossOpening(hooks.shard, this.#rules.acceptedLoss?.());
  }

  /** Whether a switch from the older shards to homes pauses the log, or the opening or merge of its realm does. */
  get isPaused(): boolean {
    return this.#isClosed || (this.#homes.part !== undefined && this.#homes.paused !== undefined);
  }

  /** Returns whether a command must wait for the end of that pause. */
  holdsBack(command: CommandEnvelope | undefined): boolean {
    if (this.#awaitsLayout && command !== undefined) {
      const feature = this.#parts().command(command.call)?.part.feature;
      return (
        deliveryIn(command) !== undefined || (feature !== undefined && this.#end?.names.has(feature.name) === true)
      );
    }
    if (this.#isClosed) return this.#parts().command(command?.call ?? '')?.call.by === 'player';
    const { paused } = this.#homes;
    if (paused === undefined || command === undefined) return false;
    return waitsForSwitch(paused, command, this.#parts().command(command.call)?.call);
  }

  /** Returns the call that passes a player's command on, if this log lacks its feature. */
  relayFor(player: number): Call | undefined {
    return this.#homes.relayFor(player);
  }

  /** Returns the call that runs in place of edits whose rows must be fetched first. */
  inPlaceOf(edits: readonly RowEdit[]): Call | undefined {
    return this.#homes.hooks && inPlaceOfEdits(this.#homes.hooks.shard, edits);
  }

  /** Returns the reply to edits of a row that has left, which says where to send them. */
  refusalOf(edits: readonly RowEdit[], index: number): Uint8Array | undefined {
    return this.zones.hooks?.refusalOf(edits, index);
  }

  /** Returns the division's work in the entry that records a rewind. */
  workAtRewind({ isLoss }: KnownRewind): Call | undefined {
    return isLoss && this.#homes.hooks === undefined ? lostItemsIn(this.#parts().all) : undefined;
  }

  /** Returns the time of an entry's line in the audit log. */
  bookedMs(timeMs: number): number {
    return this.#homes.hooks === undefined ? timeMs : bookedMs(this.#homes.hooks.shard, timeMs);
  }

  /** The archive adds up the moves of all homes. One shard's balances must not replace those sums. */
  isSummed({ name }: Feature): boolean {
    return this.#homes.hooks !== undefined && name === HOLDINGS;
  }

  /** Throws `RulesRefused` if the division can't follow this change of rules. */
  checkChange(before: RunningFeatures, next: RunningFeatures): void {
    checkZonedChange(before, next, this.#here);
    checkOwnedChange(before, next, this.#here);
    checkHomesChange(before, next);
  }

  /** Call it once a change of rules has passed all checks. */
  takeChange(before: RunningFeatures, next: RunningFeatures, change: Parameters<typeof prepareZones>[2]): void {
    prepareZones(before, next, change);
  }
}
