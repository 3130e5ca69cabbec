// What a feature of the game is: a name, a promise, a state, and the calls that change or read it.
//
// A feature names its promise and knows no carrier. The calls of `linearizable` and `regional` features
// are applied by `group-machine` out of a replicated log, a group's or a region's; everything in them is
// deterministic (no clock, random, float or locale). Features of different logs meet by events only.
import type { LatLon } from '../base/earth.ts';
import type { ByteReader, ByteWriter } from '../base/bytes.ts';
import type { Decision } from '../base/errors.ts';
import type { PlayerId } from '../base/id.ts';
import type { Pace } from '../base/pace.ts';
import type { Loading, Slices } from '../base/slices.ts';
import type { Fact, Move } from '../wire/audit-log.ts';
import type { Shape } from '../wire/call-shape.ts';
import type { Place } from '../wire/calls.ts';
import type { EventShape } from '../wire/events.ts';
import type { PromiseKind } from '../wire/feature-calls.ts';
import type { AckLevel } from '../wire/levels.ts';
import type { Schema } from '../wire/schema.ts';
import type { StaffRole } from '../wire/staff-calls.ts';
import type { ShownTable } from '../wire/world-description.ts';
import type { Chance } from './chance.ts';
import type { LookingRules } from './looking.ts';
import type { ShownRow } from './shown-rows.ts';
import type { GoodsRecord } from './held-rows.ts';
import type { Renaming } from './tables/renaming.ts';
import type { Table } from './tables/table.ts';
import type { UndoLog } from './tables/undo-log.ts';
import type { isIdle } from './idle-promise.ts';

/**
 * The caller of a call: a logged-in player, the player's gateway, our own services, or an operator. Everybody else:
 * nobody.
 */
export type Caller = 'player' | 'gateway' | 'service' | 'operator';

/** Tells a player something once the entry is durable; at most once, lost if they are away. */
export type Tell = (player: PlayerId, push: string, value: unknown) => void;

/** Tells everybody who is in the region that this log is of; in a group's log, nobody. */
export type TellRegion = (push: string, value: unknown) => void;

/** Where a log stands among the world's others: the same on every copy. */
export interface Surroundings {
  /** Of the log itself, on the wire and in events. */
  readonly number: number;
  readonly name: string;
  readonly otherRegions: readonly number[];
  /** The number of the group that holds a `linearizable` feature. `own`: what a studio has while that is decided; logs say it. */
  homeOf(feature: string, own?: readonly Feature[]): number | undefined;
  /** The number of the region with this name. */
  regionNamed?(name: string): number | undefined;
  /** Of a region: whether the place is in it. */
  holds?(place: LatLon): boolean;
  /** Of a shard of the economy: its place among them, from 0. */
  readonly shard?: number;
  /** And the number of the first of them, which knows where everybody lives. */
  readonly hub?: number;
}

/**
 * What happens to an event if its destination is away for so long that too many wait for it: `always`
 * means that the newest is not taken any more (`emit` answers false), `latest` that the oldest of its
 * kind is dropped.
 */
export type Keep = 'always' | 'latest';

/**
 * Sends an event to another log, where it is taken exactly once, after those that were emitted before.
 * It leaves when the entry that emitted it is committed. False when nothing was emitted.
 */
export type Emit = <Args>(
  event: EventShape<Args>,
  args: Args,
  how: { readonly to: number; readonly keep: Keep },
) => boolean;

/** What an entry of the log knows, and what it may cause besides a changed state. */
export interface EntryContext {
  /**
   * The entry's place in the log, and a number that no other command has. Where the economy has several shards, a command
   * that came from another may have a number above those of later ones.
   */
  readonly order: number;
  /** The log's time: the same on every replica and at every replay. Unix ms. */
  readonly nowMs: number;
  readonly here: Surroundings;
  /** The same on every copy and at every replay, and nobody can foresee it, in a feature that says `drawsChance`. Logs always have it. */
  readonly chance?: Chance;
  readonly tell: Tell;
  readonly tellRegion: TellRegion;
  readonly emit: Emit;
}

