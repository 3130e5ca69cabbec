// Tests of a studio's world in its own runner: the face `bluemarble/test` of the package.
//
// Nobody inside imports it. `game.ts` is what they play in.
import { InvalidInputError } from '../../base/errors.ts';
import { pingOf } from '../../base/ping.ts';
import type { CallOptions } from '../../client/calls.ts';
import type { TypedLayers } from '../../client/map-layers.ts';
import type { Characters } from '../../client/characters.ts';
import type { Position as ClientPosition, ThingInSight, Session } from '../../client/player.ts';
import type { TypedFigures } from '../../client/typed-figures.ts';
import type { PointIn } from '../../client/typed-points.ts';
import type { TypedThings } from '../../client/typed-things.ts';
import type { Pending, Stop, WorldCalls } from '../../client/world-calls.ts';
import { exportedFeatures } from '../../presets/exported-features.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { TwinReport } from '../twin/twin-report.ts';
import type { TestEmail } from './email.ts';
import type { TwinOptions } from './game-twin.ts';
import { SimulatedGame } from './game.ts';
import type { Growth, SplitOptions } from './growth.ts';
import type { PlayerOptions, TestDoor } from './door.ts';
import type { RowLeftBehind } from './left-behind.ts';
import type { PassOptions } from './pass-time.ts';
import type { Realm, Region, Victim, Zone } from './places.ts';
import type { Position, SeenThing } from './position.ts';
import type { PublishOptions } from './published-code.ts';
import type { TestWebhook } from './sent-webhooks.ts';
import type { WebhookOutcome } from '../../wire/calls/webhooks.ts';
import type { TestSettings } from './test-settings.ts';
import type { Span } from './virtual-time.ts';
import { atTestEnd } from './this-process.ts';
import type { ZoningReport } from './zone-check.ts';
import type { AnyStandIns, EffectStandIns } from './effect-stand-ins.ts';

export type { TwinDifference, TwinReport, TwinRule } from '../twin/twin-report.ts';
export type { EffectStandIns } from './effect-stand-ins.ts';
export type { PlayerOptions, TestDoor } from './door.ts';
export type { TestEmail } from './email.ts';
export { ChangeError } from './change-error.ts';
export type { TwinOptions } from './game-twin.ts';
export type { Growth, NodeOptions, RealmOptions, SeenTopology, ShardOptions, SplitOptions } from './growth.ts';
export type { PublishOptions } from './published-code.ts';
export type { RowLeftBehind } from './left-behind.ts';
export type { PassOptions } from './pass-time.ts';
export type { Group, Realm, Region, Victim, Zone } from './places.ts';
export type { Position, SeenMap, SeenThing } from './position.ts';
export type { TestWebhook } from './sent-webhooks.ts';
export type { WebhookOutcome } from '../../wire/calls/webhooks.ts';
export type { PlanOptions, SettingValues, TestSettings } from './test-settings.ts';
export type { Span } from './virtual-time.ts';
export type { ZoningReport } from './zone-check.ts';

/** An untyped call or push, for a feature that wasn't made with `feature()`. */
export interface AnyCall {
  /** Makes the call. */
  (args?: unknown, options?: CallOptions): Pending<unknown, string>;
  /** Listens to the push. */
  on(listener: (value: unknown) => void): Stop;
}
/** Untyped calls and pushes, by feature and name. Use it as `game.player<AnyCalls>('ann')`. */
export type AnyCalls = Readonly<Record<string, Readonly<Record<string, AnyCall>>>>;

/** The session of a player in a simulated world. */
export interface PlayerSession extends Pick<
  Session,
  'realm' | 'realms' | 'travel' | 'place' | 'state' | 'door' | 'onDoor'
> {
  /** The player's number. */
  readonly player: number;
  /** The world's time in Unix milliseconds. */
  readonly now: number;
  /** The time of a round trip to the gateway. */
  readonly pingMs: number;
  /** Logs out. The `left` rules of features run 5 s later. `game.player(name)` logs the player in again. */
  close(): void;
}

/** A player in a simulated world. It has the same calls and pushes as a player from `bluemarble/client`. */
export type Player<World, Where = Position<PointIn<World>>> = WorldCalls<World> & {
  readonly session: PlayerSession;
  readonly position: Where &
    TypedThings<World, Where extends Position<infer At> ? SeenThing<At> : ThingInSight<PointIn<World>>> &
    TypedLayers<World> &
    (Where extends Position<unknown> ? unknown : TypedFigures<World>);
  readonly account: { readonly characters: Characters<Player<World, Where>> };
};

