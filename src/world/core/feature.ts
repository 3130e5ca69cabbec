// Declares a feature as a log sees it: a name, a guarantee, a state, and the calls that change or read that state.
//
// `authoring` makes one from a studio's tables and rules. A studio may also write one by hand, with its own bytes.
// `feature-machine.ts` runs the `linearizable` features in a group's log, and the `regional` ones in a region's.
// 1. Every copy of a log runs each rule, so a rule must not depend on its machine's clock, chance or locale.
// 2. Features of different logs reach each other only by events.
import type { WebhookReader } from '../../wire/calls/webhooks.ts';
import type { LatLon } from '../../base/earth.ts';
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { Decision } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Pace } from '../../base/pace.ts';
import type { Loading, Slices } from '../../base/slices.ts';
import { withinBudget } from '../../base/step-budget.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { EventShape } from '../../wire/events/events.ts';
import type { PromiseKind } from '../../wire/calls/feature-calls.ts';
import type { StackCounts, Stacks } from '../../wire/economy/goods.ts';
import type { AckLevel } from '../../wire/calls/levels.ts';
import type { Schema } from '../../wire/schema.ts';
import type { LeastRole } from '../../wire/staff/staff-calls.ts';
import type { OtherPlayers } from '../../wire/space/turns.ts';
import type { Chance } from './chance.ts';
import type { EngineHooks } from '../hooks/engine-hooks.ts';
import type { WantedPlayers } from '../hooks/looking.ts';
import type { isIdle } from './idle-promise.ts';
import type { RealmTaking } from '../partitions/slot-part.ts';

/**
 * The kind of caller that may make a call: a logged-in `player`, the player's `gateway`, a `service` or an `operator`.
 * Other callers are refused.
 */
export type Caller = 'player' | 'gateway' | 'service' | 'operator';

/**
 * Sends a push to a player once the entry is durable. The push arrives at most once, and an offline player misses it.
 */
export type Tell = (player: PlayerId, push: string, value: unknown) => void;

/** Sends a push to all players in the region of this log. In a group's log, it does nothing. */
export type TellRegion = (push: string, value: unknown) => void;

/** Describes the log that runs a rule, and the world's other logs. It's the same on every copy. */
export interface Surroundings {
  /** The number of this log, as messages and events use it. */
  readonly number: number;
  /** The name of this log's group or region. */
  readonly name: string;
  /** The numbers of all regions except this one. */
  readonly otherRegions: readonly number[];
  /**
   * Returns the number of the group that holds a `linearizable` feature, or `undefined` if no group does. The log
   * itself passes `own`, the studio's features at this entry.
   */
  homeOf(feature: string, own?: readonly Feature[]): number | undefined;
  /** Returns the number of the region with this name. */
  regionNamed?(name: string): number | undefined;
  /** Returns the number of the region that holds a place. */
  regionAt?(place: LatLon): number | undefined;
  /** Returns whether a place is in this region. Only regions have this method. */
  holds?(place: LatLon): boolean;
  /** The number of the region that this log is a zone of. Only zones have it. */
  readonly zoneOf?: number;
  /** The index of this log among the economy's shards, from 0. Only shards have it. */
  readonly shard?: number;
  /** The log number of the first shard, which knows the shard of every player. Only shards have it. */
  readonly hub?: number;
  /** The realm of this region, zone or shard, if that realm has a shard of its own. It never changes. */
  readonly realm?: { readonly name: string; readonly region: number; readonly shard: number };
  /** The name of the world's first realm, which may be its only one. */
  readonly firstRealm?: string | undefined;
}

/**
 * What happens when too many events are waiting for an unreachable log. With `always`, no event is dropped, and `emit`
 * refuses the new one. With `latest`, the oldest event of the same kind is dropped.
 */
export type Keep = 'always' | 'latest';

/**
 * Sends an event to the log numbered `how.to`, once the current entry is committed. That log handles events exactly
 * once, and in order. Returns `false` if the event wasn't queued. `heedsOwners` promises that its handlers can't take a
 * held player's goods. Without it, a held player's command can't send the event to the economy.
 */
