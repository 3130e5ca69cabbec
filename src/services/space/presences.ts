// The players of a gateway who are in the world, wherever on Earth and whichever node has their region.
//
// Player sessions call it; it carries out what `world/space/presence` decides, over the peers or, where
// this node is itself the region's primary, at once. A player's link stays what it is when they walk into
// another region, and when a region gets another primary.
// Invariant: whoever called `enter` is answered exactly once, unless their link ends first.
import { nextTickMs } from '../../base/ticks.ts';
import type { Decision } from '../../base/errors.ts';
import { hasHeight, placeFrom } from '../../base/height.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Entered } from '../../wire/space/position-calls.ts';
import { decodeServerMotion, decodeUpdate, encodeCorrection, encodeUpdate } from '../../wire/space/motion.ts';
import type { Move, MoveStamp } from '../../wire/space/moves.ts';
import { type InRegion, PRESENT_MAX, type SpaceMessage, type StayMark } from '../../wire/space/space.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { type EnterRefusal, Presence, type PresenceEffect, type Unavailable } from '../../world/space/presence.ts';
import { DEFAULT_TICK_MS, UNSEEN_MS } from '../../world/space/region.ts';
import { TakenMoves } from '../../world/space/taken-moves.ts';
import { Territory } from '../../world/space/territory.ts';
import type { RegionPlan } from '../topology/topology.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { MapLink, type MapViewer } from './map-link.ts';
import { TickStamps } from './tick-stamps.ts';
import { TilePages } from './tile-pages.ts';

/** How often each region is told whom this gateway has there; `UNNAMED_MS_MAX` is three of them. */
const NAME_EVERY_MS = 1_000;
const SWEEP_MS = 50;
/** A client repeats an entry that no region has answered well within this time. */
const REENTERS_MS = 10_000;
/** A client's commands may name the region that its player has left for this long. Clients retry for 5 s. */
const FORMER_REGION_MS = 8_000;
/** A player reaches things beyond an edge that is this near: 0.02 degrees, which are 200 m even at a latitude of 85. */
const EDGE_LON = 200_000;
/** A line moves once a second. */
const IN_LINE = { kind: 'unavailable', retryAfterMs: 1_000 } as const;

export type EnterOutcome = Decision<Entered, EnterRefusal> | Unavailable;

/** Frames of everybody in a row that a slow player must take before they get all frames again. */
const SLOW_FRAMES = 5;

/** A player's link, as far as the world needs it. */
export interface Viewer {
  /** Sends what may be lost; false when the player is too slow for it. Must not change the bytes. */
  offer(frame: Uint8Array): boolean;
  /** Another region has the player now, without a break. */
  crossed(entered: Entered): void;
  /** The player is in the world through another link, at whatever gateway. */
  superseded(): void;
}

export interface PresencesOptions {
  readonly clock: Clock;
  readonly regions: readonly RegionPlan[];
  /** Without it, the world has `regions` for good. */
  readonly territory?: Territory<RegionPlan>;
  /** Carries a message to the primary of a region, as far as one is known; it may be lost. */
  send(region: number, message: SpaceMessage): void;
  /** The player's call to enter has its answer. */
  settled?(player: PlayerId): void;
  /** The player is about to leave the world. */
  leaving?(player: PlayerId): void;
}

interface Player {
  readonly presence: Presence;
  readonly viewer: Viewer;
  /** In a world with maps, it follows the player's steps, and `presence` only counts epochs. */
  readonly onMap: MapLink | undefined;
  readonly moves: TakenMoves;
  /** The last entry got no answer at this time. Clients repeat commands meanwhile, so a move waits here. */
  unanswered?: { readonly atMs: number; move?: Move } | undefined;
  settle: ((outcome: EnterOutcome) => void) | undefined;
  /** A region has let the player in, and none has refused them since. Their client enters again after a failover. */
  isAdmitted: boolean;
  /** Of the newest update: what a correction refers to. */
  sequence: number;
  /** 0: gets every frame; else so many frames of everybody more until they do. */
  slow: number;
  /** The region that took the player last, and from when its rules see them. A zone believes this without a ghost. */
  last: { readonly region: number | undefined; readonly seenFromMs: number } | undefined;
  /** The region before that one. */
  former?: { readonly region: number | undefined; readonly leftAtMs: number };
}