/**
 * A simulated world that `simulate` returns. A test uses it to add players, cause faults and let time pass. Its nodes
 * are the real ones, so sanctions, rate limits and size limits apply.
 */
export interface Game<World, Where = Position<PointIn<World>>> extends Growth {
  /**
   * Registers a player with holdings, and connects them to the gateway of a region or realm. The default is `eu`.
   * Until they enter, your regional features serve them in `eu`. For features
   * that weren't made with `feature()`, pass your own type, or write `game.player<AnyCalls>('ann')`. `how` has the
   * game's `version`, and says whether the player waits in a queue or at the door. A function stands for `inLine`.
   */
  player<Face = Player<World, Where>>(
    name: string,
    at?: Region | Realm,
    how?: PlayerOptions | ((place: number) => void),
  ): Promise<Face>;
  /**
   * Makes an operator's or a service's call, such as `game.call('shop.close')`. A regional call goes to the region
   * or realm `at`.
   */
  call(name: string, args?: unknown, at?: Region | Realm): Pending<unknown, string>;
  /** Sends a request to a webhook, such as `shop.paid`. Its real `read` checks the request. */
  webhook(name: string, request: TestWebhook): Promise<WebhookOutcome>;
  /** Announces texts, starts maintenance and sets the lowest version, as `bluemarble world door` does. */
  readonly door: TestDoor;
  /** Signs players up by e-mail, and has the world's mails. The world's mailer never runs. */
  readonly email: TestEmail<Player<World, Where>>;
  /** Changes and plans the world's `settings()`, as a designer does. */
  readonly settings: TestSettings<World>;
  /** Cuts the power of the machine that leads a group, or is the primary of a region. `heal` restarts it. */
  kill(victim: Victim): void;
  /** Cuts a realm, or the node of a region or zone, off from all other nodes. Its players stay connected. */
  cut(region: Region | Zone | Realm): void;
  /** Ends all faults from `kill` and `cut`, and waits until all copies have caught up. */
  heal(): Promise<void>;
  /**
   * Lets virtual time pass. Everything that becomes due runs at its own time. An erasure may add up to 5 s. In a span of
   * over 10 minutes, creatures that never rest get fewer turns, and `pass` prints a warning.
   */
  pass(span: Span, options?: PassOptions): Promise<void>;
  /**
   * Gives the running world changed features, or rejects with `ChangeError`. It returns the same game with the changed
   * world's type. Players stay logged in.
   */
  publish<Next extends readonly Feature[]>(world: Next, options?: PublishOptions): Promise<Game<Next>>;
  /** Throws if a guarantee has been broken, or if copies of the world differ. */
  check(): void;
  /** Returns what keeps the world's regions from being split into zones, and the scans of this test's rules so far. */
  zoning(): ZoningReport;
  /** Lists each access so far that zones or shards would break, with advice. Its rule also throws. */
  findings(): readonly string[];
  /**
   * Lists the regional rows that name a player, and so wouldn't travel with them. By default, it searches the player's
   * own realm. It leaves out the tables of the option `staysBehind`.
   */
  leftBehind(player: { readonly session: PlayerSession }, realm?: Realm): readonly RowLeftBehind[];
  /** Ends all faults, and returns the result of the twin test so far. It needs the option `twin`. */
  twin(): Promise<TwinReport>;
  /** The events of the run so far, as the error of a failed test shows them. */
  readonly timeline: string;
}

