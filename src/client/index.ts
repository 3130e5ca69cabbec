// The client of a BlueMarble world, for browsers and Node: `connect` and the types around it.
//
// `connect<typeof world>(url)` gives players whose calls have the types of the world's own file. `connect({ urls })` gives
// the client beneath, which names calls by texts.
// It keeps one player's session alive over links that break: it finds another gateway, resumes, and
// repeats what was unanswered under the same command ids. No dependency, nothing of Node's.
import { Client } from './client.ts';
import type { SocketConstructor } from './connection.ts';
import { type DeviceStore, deviceStore, memoryStore } from './device-store.ts';
import { rankCheck } from './highest-rank.ts';
import { Entrance, type FreshClient } from './entrance.ts';
import { HeardCalls, type KnownCalls, knownCalls } from './known-calls.ts';
import type { SessionOptions, StoredSession } from './session.ts';
import { gatewayAddresses, type PageLocation, parsedUrl, worldAddresses } from './world-addresses.ts';
import { InvalidInputError } from '../base/errors.ts';
import type { OwnCalls } from '../wire/calls/feature-calls.ts';
import { versionNumbers } from '../wire/clients/door.ts';
import { OUTSTANDING_CALLS_MAX } from '../wire/clients/player.ts';

export { type BrowserLogIn, browserLogIn } from './browser-log-in.ts';
export { CallError } from './call-error.ts';
export type { CallOptions } from './calls.ts';
export type { ArgsOf, Client, LogInOptions, PlayCall, Stop, ValueOf } from './client.ts';
export type { Motion } from './connection.ts';
export type { Socket, SocketConstructor } from './gateway-socket.ts';
export type { Account, ByService, EmailRefusal, LinkRefusal, ShownTicket } from './account.ts';
export type { CodeRequest, EmailCode, EmailLogIn } from '../wire/accounts/email.ts';
export type { CharacterRefusal, Characters, PlayedCharacter } from './characters.ts';
export type { Character, CharacterList } from '../wire/accounts/character-calls.ts';
export type { Announcement, Door, DoorRefusal, Maintenance, ShownSanction } from '../wire/clients/door.ts';
export type { DeviceStore } from './device-store.ts';
export type { ByCode, EnterOptions, EnterRefusal, Entering, Entrance } from './entrance.ts';
export type { LogOutOptions, LogOutRefusal } from './log-out.ts';
export type { Realm } from './realms.ts';
export type { RealmLoad } from '../wire/clients/realm-list.ts';
export type { TravelRefusal } from '../wire/accounts/travel.ts';
export type { Seen } from './motion.ts';
export type { DashOptions } from './map-stay.ts';
export type { Figure, FigureView, LevelFigure, Tracker } from './figures.ts';
export type { FigureOf, PoseOf, TypedFigures } from './typed-figures.ts';
export type { WalkProgress } from './gait.ts';
export type { MapLayer, TileArea, TilesChange } from './map-layers.ts';
export type { PlayerLevel } from './player-level.ts';
export type { PointIn, TilePoint } from './typed-points.ts';
export type { Body, Movement, Point3 } from '../base/levels/level.ts';
export type { MapPlayer, MapThing, PlayerMap } from './player-map.ts';
export type { Player, Position, Session, ThingInSight } from './player.ts';
export type { ClientState, StoredSession } from './session-terms.ts';
export type { StockCalls } from './stock-world.ts';
export type { ThingChange } from './things.ts';
export type { ThingOf, TypedThings } from './typed-things.ts';
export type { Guess, Pending, Pushed, WatchedCall, WorldCalls } from './world-calls.ts';
export type { OwnCall, OwnCalls } from '../wire/calls/feature-calls.ts';
export type { RegionLost, StatedBound } from '../wire/clients/player.ts';
export type { Outcome } from '../base/errors.ts';
export { flat, metresOf } from '../base/flat-map.ts';
export type { Point } from '../base/tile-grid.ts';
export type { LoggedIn, LogIn, Place } from '../wire/calls/calls.ts';
export type { Entered } from '../wire/space/position-calls.ts';
export type { SeenThing } from '../wire/space/things.ts';

