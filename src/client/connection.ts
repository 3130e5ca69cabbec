// The shell around the session and the motion lane: a WebSocket, a timer, and who waits for what.
//
// `client.ts` owns one. It decides nothing about the protocol: it reports to the session what happened and
// carries out its effects in order. What others registered runs in a microtask of its own, so that
// neither an exception nor a call made in there can disturb the order of effects.
import type { Request } from './calls.ts';
import { type ClientClock, realClock } from './client-clock.ts';
import type { Surroundings } from './figures.ts';
import type { WalkProgress } from './gait.ts';
import { GatewaySocket, type Socket, type SocketConstructor } from './gateway-socket.ts';
import { knownFields } from './known-fields.ts';
import type { AskedLogin } from './login.ts';
import { type MapMotion, MapStay } from './map-stay.ts';
import { Others, type Seen, MotionLane } from './motion.ts';
import { OwnPose } from './own-pose.ts';
import type { Proof } from './proofs.ts';
import { reporting, reportingSoon, RESOLVED } from './reporting.ts';
import {
  ClientSession,
  type ClientState,
  type Renewed,
  type SessionEffect,
  type SessionOptions,
  type StoredSession,
} from './session.ts';
import { type ThingChange, ThingsInSight } from './things.ts';
import { type GatewayAsker, WorldClock } from './world-clock.ts';
import { InvalidInputError, type Outcome } from '../base/errors.ts';
import { hasHeight } from '../base/height.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Place } from '../wire/calls/calls.ts';
import { CALLS_PUSH } from '../wire/calls/described-calls.ts';
import { CHUNKS_PUSH } from '../wire/space/chunks.ts';
import { MAP_PUSH, NEEDS_LAYERS, NEEDS_LEVELS } from '../wire/space/map-calls.ts';
import { type Entered, enter } from '../wire/space/position-calls.ts';
import { type Correction, decodeServerMotion, type ServerMotion } from '../wire/space/motion.ts';
import { POSES } from '../wire/space/poses.ts';
import { PAST_MS, ShownPast } from '../wire/space/shown-past.ts';
import { isThingsFrame, type SeenThing } from '../wire/space/things.ts';
import { DOOR_PUSH } from '../wire/clients/door.ts';
import { CROSSED_PUSH } from '../wire/clients/player.ts';
import { LIST_REALMS, type RealmList } from '../wire/clients/realm-list.ts';
import { nearest, type Realm, travel, type Traveller, withPings } from './realms.ts';

const TIMER_MS_MAX = 60_000;
/** After a question that nobody could answer. */
const AGAIN_MS = 250;
/** A link with so much unsent gets no motion: a newer place will be sent in its stead. */
const MOTION_BUFFERED_BYTES_MAX = 16_384;
/** The arguments with which `position.appear` answers each refusal. */
const NEEDED = new Map<string, object>([
  [NEEDS_LAYERS, { layers: true }],
  [NEEDS_LEVELS, { layers: true, levels: true }],
]);

export type { Socket, SocketConstructor };

/**
 * Reports what the region says about movement, such as new positions or a refused move. `kind` tells the events apart.
 *
 * - `tick`: the region sent the positions of players in sight.
 * - `correction`: the region refused a move, and put the player back. On a map, `point` is the place there, and
 *   the reason `moved` says that a rule has moved the player.
 * - `map`: the player has come to a map, or their speed or the map's tiles have changed.
 * - `tiles`: layers have changed near the player, or the player has come near other parts of them.
 * - `entered`: the player entered a region, crossed a border, or entered again after a reconnect.
 * - `out`: the player couldn't enter again after a reconnect. With the reason `player-banned`, they enter when the ban ends.
 */
export type Motion<At extends Point = Point> =
  | Extract<ServerMotion, { readonly kind: 'tick' }>
  | MapMotion<At>
  | { readonly kind: 'entered'; readonly entered: Entered }
  | { readonly kind: 'out'; readonly reason: string };

export interface Listeners {
  push(push: string, value: unknown): void;
  state(state: ClientState): void;
  place?(place: number): void;
  motion(motion: Motion): void;
  thing(change: ThingChange): void;
}

