// What players of this node see of things, and what the regions that it has show to all gateways.
//
// `spaces.ts` has one and carries its messages. Region copies hand in what their logs have changed (`ofLog`), player sessions
// who wants to see things. `world/space/things.ts` and `scenes.ts` decide; here are the clock and the links.
// Invariant: a thing is shown as a majority of its region's copies has it, so no promotion takes anything back.
import { withoutHeights } from '../../base/height.ts';
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import { firstWithin } from '../../base/reached-limits.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { POSES } from '../../wire/space/poses.ts';
import type { SharedFrame, SpaceMessage } from '../../wire/space/space.ts';
import { type CellNews, encodeThings, type Thing, thingId } from '../../wire/space/things.ts';
import { type ShownRow, SHOWN_PUSH } from '../../world/hooks/shown-rows.ts';
import { nearestFirst, type SceneFrames } from '../../world/space/nearest-frames.ts';
import type { PlayerAudience, SightCheck } from '../../wire/space/audiences.ts';
import { Scenes } from '../../world/space/scenes.ts';
import type { View } from '../../wire/space/shown-past.ts';
import { ThingsPast } from '../../world/space/things-past.ts';
import { DEFAULT_SIGHT_METRES } from '../../world/space/region.ts';
import type { Territory } from '../../world/space/territory.ts';
import { Things, isPublic } from '../../world/space/things.ts';
import type { Membership } from '../../world/space/hidden-things.ts';
import { PlacedThings } from './placed-things.ts';
import type { PastThing } from './past-screen.ts';
import { ThingsOutbox } from './things-outbox.ts';
import type { RegionPlan } from '../topology/topology.ts';

/** Players are sent what has changed so often. */
const SHOW_MS = 100;
/** Halfway through a tick, its creatures' turns and its first motion have arrived. */
const SHOW_AT_MS = 50;
/** Changes of a region wait so long for others, to leave together. */
const GATHER_MS = 20;
/** Regions are asked so often for every cell that somebody sees: a message may have been lost. */
const ASK_ALL_MS = 1_000;
/** Rows of a region that are taken over at once when its primary begins: a few milliseconds. */
const ROWS_AT_ONCE = 5_000;
/**
 * This many frames may wait for a player's link, besides twice the largest batch. So a scene of any size arrives. A
 * player who is farther behind is sent everything again.
 */
const UNSENT_MAX = 128;
/** A link that has taken some of its frames is offered more after this time. */
const OFFER_AGAIN_MS = 10;
/** The dashboard's magnifier draws this many of the nearest things. They fit into a frame. */
const LOOKED_AT_MAX = 60;

/** A player's link. */
export interface SceneViewer {
  /** False while too much waits in the link: nothing was sent. */
  offer(frame: Uint8Array): boolean;
}

export interface SightsOptions {
  readonly clock: Clock;
  /** The regions that players know by name. */
  readonly regions: readonly RegionPlan[];
  /** Without it, no region has zones. */
  readonly territory?: Territory;
  /** Carries a message to the primary of a region, if that can read it. It may be lost. */
  toRegion(region: number, message: SpaceMessage): void;
  toGateway(gateway: NodeId, region: number, message: SpaceMessage): void;
  /** Where a player stands in a log of this node, or in a zone next to it; `undefined` if that is elsewhere. */
  standsIn(region: number, player: PlayerId): Place | undefined;
  /** Returns who sees a player, by the rows of a log here. */
  audienceOf?(region: number, player: PlayerId): PlayerAudience;
  /** Returns the groups of a player of this gateway. */
  readonly membershipOf?: (player: PlayerId) => Membership;
  /** Returns whether a new primary has yet to report entries of the former one. */
  isBehind?(region: number): boolean;
  /** Returns the time by which a log's things walk. After a wrong clock, it's ahead of the wall clock. */
  timeIn?(region: number): number | undefined;
  /** Names at least the players for whom `standsIn` has a place. */
  playersIn(region: number): Iterable<PlayerId>;
  /** Where a player of this gateway stands; `undefined` while in no region. */
  placeOf(player: PlayerId): Place | undefined;
  /** Without a level, clients may not know ways that rise. So they get none, whatever a rule has stored. */
  hasLevels?(): boolean;
}

/** The frames that a link had no room for. */
interface Unsent {
  readonly frames: Uint8Array[];
  /** The most frames that came at once. */
  largestBatch: number;
}

