// One shard of an economy with homes, as the other files of this folder see it: its states, and the entry under way.
//
// `home-holder.ts` makes a new one whenever the log's features or states are replaced. It stores nothing itself.
import { HOMES } from '../../wire/economy/homes.ts';
import { firstHomeOf, SHARDS } from '../../wire/economy/journeys.ts';
import { EVENTS, type EventsFeature, type EventState } from '../core/events.ts';
import { describedVersion } from '../core/feature-versions.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { isRevised } from '../core/revision.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { Step } from '../core/rollback-scope.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { hubOf, type Shards } from '../shards/state.ts';
import { guardedFeatures, homeFeatures, runsAtHome } from './home-features.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';
import type { HomeState } from './home-state.ts';
import { isEmpty } from './slot-stakes.ts';
import { SlotWatch } from './slot-watch.ts';
import type { EntryMeans } from '../core/division.ts';
import { isBagNumber, logOfBag } from '../../wire/economy/bags.ts';

/** An entry has 256 numbers for its commands. This leaves some for the `joined` rules of a new player. */
const COMMANDS_PER_ENTRY_MAX = 224;
/** One entry moves about this many rows. A job or a letter counts as ten. The next entry does the rest. */
const EFFORT_PER_ENTRY_MAX = 10_000;
const EFFORT_OF_A_STEP = 10;
/** An entry can change 100,000 rows. No step begins after this many, so each has room for its own. */
const CHANGES_BEFORE_A_STEP_MAX = 30_000;

export class Shard {
  readonly here: Surroundings;
  readonly means: EntryMeans;
  readonly parts: readonly RunningFeature[];
  readonly state: HomeState;
  readonly ledger: Ledger;
  readonly shards: Shards;
  readonly events: { readonly feature: EventsFeature; readonly state: EventState };
  readonly watch: SlotWatch = new SlotWatch(this);
  /** These features keep rows in slots, besides the ledger. */
  readonly owning: readonly RunningFeature[];
  /** A pledge shows the rows of these. A mirror's subscriptions stay at home. */
  readonly showing: readonly RunningFeature[];
  /** Every home has these features, and may try their rules. */
  readonly atHome: ReadonlySet<Feature>;
  /** These rules run only in their player's home. */
  readonly perRealm: ReadonlySet<string>;
  /** Names the code that runs in every shard. */
  readonly rules: number;
  /** Names the set of owned tables. */
  readonly layout: number;
  /** Numbers the layouts of this log from 1. A layout may return after one in which the hub has got new rows. */
  readonly layoutNumber: number;
  readonly #guarded = new Map<string, RunningFeature>();
  step: Pick<Step, 'index' | 'timeMs' | 'secret' | 'idle'> = {
    index: 0,
    timeMs: 0,
    secret: undefined,
    idle: new Set(),
  };
  effort = 0;
  /** Names the player whose slot visits this log for the current try. */
  guest = 0;
  /** The hub has copies of these players' slots for the current try. */
  readonly shown: Set<number> = new Set();
  /** A slot has left in this entry, so the time of its audit line can't change any more. */
  hasSentSlot = false;
  /** The entry tells the log that it may have gone back. */
  hearsOfRewind = false;
  /** The log has learned all that it needs of this list. */
  knownKeepers: unknown;

  constructor(here: Surroundings, parts: readonly RunningFeature[], means: EntryMeans) {
    [this.here, this.parts, this.means] = [here, parts, means];
    const named = (name: string) => parts.find(({ feature }) => feature.name === name) as RunningFeature;
    this.state = named(HOMES).state as HomeState;
    this.ledger = named(HOLDINGS).state as Ledger;
    this.shards = named(SHARDS).state as Shards;
    this.events = named(EVENTS) as unknown as Shard['events'];
    const features = parts.map(({ feature }) => feature);
    const guarded = guardedFeatures(features);
    for (const { name, formerly } of guarded) if (formerly !== undefined) this.#guarded.set(formerly, named(name));
    for (const { name } of guarded) this.#guarded.set(name, named(name));
    this.owning = parts.filter(({ feature }) => feature.slots?.take !== undefined);
    this.showing = this.owning.filter(({ feature }) => feature.isCache !== true);
    this.atHome = new Set(homeFeatures(features).filter(runsAtHome));
    this.perRealm = new Set(features.flatMap(({ slots }) => slots?.perRealm ?? []));
    const versions = homeFeatures(features)
      .filter(({ slots }) => slots !== undefined)
      .map(({ name }) => named(name).featureVersion);
    this.rules = digestOf(versions.map(({ name, version, code }) => `${name} ${version} ${code}`));
    this.layout = digestOf(features.flatMap(({ slots }) => slots?.owned ?? []));
    // A watched query that read the head would run again after every letter.
    const { layout, layouts } = this.state.head.get();
    this.layoutNumber = layouts + Number(layout !== this.layout);
  }

  /** Returns the log's number. */
  get number(): number {
    return this.here.number;
  }