/** The options of `simulate`. */
export interface SimulateOptions {
  /**
   * The seed of the run. The same seed gives the same run, as long as the test awaits nothing but the game. The default
   * is 1. It gives your rules the same random numbers in every release.
   */
  readonly seed?: number;
  /** Starts the regions even if no feature of the world needs them. That takes longer. */
  readonly regions?: boolean;
  /** Splits the economy into this many shards, as `up --shards` does. The default is 1, or 3 with `twin`. */
  readonly shards?: number;
  /** Begins with these realms, as `up --realms` does. Each gets the `zones`. It needs `realms: true` in `tilemaps`. */
  readonly realms?: readonly string[];
  /** Names the regional tables whose rows a traveller leaves behind on purpose, such as `land.houses`. */
  readonly staysBehind?: readonly string[];
  /**
   * Begins with this many zones, or with one for each of these splits. Zones take whole maps, or on the Earth areas from
   * the centre of Paris northwards. The default is none. With `twin`, a world gets zones if its features can run in them.
   */
  readonly zones?: number | readonly SplitOptions[];
  /** Plays the test with shards and zones. It fails at its end if a world without them would have behaved differently. */
  readonly twin?: boolean | TwinOptions;
  /** The time of a round trip between each player and their gateway, up to 1,000. The default is almost none. */
  readonly pingMs?: number;
  /** Each round trip takes up to this much more or less than `pingMs`. Frames keep their order. The default is 0. */
  readonly jitterMs?: number;
}

/** The option of `simulate` for a world with effects. */
export interface WithEffects<World> {
  /** Answers for effects, by `feature.part`. The seed draws the outcomes of all others, and their functions never run. */
  readonly effects?: EffectStandIns<World>;
}

/** The options of a simulated world in which players walk. */
export interface WalkingOptions extends SimulateOptions {
  /** Gives each player the `position` of `bluemarble/client`. Walls, speed and sight then work as in a real world. */
  readonly walking: true;
}

/** Starts a simulated world for a test. With `walking`, its players walk as the shipped client does. */
export function simulate<World extends readonly Feature[]>(
  world: World,
  options: WalkingOptions & WithEffects<NoInfer<World>>,
): Promise<Game<World, ClientPosition<PointIn<World>>>>;
/** Starts a simulated world in which players walk, runs your test in `play`, and then ends the world. */
export function simulate<World extends readonly Feature[], Result>(
  world: World,
  options: WalkingOptions & WithEffects<NoInfer<World>>,
  play: (game: Game<World, ClientPosition<PointIn<World>>>) => Promise<Result>,
): Promise<Result>;
/**
 * Starts a simulated world of nine nodes for a test. Virtual time passes while the test awaits the game. If the test
 * fails, its error shows the seed and the timeline. With a test runner other than Node's, use the form with `play`.
 */
export function simulate<World extends readonly Feature[]>(
  world: World,
  options?: SimulateOptions & WithEffects<NoInfer<World>>,
): Promise<Game<World>>;
/**
 * Starts a simulated world of nine nodes, runs your test in `play`, and then ends the world. Virtual time passes while
 * the test awaits the game. If the test fails, its error shows the seed and the timeline. This form works with any test
 * runner. With Node's runner you can leave out `play`.
 */
export function simulate<World extends readonly Feature[], Result>(
  world: World,
  options: SimulateOptions & WithEffects<NoInfer<World>>,
  play: (game: Game<World>) => Promise<Result>,
): Promise<Result>;
export async function simulate<World extends readonly Feature[], Result>(
  world: World,
  {
    seed = 1,
    regions = false,
    shards,
    realms,
    staysBehind,
    zones,
    twin = false,
    walking,
    pingMs,
    jitterMs,
    effects,
    hasOlderShards,
  }: Partial<WalkingOptions> & { readonly effects?: unknown } & { readonly hasOlderShards?: boolean } = {},
  play?: (game: Game<World, never>) => Promise<Result>,
): Promise<Game<World, never> | Result> {
  if (!Number.isSafeInteger(seed))
    throw new InvalidInputError(`the seed is a whole number, such as 7, and not ${String(seed)}`);
  const divided = { shards, realms, hasOlderShards, zones, twin: twin === true ? {} : twin || undefined };
  const simulated = new SimulatedGame(exportedFeatures(world), {
    seed,
    regions,
    ...divided,
    staysBehind,
    walking: walking === true,
    ping: pingOf(pingMs, jitterMs),
    effects: effects as AnyStandIns | undefined,
  });
  await simulated.start();
  // What players can call is known to the world's type alone.
  const game = simulated as unknown as Game<World, never>;
  if (play === undefined) {
    atTestEnd((thrown) => (thrown === undefined ? simulated.conclude() : simulated.explain(thrown)));
    return game;
  }
  try {
    const result = await play(game);
    await simulated.conclude();
    return result;
  } catch (cause) {
    throw simulated.explain(cause);
  } finally {
    simulated.end();
  }
}