/** A region whose primary is here. */
interface OwnRegion {
  readonly region: number;
  readonly things: Things;
  readonly past: ThingsPast;
  readonly outbox: ThingsOutbox;
  /** Rows that are to be shown, the next one first. */
  rows: ShownRow[];
  expiredAtMs: number;
  /** Rows that are wherever their players are. */
  readonly avatars: Map<PlayerId, Omit<Thing, 'place'>[]>;
  /** Players whose rows are shown: most of those who have some were here long ago. */
  readonly here: Set<PlayerId>;
}

export class Sights {
  /** Only a world with `rewinds` pays for the past. */
  keepsPast = false;
  #o: SightsOptions;
  #scenes: Scenes;
  readonly #viewers = new Map<PlayerId, SceneViewer>();
  /** What a link had no room for: it takes only a few frames at once. */
  readonly #unsent = new Map<PlayerId, Unsent>();
  readonly #own = new Map<number, OwnRegion>();
  readonly #gathering = new Map<number, () => void>();
  #askedAllAtMs = Number.NEGATIVE_INFINITY;
  #haveTilesMoved = false;
  #cancelOffer: (() => void) | undefined;
  #cancelShow: (() => void) | undefined;

  constructor(options: SightsOptions) {
    this.#o = options;
    this.#scenes = new Scenes(options.regions, options.territory, options.membershipOf);
  }

  /** This node has joined a realm with these regions. It has no players just now. */
  showOnly(regions: readonly RegionPlan[]): void {
    this.#o = { ...this.#o, regions };
    this.#scenes = new Scenes(regions, this.#o.territory, this.#o.membershipOf);
  }

  /** Tiles have other owners. Views follow when they are shown next. */
  tilesMoved(): void {
    this.#haveTilesMoved = true;
  }

  /**
   * Returns the log of a thing near a player of this gateway, or `undefined` if no player here sees such a thing.
   * `of` is its table, as `feature.table`. Without it, the nearest thing with that key counts.
   */
  logOfThing(player: PlayerId, key: unknown, of?: string): number | undefined {
    const place = this.#o.placeOf(player);
    return place && this.#scenes.logOf(place, { of, key: JSON.stringify(key) }, this.#nowMs);
  }

  /** The player is sent frames of things from now on. */
  watch(player: PlayerId, viewer: SceneViewer): void {
    this.#viewers.set(player, viewer);
    this.#leaves(player);
    this.#cancelShow ??= this.#showSoon();
  }

