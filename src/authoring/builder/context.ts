// What a call gets first: the parts of its feature by name, the player who asks, the time, and chance.
import type { Shown } from '../../wire/columns.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import type { Capability } from '../core/capability.ts';
import type { ChangingCopy, Crdt } from '../merging/crdt.ts';
import type { Layer, Tiles, TilesToRead } from '../layers/layer-api.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { TellNearOptions } from '../core/tell-near.ts';
import type { Pose } from '../places/pose.ts';
import type { Positions } from '../core/positions.ts';
import type { Event, Push, ToldValue } from '../core/push.ts';
import type { Ask } from '../requests/request-types.ts';
import type { OwnSight, Sight } from '../core/sight.ts';
import type { Removed } from '../../wire/columns.ts';
import type { Impossible, Merged, Rows, Table, ToRead } from '../core/table.ts';
import type { Effect, EffectStarter } from '../effects/effect.ts';
import type { Merging, Other, PartsThatAre } from '../core/plan.ts';
import type { Settings } from '../settings/settings.ts';

export type Part =
  | Table
  | Layer
  | Push
  | Event
  | Effect
  | Capability<unknown, string>
  | Crdt
  | Other
  | Positions
  | Pose
  | Settings
  | Removed;
/** The parts of a feature, such as tables, pushes, events and capabilities, under the names that its rules use. */
export type Parts = Readonly<Record<string, Part>>;

/** The type of `context.random`. It draws the same random numbers on every copy. */
export interface Chance {
  /** Returns a whole number from `min` to `max`, both included. */
  int(min: number, max: number): number;
  /** Returns a random element of `items`. */
  pick<Item>(items: readonly Item[]): Item;
}
/** The type of `context.tell`. It sends a push to a player once the call is durable. An offline player misses it. */
export interface Tell<Pushes> {
  <Name extends keyof Pushes>(player: number, push: Name, value: Pushes[Name]): void;
}
/**
 * The type of `context.send`. It sends an event to another log if the call succeeds. If too many events are waiting,
 * the call is `unavailable` and changes nothing.
 */
export interface Send<Events> {
  /** Without `to`, the event goes to every log that handles it, and so to all regions of a regional handler. */
  <Name extends keyof Events>(event: Name, value: Events[Name], to?: Destination): void;
}
/**
 * Where an event goes. `{ region }` and `{ player }` choose one region for its regional handlers. Only linearizable
 * features can pass `{ player }`. A number names the only log that gets the event. With `realms: true`, `{ realm }` and
 * `{ everyRealm: true }` take the place of `{ region }`.
 */
export type Destination =
  | number
  | { readonly region: string }
  | { readonly player: number }
  | { readonly realm: string }
  | { readonly everyRealm: true };

/** The type of `context.trySend`. It sends an event, or returns `false` if the queue to the other log is full. */
export interface TrySend<Events> {
  <Name extends keyof Events>(event: Name, value: Events[Name], to?: Destination): boolean;
}
/** The type of `context.tellRegion`. It sends a push to all players in the region. */
export interface TellRegion<Pushes> {
  <Name extends keyof Pushes>(push: Name, value: Pushes[Name]): void;
}

/** The type of `context.tellNear`. It sends a push to the players within `metres` of a place, or of a player. */
export interface TellNear<Pushes> {
  <Name extends keyof Pushes>(
    around: Place | number,
    metres: number,
    push: Name,
    value: Pushes[Name],
    options?: TellNearOptions,
  ): void;
}

/** The values of all pushes or events, by name. */
export type ToldIn<P, Kind extends 'push' | 'event'> = {
  [Name in keyof P as P[Name] extends { readonly kind: Kind } ? Name : never]: ToldValue<P[Name]>;
};

type TablesOf<P> = { readonly [Name in PartsThatAre<P, 'table' | 'layer'>]: Read<P[Name]> };
type Written<K, P> =
  P extends Table<infer Row, infer Key, infer Free, infer Found, infer Marks>
    ? K extends Merging
      ? Merged<Row, Key, Free, Found, Marks>
      : Rows<Row, Key, Free, Found, Marks>
    : P extends Capability<infer Api, string>
      ? [K, P] extends ['regional', { readonly '~regional': Capability<infer Regional, string> }]
        ? Regional
        : Api
      : P extends Crdt<infer View>
        ? View
        : P extends Other<string, infer Parts>
          ? { readonly [Name in PartsThatAre<Parts, 'table' | 'layer'>]: Written<K, Parts[Name]> }
          : P extends Layer<infer Tile>
            ? Tiles<Tile>
            : P extends Effect<infer Given>
              ? EffectStarter<Given>
              : P extends Settings<infer Values>
                ? Values
                : never;
/** The members of a capability that only read. */
type Reader =
  | 'get'
  | 'status'
  | 'of'
  | 'here'
  | 'isLocal'
  | 'has'
  | 'kindsOf'
  | 'rows'
  | 'kind'
  | 'item'
  | 'equipped'
  | 'described'
  | 'catalogue'
  | 'stacks'
  | 'at'
  | 'object'
  | 'distance'
  | 'speedOf'
  | 'movementOf'
  | 'boostsOf';