export type Emit = <Args>(
  event: EventShape<Args>,
  args: Args,
  how: { readonly to: number; readonly keep: Keep; readonly heedsOwners?: boolean | undefined },
) => boolean;

/**
 * The context that all rules in a log entry share. It has the entry's position and time, and sends pushes and events.
 */
export interface EntryContext {
  /**
   * The entry's position in the log. No other command has the same number. If the economy has several shards, a command
   * from another shard may have a higher number than later commands.
   */
  readonly order: number;
  /** The log's time in Unix milliseconds. It's the same on every copy and in every replay. */
  readonly nowMs: number;
  /** Describes this log and the world's other logs. */
  readonly here: Surroundings;
  /**
   * Draws random numbers that are the same on every copy and in every replay. They're unpredictable if the feature sets
   * `drawsChance`. Logs always provide it.
   */
  readonly chance?: Chance;
  /** Sends a push to a player once the entry is durable. */
  readonly tell: Tell;
  /** Sends a push to all players in the region. */
  readonly tellRegion: TellRegion;
  /** Sends an event to another log. */
  readonly emit: Emit;
}

/** The context of a command in a feature that writes its own bytes. */
export interface CommandContext extends EntryContext {
  /** The calling player, or 0 if a service or an operator calls. */
  readonly player: PlayerId;
  /** Where the player stood, if the feature sets `seesPlaces`. It's absent if the player wasn't in this region. */
  readonly at?: Place;
  /** The players that the command's `wants` has asked for. */
  readonly others?: OtherPlayers;
}

/** The context of an event handler in a feature that writes its own bytes. */
export interface EventContext extends EntryContext {
  /** The number of the log that sent the event. */
  readonly origin: number;
}

/** The context of a query in a feature that writes its own bytes. */
export interface QueryContext {
  /** The calling player. */
  readonly player: PlayerId;
  /**
   * The log's current time in Unix milliseconds. It advances even without commands, and never goes back on one copy.
   */
  readonly nowMs: number;
  /** BlueMarble sets it for a query that uses `isNear` or `standsAt`. It's `null` if the player isn't in this region. */
  readonly at?: Place | null | undefined;
  /** The position of this copy's last entry. */
  readonly order?: number;
  /** Describes this log and the world's other logs. It's absent in convergent and tunable features. */
  readonly here?: Surroundings;
}

/**
 * The gold and items that a command needs, and the shard that decides it. It matters if several shards share the
 * economy.
 */
export interface Travel {
  /** The amount of gold. */
  readonly gold?: number;
  /** Whether the command can run with less gold. It then gets all the gold that the player has. */
  readonly isAtMost?: boolean;
  /** The IDs of the items. */
  readonly items?: readonly number[];
  /** The amounts of stacks and currencies, in a world with a catalogue. */
  readonly stacks?: StackCounts | Stacks | undefined;
  /** The player whose shard decides the command. Without `to` and `made`, the feature's own log decides it. */
  readonly to?: number;
  /** The `order` of an earlier command. The log that ran that command decides this one. */
  readonly made?: number;
  /** Whether the caller has no holdings yet. */
  readonly isFirst?: boolean;
  /**
   * The owner of the gold and items, if a service such as a saga calls. Otherwise they belong to the calling player.
   */
  readonly player?: number;
}

/**
 * A call that changes the state of a feature that writes its own bytes. `command()` makes one.
 *
 * It has methods instead of function properties, so that commands of all features fit into one list.
 */