  /** Counts the shards from 0, which is the hub. */
  get shard(): number {
    return this.here.shard ?? 0;
  }

  get hub(): number {
    return hubOf(this.here);
  }

  get isHub(): boolean {
    return this.shard === 0;
  }

  get nowMs(): number {
    return this.step.timeMs;
  }

  get knowsOfLoss(): boolean {
    return this.state.loss.get().atMs > 0;
  }

  /** It's true while the log may have outdated slots, and compares its deals. No rule runs then, and no slot leaves. */
  get isComparing(): boolean {
    const { pauseEndMs, awaited } = this.state.loss.get();
    return (
      (this.hearsOfRewind || (this.nowMs < pauseEndMs && awaited.length > 0)) && isRevised(this.here, 'lost-moves')
    );
  }

  /** Returns whether this log may have gone back, and has yet to compare its deals with the other one. */
  mayLagBehind(log: number): boolean {
    const { pauseEndMs, awaited } = this.state.loss.get();
    return pauseEndMs > 0 && awaited.includes(log) && isRevised(this.here, 'lost-moves');
  }

  /** It's false once the entry can't number another command, or has changed many rows. */
  get canDecide(): boolean {
    return this.means.decided() < COMMANDS_PER_ENTRY_MAX && this.means.changed() < CHANGES_BEFORE_A_STEP_MAX;
  }

  /** Counts one more step of the entry. Returns `false` if the step must wait for the next entry. */
  takesStep(): boolean {
    this.effort += EFFORT_OF_A_STEP;
    return this.effort <= EFFORT_PER_ENTRY_MAX && this.means.changed() < CHANGES_BEFORE_A_STEP_MAX;
  }

  /** Finds a feature that the guard watches, also by its former name. */
  guarded(feature: string): RunningFeature | undefined {
    return this.#guarded.get(feature);
  }

  /** Returns whether rules can use a player's slot here. With another layout, the hub may still have some of its rows. */
  has(player: number): boolean {
    const { loans, residents, away, pledged } = this.state;
    if (this.isHub)
      return this.listedHomeOf(player) === undefined || loans.get(player)?.isHere === true || this.shown.has(player);
    if (isBagNumber(player)) return this.holds(player);
    if (pledged.get(player)?.isFreed === false) return false;
    return player === this.guest || (residents.get(player)?.layout === this.layoutNumber && !away.has(player));
  }

  /** Returns whether a player's slot is in this log, whatever its layout. */
  holds(player: number): boolean {
    if (this.isHub) return this.has(player);
    return player === this.guest || (this.isResident(player) && !this.state.away.has(player));
  }

  /** Returns whether a resident's slot will be whole again by itself, because it only visits a home or is pledged. */
  isVisiting(player: number): boolean {
    return (this.state.away.get(player)?.log ?? this.hub) !== this.hub || this.state.pledged.has(player);
  }

  /** Returns the features of a stake. A publish may have removed their owned tables since it left. */
  staked(names: readonly string[]): readonly RunningFeature[] {
    const named = new Set(names.map((name) => this.guarded(name)));
    return this.showing.filter((part) => named.has(part));
  }

  /** Returns those of the named features whose rows a new pledge can stake. */
  stakeable(names: readonly string[]): readonly string[] {
    return this.staked(names).flatMap(({ feature: { name, slots } }) =>
      slots !== undefined && slots.owned.length > 0 && slots.needsWholeSlot !== true ? name : [],
    );
  }

  /** Returns whether the hub may change a resident's rows of this feature. Without one, it asks for any stake. */
  hasStaked(player: number, feature?: string): boolean {
    const row = this.state.pledged.get(player);
    if (row === undefined) return false;
    if (feature === undefined) return row.features.length > 0 || !isEmpty(row.stake.goods);
    return this.staked(row.features).some((part) => part === this.guarded(feature));
  }

  isResident(player: number): boolean {
    if (this.isHub) return this.listedHomeOf(player) === undefined;
    if (isBagNumber(player)) return this.listedHomeOf(player) === this.number;
    const { residents, away } = this.state;
    return residents.has(player) || away.has(player) || (player !== this.guest && this.shards.isResident(player));
  }

  keeperOf(log: number): number | undefined {
    return this.state.keepers.get(log)?.shard;
  }

  /** Returns the home that the hub lists for a player or a bag, or `undefined` for its own. */
  listedHomeOf(owner: number): number | undefined {
    return (isBagNumber(owner) ? this.keeperOf(logOfBag(owner)) : undefined) ?? this.shards.homeOf(owner);
  }

  /** Returns a player's home. Only the hub always knows it, and other shards guess. */
  homeOf(player: number): number {
    if (this.isResident(player)) return this.number;
    if (this.isHub) return this.listedHomeOf(player) as number;
    const guess = this.shards.tables.hints.get(player)?.log ?? firstHomeOf(player, this.state.head.get().nearby);
    return guess === undefined || guess === this.number ? this.hub : guess;
  }
}

function digestOf(names: readonly string[]): number {
  return describedVersion(names.toSorted().join('\n'));
}
