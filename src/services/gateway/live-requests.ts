// Decides what a gateway asks for a watch at this moment: which query, with which bytes, at which log.
//
// `live-queries.ts` asks when a watch begins, and again while it lasts. The answer changes when the player travels or
// gets another shard, when a sanction begins or ends, and when the studio publishes. A watch gets the refusal that the
// same call would get.
import { octetText } from '../../base/bytes.ts';
import { InvalidInputError, type Outcome } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { NEWS, RUN } from '../../wire/clients/live-news.ts';
import type { WatchRefusal } from '../../wire/clients/live-queries.ts';
import type { CommonRefusal, Format } from '../../wire/clients/player.ts';
import { encodeWith } from '../../wire/schema.ts';
import { type GroupCall, type GroupCalls, refusedToPlayers } from '../calls/group-calls.ts';
import { parsePlayersArgs, playerArgsRefusal } from '../calls/parse-args.ts';
import { LiveSource, sourceKey } from './live-source.ts';
import type { Survey } from './survey.ts';
import type { QueryPlace } from '../calls/home-queries.ts';

/** A player's link. */
export interface Watcher {
  readonly player: PlayerId;
  /** False if they have more than `unreadMax` bytes to read: nothing was sent. */
  offer(frame: string, unreadMax: number): boolean;
  /** Whether the client reads this optional format. */
  reads?(format: Format): boolean;
  /** Returns the player's likely home, or the call's own group in a world without homes. */
  homeFor?(call: GroupCall): number;
  /** Returns the sanction that keeps the player from making this call now. */
  barredFrom?(call: GroupCall): { readonly reason: string; readonly detail?: string | undefined } | undefined;
}

/** A watch as the client has spelled it. */
export interface WatchRequest {
  readonly call: string;
  readonly args: unknown;
  readonly region: string | null;
}

/** A watch request, parsed with the world's current calls. */
export interface ParsedRequest {
  readonly call: GroupCall;
  readonly run: GroupCall;
  readonly news: GroupCall;
  readonly args: Uint8Array;
  /** All spellings of the same arguments have the same key. */
  readonly key: string;
}

export interface AskedRequest extends ParsedRequest {
  readonly source: LiveSource;
}

/** The gateway answers it without asking a log. */
export interface RefusedRequest {
  /** The answer to a new watch, if it says more than `refused`. */
  readonly outcome?: Outcome<never>;
  readonly refused: { readonly reason: string; readonly detail: string | null };
  readonly key: string;
}

/** Requests with the same key have the same result, unless the query reads `player`. */
export type QueryRequest = AskedRequest | RefusedRequest;

interface WatchedBy {
  readonly watcher: Watcher;
  readonly wanted: WatchRequest;
  readonly read: ParsedRequest | RefusedRequest;
  readonly place: QueryPlace | undefined;
  readonly zone?: Detour;
}

/** A log of a region has sent a watch on to `log`. That holds while the watch would go to `first` by itself. */
export interface Detour {
  readonly first: number | undefined;
  readonly log: number;
}

export interface LiveRequestsOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly calls: Pick<GroupCalls, 'find'>;
  /** The region of that name, or the one that the player is in; `undefined` if there is none. */
  regionFor(player: PlayerId, name: string | null): number | undefined;
  /** Returns the log that a query goes to first, if the region has zones and the query's feature is zoned. */
  zoneFor?(region: number, call: GroupCall, player: PlayerId, args: unknown): number | undefined;
  /** Whether the player is about to enter a region, and none has them yet. */
  isBetweenRegions?(player: PlayerId): boolean;
  /** Whether `regionFor` may change for a player, while the topology and the code stay the same. By default it may. */
  canTravel?(): boolean;
  /** Whether the world's code has a level. By default it has none. */
  hasLevels?(): boolean;
  /** Puts the parcel into the arguments of a query about a place. */
  readonly survey: Survey;
}

export class LiveRequests {
  /** By feature and log. `live-queries.ts` removes those that no query uses. */
  readonly sources: Map<string, LiveSource> = new Map();
  readonly #o: LiveRequestsOptions;

