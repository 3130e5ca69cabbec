// A player in a world, as a game holds them: `me.auction.bid(…)`, `me.position.enter(…)`, `me.session.state`.
//
// `entrance.ts` makes one for each player who entered. `session.client` is the untyped client beneath, for whatever has no
// place here.
import { type Account, accountOf, askAccount } from './account.ts';
import type { CallOptions } from './calls.ts';
import { PLAY_CHARACTER, type PlayedCharacter } from './characters.ts';
import type { Client } from './client.ts';
import type { DeviceKeys } from './device-keys.ts';
import type { Motion } from './connection.ts';
import { type Carrier, facing, partOf } from './facing.ts';
import { type Figure, type FigureView, tracker } from './figures.ts';
import type { WalkProgress } from './gait.ts';
import type { HeardCalls } from './known-calls.ts';
import { logOut, type LogOutOptions, type LogOutRefusal } from './log-out.ts';
import type { TypedLayers } from './map-layers.ts';
import type { DashOptions } from './map-stay.ts';
import type { Seen } from './motion.ts';
import type { ClientState, StoredSession } from './session.ts';
import type { TypedFigures } from './typed-figures.ts';
import type { FigureWith, MapWith, PointIn } from './typed-points.ts';
import { type TypedThings, typedThings } from './typed-things.ts';
import type { ThingChange } from './things.ts';
import { Watches } from './watches.ts';
import type { Pending, Stop, WorldCalls } from './world-calls.ts';
import { type Outcome, rejected } from '../base/errors.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Place } from '../wire/calls/calls.ts';
import { CALLS_PUSH } from '../wire/calls/described-calls.ts';
import type { Entered, Whereabouts } from '../wire/space/position-calls.ts';
import type { CommonRefusal, RegionLost } from '../wire/clients/player.ts';
import type { Door } from '../wire/clients/door.ts';
import type { SeenThing } from '../wire/space/things.ts';
import type { TravelRefusal } from '../wire/accounts/travel.ts';
import { LIST_REALMS } from '../wire/clients/realm-list.ts';
import { type Realm, travelling } from './realms.ts';

/** The type of `me.session`: the player's log-in, which lasts across reconnects. */
export interface Session {
  /** The player's number. */
  readonly player: number;
  /** The state of the connection. Calls are sent while it's `ready`. */
  readonly state: ClientState;
  /** The player's realm. It's `undefined` in a world without realms. Once set, it changes only together with `state`. */
  readonly realm: string | undefined;
  /** Returns the world's realms with their loads and pings. */
  realms(): Pending<readonly Realm[], never>;
  /**
   * Moves the player to another realm with all that they own. It resolves once they play there. Watches, position and
   * things go on by themselves.
   */
  travel(realm: string): Pending<null, TravelRefusal>;
  /** Listens for `place`, each time a gateway reports it. */
  onPlace(listener: (place: number) => void): Stop;
  /** The position in the queue of log-ins or of a full realm while the client logs in again, with 1 for the next. */
  readonly place: number | undefined;
  /**
   * The announcement, maintenance and lowest version, and the player's ban or mute. While `door.refusal` is set, the
   * state is `connecting`, and the client returns by itself.
   */
  readonly door: Door;
  /** Listens for changes of `door`. */
  onDoor(listener: (door: Door) => void): Stop;
  /** The value to pass to `resume` in another process, or after a page reload. Keep it secret. */
  readonly stored: StoredSession | undefined;
  /**
   * The world's time in Unix milliseconds, as rules have it in `now`. The first read starts the measuring. Until the
   * answer, one ping later, you get the device's time.
   */
  readonly now: number;
  /** The usual time of a round trip to the gateway. It's 0 until one ping after the first read. */
  readonly pingMs: number;
  /** Listens for changes of `state`. */
  on(listener: (state: ClientState) => void): Stop;
  /** Listens for commands that were acknowledged with `one` and then lost in a failover. */
  onRegionLost(listener: (lost: RegionLost) => void): Stop;
  /**
   * Closes the connection permanently. Pending calls end as `uncertain` or `unavailable`. The device still remembers the
   * player, and `stored` still resumes the session.
   */
  close(): void;
  /**
   * Ends the session and this device's key for good, and closes the connection. With any outcome but `last-proof`, the
   * device forgets the player. Only `done` says that the world has ended the token, too.
   */
  logOut(options?: LogOutOptions): Pending<null, LogOutRefusal>;
  /** The underlying untyped client. */
  readonly client: Client;
}