/** What a command can read and do besides changing its state. */
export interface CommandContext extends EntryContext {
  /** Who asks; 0 when a service or an operator does. */
  readonly player: PlayerId;
  /** Where the player stood, of a feature that says `seesPlaces`; absent if that was elsewhere than in the region. */
  readonly at?: Place;
}

/** What an event handler can read and do. */
export interface EventContext extends EntryContext {
  /** The number of the log that emitted it. */
  readonly origin: number;
}

/** What a query can read. */
export interface QueryContext {
  readonly player: PlayerId;
  /** The log's time of this moment: it goes on while no command comes, and never back at one copy. */
  readonly nowMs: number;
  /** The copy's last entry. */
  readonly order?: number;
}

/** Of a command in an economy with several shards: what it takes along, and where it is decided. */
export interface Travel {
  readonly gold?: number;
  /** Less gold may do: the player takes along what they have. */
  readonly isAtMost?: boolean;
  /** By their numbers. */
  readonly items?: readonly number[];
  /** It is decided where this player lives; without `to` and `made` in the feature's own log. */
  readonly to?: number;
  /** It is decided in the log that gave this number, as the `order` of a command. */
  readonly made?: number;
  /** Asked by who has no holdings yet. */
  readonly isFirst?: boolean;
  /** Of a command that services ask, as sagas do: whose gold and items these are. Others take along their player's. */
  readonly player?: number;
}

/** Methods, not function properties: a feature's calls then fit a list of all features' calls. */
export interface Command<State = unknown, Args = unknown, Value = unknown> {
  readonly by: Caller;
  readonly args: Schema<Args>;
  readonly value: Schema<Value>;
  readonly refusals: readonly string[];
  /** Of a `regional` or `tunable` feature: unless the caller asks for another. */
  readonly ack: AckLevel;
  /** How often a player may ask: beyond it gateways answer `unavailable`, at no cost to the log. */
  readonly pace?: Pace;
  /** See `surveyed`. */
  readonly isSurveyed?: boolean;
  /** Of a call for operators: the staff who may make it, besides operators themselves. */
  readonly role?: StaffRole;
  /** Of such a call: another person confirms it before it is made. */
  readonly needsSecond?: boolean;
  /** Of a call for players: banned players may make it, too. */
  readonly forBanned?: boolean;
  /** Muted players may make it, though it takes text. */
  readonly forMuted?: boolean;
  /** See `travelling`. */
  travels?(args: Args, state?: State): Travel;
  apply(state: State, args: Args, context: CommandContext): Decision<Value>;
}

/** A call that reads, and its shape. */
export interface Query<State = unknown, Args = unknown, Value = unknown> {
  readonly by: Caller;
  readonly args: Schema<Args>;
  readonly value: Schema<Value>;
  readonly refusals: readonly string[];
  /** Of a `tunable` feature: how many copies answer, unless the caller asks for another level; a quorum. */
  readonly ack?: AckLevel;
  /** Of a query for operators: the least role that may ask it. The default is support. */
  readonly role?: StaffRole;
  /** Of such a query without arguments: whether `/v1/audit` shows its answer to everybody. */
  readonly isPublic?: boolean;
  /** Banned players may make it, too. */
  readonly forBanned?: boolean;
  /** See `surveyed`. */
  readonly isSurveyed?: boolean;
  /** In an economy with several shards: answered where who asks lives. */
  readonly isAtHome?: boolean;
  /** There too: a list, of which each shard has a part. */
  readonly isGathered?: boolean;
  read(state: State, args: Args, context: QueryContext): Decision<Value>;
}

/** Takes what a feature of another log emitted; it can't be refused, only taken to no effect. */
export interface EventTaker<State = unknown, Args = unknown> {
  readonly event: EventShape<Args>;
  take(state: State, args: Args, context: EventContext): void;
  /** Instead of `take`, where that threw: without it the event is taken to no effect. */
  spoiled?(state: State, args: Args, context: EventContext): void;
}

/** The states of the features named in `needs`, by name. */
export type NeededStates = ReadonlyMap<string, unknown>;

/** A feature in other words: `guarantee` is its `promise`, and `renamedFrom` its `formerly`. A world file may export it as it is. */
export type GivenFeature<State = unknown> = Omit<Feature<State>, 'promise' | 'formerly'> & {
  readonly guarantee: PromiseKind;
  readonly renamedFrom?: string;
};