type Read<P> =
  P extends Table<infer Row, infer Key, unknown, infer Found, unknown>
    ? ToRead<Row, Key, Found>
    : P extends Capability<infer Api, string>
      ? Pick<Api, Extract<keyof Api, Reader>>
      : P extends Crdt<infer View>
        ? View
        : P extends Other<string, infer Parts>
          ? TablesOf<Parts>
          : P extends Layer<infer Tile>
            ? TilesToRead<Tile>
            : P extends Settings<infer Values>
              ? Values
              : never;

type InContext = 'table' | 'layer' | 'capability' | 'crdt' | 'feature' | 'settings';
/** The parts of a feature that a query can read. */
export type ReadParts<P> = { readonly [Name in PartsThatAre<P, InContext>]: Read<P[Name]> };
interface Changing<P> {
  /** The world's time in Unix milliseconds. It's the same on every copy. */
  readonly now: number;
  /** Draws random numbers that are the same on every copy. Use it instead of `Math.random`. */
  readonly random: Chance;
  // Spelled out, and not by `ToldIn`: declarations of studios could not name that.
  /** Sends a push to a player once the call is durable. An offline player misses it. */
  readonly tell: Tell<{
    [Name in keyof P as P[Name] extends { readonly kind: 'push' } ? Name : never]: ToldValue<P[Name]>;
  }>;
  /** Sends an event to another log if the call succeeds. If too many events are waiting, the call is `unavailable`. */
  readonly send: Send<{
    [Name in keyof P as P[Name] extends { readonly kind: 'event' } ? Name : never]: ToldValue<P[Name]>;
  }>;
}
interface InLog<P> {
  /** The position of this entry in its log. Later entries have higher numbers, unless the log is one of several shards. */
  readonly order: number;
  /** Describes the log that runs this rule. `here.name` is the name of its group or region. */
  readonly here: Surroundings;
  /** Works like `send`, but returns `false` if too many events are waiting. The call then continues. */
  readonly trySend: TrySend<{
    [Name in keyof P as P[Name] extends { readonly kind: 'event' } ? Name : never]: ToldValue<P[Name]>;
  }>;
}
interface InRegion<P> {
  /** Sends a push to all players in the region. */
  readonly tellRegion: TellRegion<{
    [Name in keyof P as P[Name] extends { readonly kind: 'push' } ? Name : never]: ToldValue<P[Name]>;
  }>;
  /**
   * Sends a push to the players within `metres` of a place, or of a player. If that player or the caller is hidden, only
   * players who see them get it.
   */
  readonly tellNear: TellNear<{
    [Name in keyof P as P[Name] extends { readonly kind: 'push' } ? Name : never]: ToldValue<P[Name]>;
  }>;
}
interface Asking {
  /** Makes a request to a linearizable feature. Return its result, and the player gets that feature's answer. */
  readonly ask: Ask;
}
type Standing<K, P> = K extends 'regional' ? Omit<Pick<OwnSight, 'isNear' | 'standsAt'> & Asking, keyof P> : unknown;
type OfCopy<P> = [PartsThatAre<P, 'crdt'>] extends [never] ? unknown : ChangingCopy;
/** In a rule that doesn't set `sees`, the compiler shows an explanation in place of `near`. */
type Looking<Sees> = Sees extends true
  ? Sight
  : Omit<Sight, 'near'> & {
      readonly near: Impossible<'say behind the rule how far it looks: { sees: 40 }. For the caller alone, ask isNear(place, metres)'>;
    };
/** Context fields that were added after the first release. If a part has the same name, the part wins. */
type Younger<K, P, Sees> = K extends Merging
  ? OfCopy<P>
  : Omit<K extends 'regional' ? InLog<P> & InRegion<P> & Looking<Sees> : InLog<P>, keyof P>;
/**
 * The context of a timer, an event handler or an operator's command. It has no `player`. `Sees` is `true` if the rule
 * sets `sees` and so can call `near`.
 */
export type DueContext<K, P, Sees = false> = Shown<
  { readonly [Name in PartsThatAre<P, InContext | 'effect'>]: Written<K, P[Name]> } & Changing<P> & Younger<K, P, Sees>
>;
/**
 * The first argument of a player's command: the feature's parts, `player`, `now`, `random`, `tell` and `send`. `player`
 * is the number of the calling player.
 */
export type CommandContext<K, P> = Shown<
  { readonly [Name in PartsThatAre<P, InContext | 'effect'>]: Written<K, P[Name]> } & {
    readonly player: number;
  } & Changing<P> &
    Younger<K, P, false> &
    Standing<K, P>
>;
/** The context of a query by an operator or a service. It has no `player`. */
export type OutsideQueryContext<P> = Shown<ReadParts<P> & { readonly now: number }>;
/** The first argument of a player's query: the feature's parts for reading, `player` and `now`. */
export type QueryContext<P> = Shown<ReadParts<P> & { readonly player: number; readonly now: number }>;
/** A regional feature's query also has `isNear` and `standsAt`. */
export type QueryContextIn<K, P> = K extends 'regional'
  ? Shown<QueryContext<P> & Omit<Pick<OwnSight, 'isNear' | 'standsAt'>, keyof P>>
  : QueryContext<P>;
