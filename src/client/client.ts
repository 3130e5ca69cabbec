// What a game holds in its hand: one player's client, with calls that are typed from the world's.
//
// `index.ts` is the face. Each call settles exactly once, whatever happens to links and nodes; what
// the four outcomes allow is said in `base/errors` and in docs/reference/protocol.md.
import { Connection, type InLine, type Listeners, type Motion, type SocketConstructor } from './connection.ts';
import { type CallOptions, NO_OPTIONS } from './calls.ts';
import type { ClientClock } from './client-clock.ts';
import { type Figure, Figures } from './figures.ts';
import type { WalkProgress } from './gait.ts';
import type { KnownCalls } from './known-calls.ts';
import { knownFields } from './known-fields.ts';
import { layerOf, type MapLayer } from './map-layers.ts';
import type { DashOptions } from './map-stay.ts';
import type { Seen } from './motion.ts';
import type { PlayerMap } from './player-map.ts';
import { byPassword, byRegistering, type Proof } from './proofs.ts';
import type { ClientState, Renewed, SessionOptions, StoredSession } from './session.ts';
import type { ThingChange } from './things.ts';
import type { CallName, StockCalls, Unsurveyed } from './stock-world.ts';
import { InvalidInputError, type Outcome, rejected } from '../base/errors.ts';
import { hasHeight, placeFrom } from '../base/height.ts';
import type { Point3 } from '../base/levels/level.ts';
import type { Point } from '../base/tile-grid.ts';
import type { LoggedIn, LogIn, Place } from '../wire/calls/calls.ts';
import type { Entered, Whereabouts } from '../wire/space/position-calls.ts';
import type { SeenThing } from '../wire/space/things.ts';
import { type CommonRefusal, REGION_LOST_PUSH, type RegionLost, regionLost } from '../wire/clients/player.ts';
import { type Door, DOOR_PUSH } from '../wire/clients/door.ts';
import type { Infer } from '../wire/schema.ts';
import { isRealmList, LIST_REALMS } from '../wire/clients/realm-list.ts';
import type { Realm } from './realms.ts';

const LAT_MAX = 900_000_000;
const LON_MAX = 1_800_000_000;
const UNREADABLE_RETRY_MS = 2_000;

/**
 * The names of the stock calls that `client.call` accepts. Calls about accounts and positions have their own methods.
 */
export type PlayCall = Exclude<CallName, `account.${string}` | `position.${string}`>;
/** The type of a stock call's arguments. */
export type ArgsOf<Name extends CallName> = Unsurveyed<Infer<StockCalls[Name]['args']>>;
/** The type of a stock call's result. */
export type ValueOf<Name extends CallName> = Infer<StockCalls[Name]['value']>;

/** The options of a log-in, for times when many players log in at once. */
export interface LogInOptions {
  /**
   * Makes the log-in wait in the queue, and receives its position, with 1 for the next. The log-in gives up if it gets
   * no position within 30 s, or no update for five minutes. Without `inLine`, it ends as `unavailable` after a few
   * seconds. The position in that outcome stays reserved for five minutes.
   */
  readonly inLine?: InLine;
  /** The realm for a new player. A player who has a realm already goes there. */
  readonly realm?: string | undefined;
  /** Makes the log-in wait for the end of maintenance, and receives the door meanwhile. */
  readonly atDoor?: (door: Door) => void;
}

/** A function that removes a listener. */
export type Stop = () => void;

/**
 * One player's connection to the world, with calls that are named by strings. It reconnects and retries by itself.
 * `connect({ urls })` returns one.
 */
export class Client {
  readonly #connection: Connection;
  readonly #calls: KnownCalls;
  readonly #figures = new Figures();
  readonly #pushListeners = new Map<string, Set<(value: unknown) => void>>();
  readonly #stateListeners = new Set<(state: ClientState) => void>();
  readonly #placeListeners = new Set<InLine>();
  readonly #motionListeners = new Set<(motion: Motion) => void>();
  readonly #thingListeners = new Set<(change: ThingChange) => void>();