type Settle = (outcome: Outcome<unknown>) => void;
/** Receives a log-in's position in the queue, with 1 for the next. */
export type InLine = (place: number) => void;

export class Connection {
  readonly session: ClientSession;
  readonly stay: MapStay;
  readonly worldClock: WorldClock;
  readonly ownPose: OwnPose;
  /** Ticks are reported only once the game has listened for motion. */
  wantsTicks = false;
  readonly #listeners: Listeners;
  readonly #Socket: SocketConstructor;
  readonly #clock: ClientClock;
  readonly #settlers = new Map<number, Settle>();
  readonly #inLine = new Map<number, InLine>();
  readonly #lane = new MotionLane();
  #others = new Others();
  readonly #things = new ThingsInSight();
  /** The game looks at things: each link is asked for them. */
  #wantsThings = false;
  #isAskingForThings = false;
  /** Out of the world: what is still on its way is seen no more. */
  #isOut = false;
  /** The game has entered without a place, so the world says where the player is. */
  #wantsMap = false;
  #tickets = 0;
  #current: { readonly link: number; readonly socket: GatewaySocket } | undefined;
  /** Effects that came about while others were carried out. */
  readonly #later: (readonly SessionEffect[])[] = [];
  #isRunning = false;
  /** Calls of `position.enter` that aren't settled. */
  #entering = 0;
  /** Entries and exits are numbered, so that a late answer can't undo a newer one. */
  #enterRequests = 0;
  #grantedRequest = 0;
  /** The player who was logged in last; 0 before the first one. */
  #player = 0;
  #realm: string | undefined;
  #cancelTimer: (() => void) | undefined;
  #timerAtMs = Infinity;