  /** The link has ended; ignored if the player has another one by now. */
  unwatch(player: PlayerId, viewer: SceneViewer): void {
    if (this.#viewers.get(player) !== viewer) return;
    this.#viewers.delete(player);
    this.#leaves(player);
  }

  /** Takes out of a region's notices what they say of things; returns the others, which players are sent. */
  ofLog(region: number, notices: readonly Notice[]): readonly Notice[] {
    if (!notices.some(({ push }) => push === SHOWN_PUSH)) return notices;
    for (const { push, value } of notices) {
      if (push !== SHOWN_PUSH) continue;
      const { isAll, rows } = value as { readonly isAll: boolean; readonly rows: readonly ShownRow[] };
      if (isAll) {
        this.closed(region);
        this.#own.set(region, this.#begun(region));
      }
      const own = this.#own.get(region);
      // One by one: all rows of a region are more than a call takes.
      if (own !== undefined) for (const row of rows) own.rows.push(row);
    }
    this.#takeRows(region);
    return notices.filter(({ push }) => push !== SHOWN_PUSH);
  }

  /** Sends gateways the changes that wait. Call it before the region sends motion, so that both travel together. */
  sendGathered(region: number): void {
    const [cancel, own] = [this.#gathering.get(region), this.#own.get(region)];
    if (cancel === undefined) return;
    cancel();
    this.#gathering.delete(region);
    if (own !== undefined) this.#send(region, own);
  }

  /** Sends the changes that wait, and returns whether all reported rows have left for that gateway. */
  flush(region: number, gateway: NodeId): boolean {
    this.sendGathered(region);
    const own = this.#own.get(region);
    return own === undefined || (own.rows.length === 0 && !own.outbox.isBusy(gateway));
  }

  /** These players have just been sent motion. What has changed around them leaves in the same write. */
  showWith(motion: readonly Pick<SharedFrame, 'players'>[]): void {
    if (this.#viewers.size === 0) return;
    const nowMs = this.#nowMs;
    for (const { players } of motion)
      for (const player of players) this.#sendAll(this.#scenes.takeWithMotion(playerId(player), nowMs));
  }

  /** The player's audience may have changed, and with it that of the rows that move with them. */
  showAgain(region: number, player: PlayerId): void {
    const own = this.#own.get(region);
    const rows = own?.avatars.get(player);
    if (own === undefined || rows === undefined) return;
    for (const row of rows) this.#putWith(own, player, row);
    this.#gather(own);
  }

  /** Shows a row that no log stores, and that moves with its player. */
  carry(region: number, player: PlayerId, row: Omit<Thing, 'place'>): void {
    const own = this.#own.get(region);
    const isShown = own?.avatars.get(player)?.some((each) => each.of === row.of && each.row === row.row) === true;
    if (own === undefined || isShown) return;
    this.#carry(own, player, row);
    this.#gather(own);
  }

  /** Takes back a row of `carry`. If the player has only crossed an edge, it lingers until the next log shows it. */
  drop(region: number, player: PlayerId, of: string): void {
    const own = this.#own.get(region);
    if (own === undefined) return;
    this.#forget(own, { of }, player);
    own.things.remove(thingId({ of, key: String(player) }), this.#o.standsIn(region, player) !== undefined);
    this.#gather(own);
  }

  /** Another node has the region now. */
  closed(region: number): void {
    this.#own.get(region)?.outbox.stop();
    this.#own.delete(region);
  }

  timeIn(region: number): number {
    return this.#o.timeIn?.(region) ?? this.#o.clock.wallMs();
  }

  /** See `Things.around`. */
  around(region: number, place: Place): readonly Thing[] {
    return this.#own.get(region)?.things.around(place) ?? [];
  }

  /** Returns where a screen showed the things around a place, by the log's time. It lists only those that have just turned. */
  shownIn(region: number, around: Place, metres: number, view: View): readonly PastThing[] {
    const own = this.#own.get(region);
    const shown: PastThing[] = [];
    own?.things.eachWithin(around, metres, ({ of, key }, id) => {
      const place = own.past.shownAt(id, view);
      if (place !== undefined) shown.push({ of, key, place });
    });
    return shown;
  }

  /** All that a region here shows, for the dashboard. */
  placedIn(region: number): PlacedThings {
    return new PlacedThings(this.#isOutdated(region) ? undefined : this.#own.get(region));
  }

  /** One frame of what is near a player of a region here, for somebody who looks on. */
  lookAt(region: number, player: PlayerId): readonly Uint8Array[] {
    if (this.#o.audienceOf?.(region, player) !== undefined || this.#isOutdated(region)) return [];
    const place = this.#o.standsIn(region, player);
    const nowMs = this.timeIn(region);
    const things = place === undefined ? [] : this.around(region, place).filter(isPublic);
    const all = things.filter(({ of }) => of !== POSES).map((thing, at) => ({ number: at + 1, thing }));
    const nearest = place === undefined ? [] : nearestFirst(all, place, nowMs);
    const put = firstWithin(nearest, LOOKED_AT_MAX, 'listed-rows', 'the dashboard');
    return encodeThings({ isAll: true, put, gone: [] }, nowMs).slice(0, 1);
  }

  /** Tells a gateway the versions of these cells, behind all their changes. Without an answer, it asks again. */
  confirmCells(gateway: NodeId, region: number, { round, cells: keys }: SightCheck): void {
    const own = this.#own.get(region);
    if (own === undefined || keys.length === 0 || this.#isOutdated(region) || !this.flush(region, gateway)) return;
    const cells = keys.map((cell) => ({ cell, version: own.things.versionOf(cell) }));
    this.#o.toGateway(gateway, region, { kind: 'cells-checked', round, cells });
  }

  /** A log has confirmed these players' groups after the check of this round. */
  playersChecked(players: readonly PlayerId[], round: number): void {
    for (const player of players) this.#scenes.playerChecked(player, round);
  }

  received(from: NodeId, region: number, message: SpaceMessage): void {
    if (message.kind === 'things') return this.#heard(region, message.cells);
    if (message.kind === 'cells-checked') return this.#scenes.cellsChecked(region, message);
    const own = this.#own.get(region);
    // Until all rows are there a gateway gets no answer, and asks again.
    if (message.kind !== 'watch-things' || own === undefined || own.rows.length > 0) return;
    if (this.#isOutdated(region)) return;
    if (own.outbox.isBusy(from)) own.things.stillWatched(from, message.cells, this.#nowMs);
    else own.things.watched(from, message.cells, this.#nowMs);
    this.#send(region, own);
  }

  stop(): void {
    this.#cancelShow?.();
    this.#cancelOffer?.();
    for (const { outbox } of this.#own.values()) outbox.stop();
    for (const cancel of this.#gathering.values()) cancel();
  }

  /** A primary that looks back must know when screens got its changes. So they wait for nothing here. */
  #heard(region: number, cells: readonly CellNews[]): void {
    const receive = (): void => this.#scenes.received(region, cells, this.#nowMs);
    if (this.#o.hasLevels?.() === true) receive();
    else withoutHeights(receive);
    if (this.keepsPast && cells.some(hasFigures)) this.#sendAll(this.#scenes.takeAtOnce(this.#nowMs));
  }

  /** The last entries of a former primary may have changed, deleted or hidden the rows that are here. */
  #isOutdated(region: number): boolean {
    return this.#o.isBehind?.(region) === true;
  }

  #begun(number: number): OwnRegion {
    const { clock, regions, territory } = this.#o;
    const named = territory?.regionOf(number)?.number ?? number;
    const { sightMetres = DEFAULT_SIGHT_METRES } = regions.find((region) => region.number === named) ?? {};
    // No former primary had as many changes in a millisecond.
    return {
      region: number,
      things: new Things(sightMetres, clock.wallMs() * 1_000),
      past: new ThingsPast(),
      outbox: new ThingsOutbox(clock, (gateway, message) => this.#o.toGateway(gateway, number, message)),
      rows: [],
      expiredAtMs: this.#nowMs,
      avatars: new Map(),
      here: new Set(),
    };
  }

  #takeRows(region: number): void {
    const own = this.#own.get(region);
    if (own === undefined) return;
    const timeMs = this.timeIn(region);
    for (const { of, key, place, row, movedTo, shownTo } of own.rows.splice(0, ROWS_AT_ONCE)) {
      const thing = { of, key: JSON.stringify(key), row: JSON.stringify(row) };
      if (this.keepsPast) own.past.changes(thingId(thing), own.things.get(thingId(thing))?.place, place);
      if (typeof place === 'number') this.#carry(own, playerId(place), thing);
      else if (place !== null) own.things.put({ ...thing, place, ...(shownTo && { shownTo }) }, timeMs);
      else {
        this.#forget(own, thing, key);
        own.things.remove(thingId(thing), movedTo !== undefined);
      }
    }
    if (own.rows.length > 0) return this.#o.clock.defer(() => this.#takeRows(region));
    this.#gather(own);
  }

  #gather({ region, things }: OwnRegion): void {
    if (!things.hasNews || this.#gathering.has(region)) return;
    const cancel = this.#o.clock.wakeAt(this.#nowMs + GATHER_MS, () => this.sendGathered(region));
    this.#gathering.set(region, cancel);
  }

  /** Shows a player's row to that player and their audience. While the audience is unknown, the row stays as it was. */
  #putWith(own: OwnRegion, player: PlayerId, row: Omit<Thing, 'place'>): void {
    const place = this.#o.standsIn(own.region, player);
    const audience = place && this.#o.audienceOf?.(own.region, player);
    if (place === undefined || audience === 'unknown') return;
    own.here.add(player);
    own.things.put({ ...row, place, ...(audience && { shownTo: [player, ...audience] }) }, this.timeIn(own.region));
  }

  /** Remembers a row that moves with its player, and shows it if the player is here. */
  #carry(own: OwnRegion, player: PlayerId, row: Omit<Thing, 'place'>): void {
    const rows = own.avatars.get(player) ?? [];
    own.avatars.set(player, [...rows.filter(({ of }) => of !== row.of), row]);
    if (this.#o.standsIn(own.region, player) === undefined) return own.things.remove(thingId(row));
    own.here.add(player);
    this.#putWith(own, player, row);
  }

  /** A row that was wherever its player is, if it was one, is so no more. */
  #forget(own: OwnRegion, { of }: Pick<Thing, 'of'>, key: unknown): void {
    const player = typeof key === 'number' ? playerId(key) : undefined;
    const rows = player === undefined ? undefined : own.avatars.get(player);
    if (player === undefined || rows === undefined) return;
    const left = rows.filter((row) => row.of !== of);
    if (left.length > 0) own.avatars.set(player, left);
    else own.avatars.delete(player);
  }

  /** Players have come, gone, and walked since the last second. */
  #follow(region: number, own: OwnRegion): void {
    for (const player of own.here) {
      if (this.#o.standsIn(region, player) !== undefined) continue;
      own.here.delete(player);
      for (const row of own.avatars.get(player) ?? []) own.things.remove(thingId(row));
    }
    for (const player of this.#o.playersIn(region)) {
      const [rows, place] = [own.avatars.get(player), this.#o.standsIn(region, player)];
      if (rows === undefined || place === undefined) continue;
      own.here.add(player);
      for (const row of rows) if (!own.things.isIn(thingId(row), place)) this.#putWith(own, player, row);
    }
  }

  #send(region: number, own: OwnRegion): void {
    const nowMs = this.#nowMs;
    if (nowMs - own.expiredAtMs >= ASK_ALL_MS) {
      own.expiredAtMs = nowMs;
      own.things.expire(nowMs);
      own.things.walk(this.timeIn(region));
      this.#follow(region, own);
    }
    const timeMs = this.timeIn(region);
    own.past.sent(timeMs);
    for (const [gateway, cells] of own.things.take(timeMs)) own.outbox.add(gateway, cells);
  }

  #showSoon(): () => void {
    return this.#o.clock.wakeAt(nextTickMs(this.#nowMs - SHOW_AT_MS, SHOW_MS) + SHOW_AT_MS, () => {
      this.#cancelShow = this.#viewers.size > 0 ? this.#showSoon() : undefined;
      this.#show();
    });
  }

  #show(): void {
    if (this.#haveTilesMoved) this.#scenes.tilesMoved(this.#nowMs);
    this.#haveTilesMoved = false;
    for (const player of this.#viewers.keys()) {
      const place = this.#o.placeOf(player);
      if (place === undefined) this.#leaves(player);
      else this.#scenes.stands(player, place);
    }
    this.#ask();
    this.#offerUnsent();
    this.#sendAll(this.#scenes.take(this.#nowMs));
    this.#scenes.takeChecks()?.forEach(([log, check]) => this.#o.toRegion(log, { kind: 'check-sight', ...check }));
  }

  #sendAll(scenes: Iterable<SceneFrames>): void {
    for (const { frames, players } of scenes) {
      for (const player of players) {
        if (this.#o.placeOf(player) === undefined) this.#leaves(player);
        else this.#sendFrames(player, frames);
      }
    }
  }

  #sendFrames(player: PlayerId, frames: readonly Uint8Array[]): void {
    const unsent = this.#unsent.get(player);
    if (unsent === undefined) {
      const taken = this.#offer(player, frames);
      if (taken < frames.length) this.#unsent.set(player, { frames: frames.slice(taken), largestBatch: frames.length });
    } else if (unsent.frames.length < UNSENT_MAX + 2 * unsent.largestBatch) {
      for (const frame of frames) unsent.frames.push(frame);
      unsent.largestBatch = Math.max(unsent.largestBatch, frames.length);
    } else {
      this.#unsent.delete(player);
      this.#scenes.missed(player);
    }
  }

  #offerUnsent(): void {
    for (const [player, { frames }] of this.#unsent) {
      frames.splice(0, this.#offer(player, frames));
      if (frames.length === 0) this.#unsent.delete(player);
    }
  }

  /** Returns how many frames the player's link has taken. */
  #offer(player: PlayerId, frames: readonly Uint8Array[]): number {
    const viewer = this.#viewers.get(player);
    const refused = frames.findIndex((frame) => viewer?.offer(frame) === false);
    if (refused > 0) {
      this.#cancelOffer ??= this.#o.clock.wakeAt(this.#nowMs + OFFER_AGAIN_MS, () => {
        this.#cancelOffer = undefined;
        this.#offerUnsent();
      });
    }
    return refused < 0 ? frames.length : refused;
  }

  #leaves(player: PlayerId): void {
    this.#unsent.delete(player);
    this.#scenes.leaves(player);
  }

  #ask(): void {
    const nowMs = this.#nowMs;
    const isAll = nowMs - this.#askedAllAtMs >= ASK_ALL_MS;
    if (isAll) this.#askedAllAtMs = nowMs;
    for (const [region, messages] of this.#scenes.asks(isAll)) {
      for (const cells of messages) if (cells.length > 0) this.#o.toRegion(region, { kind: 'watch-things', cells });
    }
  }

  get #nowMs(): number {
    return this.#o.clock.monotonicMs();
  }
}

/** Returns whether a figure may have changed its way. */
function hasFigures({ put }: CellNews): boolean {
  return put.some(({ of }) => of !== POSES);
}