export class Presences {
  /** The region that holds the world's maps. It's `undefined` on the Earth. */
  mapsRegion: RegionPlan | undefined;
  /** The world has layers or blank maps, so a client must say that it can show them. */
  needsLayers = false;
  /** The world has a level, so a client must say that it knows heights. */
  needsLevels = false;
  readonly tilePages: TilePages;
  readonly #options: PresencesOptions;
  readonly #territory: Territory<RegionPlan>;
  readonly #regionOf = (place: Place, holder?: number): number =>
    this.#territory.logAt(place, this.mapsRegion?.number ?? holder);
  readonly #stamps = new TickStamps();
  readonly #players = new Map<PlayerId, Player>();
  /** Those whose entry waits for an answer. */
  readonly #waiting = new Set<PlayerId>();
  #cancelSweep: (() => void) | undefined;
  #cancelNaming: () => void = () => {};
  #framesSkipped = 0;
  /** The highest one of any link that has ended here, or that another gateway has claimed. */
  #endedEpoch = 0;

  constructor(options: PresencesOptions) {
    this.#options = options;
    this.#territory = options.territory ?? new Territory(options.regions);
    this.tilePages = new TilePages(options.clock, (message) => options.send(this.#regionOf(MAPS_ORIGIN), message));
  }

  start(): void {
    const { clock } = this.#options;
    this.#cancelNaming = clock.wakeAt(nextTickMs(clock.monotonicMs(), NAME_EVERY_MS), () => {
      this.#nameAll();
      this.start();
    });
  }

  stop(): void {
    this.#cancelNaming();
    this.#cancelSweep?.();
    this.tilePages.stop();
  }

  /** How many players are in the world through this gateway. */
  get count(): number {
    return this.#players.size;
  }

  /** The shortest tick of all regions: nobody has reason to report more often than that. */
  get tickMsMin(): number {
    return Math.min(...this.#territory.regions.map(({ tickMs }) => tickMs ?? DEFAULT_TICK_MS));
  }

  get framesSkipped(): number {
    return this.#framesSkipped;
  }

  holds(player: PlayerId): boolean {
    return this.#players.get(player)?.presence.isWanted === true;
  }

  /** Where the player is and who is asked to take them; `undefined` when they have no link here. */
  presenceOf(player: PlayerId): Presence | undefined {
    return this.#players.get(player)?.presence;
  }

  /** Returns where the player stands, or `undefined` while no region has them. */
  placeOf(player: PlayerId): Place | undefined {
    const known = this.#players.get(player);
    return this.#standsIn(known) === undefined ? undefined : (known?.onMap?.presence.place ?? known?.presence.place);
  }

  /** Returns where the player stands, if this is the sequence of their last update. */
  placeOfStep(player: PlayerId, sequence: number): Place | undefined {
    return this.#players.get(player)?.sequence === sequence ? this.placeOf(player) : undefined;
  }

  /** The region in which the player stands; `undefined` while none has them. */
  regionOf(player: PlayerId): RegionPlan | undefined {
    const number = this.#standsIn(this.#players.get(player));
    return number === undefined ? undefined : this.#territory.regionOf(number);
  }

  /** Lists the region that took the player last, the one that they have just left, and those just beyond an edge. */
  latestRegions(player: PlayerId, regions: readonly RegionPlan[]): readonly number[] {
    const { last, former } = this.#players.get(player) ?? {};
    const isRecent = former !== undefined && this.#nowMs - former.leftAtMs < FORMER_REGION_MS;
    const place = this.mapsRegion === undefined ? this.placeOf(player) : undefined;
    const beside = [-EDGE_LON, EDGE_LON].map((east) => place && regionAt(regions, { ...place, lon: place.lon + east }));
    const numbers = [last?.region, isRecent ? former.region : undefined, ...beside.map((region) => region?.number)];
    return numbers.filter((number) => number !== undefined);
  }

  /** Returns the log in which the player stands, a zone or a region's own. During a hand-over that is the next log. */
  logOf(player: PlayerId): number | undefined {
    const { region, nextRegion } = this.presenceOf(player) ?? {};
    if (region === undefined || nextRegion === undefined) return region ?? nextRegion;
    return this.#territory.regionOf(region) === this.#territory.regionOf(nextRegion) ? nextRegion : region;
  }

  /** Whether no region has the player now, but one is about to: they are entering, or their region has failed. */
  isBetweenRegions(player: PlayerId): boolean {
    const known = this.#players.get(player);
    return known !== undefined && known.presence.region === undefined && (known.isAdmitted || known.presence.isWanted);
  }

  /** Who is in the world through this gateway, and in which region. */
  regions(): ReadonlyMap<number, string> {
    const all = [...this.#players.keys()].flatMap((player) => {
      const region = this.regionOf(player);
      return region === undefined ? [] : [[player, region.name] as const];
    });
    return new Map(all);
  }