  constructor(
    options: SessionOptions,
    Socket: SocketConstructor,
    listeners: Listeners,
    clock: ClientClock = realClock,
  ) {
    this.#clock = clock;
    this.session = new ClientSession(options);
    this.#Socket = Socket;
    this.#listeners = listeners;
    const asker: GatewayAsker = {
      clock,
      isReady: () => this.session.state === 'ready',
      ask: (call, args, settle) => this.#askPosition(call, args, settle),
    };
    this.worldClock = new WorldClock(asker);
    this.ownPose = new OwnPose({ ...asker, isReady: () => this.#lane.isInRegion });
    this.stay = new MapStay({
      ...asker,
      lane: this.#lane,
      nowMs: () => this.#nowMs,
      stepped: () => this.#afterMotion(this.#nowMs),
      others: () => this.others,
      things: () => this.#things.at(this.#nowMs),
      after: (ms, then) => clock.after(ms, then),
      tell: (motion) => this.#tellMotion(motion),
    });
    this.#run(this.session.time(this.#nowMs));
  }

  get stored(): StoredSession | undefined {
    return this.session.stored;
  }

  get others(): ReadonlyMap<number, Seen> {
    const { map } = this.stay;
    return this.#others.at(this.#nowMs, map?.walls, map);
  }

  /** From the first call on the gateway sends them. */
  get things(): ReadonlyMap<number, SeenThing> {
    this.wantThings();
    return this.#things.at(this.#nowMs);
  }

  get surroundings(): Surroundings {
    const { map, isOnMap } = this.stay;
    const place = isOnMap && map === undefined ? undefined : this.stay.glide(this.#nowMs);
    const { others, things } = this;
    const [poses, pose] = [this.#things.poses, this.ownPose.pose];
    const playersPast = (this.#others.past ??= new ShownPast(PAST_MS));
    const thingsPast = (this.#things.past ??= new ShownPast(PAST_MS));
    return {
      nowMs: this.#nowMs,
      player: this.#player,
      place,
      point: map?.news.body && this.stay.point,
      map,
      others,
      things,
      playersPast,
      thingsPast,
      poses,
      pose,
    };
  }

  wantThings(): void {
    if (this.#wantsThings) return;
    this.#wantsThings = true;
    this.#askForThings();
  }

  /** Returns the ticket for a call or a log-in. `settle` is called once, with its outcome. */
  ticketFor(settle: Settle): number {
    const ticket = ++this.#tickets;
    this.#settlers.set(ticket, settle);
    return ticket;
  }

  call(request: Request): void {
    const step = request.promise === 'regional' && request.kind === 'command' ? this.#flushSteps() : undefined;
    this.#run(this.session.call(step === undefined ? request : { ...request, step }, this.#nowMs));
  }

  /** With `inLine` the log-in waits for its turn, however long that takes. */
  logIn(
    account: Proof,
    settle: Settle,
    inLine: InLine | undefined,
    how?: Pick<AskedLogin, 'realm' | 'waitsAtDoor'>,
  ): void {
    const ticket = this.ticketFor(settle);
    if (inLine !== undefined) this.#inLine.set(ticket, inLine);
    this.#run(this.session.logIn(account, { ticket, nowMs: this.#nowMs, waits: inLine !== undefined, ...how }));
  }

  /** Adds the pings to a list that the gateway in use has sent. */
  withPings(list: RealmList, dialled: string = this.session.url): Promise<Realm[]> {
    return withPings(list, dialled, this.#Socket, this.#clock);
  }

  listRealms(settle: Settle): void {
    this.call({ ticket: this.ticketFor(settle), call: LIST_REALMS, kind: 'query', promise: 'ephemeral', args: null });
  }

  travel(realm: string, settle: Settle): void {
    const traveller: Traveller = {
      session: this.session,
      after: (ms, then) => this.#clock.after(ms, then),
      isEntering: () => this.#lane.reentry !== undefined || (this.stay.isOnMap && this.stay.map === undefined),
      call: (request, answered) => this.call({ ...request, ticket: this.ticketFor(answered) }),
    };
    travel(traveller, realm, settle);
  }

  /** The session goes on as this one. */
  renew(loggedIn: unknown, again: Renewed): void {
    this.#run(this.session.renew(loggedIn, again, this.#nowMs));
  }

  /** A call about the player's own account. */
  askAccount(call: string, args: unknown, settle: Settle): void {
    this.call({ ticket: this.ticketFor(settle), call, kind: 'account', promise: 'linearizable', args });
  }

  enter(place: Place, settle: Settle): void {
    this.#wantsMap = false;
    this.#enter(
      place,
      ({ tickMs }) => {
        this.stay.forget();
        this.#lane.entered(place, tickMs, this.#nowMs);
      },
      (outcome) => {
        settle(outcome);
        // After a break, a player who can't enter there goes on where they were.
        this.#enterAgain();
      },
    );
  }

  /** Enters where the world has the player, and settles once the map's tiles are there. */
  appear(settle: Settle): void {
    this.#wantsMap = true;
    this.#enter(
      null,
      ({ tickMs }) => this.#lane.reentered(tickMs),
      (outcome) => {
        if (outcome.kind !== 'done') settle(outcome);
        else this.stay.whenShown((hasMap) => settle(hasMap || this.#isOut ? outcome : { kind: 'uncertain' }));
        this.#enterAgain();
      },
    );
  }

  leave(settle: Settle): void {
    this.#goesOut();
    this.#askPosition('position.leave', null, settle);
  }

  whereabouts(players: readonly number[], settle: Settle): void {
    this.#askPosition('position.of', { players }, settle);
  }

  moveTo(place: Place): void {
    const [nowMs, { map }] = [this.#nowMs, this.stay];
    if (map?.news.body !== undefined) this.stay.moveTo(map.pointOf(place), nowMs);
    // A place of the level that the player has left is no step here.
    else if (!hasHeight(place)) this.#lane.moveTo(place, nowMs, map);
    this.#afterMotion(nowMs);
  }

  /** Lets the game move its player on their map. Throws `InvalidInputError` if they entered at a place. */
  onMap<Result extends WalkProgress | boolean | void>(move: (stay: MapStay, nowMs: number) => Result): Result {
    if (this.#lane.place !== undefined && !this.stay.isOnMap) {
      throw new InvalidInputError('x and y need a map: call position.enter() without a place, or pass lat and lon');
    }
    const nowMs = this.#nowMs;
    const result = move(this.stay, nowMs);
    this.#afterMotion(nowMs);
    return result;
  }

  close(): void {
    this.#lane.left();
    this.#leaveMap();
    this.#run(this.session.close(this.#nowMs));
  }

  /** A rule must see its caller where the game has them now. */
  #flushSteps(): number | undefined {
    const current = this.#current;
    if (current?.link !== this.session.provenLink) return undefined;
    this.stay.glide(this.#nowMs);
    return this.#lane.flush(this.#nowMs, (update) => current.socket.sendBinary(update));
  }

  /** Makes a call of the link and the region behind it. */
  #askPosition(call: string, args: unknown, settle: Settle): void {
    this.call({ ticket: this.ticketFor(settle), call, kind: 'position', promise: 'ephemeral', args });
  }

  /** The client names layers and levels only if the world asks for them, because older gateways refuse those fields. */
  #askToEnter(place: Place | null, request: number, settle: Settle, knows: object | null = null): void {
    if (place !== null) return this.#askPosition('position.enter', place, settle);
    this.#askPosition('position.appear', knows, (answer) => {
      const needed = answer.kind === 'rejected' ? NEEDED.get(answer.reason) : undefined;
      if (needed === undefined || needed === knows || knows === NEEDED.get(NEEDS_LEVELS)) settle(answer);
      else if (request === this.#enterRequests) this.#askToEnter(null, request, settle, needed);
      else settle({ kind: 'unavailable', retryAfterMs: 0 });
    });
  }

  /** Without a place, the player appears where the world has them. */
  #enter(
    place: Place | null,
    granted: (entered: Entered) => void,
    settle: (outcome: Outcome<unknown>, isLatest: boolean) => void,
  ): void {
    this.#isOut = false;
    this.#entering += 1;
    const request = ++this.#enterRequests;
    this.#askToEnter(place, request, (outcome) => {
      this.#entering -= 1;
      const entered =
        outcome.kind === 'done' && request > this.#grantedRequest ? (outcome.value as Entered) : undefined;
      if (entered !== undefined) {
        this.#grantedRequest = request;
        this.session.stands(entered.region);
        granted(entered);
        this.ownPose.repeat();
      }
      settle(outcome, request === this.#enterRequests);
      if (entered !== undefined) this.#tellMotion({ kind: 'entered', entered });
      this.#releaseRegional();
    });
  }

  /**
   * After a break, enters at the player's current place until a region accepts them.
   * If the region refuses a place in the water, `ashore` picks another, and the game gets a correction.
   */
  #enterAgain(): void {
    const place = this.#lane.reentry;
    if (place === undefined || this.#entering > 0 || this.session.state !== 'ready') return;
    this.#enter(
      this.stay.isOnMap ? null : place,
      ({ tickMs }) => this.#lane.reentered(tickMs, place),
      (outcome, isLatest) => {
        if (outcome.kind === 'done') return;
        if (outcome.kind !== 'rejected' || !isLatest) {
          // Nobody has the region while a new primary is sought. If the link broke, the next one enters.
          this.#clock.after(AGAIN_MS, () => this.#enterAgain());
          return;
        }
        const isWater = outcome.reason === 'not-on-land';
        const correction = isWater ? this.#lane.ashore(place, this.#nowMs) : undefined;
        if (correction !== undefined) {
          this.#tellMotion({ kind: 'correction', correction });
          return this.#enterAgain();
        }
        // A banned player keeps their place, and enters there when the ban ends.
        if (outcome.reason === 'player-banned') this.#tellThings(this.#things.forget());
        else this.#goesOut();
        this.#tellMotion({ kind: 'out', reason: outcome.reason });
      },
    );
  }

  #goesOut(): void {
    this.#grantedRequest = ++this.#enterRequests;
    this.#lane.left();
    this.#isOut = true;
    this.#tellThings(this.#things.forget());
    this.#leaveMap();
    this.session.stands(undefined);
  }

  #leaveMap(): void {
    this.#wantsMap = false;
    this.stay.forget();
  }

  /** Carries out effects in their order, also those that carrying out others brings about. */
  #run(effects: readonly SessionEffect[]): void {
    if (this.#isRunning) return void this.#later.push(effects);
    this.#isRunning = true;
    for (let next: typeof effects | undefined = effects; next !== undefined; next = this.#later.shift()) {
      for (const effect of next) this.#carryOut(effect);
    }
    this.#isRunning = false;
    this.#afterInput();
  }

  #carryOut(effect: SessionEffect): void {
    switch (effect.kind) {
      case 'open':
        return this.#open(effect.link, effect.url);
      case 'send':
        if (this.#current?.link === effect.link) this.#current.socket.sendText(effect.text);
        return;
      case 'drop':
        if (this.#current?.link === effect.link) this.#current.socket.close();
        return;
      case 'settle': {
        const settle = this.#settlers.get(effect.ticket);
        this.#settlers.delete(effect.ticket);
        this.#inLine.delete(effect.ticket);
        return settle?.(effect.outcome);
      }
      default:
        return this.#report(effect);
    }
  }

  /** Its closures stand apart from `#carryOut`, which would otherwise allocate their variables for each effect. */
  #report(effect: Extract<SessionEffect, { readonly kind: 'in-line' | 'choice' | 'push' | 'state' }>): void {
    switch (effect.kind) {
      case 'in-line': {
        const inLine = this.#inLine.get(effect.ticket);
        if (inLine !== undefined) queueMicrotask(() => inLine(effect.place));
        return queueMicrotask(() => this.#listeners.place?.(effect.place));
      }
      case 'choice':
        return void this.withPings(effect.list, effect.dialled)
          .then(nearest, () => undefined)
          .then((realm) => this.#run(this.session.choose(realm, this.#nowMs)));
      case 'push':
        if (effect.push === CROSSED_PUSH) this.#crossed(effect.value);
        if (effect.push === CHUNKS_PUSH) return this.#isOut ? undefined : this.stay.heardChunks(effect.value);
        if (effect.push === MAP_PUSH) this.#heardOfMap(effect.value);
        if (effect.push === CALLS_PUSH) this.ownPose.repeat();
        if (effect.push === DOOR_PUSH && this.session.door.ban === null) this.#enterAgain();
        return reportingSoon(() => this.#listeners.push(effect.push, effect.value));
      case 'state':
        if (effect.state === 'ready') this.#linked();
        else this.#unlinked();
        this.worldClock.linkChanged();
        return queueMicrotask(() => this.#listeners.state(effect.state));
    }
  }

  #unlinked(): void {
    this.#lane.interrupted();
    if (this.#lane.reentry !== undefined) this.session.holdRegional();
  }

  #linked(): void {
    // Another player doesn't appear where the former one stood.
    if (this.session.player !== this.#player) {
      this.#lane.left();
      this.#tellThings(this.#things.forget());
      this.stay.forget();
      this.ownPose.set(undefined);
    }
    // All realms use the same places.
    if (this.#player && this.session.realm !== this.#realm) {
      this.#others = new Others();
      this.#tellThings(this.#things.forget());
      this.stay.changeRealm();
    }
    this.#realm = this.session.realm;
    this.#player = this.session.player;
    this.#things.linked();
    if (this.#wantsThings) this.#askForThings();
    this.#enterAgain();
    this.#releaseRegional();
  }

  /** A failed entry ends the wait too, because a player may stand in a line for minutes. */
  #releaseRegional(): void {
    if (this.#entering === 0 && this.session.state === 'ready') this.#run(this.session.releaseRegional(this.#nowMs));
  }

  #open(link: number, url: string): void {
    const socket = new GatewaySocket(this.#Socket, url, {
      opened: () => this.#run(this.session.opened(link, this.#nowMs)),
      frames: (frames) => this.#run(this.session.received(link, frames, this.#nowMs)),
      binary: (bytes) => this.#motion(link, bytes),
      closed: (code) => this.#run(this.session.closed(link, code, this.#nowMs)),
    });
    this.#current = { link, socket };
  }

  #motion(link: number, bytes: Uint8Array): void {
    if (link !== this.session.provenLink) return;
    const nowMs = this.#nowMs;
    this.session.heard(link, nowMs);
    let motion: ServerMotion;
    try {
      if (isThingsFrame(bytes)) return this.#isOut ? undefined : this.#tellThings(this.#things.received(bytes, nowMs));
      motion = decodeServerMotion(bytes);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      // As good as lost: the next tick says it anew.
      return;
    }
    if (motion.kind === 'correction' && this.stay.isOnMap) return this.#correctedOnMap(motion.correction);
    if (motion.kind === 'tick') {
      if (this.wantsTicks) this.#tellMotion(motion);
      const { avatars, timeMs: stampMs } = motion;
      const atMs = this.#others.saw({ avatars, stampMs }, this.#player, nowMs);
      this.#lane.ticked(atMs);
      return this.#afterMotion(nowMs);
    }
    this.#tellMotion(motion);
    this.#lane.corrected(motion.correction, nowMs);
    if (motion.correction.reason !== 'not-in-the-world') return;
    this.#lane.interrupted();
    this.#enterAgain();
  }

  #heardOfMap(value: unknown): void {
    if (!this.#wantsMap && !this.stay.isOnMap) return;
    this.stay.heard(value, this.#entering > 0, this.#nowMs);
    // Doors are things.
    this.wantThings();
  }

  /** If the region has lost the player, they appear again, and a push says where. */
  #correctedOnMap(correction: Correction): void {
    if (correction.reason === 'not-in-the-world') this.#lane.interrupted();
    else this.stay.corrected(correction, this.#nowMs);
    this.#enterAgain();
    this.#afterInput();
  }

  /** Asks once for each link. */
  #askForThings(): void {
    if (this.#isAskingForThings || this.session.state !== 'ready') return;
    this.#isAskingForThings = true;
    this.#askPosition('position.scene', null, ({ kind }) => {
      this.#isAskingForThings = false;
      if (kind === 'unavailable' || kind === 'uncertain') this.#clock.after(AGAIN_MS, () => this.#askForThings());
    });
  }

  #tellThings(changes: readonly ThingChange[]): void {
    if (changes.length === 0) return;
    const seen: ThingChange[] = [];
    for (const change of changes) if (change.thing.of !== POSES) seen.push(this.stay.saw(change));
    // If a listener throws, the game gets the other changes too.
    void RESOLVED.then(() => {
      for (const change of seen) reporting(() => this.#listeners.thing(change));
    });
  }

  /** Another region has him now: it is told anew where he goes. */
  #crossed(value: unknown): void {
    let entered: Entered;
    try {
      entered = knownFields(enter.value, value, CROSSED_PUSH);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      // Of a newer gateway: the motion lane goes on as it did.
      return;
    }
    this.session.stands(entered.region);
    this.#lane.reentered(entered.tickMs);
    this.#others.crossed();
    this.#tellMotion({ kind: 'entered', entered });
  }