export interface Command<State = unknown, Args = unknown, Value = unknown> {
  /** The kind of caller that may make the call. */
  readonly by: Caller;
  /** The schema of the arguments. */
  readonly args: Schema<Args>;
  /** The schema of the result. */
  readonly value: Schema<Value>;
  /** Every reason for which the command may be rejected. */
  readonly refusals: readonly string[];
  /**
   * How many copies must store the command, unless the caller asks for another level. It applies to `regional` and
   * `tunable` features.
   */
  readonly ack: AckLevel;
  /** How often a player may make the call. Gateways answer further calls with `unavailable`, at no cost to the log. */
  readonly pace?: Pace;
  /** Whether a player may make this regional command in a region in which they don't stand. */
  readonly anyRegion?: boolean;
  /** Whether the gateway replaces the argument `at` with its `Parcel`. `surveyed()` sets it. */
  readonly isSurveyed?: boolean;
  /** The staff role that may also make this operator's call. */
  readonly role?: LeastRole;
  /** Whether a second person must confirm this operator's call before it runs. */
  readonly needsSecond?: boolean;
  /** Whether banned players may make the call, too. */
  readonly forBanned?: boolean;
  /** Whether muted players may make the call although it takes text. */
  readonly forMuted?: boolean;
  /** @internal Whether a gateway may send this command in no player's name. Only system features declare it. */
  readonly fromGateway?: boolean;
  /** @internal Whether the command may create a player. After a rewind, it waits until the numbers have jumped. */
  readonly makesPlayer?: boolean;
  /** Whether only another log may make this call for a player. `.requests()` sets it. */
  readonly isRequest?: boolean;
  /** Checks the requests of the service that makes this command. `webhook()` sets it. */
  readonly webhook?: WebhookReader;
  /** Returns the gold and items that the command needs. `spends()` sets it. */
  travels?(args: Args, state?: State): Travel;
  /** Returns the players whose places the region's primary adds to the entry. The feature must set `seesPlaces`. */
  wants?(state: State, args: Args, caller: { readonly player: number; readonly nowMs: number }): WantedPlayers;
  /** How far `wants` looks around the caller. Zones show each other their players that far. */
  readonly lookMetres?: number;
  /** Whether `wants` asks for past places, which primaries keep only then. */
  readonly looksBack?: boolean;
  /** Runs the command on the state. It must be deterministic, because every copy runs it. */
  apply(state: State, args: Args, context: CommandContext): Decision<Value>;
}

/** A call that reads the state of a feature that writes its own bytes. `query()` makes one. */
export interface Query<State = unknown, Args = unknown, Value = unknown> {
  /** The kind of caller that may make the call. */
  readonly by: Caller;
  /** The schema of the arguments. */
  readonly args: Schema<Args>;
  /** The schema of the result. */
  readonly value: Schema<Value>;
  /** Every reason for which the query may be rejected. */
  readonly refusals: readonly string[];
  /**
   * How many copies of a `tunable` feature must answer, unless the caller asks for another level. The default is
   * `quorum`.
   */
  readonly ack?: AckLevel;
  /** The lowest staff role that may make this operator's query. The default is `support`. */
  readonly role?: LeastRole;
  /** Whether `/v1/audit` shows the answer to everybody. This applies to operators' queries without arguments. */
  readonly isPublic?: boolean;
  /** Whether banned players may make the call, too. */
  readonly forBanned?: boolean;
  /** Whether the gateway replaces the argument `at` with its `Parcel`. `surveyed()` sets it. */
  readonly isSurveyed?: boolean;
  /** Whether the calling player's shard answers, if the economy has several shards. */
  readonly isAtHome?: boolean;
  /** Whether the result is a list to which each shard of the economy adds its part. */
  readonly isGathered?: boolean;
  /** Answers the query. It must not change the state. */
  read(state: State, args: Args, context: QueryContext): Decision<Value>;
}

/** A handler for an event from another log. It can ignore an event, but can't refuse it. `taker()` makes one. */
export interface EventTaker<State = unknown, Args = unknown> {
  /** The event's name and schema. */
  readonly event: EventShape<Args>;
  /** Applies the event to the state. */
  take(state: State, args: Args, context: EventContext): void;
  /** Runs in place of `take` if `take` threw. Without it, the event then has no effect. */
  spoiled?(state: State, args: Args, context: EventContext): void;
  /** BlueMarble fills it in for outcomes. It runs when an operator drops the skipped event, and must not throw. */
  dropped?(state: State, args: Args, context: EventContext): void;
  /** Returns the player in whose home the handler runs. BlueMarble fills it in for `{ owner }`. */
  ownerOf?(args: Args): number;
  /** Returns the player whose slot waits in the hub for the handler. BlueMarble fills it in. */
  keptFor?(args: Args): number;
  /** BlueMarble fills it in for the orders of regions. */
  readonly inRealm?: RealmTaking<State, Args>;
}