/** The options of the untyped `connect({ urls })`: the gateways, a stored session, your own calls and the limits. */
export interface ConnectOptions extends LinkOptions {
  /** The gateways' `ws:` or `wss:` addresses, ending in `/v1/ws`. The client tries them in order. */
  readonly urls: readonly string[];
  /** A stored `client.session`. The client resumes it without a password, unless it has expired. */
  readonly session?: StoredSession;
  /** The calls of your own features, for `client.ask`. Make them with `playerCalls` from `bluemarble/feature`. */
  readonly calls?: OwnCalls;
}

/** The connection options that both forms of `connect` take. */
export interface LinkOptions {
  /**
   * The game's version, such as `1.4.2`. The world compares its numbers with the lowest version that it admits. A game
   * without one is older than any.
   */
  readonly version?: string | undefined;
  /** The WebSocket class to use. The default is the global `WebSocket`. */
  readonly WebSocket?: SocketConstructor;
  /** Keeps the name and password in memory, to log in again when the session expires. The default is `true`. */
  readonly keepCredentials?: boolean;
  /**
   * How long a call may wait for a decision. It then ends as `uncertain` or `unavailable`. The default is 15,000 ms.
   */
  readonly deadlineMs?: number;
  /** How long the client retries a call that is answered `unavailable`. The default is 5,000 ms. */
  readonly unavailableMs?: number;
  /**
   * Lets the world name further gateways, so that one address is enough. The default is `true` for `connect(address)`,
   * and `false` for `connect({ urls })`.
   */
  readonly findGateways?: boolean;
  /** How many calls may be in flight at once. The default and the maximum are 64. */
  readonly outstandingMax?: number;
  /** How many further calls may wait to be sent. Any more are `unavailable` immediately. The default is 1,024. */
  readonly waitingMax?: number;
}

/** The options of `connect(address, options)`: the connection options, and where the device remembers its player. */
export interface EntranceOptions extends LinkOptions {
  /**
   * Where the device remembers its player. Pass `localStorage`, any object with `getItem` and `setItem`, or a file path
   * in Node.js. By default a browser uses `localStorage`, and other programs forget the player when they end.
   */
  readonly device?: DeviceStore | string | undefined;
}

const DEADLINE_MS = 15_000;
const UNAVAILABLE_MS = 5_000;
const WAITING_MAX = 1_024;
/** A world that isn't there is reported soon: most often it was not started. */
const REACH_MS = 1_000;

/**
 * Returns the entrance to a world, with typed calls: `await connect<typeof world>().enter()`. `world` is the world
 * file's export. Only its type is used, so write `import type`.
 *
 * `address` names a gateway, such as `wss://play.example.com`, or lists several to try in order. The default is the
 * world on this machine. In a browser, it's the world on the page's host. Throws `InvalidInputError` if an address is
 * invalid or no WebSocket is available.
 *
 * If a proxy serves the gateway below a path, end the address with a slash: `wss://example.com/game/`, or `/game/` on
 * the page's own host.
 *
 * @example
 * import type world from './world.ts';
 *
 * const me = await connect<typeof world>('wss://play.example.com').enter();
 * const bid = await me.auction.bid({ lot: 1, gold: 5 });
 * if (bid.kind === 'rejected') console.log(bid.reason);
 */
export function connect<World = unknown>(
  address?: string | readonly string[],
  options?: EntranceOptions,
): Entrance<World>;
/**
 * Returns the untyped client, which names calls by strings. With a stored session it connects immediately, and
 * otherwise at the first `register` or `logIn`. Throws `InvalidInputError` if an address or a call is invalid, or no
 * WebSocket is available.
 *
 * @example
 * const client = connect({ urls: ['ws://127.0.0.1:7406/v1/ws'] });
 * await client.logIn({ name: 'ann', password: 'correct horse' });
 * const holdings = await client.call('holdings.mine', null);
 */