interface PlayersQuery {
  readonly players: readonly number[];
}

/** The type of `me.position`. It moves the player, and shows the players and things in sight. */
export interface Position<At extends Point = Point> {
  /**
   * In a world with maps, puts the player where the world has them. It resolves once `map` is there. The client enters
   * again after a reconnect.
   */
  enter(): Pending<Entered, 'no-maps' | 'region-full'>;
  /**
   * Puts the player into the world at this place. The client then crosses region borders by itself, and enters again
   * after a reconnect.
   */
  enter(place: Place): Pending<Entered, 'not-on-land' | 'region-full'>;
  /** Takes the player out of the world. The player stays logged in. */
  leave(): Pending<null, 'not-in-the-world'>;
  /** Returns the names and regions of up to 100 players. The answer may be a few seconds old. */
  of(asked: PlayersQuery): Pending<readonly Whereabouts[], never>;
  /**
   * Moves the player with the next tick. A newer place replaces one that wasn't sent yet. On a map it takes tiles, and
   * checks neither walls nor speed: `walk` does. On a level, pass the feet as `{ x, y, z }` after each step of your
   * physics. There it does nothing during a shove, and without a connection.
   */
  moveTo(place: Place | At): void;
  /**
   * Walks on the map for one frame of the game, at the player's speed and along walls. `{ x: 1, y: 0 }` leads right, and
   * `{ x: 0, y: 1 }` down. A direction that is shorter than 1 walks more slowly.
   */
  walk(direction: Point, elapsedMs: number): void;
  /** Walks along a path to the target for one frame of the game. Call it in each frame while it returns `walking`. */
  walkTo(target: Point | At, elapsedMs: number): WalkProgress;
  /**
   * Dashes in a straight line at once, up to the first obstacle. `walk` waits meanwhile. If it returns true, make the
   * call whose rule has `maps.allowDash`. It returns false during another dash or a shove, and without a connection.
   */
  dash(direction: Point, options: DashOptions): boolean;
  /**
   * Shows a boost before its rule has run: `walk` goes so many times as fast. The world's speed applies again when it
   * changes, or after a second.
   */
  boost(times: number): void;
  /**
   * The world's time that the screen shows, for a command with `rewinds`. Read it once when the game starts, because the
   * first read starts the measuring.
   */
  readonly seenAt: number;
  /** The player's map. It's `undefined` until `enter()` resolves, and while the tiles of the next map load. */
  readonly map: MapWith<At> | undefined;
  /**
   * The player's own position on `map`. Corrections, portals and shoves change it too. On a level it otherwise has
   * exactly the numbers of your last `moveTo`. So start your physics from it, and stop a fall if its `y` differs.
   */
  readonly point: At | undefined;
  /** The other players in sight at their predicted positions, by player number. */
  readonly others: ReadonlyMap<number, Seen>;
  /**
   * The things in sight, such as herbs on the ground: rows with `.seen` columns. The keys are numbers that this client
   * assigns.
   */
  readonly things: ReadonlyMap<number, SeenThing>;
  /** All players and things in sight, the own player too, with smooth positions for drawing. Read it in each frame. */
  readonly figures: readonly FigureWith<At>[];
  /** Listens for things that come into sight, change or disappear. */
  onThing(listener: (change: ThingChange<At>) => void): Stop;
  /** Listens for ticks, corrections, maps and changed tiles, and for the player entering a region or dropping out of the world. */
  on(listener: (motion: Motion<At>) => void): Stop;
}

/** A thing as `position.thingsOf` returns it. */
export interface ThingInSight<At extends Point = Point> extends SeenThing {
  /** The thing's position on the map. It's `undefined` unless the player is on one. */
  readonly point: At | undefined;
}