  /** Puts the player there, from wherever they were. `settle` is called once, soon or after a while. */
  enter(
    player: PlayerId,
    o: { readonly place: Place; readonly viewer: Viewer; settle(outcome: EnterOutcome): void },
  ): void {
    const known = this.#players.get(player) ?? this.#newPlayer(player, o.viewer);
    const { onMap } = known;
    if (onMap === undefined) return this.#enter(player, known, o.place, o.settle);
    // On a map the log decides. The client believes its own place once it has the answer, so the correction follows that.
    this.#enter(player, known, MAPS_ORIGIN, (outcome) => {
      o.settle(outcome);
      const { place } = onMap.presence;
      if (outcome.kind === 'done' && place !== undefined) onMap.correct({ sequence: 0, reason: 'moved', ...place });
    });
  }

  /** Puts the player where a world with maps has them. `settle` is called once. */
  appear(player: PlayerId, o: { readonly viewer: Viewer & MapViewer; settle(outcome: EnterOutcome): void }): void {
    const known = this.#players.get(player) ?? this.#newPlayer(player, o.viewer);
    if (known.onMap !== undefined) known.onMap.mapViewer = o.viewer;
    this.#enter(player, known, MAPS_ORIGIN, o.settle);
  }

  #enter(player: PlayerId, known: Player, place: Place, settle: (outcome: EnterOutcome) => void): void {
    known.settle?.({ kind: 'unavailable', retryAfterMs: 0 });
    known.settle = undefined;
    known.moves.entered(this.#nowMs);
    const effects = known.presence.enter(place, this.#nowMs);
    known.settle = settle;
    this.#do(player, effects);
  }

  /** The world's rules have the player stand there from now on. On a map, the primary says so itself. */
  put(player: PlayerId, place: Place, stamp?: MoveStamp): void {
    const known = this.#players.get(player);
    if (known === undefined || known.onMap !== undefined) return;
    if (!this.holds(player)) {
      if (known.unanswered !== undefined && stamp?.ageMs === null) known.unanswered.move = { place, stamp };
      return;
    }
    if (!known.moves.take(stamp, { nowMs: this.#nowMs, wallMs: this.#options.clock.wallMs() })) return;
    known.viewer.offer(encodeCorrection({ sequence: known.sequence, reason: 'too-fast', ...place }));
    this.#do(player, known.presence.put(place, this.#nowMs));
  }

  /** Returns the epoch of a player who is in the world. It's `undefined` while their call to enter waits. */
  admittedEpoch(player: PlayerId): number | undefined {
    const known = this.#players.get(player);
    return known?.isAdmitted === true && known.settle === undefined && known.presence.isWanted
      ? known.presence.epoch
      : undefined;
  }

  /** Links that enter from now on begin above this epoch. */
  beginAbove(epoch: number): void {
    this.#endedEpoch = Math.max(this.#endedEpoch, epoch);
  }

  /** A later link has the player, at another gateway. */
  supersede(player: PlayerId): void {
    this.#players.get(player)?.viewer.superseded();
  }

  /** False when the player was not in the world. */
  leave(player: PlayerId): boolean {
    const known = this.#players.get(player);
    if (known === undefined) return false;
    this.#options.leaving?.(player);
    const { wasIn, effects } = known.presence.leave();
    this.#do(player, effects);
    this.beginAbove(known.presence.epoch);
    this.#players.delete(player);
    this.#waiting.delete(player);
    return wasIn;
  }

  /** Takes a motion frame. Throws `InvalidInputError` for bytes that are none. */
  moved(player: PlayerId, bytes: Uint8Array): void {
    const known = this.#players.get(player);
    if (known === undefined) return;
    const update = decodeUpdate(bytes);
    // A primary of the previous release can't read it. An honest client sends one if a publish has removed its level.
    if (hasHeight(update) && !this.needsLevels) return;
    const [place, { sequence }] = [placeFrom(update), update];
    known.sequence = sequence;
    if (known.onMap === undefined) return this.#do(player, known.presence.moved(place, bytes, this.#nowMs));
    known.onMap.presence.stepped(place, sequence, this.#nowMs);
    const stay = known.presence.settledStay;
    if (stay !== undefined) this.#options.send(stay.region, { kind: 'move', player, epoch: stay.epoch, update: bytes });
  }

  /** What a region says. */
  received(region: number, message: SpaceMessage): void {
    if (message.kind === 'frames') return this.#show(region, message.frames);
    if (message.kind === 'tiles') return this.tilePages.received(message);
    if (message.kind === 'chunks') return this.#passChunks(region, message);
    if (!('player' in message)) return;
    const player = playerId(message.player);
    const known = this.#players.get(player);
    const stay = { region, epoch: message.epoch };
    if (known === undefined) {
      // Nobody wants to be there any more, and the region shall not keep them.
      const { epoch } = stay;
      if (message.kind === 'entered' || message.kind === 'hand-over')
        this.#options.send(region, { kind: 'leave', player, epoch });
      return;
    }
    this.#do(player, this.#effectsOf(known, stay, message));
  }

  /** The region has another primary: players who are there enter again by themselves. */
  regionLost(region: number): void {
    this.#stamps.forget(region);
    for (const [player, { presence }] of this.#players) {
      this.#do(player, presence.regionLost(region, this.#nowMs));
    }
  }

  #passChunks(region: number, { batches, pieces }: Extract<SpaceMessage, { kind: 'chunks' }>): void {
    const passed = batches.filter((batch) => {
      const { presence, onMap } = this.#players.get(playerId(batch.player)) ?? {};
      return presence?.stays.some(({ epoch }) => epoch === batch.epoch) === true && onMap?.passChunks(batch, pieces);
    });
    if (passed.length > 0) this.#options.send(region, { kind: 'chunks-heard', batches: passed });
  }

  #effectsOf(
    known: Player,
    stay: { readonly region: number; readonly epoch: number },
    message: SpaceMessage,
  ): readonly PresenceEffect[] {
    const { presence, viewer, onMap } = known;
    if (onMap !== undefined && this.#takesOnMap(known, onMap, stay.region, message)) return [];
    switch (message.kind) {
      case 'entered':
        return this.#entered(known, stay, message);
      case 'hand-over':
        return presence.handOver(stay, message.back, this.#nowMs);
      case 'map-elsewhere':
        if (presence.stays.some(({ epoch }) => epoch === stay.epoch)) onMap?.goesTo(message);
        return presence.unknown(stay, { newest: 0, isHere: false, nowMs: this.#nowMs }).effects;
      case 'refused':
        return presence.refused(stay, message.reason, this.#nowMs);
      case 'wait':
        return presence.refused(stay, { ...IN_LINE, place: message.position }, this.#nowMs);
      case 'walked-out':
        return presence.walkedOut(stay, message.back, this.#nowMs);
      case 'answer': {
        const motion = decodeServerMotion(message.bytes);
        if (motion.kind === 'correction') presence.corrected(stay, motion.correction);
        if (presence.stays.some(({ epoch }) => epoch === stay.epoch)) viewer.offer(message.bytes);
        return [];
      }
      case 'unknown': {
        const { newest, isHere } = message;
        const seen = { newest, isHere, nowMs: this.#nowMs };
        const { isSuperseded, effects } = presence.unknown(stay, seen);
        if (isSuperseded) viewer.superseded();
        return effects;
      }
      default:
        return [];
    }
  }

  #entered(
    known: Player,
    stay: { readonly region: number; readonly epoch: number },
    { tickMs, sightMetres, unseenMs = UNSEEN_MS }: Extract<SpaceMessage, { kind: 'entered' }>,
  ): readonly PresenceEffect[] {
    const { presence } = known;
    const region = this.#territory.regionOf(stay.region);
    const effects = presence.entered(stay, { region: region?.name ?? '', tickMs, sightMetres }, this.#nowMs);
    if (presence.settledStay?.epoch !== stay.epoch) return effects;
    if (known.last !== undefined && known.last.region !== region?.number)
      known.former = { region: known.last.region, leftAtMs: this.#nowMs };
    known.last = { region: region?.number, seenFromMs: this.#nowMs + unseenMs };
    return effects;
  }

  /** Returns `undefined` unless the player was last in the same region, and that has zones. */
  #inRegion({ last, onMap }: Player, log: number, isHandedOver: boolean): InRegion | undefined {
    const region = this.#territory.regionOf(log)?.number;
    if (last === undefined || last.region !== region || onMap !== undefined || !this.#isZoned(log)) return undefined;
    return { unseenMs: Math.max(0, Math.ceil(last.seenFromMs - this.#nowMs)), isHandedOver };
  }

  /** A player of a map stays in the world while they change logs. */
  #standsIn(known: Player | undefined): number | undefined {
    return known?.presence.region ?? (known?.onMap?.isChangingLogs === true ? known.presence.nextRegion : undefined);
  }

  #isZoned(log: number): boolean {
    return this.#territory.tilesOf(this.#territory.regionOf(log)?.number ?? 0) !== undefined;
  }

  /** Returns true if the message needs nothing else. */
  #takesOnMap(known: Player, onMap: MapLink, region: number, message: SpaceMessage): boolean {
    if (!('player' in message)) return false;
    const { player, epoch } = message;
    const isCurrent = known.presence.stays.some((stay) => stay.epoch === epoch);
    switch (message.kind) {
      case 'entered':
        // If the news before it were lost, the gateway asks again.
        return isCurrent && !onMap.presence.hasNewsOf(epoch);
      case 'placed':
        if (isCurrent && onMap.placed(epoch, message, known.settle === undefined ? known.sequence : undefined))
          this.#options.send(region, { kind: 'heard', player, epoch, serial: message.serial });
        return true;
      case 'answer': {
        const motion = decodeServerMotion(message.bytes);
        if (isCurrent && motion.kind === 'correction') onMap.correct(motion.correction);
        return true;
      }
      default:
        return false;
    }
  }

  #do(player: PlayerId, effects: readonly PresenceEffect[]): void {
    // Where this node is the region's primary, an effect is answered before `send` returns, and the
    // presence has moved on: so whatever is done here depends on the effect alone.
    for (const effect of effects) this.#doOne(player, effect);
    const presence = this.#players.get(player)?.presence;
    if (presence === undefined || presence.wakeAtMs === Infinity) {
      this.#waiting.delete(player);
    } else {
      this.#waiting.add(player);
      this.#sweepSoon();
    }
  }

  #doOne(player: PlayerId, effect: PresenceEffect): void {
    const { send } = this.#options;
    const known = this.#players.get(player);
    switch (effect.kind) {
      case 'enter': {
        const { region, isHandedOver = false, ...message } = effect;
        if (known === undefined || effect.allowedMm === undefined) return send(region, { player, ...message });
        const inRegion = this.#inRegion(known, region, isHandedOver);
        return send(region, { player, ...message, ...known.onMap?.claim, ...(inRegion && { inRegion }) });
      }
      case 'move':
      case 'leave': {
        const { region, ...message } = effect;
        return send(region, { player, ...message });
      }
      case 'settle': {
        const settle = known?.settle;
        if (known === undefined) return;
        const { kind } = effect.decision;
        known.settle = undefined;
        if (kind === 'done' || kind === 'rejected')
          known.isAdmitted = kind === 'done' || known.presence.region !== undefined;
        settle?.(effect.decision);
        this.#options.settled?.(player);
        return this.#followEntry(player, known, effect.decision);
      }
      case 'crossed':
        return known?.viewer.crossed(effect.entered);
      case 'hold': {
        const { region, epoch, place } = effect;
        const motion = decodeUpdate(effect.update);
        known?.viewer.offer(encodeCorrection({ sequence: motion.sequence, reason: 'too-fast', ...place }));
        // Or others would see them go on as before.
        const update = encodeUpdate({ ...motion, ...place, north: 0, east: 0 });
        return send(region, { kind: 'move', player, epoch, update });
      }
      case 'put-back': {
        const sequence = known?.sequence ?? 0;
        const place = known?.onMap?.presence.place ?? effect.place;
        known?.viewer.offer(encodeCorrection({ sequence, reason: 'outside-region', ...place }));
      }
    }
  }

  /** Carries out a move that came between two tries to enter. A player in a line was never in the region. */
  #followEntry(player: PlayerId, known: Player, outcome: EnterOutcome): void {
    const { unanswered } = known;
    const move = unanswered !== undefined && this.#nowMs - unanswered.atMs < REENTERS_MS ? unanswered.move : undefined;
    const isUnanswered = outcome.kind === 'unavailable' && outcome.place === undefined;
    known.unanswered = isUnanswered ? { atMs: this.#nowMs, ...(move && { move }) } : undefined;
    if (outcome.kind === 'done' && move !== undefined) this.put(player, move.place, move.stamp);
  }

  #show(log: number, frames: Extract<SpaceMessage, { kind: 'frames' }>['frames']): void {
    const isZoned = this.#isZoned(log);
    for (const { bytes: sent, isWhole, players } of frames) {
      const bytes = isZoned ? this.#stamps.restamped(log, sent, this.#nowMs) : sent;
      for (const player of players) {
        const known = this.#players.get(playerId(player));
        if (known !== undefined) this.#showTo(known, bytes, isWhole);
      }
    }
  }

  /** A player who does not take their frames in time gets those of everybody only, until they take some of them. */
  #showTo(known: Player, bytes: Uint8Array, isWhole: boolean): void {
    const isMeant = known.slow === 0 || isWhole;
    if (isMeant && known.viewer.offer(bytes)) {
      if (known.slow > 0) known.slow -= 1;
      return;
    }
    this.#framesSkipped += 1;
    if (isMeant) known.slow = SLOW_FRAMES;
  }

  #newPlayer(player: PlayerId, viewer: Viewer): Player {
    // A later link of the same player, at whatever gateway, begins above this one; and this one above the
    // former ones here, which may be ahead of the clock: what was sent under theirs may come at any time.
    const epoch = Math.max(this.#options.clock.wallMs(), this.#endedEpoch);
    const onMap = this.mapsRegion && new MapLink(viewer, this.tilePages, this.#nowMs);
    const presence = new Presence((place, holder) => onMap?.log ?? this.#regionOf(place, holder), epoch);
    const known: Player = {
      presence,
      viewer,
      onMap,
      moves: new TakenMoves(),
      settle: undefined,
      isAdmitted: false,
      sequence: 0,
      slow: 0,
      last: undefined,
    };
    this.#players.set(player, known);
    return known;
  }

  #nameAll(): void {
    const staysIn = new Map<number, StayMark[]>();
    for (const [player, { presence }] of this.#players) {
      for (const { region, epoch } of presence.stays) {
        const stays = staysIn.get(region);
        if (stays === undefined) staysIn.set(region, [{ player, epoch }]);
        else stays.push({ player, epoch });
      }
    }
    for (const [region, stays] of staysIn) {
      for (let at = 0; at < stays.length; at += PRESENT_MAX) {
        const some = stays.slice(at, at + PRESENT_MAX);
        this.#options.send(region, { kind: 'present', stays: some });
      }
    }
  }

  #sweepSoon(): void {
    const { clock } = this.#options;
    this.#cancelSweep ??= clock.wakeAt(clock.monotonicMs() + SWEEP_MS, () => {
      this.#cancelSweep = undefined;
      for (const player of [...this.#waiting]) {
        const presence = this.#players.get(player)?.presence;
        this.#do(player, presence?.time(this.#nowMs) ?? []);
      }
    });
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}