export function connect(options: ConnectOptions): Client;
export function connect(
  where?: string | readonly string[] | ConnectOptions,
  options: EntranceOptions = {},
): Client | Entrance<unknown> {
  const { version = '0' } = isOptions(where) ? where : options;
  if (typeof version !== 'string' || !versionNumbers(version))
    throw new InvalidInputError("version must be text with one to four numbers, such as '1.4.2'");
  if (isOptions(where)) return clientOf(where);
  const urls = where === undefined ? localAddresses() : [where].flat().flatMap(gatewayAddresses);
  if (urls.length === 0) throw new InvalidInputError("name at least one gateway, such as 'wss://play.example.com'");
  const Socket = options.WebSocket ?? globalSocket();
  const { findGateways = true } = options;
  let opened: DeviceStore | undefined;
  const store = (): DeviceStore => (opened ??= deviceStore(options.device));
  const isLatest = rankCheck(store);
  const make = (stored?: StoredSession): FreshClient => {
    const calls = new HeardCalls();
    return {
      calls,
      client: new Client(
        {
          ...sessionOptions({ ...options, urls, stored, findGateways, heardCalls: calls, reachMs: REACH_MS }, isLatest),
          wantsHoldings: true,
        },
        calls,
        Socket,
      ),
    };
  };
  return new Entrance(urls, make, store);
}

function isOptions(where: string | readonly string[] | ConnectOptions | undefined): where is ConnectOptions {
  return typeof where === 'object' && !Array.isArray(where);
}

function clientOf(options: ConnectOptions): Client {
  if (!Array.isArray(options.urls) || options.urls.length === 0) {
    throw new InvalidInputError("urls must be a list that names a gateway, such as ['ws://127.0.0.1:7406/v1/ws']");
  }
  for (const url of options.urls) checkUrl(url);
  const calls: KnownCalls = knownCalls(options.calls ?? {});
  const store = memoryStore();
  return new Client(
    sessionOptions(
      { ...options, stored: options.session },
      rankCheck(() => store),
    ),
    calls,
    options.WebSocket ?? globalSocket(),
  );
}

function sessionOptions(
  o: LinkOptions & Pick<SessionOptions, 'urls' | 'stored' | 'heardCalls' | 'reachMs'>,
  isLatest: Required<SessionOptions>['isLatest'],
): SessionOptions {
  return {
    urls: o.urls,
    stored: o.stored === undefined ? undefined : withFreshNumbers(o.stored),
    ...(o.heardCalls === undefined ? {} : { heardCalls: o.heardCalls }),
    ...(o.reachMs === undefined ? {} : { reachMs: o.reachMs }),
    findsGateways: o.findGateways === true,
    version: o.version,
    keepCredentials: o.keepCredentials ?? true,
    limits: {
      deadlineMs: o.deadlineMs ?? DEADLINE_MS,
      unavailableMs: o.unavailableMs ?? UNAVAILABLE_MS,
      outstandingMax: Math.min(o.outstandingMax ?? OUTSTANDING_CALLS_MAX, OUTSTANDING_CALLS_MAX),
      waitingMax: o.waitingMax ?? WAITING_MAX,
    },
    isLatest,
    random: Math.random,
  };
}

/** What a browser or Node.js tells a program about its place. Neither is there in the other. */
interface Surroundings {
  readonly location?: PageLocation;
  /** `bluemarble/vite` sets it. */
  readonly BLUEMARBLE_URL?: string;
  readonly process?: { readonly env?: Readonly<Record<string, string | undefined>> };
}

function localAddresses(): readonly string[] {
  const { location, process } = globalThis as Surroundings;
  // A build of Vite replaces this very expression, so it can't be destructured.
  const BLUEMARBLE_URL = (globalThis as Surroundings).BLUEMARBLE_URL ?? process?.env?.['BLUEMARBLE_URL'];
  return worldAddresses(location, { BLUEMARBLE_URL });
}

function globalSocket(): SocketConstructor {
  if (typeof WebSocket !== 'undefined') return WebSocket;
  throw new InvalidInputError(
    "there is no WebSocket here: hand one in as `WebSocket`, such as that of `import { WebSocket } from 'ws'`",
  );
}

/**
 * A session that was stored and then used on would get the answers of old commands for new ones.
 * Microseconds since 1970 outrun any count of commands, so they are numbers that nobody has used.
 */
function withFreshNumbers({ nextNumber, ...session }: StoredSession): StoredSession {
  return { ...session, nextNumber: Math.max(nextNumber, Date.now() * 1_000) };
}

function checkUrl(url: string): void {
  const protocol = parsedUrl(url)?.protocol;
  if (protocol !== 'ws:' && protocol !== 'wss:') {
    throw new InvalidInputError(`${url} is no address of a gateway: it must begin with ws:// or wss://`);
  }
}