interface Own<World> {
  /** The player's log-in and connection. */
  readonly session: Session;
  /** The player's position, and the players and things in sight. */
  readonly position: Position<PointIn<World>> &
    TypedThings<World, ThingInSight<PointIn<World>>> &
    TypedLayers<World> &
    TypedFigures<World>;
  /** The ways in which the player logs in, and the account's characters. All characters share it. */
  readonly account: Account<World, Player<World>>;
}
/**
 * A player who has entered a world. It has the world's calls and pushes, such as `me.auction.bid(…)`, and `session`,
 * `position` and `account`. `World` is the type of the world file's export.
 */
export type Player<World> = WorldCalls<World> & Own<World>;

/** How a player reaches their account. */
export type Owner<World> =
  /** The player has logged in as the account. `keys` are the device's, and `play` logs a character in. */
  | { readonly keys: DeviceKeys; readonly play: (character: PlayedCharacter) => Promise<Outcome<Player<World>>> }
  /** The player is a later character of this account. */
  | { readonly account: Own<World>['account']; readonly session: Session };

/** Builds the typed player for a client that is logged in. */
export function playerOf<World>(client: Client, calls: HeardCalls, owner: Owner<World>): Player<World> {
  const watches = new Watches({
    ask: (call, args) => client.ask(call, args),
    on: (push, listener) => void client.on(push, listener),
    onState: (listener) => void client.onState(listener),
    after: (ms, then) => void setTimeout(() => client.state === 'closed' || then(), ms),
    regionOf: (call) => (calls.get(call)?.promise === 'regional' ? client.region : undefined),
    player: () => client.player,
  });
  const asker = { client, calls, owner };
  const carrier: Carrier = {
    guesses: watches.guesses,
    ask: (call, args, options) => askWorld(asker, call, args, options),
    on: (push, listener) => client.on(push, listener),
    hasLimitOutcomes: () => calls.hasLimitOutcomes,
    watch(call, args, listener) {
      let stop: Stop | undefined;
      let isOver = false;
      const isKnown = (): boolean => calls.get(call) !== undefined || calls.version === '';
      const refuse = (): void => {
        if (!isOver && !isKnown()) listener(rejected(UNKNOWN, `It has ${calls.near(call).join(', ')}`));
      };
      if (isKnown()) stop = watches.watch(call, args, listener);
      else queueMicrotask(refuse);
      // A published file may take the query out, or bring it.
      const stopFollowing = client.on(CALLS_PUSH, () => {
        if (isKnown()) {
          stop ??= watches.watch(call, args, listener);
        } else if (stop !== undefined) {
          stop();
          stop = undefined;
          refuse();
        }
      });
      return () => {
        isOver = true;
        stopFollowing();
        stop?.();
      };
    },
  };
  return facing<World, Own<World>>(carrier, {
    session: sessionOf(client, carrier, owner),
    position: positionOf(client, carrier) as Own<World>['position'],
    account: 'account' in owner ? owner.account : accountOf<World, Player<World>>({ client, ...owner }, carrier),
  });
}

interface Asker<World> {
  readonly client: Client;
  readonly calls: HeardCalls;
  readonly owner?: Owner<World>;
}

/** Makes a call by its name, or refuses one that the world hasn't described. */
export function askWorld<World>(
  asker: Asker<World>,
  call: string,
  args: unknown,
  options: CallOptions,
): Promise<Outcome<unknown>> {
  if (asker.calls.get(call) === undefined) return askUndescribed(asker, call, args);
  return asker.client.ask(call, args, options).then(unlessUnknown);
}

async function askUndescribed<World>(
  { client, calls, owner }: Asker<World>,
  call: string,
  args: unknown,
): Promise<Outcome<unknown>> {
  return (
    askPosition(client, call, args) ?? (owner && askOwner(client, owner, call, args)) ?? refuseUnknown(call, calls)
  );
}

/** Returns `undefined` for a call that isn't about the account. */
function askOwner<World>(
  client: Client,
  owner: Owner<World>,
  call: string,
  args: unknown,
): Promise<Outcome<unknown>> | undefined {
  if ('account' in owner) return undefined;
  if (call === PLAY_CHARACTER) return owner.play(args as PlayedCharacter);
  return askAccount({ client, keys: owner.keys }, call, args);
}