/** The states of the features that a feature lists in `needs`, by name. */
export type NeededStates = ReadonlyMap<string, unknown>;

/**
 * A `Feature` that says `guarantee` for `promise`, and `renamedFrom` for `formerly`. A world file can export it
 * directly.
 */
export type GivenFeature<State = unknown> = Omit<Feature<State>, 'promise' | 'formerly'> & {
  /** The consistency that the feature keeps through crashes and network splits. */
  readonly guarantee: PromiseKind;
  /** The feature's former name. The feature keeps its state, and calls under the former name still work. */
  readonly renamedFrom?: string;
};

/** A `Feature` with only the members that you write. Use it, so that your editor suggests none of the engine's. */
export type HandWrittenFeature<State = unknown> = Omit<Feature<State>, keyof EngineHooks<State>>;

/** Converts a `GivenFeature` to a `Feature`. It returns a `Feature` unchanged. */
export function asFeature<State>(given: Feature<State> | GivenFeature<State>): Feature<State> {
  if ('promise' in given) return given;
  const { guarantee, renamedFrom, ...rest } = given;
  return { ...rest, promise: guarantee, ...(renamedFrom === undefined ? {} : { formerly: renamedFrom }) };
}

/**
 * A feature that writes its own bytes: it defines its state, its calls, and how the state is saved and loaded.
 * `feature()` with tables is simpler for most uses.
 */
export interface Feature<State = unknown> extends EngineHooks<State> {
  /** The feature's name. Its calls are named `name.call`. */
  readonly name: string;
  /** The feature's guarantee: the consistency that it keeps through crashes and network splits. */
  readonly promise: PromiseKind;
  /** The version of the bytes that `save` writes. Raise it when they change, so that older bytes aren't misread. */
  readonly version: number;
  /** The features whose state this one uses. They must come before it in the same group. */
  readonly needs: readonly string[];
  /** The calls that change the state, by name. */
  readonly commands: Readonly<Record<string, Command<State>>>;
  /** The calls that only read, by name. */
  readonly queries: Readonly<Record<string, Query<State>>>;
  /** The handlers for events from other logs. A feature that only sends events sets an empty list. */
  readonly events?: readonly EventTaker<State>[];
  /** Describes the feature's pushes, by name. */
  readonly pushes?: Readonly<Record<string, Pick<Schema<unknown>, 'form'>>>;
  /** Whether the rules use `context.chance`. The log then keeps a secret seed. */
  readonly drawsChance?: boolean;
  /** Only a feature whose rules can reach goods has it. Lists the tables whose timers may move some. */
  readonly payingTables?: readonly string[] | undefined;
  /** Whether its commands reach only its own rows and pushes. They then move no goods, not even through an event. */
  readonly isSelfContained?: boolean;
  /** Whether the rules read the caller's position, `context.at`. */
  readonly seesPlaces?: boolean;
  /** Returns the feature's initial state. */
  create(needed: NeededStates): State;
  /**
   * Does the work that is due by the log's time, such as expiries. It's called before each command. Logs always pass
   * `here` and `context`. `context.order` is the same as for the entry's command.
   */
  advance(state: State, nowMs: number, tell: Tell, here?: Surroundings, context?: EntryContext): void;
  /** Runs at the end of each entry that may have changed this feature, or one that is connected to it by `needs`. */
  after?(state: State, context: EntryContext): void;
  /**
   * Returns when `advance` next has work, in Unix milliseconds, or `undefined` if nothing is waiting. If no command
   * arrives by then, the log calls `advance` by itself. Without this method, an idle log calls `advance` once a second.
   */
  due?(state: State): number | undefined;
  /**
   * Returns `true` if `advance`, `after`, `moves` and `facts` have no work before `due`, unless the state changes.
   * Entries then skip the feature. With an `undoLog`, only the changes that this log records count.
   */
  [isIdle]?(state: State): boolean;
  /** Writes the state. Equal states must give equal bytes. */
  save(state: State, writer: ByteWriter): void;
  /**
   * Returns the bytes of `save` in slices, so that saving a large state doesn't block the node. Without it, the state
   * is saved in one step.
   */
  slices?(state: State): Slices;
  /**
   * Reads a state that `save` wrote. Use `loadedInSlices` if the state can be large. Throws `CorruptionError` or
   * `InvalidInputError` for invalid bytes.
   */
  load(reader: ByteReader, needed: NeededStates): Loading<State>;
  /**
   * Functions that convert the state of an earlier version to the current one, by that earlier version. Each gets the
   * state as the earlier code left it, and may change it. You need none if you only correct a rule and keep the
   * version.
   */
  readonly migrate?: Readonly<Record<number, (former: never) => State>>;
  /** The feature's former name. The feature keeps its state, and calls under the former name still work. */
  readonly formerly?: string;
  /** Returns the rows that changed since the last call of this method. The archive's tables are built from them. */
  facts?(state: State): readonly Fact[];
  /** Makes the next call of `facts` return all rows. An audit log that starts later than its world needs this. */
  noteAll?(state: State): void;
}