  #tellMotion(motion: Motion): void {
    reportingSoon(() => this.#listeners.motion(motion));
  }

  #afterInput(): void {
    this.#afterMotion(this.#nowMs, this.session.wakeAtMs);
  }

  /** Sends an update that is due, and sets the timer. Steps and ticks never make the session's own work due sooner. */
  #afterMotion(nowMs: number, sessionAtMs: number = this.#timerAtMs): void {
    const current = this.#current;
    const linked = current !== undefined && current.link === this.session.provenLink;
    if (linked && current.socket.bufferedAmount <= MOTION_BUFFERED_BYTES_MAX) {
      const update = this.#lane.take(nowMs);
      if (update !== undefined) current.socket.sendBinary(update);
    }
    const motionAtMs = linked ? this.#lane.wakeAtMs : Infinity;
    this.#wakeAt(Math.min(sessionAtMs, motionAtMs), nowMs);
  }

  /** One timer, which may fire too early but never too late. */
  #wakeAt(atMs: number, nowMs: number): void {
    if (this.#timerAtMs <= atMs && atMs !== Infinity) return;
    this.#cancelTimer?.();
    this.#timerAtMs = atMs;
    if (atMs === Infinity) return;
    const inMs = Math.min(Math.max(Math.ceil(atMs - nowMs), 1), TIMER_MS_MAX);
    this.#cancelTimer = this.#clock.after(inMs, () => {
      this.#timerAtMs = Infinity;
      this.#run(this.session.time(this.#nowMs));
    });
  }

  get #nowMs(): number {
    return this.#clock.nowMs();
  }
}