/** The feature as all of BlueMarble reads it, whichever words it is written in. */
export function asFeature<State>(given: Feature<State> | GivenFeature<State>): Feature<State> {
  if ('promise' in given) return given;
  const { guarantee, renamedFrom, ...rest } = given;
  return { ...rest, promise: guarantee, ...(renamedFrom === undefined ? {} : { formerly: renamedFrom }) };
}

/** A feature that writes its own bytes. */
export interface Feature<State = unknown> {
  readonly name: string;
  readonly promise: PromiseKind;
  /** Of the bytes that `save` writes: raised when they change, so that others are not misread. */
  readonly version: number;
  /** May be in several groups, which together are the shards of the economy. */
  readonly isSharded?: boolean;
  /** Stands in every log, of groups and regions. It is asked log by log, needs no feature and takes no events. */
  readonly isEverywhere?: boolean;
  /** Whether its rules draw from the `chance` of their context: its log then has a secret. */
  readonly drawsChance?: boolean;
  /** Whether its rules ask where a caller stands. */
  readonly seesPlaces?: boolean;
  /** Rules that run once somebody has looked around their rows. */
  readonly looking?: LookingRules<State>;
  /**
   * It asks other logs: its query `steps` returns what to ask, and its command `answer` takes the answers (`wire/saga-calls.ts`).
   * `bytesMax`: of the arguments and the value of each call.
   */
  readonly asksLogs?: { readonly bytesMax: number };
  /** The rows that players in sight are shown. */
  shown?(state: State): Iterable<ShownRow>;
  /** Features of the same group whose state this one works on; they come earlier in the group. */
  readonly needs: readonly string[];
  readonly commands: Readonly<Record<string, Command<State>>>;
  readonly queries: Readonly<Record<string, Query<State>>>;
  /** Of a feature that emits or takes events: those that it takes. */
  readonly events?: readonly EventTaker<State>[];
  create(needed: NeededStates): State;
  /**
   * Work that is due by the log's time (expiries); called before each command is applied. Logs always hand over `here` and
   * `context`, whose `order` is that of the entry's command, too.
   */
  advance(state: State, nowMs: number, tell: Tell, here?: Surroundings, context?: EntryContext): void;
  /** Called last in each entry that may have changed states of features that need each other. */
  after?(state: State, context: EntryContext): void;
  /**
   * When `advance` has something to do next, Unix ms; `undefined` while nothing waits. Where no command comes
   * by then, the log calls `advance` by itself. Without it that happens once a second in a quiet log.
   */
  due?(state: State): number | undefined;
  /**
   * True promises that `advance`, `after`, `moves` and `facts` have nothing to do before `due`, unless the state changes.
   * Entries then skip the feature. With an `undoLog`, only the changes that this log notes count.
   */
  [isIdle]?(state: State): boolean;
  /** Equal states give equal bytes. */
  save(state: State, writer: ByteWriter): void;
  /**
   * Bit by bit where much may have been saved (`base/slices.ts`). Throws `CorruptionError` or
   * `InvalidInputError`.
   */
  load(reader: ByteReader, needed: NeededStates): Loading<State>;
  /**
   * How a state of an earlier version becomes one of today's, by that version. It is handed over as its own
   * code left it, and nobody else has it. Where a rule was corrected and the version is the same, none is
   * needed: `load` reads what `save` wrote.
   */
  readonly migrate?: Readonly<Record<number, (former: never) => State>>;
  /** The name that it had in this world before: its state is found by it, and its calls go on under it. */
  readonly formerly?: string;
  /** Gold and items that have changed hands since this was asked last: the audit log is made of them. */
  moves?(state: State): readonly Move[];
  /** How many `moves` would tell now. */
  moved?(state: State): number;
  /** What `moves` would tell now. They stay to be told. */
  movesSoFar?(state: State): readonly Move[];
  /**
   * What undoes the changes of the entry under way, where all of the state is in tables (`tables/undo-log.ts`). If every
   * feature of a rollback scope has one, a call that throws costs its own undo, and no copy of the states is kept for it.
   */
  undoLog?(state: State): UndoLog;
  /**
   * An undo log that serves exceptions alone, for a stock feature that was released without `undoLog`. Such a feature
   * can't gain one, because the rule for held goods would then decide its old entries differently.
   */
  faultUndoLog?(state: State): UndoLog;
  /** Where all of the state is in tables: these. When rules change, their rows go over in memory, and nobody writes `migrate`. */
  tables?(state: State): readonly Table[];
  /** What it tells players without being asked, by name, where that is described. */
  readonly pushes?: Readonly<Record<string, Pick<Schema<unknown>, 'form'>>>;
  /** The feature under whose name players get its pushes, if that is another one. */
  readonly pushesUnder?: string;
  /** What its tables look like, by name, where that is described. */
  readonly shownTables?: Readonly<Record<string, ShownTable>>;
  /** Of a studio's tables: what follows a rename besides the rows. */
  readonly renaming?: Renaming<State>;
  /** Of a studio's feature that records the gold and items that it sets aside. */
  readonly goods?: GoodsRecord<State>;
  /** Tables that it had before, whose rows are deleted when these rules come into force. */
  readonly removed?: readonly string[];
  /** What has become of its things since this was asked last (`row-changes.ts`): the archive's rows are made of them. */
  facts?(state: State): readonly Fact[];
  /** Has `facts` tell of all its things next: for an audit log that begins later than its world. */
  noteAll?(state: State): void;
  /**
   * The bytes of `save` bit by bit, for a feature that may hold much; all others are saved at once.
   */
  slices?(state: State): Slices;
}