  constructor(options: SessionOptions, calls: KnownCalls, Socket: SocketConstructor, clock?: ClientClock) {
    const listeners: Listeners = {
      push: (push, value) => tell(this.#pushListeners.get(push), value),
      state: (state) => tell(this.#stateListeners, state),
      place: (place) => tell(this.#placeListeners, place),
      motion: (motion) => tell(this.#motionListeners, motion),
      thing: (change) => tell(this.#thingListeners, change),
    };
    this.#connection = new Connection(options, Socket, listeners, clock);
    this.#calls = calls;
  }

  /** The state of the connection. Calls are sent while it's `ready`. */
  get state(): ClientState {
    return this.#connection.session.state;
  }

  /** The number of the logged-in player, or 0 if nobody is logged in. */
  get player(): number {
    return this.#connection.session.player;
  }

  /** Whether the player is a guest, who can log in only with a device's key. */
  get isGuest(): boolean {
    return this.#connection.session.isGuest;
  }

  /** Whether a gateway is reachable. */
  get isReached(): boolean {
    return this.#connection.session.isReached;
  }

  /** The region that gets regional calls now, unless they name another one. */
  get region(): string | undefined {
    return this.#connection.session.region;
  }

  /** The player's realm. It's `undefined` before the log-in, and in a world without realms. */
  get realm(): string | undefined {
    return this.#connection.session.realm;
  }

  /** The position in the queue of log-ins or of a full realm, with 1 for the next. It's `undefined` outside of both. */
  get place(): number | undefined {
    return this.#connection.session.place;
  }

  /** The announcement, maintenance and lowest version, and the player's ban or mute. */
  get door(): Door {
    return this.#connection.session.door;
  }

  /** The current session, which `connect` can resume later. It's `undefined` if nobody is logged in. Keep it secret. */
  get session(): StoredSession | undefined {
    return this.#connection.session.stored;
  }

  /** The other players in sight at their predicted positions, by player number. */
  get others(): ReadonlyMap<number, Seen> {
    return this.#connection.others;
  }

  /** The things in sight, such as herbs on the ground. The keys are numbers that this client assigns. */
  get things(): ReadonlyMap<number, SeenThing> {
    return this.#connection.things;
  }

  /** The player's map. It's `undefined` until `enter()` resolves, and while the tiles of the next map load. */
  get map(): PlayerMap | undefined {
    return this.#connection.stay.map;
  }

  /** The player's own position on `map`: in tiles, or on a level in metres with a `z`. */
  get point(): Point | undefined {
    return this.#connection.stay.point;
  }

  /** The world's time in Unix milliseconds, as rules have it in `now`. */
  get now(): number {
    return this.#connection.worldClock.now;
  }

  /** The world's time that the screen shows. */
  get seenAt(): number {
    return this.#connection.worldClock.shownMs;
  }

  /** The usual time of a round trip to the gateway. */
  get pingMs(): number {
    return this.#connection.worldClock.pingMs;
  }

  /** Returns the players and things in sight, with positions for drawing. `of` picks one table, or `players`. */
  figures(of?: string): readonly Figure[] {
    return this.#figures.list(this.#connection.surroundings, this.#calls.playerTables ?? [], of);
  }

  /** Returns a thing's position on `map`. Just after a portal, a thing may still be on a map of the other kind. */
  pointOf(place: Place): Point | undefined {
    const { map } = this.#connection.stay;
    return hasHeight(place) === (map?.news.body !== undefined) ? map?.pointOf(place) : undefined;
  }

  /** Returns a layer by its feature and name, such as `building.land`. */
  layer(name: string): MapLayer {
    return layerOf(name, () => this.#connection.stay.map);
  }

  /** Creates an account and logs in. A player who is already logged in on this client is logged out first. */
  register(who: LogIn, options: LogInOptions = {}): Promise<Outcome<LoggedIn>> {
    return this.prove(byRegistering(who), options);
  }

  /**
   * Logs in with a name and a password. A player who is already logged in on this client is logged out first, and their
   * pending calls end.
   */
  logIn(who: LogIn, options: LogInOptions = {}): Promise<Outcome<LoggedIn>> {
    return this.prove(byPassword(who), options);
  }

  /**
   * Logs in with any proof, such as a device's key or a ticket. A player who is already logged in on this client is
   * logged out first.
   */
  prove(proof: Proof, { inLine, realm, atDoor }: LogInOptions = {}): Promise<Outcome<LoggedIn>> {
    const stop = atDoor && this.onDoor(atDoor);
    const outcome = this.#ask<LoggedIn>((settle) =>
      this.#connection.logIn(proof, settle, inLine, { realm, waitsAtDoor: !!atDoor }),
    );
    if (stop) void outcome.then(stop);
    return outcome;
  }

  /** Returns the world's realms with their loads and pings. It needs no log-in. A world without realms has none. */
  async realms(): Promise<Outcome<readonly Realm[]>> {
    const connection = this.#connection;
    const listed = await this.#ask<unknown>((settle) =>
      this.state === 'logged-out'
        ? connection.logIn({ call: LIST_REALMS, opensNoSession: true, args: () => null }, settle, undefined)
        : connection.listRealms(settle),
    );
    if (listed.kind !== 'done') return listed;
    if (!isRealmList(listed.value)) return { kind: 'unavailable', retryAfterMs: UNREADABLE_RETRY_MS };
    return { kind: 'done', value: await connection.withPings(listed.value) };
  }

  /** Moves the player to another realm with all that they own. It resolves once they play there. */
  travel(realm: string): Promise<Outcome<null>> {
    return this.#ask<null>((settle) => this.#connection.travel(realm, settle));
  }

  /** Makes a call about the player's own account, such as `account.proofs`. */
  askAccount(call: string, args: unknown): Promise<Outcome<unknown>> {
    return this.#ask<unknown>((settle) => this.#connection.askAccount(call, args, settle));
  }

  /**
   * Switches to the new session that an account call returned. `again` returns the proof for logging in after it
   * expires.
   */
  renew(loggedIn: unknown, again: Renewed = (former) => former): void {
    this.#connection.renew(loggedIn, again);
  }

  /**
   * Makes a call of a stock feature. Calls are sent in order, but concurrent calls may be decided in any order. So
   * await a call if the next one depends on it. `options` apply to regional and tunable calls.
   */
  call<Name extends PlayCall>(
    name: Name,
    args: ArgsOf<Name>,
    options: CallOptions = NO_OPTIONS,
  ): Promise<Outcome<ValueOf<Name>>> {
    return this.#call<ValueOf<Name>>(name, args ?? null, options);
  }

  /**
   * Makes a call without types: a stock call, or one of the `calls` that you passed to `connect`. `args` and the result
   * are JSON, and the world checks them against the call's schemas. Any other name is rejected as `unknown-call`, and
   * nothing is sent.
   */
  ask(name: string, args: unknown = null, options: CallOptions = NO_OPTIONS): Promise<Outcome<unknown>> {
    return this.#call<unknown>(name, args, options);
  }

  /**
   * Puts the player into the world at this place. The client then crosses region borders by itself, and enters again
   * after a reconnect. In a world with maps, pass no place: the call then resolves once `map` is there.
   */
  enter(place?: Place): Promise<Outcome<Entered>> {
    if (place === undefined) return this.#ask<Entered>((settle) => this.#connection.appear(settle));
    const { lat, lon } = place;
    return this.#ask<Entered>((settle) => this.#connection.enter({ lat, lon }, settle));
  }

  /** Takes the player out of the world. The player stays logged in. */
  leave(): Promise<Outcome<null>> {
    return this.#ask<null>((settle) => this.#connection.leave(settle));
  }

  /** Returns the names and regions of up to 100 players. The answer may be a few seconds old. */
  whereabouts(players: readonly number[]): Promise<Outcome<readonly Whereabouts[]>> {
    return this.#ask<readonly Whereabouts[]>((settle) => this.#connection.whereabouts(players, settle));
  }

  /**
   * Moves the player with the next tick. A newer place replaces one that wasn't sent yet. It does nothing until the
   * player has entered. If the region refuses the move, `onMotion` gets a `correction`. Throws `InvalidInputError` for
   * an invalid place. On a map, pass `{ x, y }` in tiles. On a level, pass `{ x, y, z }` in metres.
   */
  moveTo(to: Place | Point | Point3): void {
    if (!('lat' in to) && 'x' in to) return this.#connection.onMap((stay, nowMs) => stay.moveTo(to, nowMs));
    const { lat, lon } = to;
    if (!isWithin(lat, LAT_MAX) || !isWithin(lon, LON_MAX)) {
      throw new InvalidInputError('lat and lon must be integers, in units of 1e-7 degree');
    }
    this.#connection.moveTo(placeFrom(to));
  }

  /** Walks in a direction for one frame of the game, at the player's speed and along walls. */
  walk(direction: Point, elapsedMs: number): void {
    this.#connection.onMap((stay, nowMs) => stay.walk(direction, elapsedMs, nowMs));
  }

  /** Walks along a path to the target for one frame of the game, at the player's speed. */
  walkTo(target: Point, elapsedMs: number): WalkProgress {
    return this.#connection.onMap((stay, nowMs) => stay.walkTo(target, elapsedMs, nowMs));
  }

  /** Shows others the player's pose, such as their aim. Call it as often as you like: the client sends changes. */
  setPose(pose: Readonly<Record<string, unknown>>): void {
    this.#connection.ownPose.set(pose);
  }

  /** Starts a dash on the map. Returns false if the player can't dash now. */
  dash(direction: Point, options: DashOptions): boolean {
    return this.#connection.onMap((stay, nowMs) => stay.dash(direction, options, nowMs));
  }

  /** Multiplies the player's speed until the world confirms it, for a second at most. */
  boost(times: number): void {
    this.#connection.onMap((stay, nowMs) => stay.boost(times, nowMs));
  }

  /** Listens to the pushes with this name. A push arrives at most once, and an offline player misses it. */
  on(push: string, listener: (value: unknown) => void): Stop {
    const listeners = this.#pushListeners.get(push) ?? new Set();
    this.#pushListeners.set(push, listeners);
    return listen(listeners, listener);
  }

  /** Listens for commands of this session that were acknowledged with `one` and then lost in a failover. */
  onRegionLost(listener: (lost: RegionLost) => void): Stop {
    return this.on(REGION_LOST_PUSH, (value) => listener(knownFields(regionLost, value, REGION_LOST_PUSH)));
  }

  /** Listens for changes of `state`. */
  onState(listener: (state: ClientState) => void): Stop {
    return listen(this.#stateListeners, listener);
  }

  /** Listens for changes of `door`. */
  onDoor(listener: (door: Door) => void): Stop {
    return this.on(DOOR_PUSH, (door) => listener(door as Door));
  }

  /** Listens for `place`, each time a gateway reports it. */
  onPlace(listener: InLine): Stop {
    return listen(this.#placeListeners, listener);
  }

  /** Listens for ticks and corrections, and for the player entering a region or dropping out of the world. */
  onMotion(listener: (motion: Motion) => void): Stop {
    this.#connection.wantsTicks = true;
    return listen(this.#motionListeners, listener);
  }

  /** Listens for things that come into sight, change or disappear. */
  onThing(listener: (change: ThingChange) => void): Stop {
    this.#connection.wantThings();
    return listen(this.#thingListeners, listener);
  }

  /**
   * Closes the client permanently. Commands that were already sent end as `uncertain`, and other pending calls as
   * `unavailable`.
   */
  close(): void {
    this.#connection.close();
  }

  #call<Value>(call: string, args: unknown, options: CallOptions): Promise<Outcome<Value>> {
    const known = this.#calls.get(call);
    if (known === undefined) {
      return Promise.resolve(rejected<CommonRefusal>('unknown-call', `connect was given no call "${call}"`));
    }
    return this.#ask<Value>((settle) => {
      const ticket = this.#connection.ticketFor(settle);
      this.#connection.call({ ticket, call, kind: known.kind, promise: known.promise, args, options });
    });
  }

  /** The one place where an answer gets the type that its call's description promises. */
  #ask<Value>(start: (settle: (outcome: Outcome<unknown>) => void) => void): Promise<Outcome<Value>> {
    return new Promise<Outcome<unknown>>(start) as Promise<Outcome<Value>>;
  }
}

function listen<Listener>(listeners: Set<Listener>, listener: Listener): Stop {
  listeners.add(listener);
  return () => {
    listeners.delete(listener);
  };
}

function tell<Value>(listeners: ReadonlySet<(value: Value) => void> | undefined, value: Value): void {
  for (const listener of listeners ?? []) listener(value);
}

function isWithin(coordinate: number, max: number): boolean {
  return Number.isInteger(coordinate) && Math.abs(coordinate) <= max;
}