/**
 * Defines a command for a feature that writes its own bytes. `by` says who may call it. The compiler checks `apply`
 * against the arguments, result and refusals in `shape`.
 */
export function command<State, Args, Value, Refusal extends string>(
  by: Caller,
  shape: Shape<Args, Value, Refusal>,
  apply: (state: State, args: Args, context: CommandContext) => Decision<Value, NoInfer<Refusal>>,
): Command<State, Args, Value> {
  return { by, ...shape, ack: 'quorum', apply };
}

/**
 * Sets how many copies must store a command of a `regional` or `tunable` feature before it's answered. The default is
 * `quorum`.
 */
export function acknowledgedAt<State, Args, Value>(
  ack: AckLevel,
  described: Command<State, Args, Value>,
): Command<State, Args, Value>;
/** Sets how many copies must answer a query of a `tunable` feature. The default is `quorum`. */
export function acknowledgedAt<State, Args, Value>(
  ack: AckLevel,
  described: Query<State, Args, Value>,
): Query<State, Args, Value>;
export function acknowledgedAt(ack: AckLevel, described: object): object {
  return { ...described, ack };
}

/**
 * Limits how often each player may make a command. Gateways enforce the limit, and the feature may enforce its own,
 * too.
 */
export function atPace<State, Args, Value>(
  pace: Pace,
  described: Command<State, Args, Value>,
): Command<State, Args, Value> {
  return { ...described, pace };
}

/**
 * Marks a call that is about a place on the Earth. Players pass `at` with `lat` and `lon`, and the call gets a `Parcel`
 * instead. The parcel names the grid cell, and says whether the place is on land.
 */
export function surveyed<Call extends Pick<Command, 'isSurveyed'>>(described: Call): Call {
  return { ...described, isSurveyed: true };
}

/**
 * Declares the gold and items that a command spends or moves. Only shards without homes need it, and a world has
 * those only while a hand-written feature uses `holdings` without an `undoLog`.
 *
 * Gateways call `travels` with the arguments alone. The log also passes the feature's state: for a service's call, and
 * to find goods that a player didn't bring.
 */
export function travelling<State, Args, Value>(
  travels: (args: Args, state?: State) => Travel,
  described: Command<State, Args, Value>,
): Command<State, Args, Value> {
  return { ...described, travels: (args, state) => withinBudget('spends', () => travels(args, state)) };
}

/** Defines a query for a feature that writes its own bytes. It works like `command`, but `read` must change nothing. */
export function query<State, Args, Value, Refusal extends string>(
  by: Caller,
  shape: Shape<Args, Value, Refusal>,
  read: (state: State, args: Args, context: QueryContext) => Decision<Value, NoInfer<Refusal>>,
): Query<State, Args, Value> {
  return { by, ...shape, read };
}

/** Defines a handler for an event from another log. The compiler checks `take` against the event's shape. */
export function taker<State, Args>(
  event: EventShape<Args>,
  take: (state: State, args: Args, context: EventContext) => void,
): EventTaker<State, Args> {
  return { event, take };
}