/** Holds what a call does to its description: arguments, value and refusals must be those. */
export function command<State, Args, Value, Refusal extends string>(
  by: Caller,
  shape: Shape<Args, Value, Refusal>,
  apply: (state: State, args: Args, context: CommandContext) => Decision<Value, NoInfer<Refusal>>,
): Command<State, Args, Value> {
  return { by, ...shape, ack: 'quorum', apply };
}

/**
 * A command of a `regional` or `tunable` feature that is answered at another level than a quorum of the copies,
 * or a query of a `tunable` one.
 */
export function acknowledgedAt<State, Args, Value>(
  ack: AckLevel,
  described: Command<State, Args, Value>,
): Command<State, Args, Value>;
export function acknowledgedAt<State, Args, Value>(
  ack: AckLevel,
  described: Query<State, Args, Value>,
): Query<State, Args, Value>;
export function acknowledgedAt(ack: AckLevel, described: object): object {
  return { ...described, ack };
}

/** A command that gateways hold each player to a pace in; its feature may still hold them to one itself. */
export function atPace<State, Args, Value>(
  pace: Pace,
  described: Command<State, Args, Value>,
): Command<State, Args, Value> {
  return { ...described, pace };
}

/**
 * A call about a place on the Earth: players say `at` with `lat` and `lon`, and the call is handed a `Parcel` in its
 * place, with the cell of the grid that it is in and whether that place is land.
 */
export function surveyed<Call extends Pick<Command, 'isSurveyed'>>(described: Call): Call {
  return { ...described, isSurveyed: true };
}

/**
 * A command that spends or moves gold or items. Players may live in other shards of the economy than the feature: what
 * `travels` names goes to the log that decides the command, and what is left comes back. Gateways know the arguments
 * alone. The log has the feature's state, too: where a service asks, and for what a player did not bring.
 */
export function travelling<State, Args, Value>(
  travels: (args: Args, state?: State) => Travel,
  described: Command<State, Args, Value>,
): Command<State, Args, Value> {
  return { ...described, travels };
}

/** As `command`, for calls that change nothing. */
export function query<State, Args, Value, Refusal extends string>(
  by: Caller,
  shape: Shape<Args, Value, Refusal>,
  read: (state: State, args: Args, context: QueryContext) => Decision<Value, NoInfer<Refusal>>,
): Query<State, Args, Value> {
  return { by, ...shape, read };
}

/** Holds what takes an event to the event's description. */
export function taker<State, Args>(
  event: EventShape<Args>,
  take: (state: State, args: Args, context: EventContext) => void,
): EventTaker<State, Args> {
  return { event, take };
}