  constructor(options: LiveRequestsOptions) {
    this.#o = options;
  }

  /** The answer holds until the world has other calls. */
  read(player: PlayerId, { call: name, args: said, region }: WatchRequest): ParsedRequest | RefusedRequest {
    const { calls, clock, survey, regionFor } = this.#o;
    const call = calls.find(name);
    const refusal = refusedToPlayers(call);
    if (call === undefined || refusal !== undefined) return refused(refusal ?? 'unknown-call', `no query ${name}`);
    let args: Uint8Array;
    try {
      const given = call.isSurveyed === true ? survey(said, call.args) : said;
      const hasLevels = this.#o.hasLevels?.() === true;
      args = encodeWith(call.args, parsePlayersArgs(call.args, given, { call: call.name, player, clock, hasLevels }));
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      const outcome = playerArgsRefusal(cause);
      return { ...refusedRequest(outcome.reason, outcome.detail ?? null), outcome };
    }
    const find = (query: string): GroupCall | undefined => calls.find(`${call.feature.name}.${query}`);
    const [run, news] = [find(RUN), find(NEWS)];
    const hasLog = (call.group ?? regionFor(player, region)) !== undefined;
    if (call.mode !== 'query' || run === undefined || news === undefined || !hasLog)
      return refused('not-watchable', `players can't watch ${name}`);
    return { call, run, news, args, key: `${name} ${octetText(args)}` };
  }

  /**
   * Returns `current` if that still holds, so that a gateway checks thousands of watches cheaply. Returns `undefined`
   * if nobody knows yet in which region the player will be.
   */
  requestFor(watch: WatchedBy, current?: QueryRequest): QueryRequest | undefined {
    const { watcher, wanted, read, zone } = watch;
    if ('refused' in read) return read;
    const { call, run, news } = read;
    const barred = watcher.barredFrom?.(call);
    if (barred !== undefined) return refusedRequest(barred.reason, barred.detail ?? null);
    const isRegional = call.group === undefined;
    if (isRegional && wanted.region === null && this.#o.isBetweenRegions?.(watcher.player) === true) return undefined;
    const first = isRegional ? this.firstLogOf(watch) : watch.place?.log;
    const isDetoured = zone !== undefined && zone.first === first;
    const log = isDetoured ? zone.log : first;
    if (current !== undefined && 'source' in current && current.args === read.args && current.source.log === log)
      return current;
    const place = sourceKey(news.name, log ?? call.group);
    const source = this.sources.get(place) ?? new LiveSource({ log, run, news });
    this.sources.set(place, source);
    // A shard sends each player on to their own home, so two players never share such a request.
    const whose = call.isAtHome === true ? ` ${watcher.player}` : '';
    return { ...read, source, key: `${place}${whose} ${read.key}` };
  }

  /** Whether the player's steps may take the watch to another log. */
  followsPlayer({ watcher: { player }, wanted, read }: WatchedBy): boolean {
    if ('refused' in read || read.call.group !== undefined) return false;
    if (wanted.region === null && this.#o.canTravel?.() !== false) return true;
    const region = this.#o.regionFor(player, wanted.region);
    return region !== undefined && this.#o.zoneFor?.(region, read.call, player, null) !== undefined;
  }

  /** Returns the log of a region or zone that a regional watch goes to, unless a log has sent it on. */
  firstLogOf({ watcher: { player }, wanted, read }: WatchedBy): number | undefined {
    const region = this.#o.regionFor(player, wanted.region);
    return region === undefined || 'refused' in read
      ? region
      : (this.#o.zoneFor?.(region, read.call, player, wanted.args) ?? region);
  }
}

function refused(reason: WatchRefusal | CommonRefusal, detail: string): RefusedRequest {
  return refusedRequest(reason, detail);
}

function refusedRequest(reason: string, detail: string | null): RefusedRequest {
  return { refused: { reason, detail }, key: JSON.stringify([reason, detail]) };
}