const UNKNOWN: CommonRefusal = 'unknown-call';
/** During a publish, some gateways and logs know a call, and others don't yet. So a described call will work soon. */
const NOT_YET: Outcome<never> = { kind: 'unavailable', retryAfterMs: 1_000 };

function unlessUnknown(outcome: Outcome<unknown>): Outcome<unknown> {
  return outcome.kind === 'rejected' && outcome.reason === UNKNOWN ? NOT_YET : outcome;
}

/** Returns the outcome of a call that no gateway has described. */
export function refuseUnknown(call: string, calls: HeardCalls): Outcome<never> {
  return calls.version === '' ? NOT_YET : rejected(UNKNOWN, `It has ${calls.near(call).join(', ')}`);
}

function sessionOf<World>(client: Client, carrier: Carrier, owner: Owner<World>): Session {
  // It stays theirs when they are logged out.
  const { player } = client;
  const leave = async (options: LogOutOptions): Promise<Outcome<unknown>> => {
    if ('keys' in owner) return logOut({ client, ...owner }, player, options);
    const outcome = await owner.session.logOut(options);
    if (owner.session.state === 'closed') client.close();
    return outcome;
  };
  const leaving: Carrier = { ...carrier, ask: (_call, options) => leave(options as LogOutOptions) };
  return {
    client,
    player,
    logOut: partOf(leaving, 'session.logOut') as Session['logOut'],
    realms: partOf({ ...carrier, ask: () => client.realms() }, LIST_REALMS) as Session['realms'],
    travel: travelling(carrier, (realm) => client.travel(realm)),
    onPlace: (listener) => client.onPlace(listener),
    onDoor: (listener) => client.onDoor(listener),
    get door() {
      return client.door;
    },
    get realm() {
      return client.realm;
    },
    get state() {
      return client.state;
    },
    get place() {
      return client.place;
    },
    get stored() {
      return client.session;
    },
    get now() {
      return client.now;
    },
    get pingMs() {
      return client.pingMs;
    },
    on: (listener) => client.onState(listener),
    onRegionLost: (listener) => client.onRegionLost(listener),
    close: () => client.close(),
  };
}

/** The client makes these by methods of their own; `undefined` for any other call. */
function askPosition(client: Client, call: string, args: unknown): Promise<Outcome<unknown>> | undefined {
  // A call without arguments arrives as an object without fields.
  if (call === 'position.enter') return client.enter(JSON.stringify(args) === '{}' ? undefined : (args as Place));
  if (call === 'position.leave') return client.leave();
  return call === 'position.of' ? client.whereabouts((args as PlayersQuery).players) : undefined;
}

/** Builds `me.position`. Its calls go through `carrier`. */
export function positionOf(client: Client, carrier: Carrier): Position {
  const part = <Name extends 'enter' | 'leave' | 'of'>(name: Name): Position[Name] =>
    partOf(carrier, `position.${name}`) as Position[Name];
  return {
    ...typedThings(
      () => client.things.values(),
      (thing) => ({ ...thing, point: client.pointOf(thing.place) }),
    ),
    enter: part('enter'),
    leave: part('leave'),
    of: part('of'),
    moveTo: (place) => client.moveTo(place),
    walk: (direction, elapsedMs) => client.walk(direction, elapsedMs),
    walkTo: (target, elapsedMs) => client.walkTo(target, elapsedMs),
    dash: (direction, options) => client.dash(direction, options),
    boost: (times) => client.boost(times),
    get seenAt() {
      return client.seenAt;
    },
    get map() {
      return client.map;
    },
    get point() {
      return client.point;
    },
    get others() {
      return client.others;
    },
    get things() {
      return client.things;
    },
    get figures() {
      return client.figures();
    },
    // Only the world's type knows these methods.
    ...{
      setPose: (pose: NonNullable<Figure['pose']>) => client.setPose(pose),
      figuresOf: (of: string) => client.figures(of),
      track: (of: string, add: (figure: Figure) => FigureView) => tracker(() => client.figures(of), add),
    },
    ...{ layer: (name: string) => client.layer(name) },
    onThing: (listener) => client.onThing(listener),
    on: (listener) => client.onMotion(listener),
  };
}
