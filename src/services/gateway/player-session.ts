// One player's link, from its first frame to its end: admits, checks, asks, answers.
//
// The gateway makes one per link. Everything a player sends is judged here before it costs anyone
// else anything: its form, its rate, its right to be asked, its arguments by the call's own schema.
// Invariant: every well-formed frame gets exactly one outcome under its id, unless the link ends first.
import { done, InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import type { PlaceAtOne } from '../../base/acked-at-one.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import type { PlayerLink } from '../../runtime/ports.ts';
import { type LoggedIn, type OpenedSession, resume } from '../../wire/calls/calls.ts';
import type { Entered } from '../../wire/space/position-calls.ts';
import { decodeCommand, encodeCommand, encodeQuery, type GroupRefusal, twinOf } from '../../wire/calls/command.ts';
import { CALLS_PUSH } from '../../wire/calls/described-calls.ts';
import { GATEWAYS_PUSH } from '../../wire/clients/gateway-list.ts';
import { RANK_PUSH } from '../../wire/clients/world-rank.ts';
import { CARRY } from '../../wire/economy/journeys.ts';
import {
  type CloseName,
  closings,
  type CommonRefusal,
  CROSSED_PUSH,
  type Format,
  formatError,
  formatOutcome,
  formatPlayerFrame,
  formatPush,
  LOGIN_DEADLINE_MS,
  LONG_ANSWER_BYTES,
  LONG_ANSWER_PUSH,
  OUTSTANDING_CALLS_MAX,
  type PlayerFrame,
  playerFrameOf,
  playerFramesIn,
} from '../../wire/clients/player.ts';
import { encodeWith, type Schema } from '../../wire/schema.ts';
import { CATCH_UP, UNWATCH, WATCH } from '../../wire/clients/live-queries.ts';
import { parsePlayersArgs, playerArgsRefusal } from '../calls/parse-args.ts';
import type { Entrant } from '../log-ins/accounts.ts';
import { Arrival } from './arrival.ts';
import type { GatewayParts } from './gateway-parts.ts';
import { type Owner, REFUSED_MS } from './holdings-opener.ts';
import type { SessionGateway } from './session-gateway.ts';
import { namesHome, shardIn } from '../log-ins/token.ts';
import { type BucketLimits, CallPaces, TokenBucket } from './token-bucket.ts';
import { commandBody, type GroupCall, isOfStore, misplacedIn, refusedToPlayers } from '../calls/group-calls.ts';
import { type AppointedRegion, LostNotices } from './lost-notices.ts';
import type { Viewer } from '../space/presences.ts';
import type { OwnCall } from '../log-ins/own-account.ts';
import { IN_PLACE_OF_LONG, isTooLong } from './long-answers.ts';
import { answerPositionCall } from './position-calls.ts';
import { NAMING_CALLS } from './profiles.ts';
import { SeenPlaces } from '../calls/region-calls.ts';
import { SHARD_UNKNOWN, type ShardCalls, withoutPlace } from '../calls/shard-calls.ts';
import { DEPART, TRAVEL_CALL, travelCall, type TravelRefusal } from '../../wire/accounts/travel.ts';
import { LIST_REALMS, SENT_ON_PUSH, type SentOn } from '../../wire/clients/realm-list.ts';
import { versionNumbers } from '../../wire/clients/door.ts';
import type { Visitor } from './world-door.ts';
import type { Admission } from './realm-door.ts';
import { firstOfferAtMs, offerRenewal } from './renewal-offers.ts';

/** A person needs a few calls a second and a busy tool hundreds; neither may starve the others. */
const CALL_LIMITS: BucketLimits = { perSecond: 1_000, burst: 2_000, debtMax: 4_000 };
const OVER_RATE_RETRY_MS = 1_000;
const FAILED_LOG_INS_MAX = 5;
/** A player who leaves so much unread gets no pushes. */
const SLOW_BYTES: number = 256 * 1024;
/** And at so much no motion: a few seconds of a crowd's, which are worth nothing once they are old. */
const SLOW_MOTION_BYTES: number = 16 * 1024;
/**
 * And at so much unread the link is closed: the player can resume and ask again. Below the adapter's own
 * limit, which cuts off without a word.
 */
const UNREAD_BYTES_MAX: number = 512 * 1024;

const RESUME = 'account.resume';
/** These log-ins create a player. A ticket may do so too, which only the log of accounts can tell. */
const SIGN_UPS: readonly string[] = ['account.register', 'account.registerByEmail', 'account.enterAsGuest'];
/** Stands for the door's answer to a ticket that would create a player. Ticket services must see an undecided log-in. */
const NO_SIGN_UP: Outcome<never> = { kind: 'unavailable', retryAfterMs: OVER_RATE_RETRY_MS };
const APPEAL = 'moderation.appeal';
/** It's for one link. The log also counts for each address and each network. */
const CODE_REQUESTS = { everyMs: 60_000, burst: 5 };
/** Lists of realms and travels make the gateway ask other realms, which no single link may flood. */
const REALM_CALLS = { everyMs: 1_000, burst: 10 };

export type { GatewayParts };
type Settle = (outcome: Outcome<unknown>) => void;

export class PlayerSession implements Viewer, Visitor, Owner {
  version: string | undefined;
  readonly #link: PlayerLink;
  readonly #gateway: SessionGateway<PlayerSession>;
  readonly #callBucket: TokenBucket;
  readonly #motionBucket: TokenBucket;
  /** Until the player is logged in. */
  #cancelDeadline: (() => void) | undefined;
  /** Since the first call that has a pace. */
  #paces: CallPaces | undefined;
  /** Since the first regional call. */
  #seen: SeenPlaces | undefined;
  /** Since the first answer at `one`, on this link or before it. */
  #lostNotices: LostNotices | undefined;
  /** Of a session that was at another gateway before, or may have been. */
  #arrival: Arrival | undefined;
  #identity: OpenedSession | undefined;
  #shard = 0;
  /** The token alone says so, and a repeat therefore takes the same way at every gateway. */
  #hasHome = false;
  #isLoggingIn = false;
  /** Of its place in the line of log-ins: a wrong password does not cost the place. */
  #slip: string | undefined;
  /** The player who waits on this link for a seat in the realm, or 0. */
  #queued = 0;
  #failedLogIns = 0;
  #offersRenewalAtMs = 0;
  #wantsGateways = false;
  #formats: readonly Format[] | undefined;
  /** Calls under way about the player's own account. */
  #ownCalls = 0;
  #outstanding = 0;
  /** The call that is being measured; 0 for none. */
  #timed = 0;
  #timedSinceMs = 0;
  #isEnded = false;
  #hasDeparted = false;

  constructor(link: PlayerLink, gateway: SessionGateway<PlayerSession>) {
    const nowMs = gateway.parts.clock.monotonicMs();
    this.#link = link;
    this.#gateway = gateway;
    this.#callBucket = new TokenBucket(CALL_LIMITS, nowMs);
    this.#motionBucket = new TokenBucket(gateway.motionLimits, nowMs);
    this.#awaitLogIn(0);
  }

  /** 0 before log-in. */
  get player(): PlayerId {
    return playerId(this.#identity?.player ?? 0);
  }

  /** Whether the client has named this format at its log-in. */
  reads(format: Format): boolean {
    return this.#formats?.includes(format) === true;
  }

  get readsDoor(): boolean {
    return this.reads('door');
  }

  tellDoor(frame: string): void {
    if (this.#isEnded) return;
    this.#gateway.sent(frame.length);
    this.#link.sendText(frame);
  }

  sendOut(): void {
    if (this.#identity !== undefined) this.depart();
  }

  /** Takes one frame or a list. Each frame of a list counts as if it had come alone. */
  text(text: string): void {
    if (this.#isEnded) return;
    let frames: readonly unknown[];
    try {
      frames = playerFramesIn(text);
    } catch (cause) {
      return this.#malformed(cause);
    }
    const nowMs = this.#gateway.parts.clock.monotonicMs();
    for (let at = 0; at < frames.length && !this.#isEnded; at++) this.#frame(frames[at], nowMs);
  }

  #frame(given: unknown, nowMs: number): void {
    const admission = this.#callBucket.take(nowMs);
    if (admission === 'flood') return this.close('too-many-calls');
    let frame: PlayerFrame;
    try {
      frame = playerFrameOf(given);
    } catch (cause) {
      return this.#malformed(cause);
    }
    if (this.#outstanding >= OUTSTANDING_CALLS_MAX) return this.close('too-many-calls');
    this.#outstanding += 1;
    if (admission === 'over' || this.#hasDeparted) {
      this.#answer(frame.id, { kind: 'unavailable', retryAfterMs: OVER_RATE_RETRY_MS });
    } else {
      this.#call(frame);
    }
  }

  binary(bytes: Uint8Array): void {
    if (this.#isEnded || this.#hasDeparted) return;
    const { presences, clock } = this.#gateway.parts;
    const admission = this.#motionBucket.take(clock.monotonicMs());
    if (admission === 'flood') return this.close('too-many-calls');
    if (!presences.holds(this.player)) return this.close('binary-before-entering');
    if (admission === 'over') return;
    try {
      presences.moved(this.player, bytes);
    } catch (cause) {
      this.#malformed(cause);
    }
  }

  /** Sends what may be lost; false when the player has left more than `unreadMax` bytes unread. */
  offer(
    frame: string | Uint8Array,
    unreadMax: number = typeof frame === 'string' ? SLOW_BYTES : SLOW_MOTION_BYTES,
  ): boolean {
    if (!this.#admits(frame.length, unreadMax)) return false;
    if (typeof frame !== 'string') return this.#link.sendBinary(frame);
    this.#announceIfLong(0, frame.length);
    return this.#link.sendText(frame);
  }

  /** Without this notice, a client on a slow link would reconnect, and never get the frame. A push has the `id` 0. */
  #announceIfLong(id: number, bytes: number): void {
    if (bytes >= LONG_ANSWER_BYTES) this.#link.sendText(formatPush(LONG_ANSWER_PUSH, JSON.stringify({ id, bytes })));
  }

  /** Like `offer`, for a push to a crowd. It leaves with the player's next frame. */
  offerShared(frame: string): boolean {
    return this.#admits(frame.length, SLOW_BYTES) && (this.#link.sendShared?.(frame) ?? this.#link.sendText(frame));
  }

  #admits(bytes: number, unreadMax: number): boolean {
    if (this.#isEnded) return false;
    if (this.#link.queuedBytes() > unreadMax) {
      // Motion and live queries have lower limits, and catch up by themselves.
      if (unreadMax === SLOW_BYTES) noteLimit('unread-pushes');
      return false;
    }
    this.#gateway.sent(bytes);
    return true;
  }

  crossed(entered: Entered): void {
    this.offer(formatPush(CROSSED_PUSH, JSON.stringify(entered)));
  }

  superseded(): void {
    this.close('replaced');
  }

  /** Another copy is primary of a region: what this player was told at `one` may be lost by it. */
  regionAppointed(region: AppointedRegion): void {
    this.#lostNotices?.appointed(region);
  }

  /** The player's sanctions have changed, or a session of theirs was ended. */
  sanctioned(): void {
    this.#gateway.worldDoor.review(this);
    const why = this.#identity && this.#gateway.parts.sanctions.closingOf(this.#identity);
    // A player who changes their password ends this session, too, and is first told the next one.
    if (why !== undefined && (why !== 'signed-out' || this.#ownCalls === 0)) this.close(why);
  }

  /** Whether the player has moved to another realm, or the door has sent them out. */
  get hasDeparted(): boolean {
    return this.#hasDeparted;
  }

  /** Takes no further calls, and closes the link once the earlier ones have their answers. Only this realm has those. */
  depart(): void {
    this.#hasDeparted = true;
    this.#leaveIfAnswered();
  }

  /** The client then resumes, and learns of its realm. */
  #leaveIfAnswered(): void {
    if (this.#hasDeparted && this.#outstanding === 0) this.close('departed');
  }

  close(why: CloseName): void {
    if (this.#isEnded) return;
    const { code, reason } = closings[why];
    if (why === 'node-leaving' && this.#wantsGateways) this.#nameGateways();
    if (this.#hasDeparted) this.#gateway.parts.door.free(this.player);
    this.ended();
    this.#link.close(code, reason);
  }

  /** The link is gone: the player leaves the region, and nothing is sent any more. */
  ended(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#cancelDeadline?.();
    if (this.#identity !== undefined) this.#gateway.parts.sights.unwatch(this.player, this);
    this.#gateway.ended(this);
  }

  #call(frame: PlayerFrame): void {
    const { accounts } = this.#gateway.parts;
    if (this.#identity === undefined) this.#nameRank();
    // Calls may follow a log-in before it has ended, and those name no formats.
    if (this.#identity === undefined) this.#formats = frame.reads ?? this.#formats;
    if (frame.gateways === true && this.#identity === undefined) this.#nameGateways();
    if (this.#gateway.isDraining === true) return this.close('node-leaving');
    if (frame.call === RESUME || accounts.ways.has(frame.call)) return this.#account(frame);
    const own = accounts.own.calls.get(frame.call);
    if (own !== undefined) return this.#ownAccount(frame, own);
    if (this.#isTimeToRenew(frame)) return this.close('departed');
    switch (frame.call) {
      case 'position.appear':
      case 'position.enter':
      case 'position.leave':
      case 'position.of':
      case 'position.pose':
      case 'position.scene':
      case 'position.tiles':
      case 'position.time':
        return this.#position(frame);
      case 'account.sendCode':
        return this.#sendCode(frame);
      case WATCH:
      case UNWATCH:
        return this.#watch(frame);
      case LIST_REALMS:
        return this.#listRealms(frame);
      case CATCH_UP:
        return this.#catchUp(frame);
      case TRAVEL_CALL:
        return this.#travel(frame);
      default: {
        const call = this.#gateway.parts.calls.find(frame.call);
        const refusal = refusedToPlayers(call);
        if (call === undefined || refusal !== undefined) this.#refuse(frame.id, refusal ?? 'unknown-call');
        else this.#ask(frame, call);
      }
    }
  }

  /**
   * A client learns at its next heartbeat or query that its session has ended, and logs in again. Otherwise it would
   * learn that from a later command, perhaps while its realm is cut off from the accounts. Long before that, the
   * same frames bring the offers of `renewal-offers.ts`.
   */
  #isTimeToRenew({ commandId }: PlayerFrame): boolean {
    if (this.#identity === undefined || commandId !== undefined || this.#outstanding > 1) return false;
    const { clock, sanctions } = this.#gateway.parts;
    const nowMs = clock.wallMs();
    if (this.#identity.expiresAtMs <= nowMs) return true;
    if (nowMs >= this.#offersRenewalAtMs) this.#offersRenewalAtMs = offerRenewal(this, sanctions, nowMs);
    return false;
  }

  #ask(frame: PlayerFrame, call: GroupCall, decided?: (outcome: Outcome<unknown>) => void): void {
    const identity = this.#identity;
    if (identity === undefined) return this.#refuse(frame.id, 'not-logged-in');
    if (this.#timed === 0) {
      this.#timed = frame.id;
      this.#timedSinceMs = this.#gateway.parts.clock.monotonicMs();
    }
    const misplaced = misplacedIn(frame, call);
    if (misplaced !== undefined) return this.#refuse(frame.id, 'bad-arguments', misplaced);
    const args = this.#args(frame, call.args, call.isSurveyed === true ? this.#gateway.parts.survey : undefined);
    if (args === undefined) return;
    const barred = call.mode === 'query' ? this.#gateway.parts.sanctions.refusalOf(identity, call) : undefined;
    if (barred !== undefined) return this.#answer(frame.id, barred);
    const known = this.#gateway.parts.shards;
    if (known?.isAhead(this.#shard, call, this.#hasHome) === true) return this.#answer(frame.id, SHARD_UNKNOWN);
    const shards = this.#shardsFor(call);
    const bytes = encodeWith(call.args, args.value);
    const asked =
      call.mode === 'query'
        ? done(encodeQuery({ player: identity.player, call: call.name, args: bytes }))
        : shards === undefined
          ? commandBody(frame, identity, bytes)
          : commandBody(frame, identity, shards.carried(call, args.value, bytes), CARRY);
    if (asked.kind === 'rejected') return this.#answer(frame.id, asked);
    const body = asked.value;
    const tooFast = this.#tooFast(call);
    if (tooFast !== undefined) return this.#answer(frame.id, tooFast);
    const { id } = frame;
    const isOfHomes = call.inHomes !== undefined && (this.#hasHome || known?.calls?.hasHomes === true);
    const settle = (outcome: Outcome<unknown>): void => {
      this.#settled(id, call, isOfHomes ? withoutPlace(outcome) : outcome);
      decided?.(outcome);
    };
    if (isOfStore(call)) this.#askStore(call, frame, body, settle);
    else if (shards !== undefined || call.group !== undefined) this.#askLog(call, body, shards, settle);
    else this.#askRegion(call, frame, frame.step === undefined ? body : this.#fromStep(call, frame.step, body));
  }

  /** Returns the shards, if the call must travel between them. */
  #shardsFor(call: GroupCall): ShardCalls | undefined {
    if (this.#hasHome && call.inHomes !== undefined) return undefined;
    const shards = this.#gateway.parts.shards?.calls;
    return shards?.concerns(call) === true ? shards : undefined;
  }

  #askLog(call: GroupCall, body: Uint8Array, shards: ShardCalls | undefined, settle: Settle): void {
    const { shards: known, calls } = this.#gateway.parts;
    if (shards !== undefined) shards.ask({ call, body, shard: this.#shard, settle });
    else if (call.mode === 'query' && call.inHomes !== undefined && known !== undefined)
      known.queries.ask(calls, { call, body, home: this.homeFor(call), settle });
    else if (this.#hasHome && call.inHomes !== undefined)
      calls.ask({ call, value: call.value, body, log: this.homeFor(call), settle });
    else calls.ask({ call, value: call.value, body, settle });
  }

  askForPlayer(name: string, settle: Settle): void {
    const { calls, clock, shards: known, live } = this.#gateway.parts;
    const call = calls.find(name);
    if (call === undefined || this.#identity === undefined) return settle(rejected('unknown-call'));
    const barred = this.barredFrom(call);
    if (barred !== undefined) return settle(barred);
    if (known?.isAhead(this.#shard, call, this.#hasHome) === true) return settle(SHARD_UNKNOWN);
    const { player, session, expiresAtMs: sessionExpiresAtMs } = this.#identity;
    const shards = this.#shardsFor(call);
    const asked = { player, call: name, args: encodeWith(call.args, null) };
    if (call.mode === 'query')
      return this.#askLog(call, encodeQuery(asked), shards, (outcome) => settle(withoutPlace(outcome)));
    const carried = shards && { call: CARRY, args: shards.carried(call, null, asked.args) };
    const number = 1 + Math.floor(clock.wallMs() / REFUSED_MS);
    const head = { session: twinOf(session), sessionExpiresAtMs, number, answeredBelow: number };
    const body = encodeCommand({ ...head, ...asked, ...carried });
    this.#askLog(call, body, shards, (outcome) => {
      if (live.isWatched && outcome.kind === 'done') live.decided(call);
      settle(withoutPlace(outcome));
    });
  }

  #travel(frame: PlayerFrame): void {
    const { calls, travels } = this.#gateway.parts;
    if (this.#identity === undefined) return this.#refuse(frame.id, 'not-logged-in');
    const given = this.#args(frame, travelCall.args);
    if (given === undefined) return;
    const call = calls.find(DEPART.name);
    if (call === undefined)
      return this.#answer(frame.id, rejected<TravelRefusal>('unknown-realm', 'this world has no realms'));
    const tooFast = this.#tooFast({ name: frame.call, pace: REALM_CALLS });
    if (tooFast !== undefined) return this.#answer(frame.id, tooFast);
    void travels.plan(this.player, given.value.realm).then((args) => {
      if (this.#isEnded) return;
      this.#ask({ ...frame, call: call.name, args }, call, ({ kind }) => {
        if (args.shard === 0) return;
        if (kind === 'done') this.depart();
        else if (kind === 'rejected') travels.cancel(this.player, args);
      });
    });
  }

  homeFor(call: GroupCall): number {
    return this.#gateway.parts.shards?.homeFor(this.#shard, call, this.#hasHome) ?? call.group ?? 0;
  }

  /** Adds the place of the player's step to a command. The primary checks it: `space/find-players.ts`. */
  #fromStep({ mode, feature }: GroupCall, step: number, body: Uint8Array): Uint8Array {
    const isPlaced = mode === 'command' && feature.seesPlaces === true;
    const at = isPlaced ? this.#gateway.parts.presences.placeOfStep(this.player, step) : undefined;
    return at === undefined ? body : encodeCommand({ ...decodeCommand(body), at });
  }

  #askRegion(call: GroupCall, frame: PlayerFrame, body: Uint8Array): void {
    const settle = (outcome: Outcome<unknown>, atOne?: PlaceAtOne): void =>
      this.#settled(frame.id, call, outcome, atOne);
    this.#seen ??= new SeenPlaces();
    if (this.#gateway.parts.regional.ask({ call, frame, player: this.player, seen: this.#seen, body, settle })) return;
    settle(rejected<CommonRefusal>('bad-arguments', `there is no region "${frame.region}"`));
  }

  #askStore(call: GroupCall, frame: PlayerFrame, body: Uint8Array, settle: (outcome: Outcome<unknown>) => void): void {
    const copies = call.feature.promise === 'convergent' ? 'one' : (frame.ack ?? call.ack ?? 'quorum');
    const level = call.mode === 'command' ? copies : undefined;
    const bound = call.mode === 'command' ? undefined : ({ kind: 'copies', level: copies } as const);
    const ask = (): void => this.#gateway.parts.calls.ask({ call, value: call.value, body, level, bound, settle });
    if (this.#arrival === undefined) ask();
    else this.#arrival.after(ask);
  }

  #settled(id: number, call: GroupCall, outcome: Outcome<unknown>, atOne?: PlaceAtOne): void {
    const { live, profiles } = this.#gateway.parts;
    this.#paid(call, outcome);
    if (NAMING_CALLS.has(call.name)) profiles.named(this.player, outcome);
    else if (call.name === APPEAL && outcome.kind === 'done') this.#gateway.worldDoor.appealed(this);
    const text = formatOutcome(id, outcome, atOne);
    if (isTooLong(text)) this.#answer(id, IN_PLACE_OF_LONG[call.mode]);
    else this.#answer(id, outcome, text);
    if (atOne !== undefined) this.#ackedAtOne([atOne]);
    if (live.isWatched && outcome.kind === 'done') live.decided(call);
  }

  #ackedAtOne(places: readonly PlaceAtOne[]): void {
    this.#lostNotices ??= new LostNotices({
      appointed: (region) => this.#gateway.appointed(region),
      offer: (push) => this.offer(push),
    });
    this.#lostNotices.note(places);
  }

  #tooFast(call: Pick<GroupCall, 'name' | 'pace'>): Outcome<never> | undefined {
    if (call.pace === undefined) return undefined;
    this.#paces ??= new CallPaces();
    return this.#paces.tooFast(call.name, call.pace, this.#gateway.parts.clock.monotonicMs());
  }

  /** A pace is for what is done, or may be: not for what was refused, or could not be asked. */
  #paid({ name, pace }: GroupCall, { kind }: Outcome<unknown>): void {
    if (pace === undefined || kind === 'done' || kind === 'uncertain') return;
    this.#paces?.giveBack(name, pace, this.#gateway.parts.clock.monotonicMs());
  }

  barredFrom(call: GroupCall): ReturnType<GatewayParts['sanctions']['refusalOf']> {
    return this.#identity && this.#gateway.parts.sanctions.refusalOf(this.#identity, call);
  }

  #watch({ id, call, args }: PlayerFrame): void {
    if (this.#identity === undefined) return this.#refuse(id, 'not-logged-in');
    this.#gateway.parts.live.asked(this, { call, args }, (outcome) => this.#answer(id, outcome));
  }

  #catchUp({ id, args }: PlayerFrame): void {
    const { catchUps } = this.#gateway.parts;
    if (this.#identity === undefined) return this.#refuse(id, 'not-logged-in');
    const ask = (): void => catchUps.asked(this, args, (outcome) => this.#answer(id, outcome));
    // This node's copy of the store may lack what the player has done at their former gateway.
    if (this.#arrival !== undefined && this.#gateway.parts.live.watchesStore(this)) this.#arrival.after(ask);
    else ask();
  }

  #position(frame: PlayerFrame): void {
    const { id, call: name } = frame;
    const identity = this.#identity;
    if (identity === undefined) return this.#refuse(id, 'not-logged-in');
    const { parts } = this.#gateway;
    answerPositionCall(parts, {
      name,
      player: this.player,
      viewer: this,
      readsCodedTiles: this.reads('coded-tiles'),
      args: (schema) => this.#args(frame, schema),
      barred: () => parts.sanctions.refusalOf(identity, { name }),
      answer: (outcome) => this.#answer(id, outcome),
      confirmLater: () => this.#answer(id, done(null), undefined, true),
      heartbeat: () => this.#heartbeat(id),
    });
  }

  /** Clients ask about nobody to see whether their link lives: that waits for no cache, and counts as no call. */
  #heartbeat(id: number): void {
    this.#outstanding -= 1;
    this.#link.sendText(formatOutcome(id, done([])));
  }

  /** Closes the link unless a log-in comes in time, or is worked on. */
  #awaitLogIn(pauseMs: number): void {
    const { clock } = this.#gateway.parts;
    this.#cancelDeadline?.();
    this.#cancelDeadline = clock.wakeAt(clock.monotonicMs() + pauseMs + LOGIN_DEADLINE_MS, () => {
      if (this.#isLoggingIn) this.#awaitLogIn(0);
      else this.close('not-logged-in-in-time');
    });
  }

  #account(frame: PlayerFrame): void {
    const { id } = frame;
    const { accounts } = this.#gateway.parts;
    if (this.#identity !== undefined) return this.#refuse(id, 'already-logged-in');
    if (this.#isLoggingIn) {
      return this.#answer(id, { kind: 'unavailable', retryAfterMs: OVER_RATE_RETRY_MS });
    }
    if (!this.#gateway.parts.sanctions.knowsDoor) return this.#awaitDoor(frame);
    const { worldDoor } = this.#gateway;
    this.version = frame.version === undefined ? undefined : versionNumbers(frame.version);
    if (this.#isKeptOut(frame, SIGN_UPS.includes(frame.call) ? 0 : undefined)) return;
    if (frame.call === RESUME) {
      const given = this.#args(frame, resume.args);
      if (given === undefined) return;
      const outcome = this.#gateway.parts.sanctions.resumed(accounts.resume(given.value.token));
      return this.#proven(frame, outcome, ({ session }) => {
        this.#arrival = new Arrival((welcome) => this.#gateway.parts.arrive(session, welcome));
        if (given.value.atOne !== null) this.#ackedAtOne(given.value.atOne);
      });
    }
    const unknownRealm = this.#gateway.parts.door.refusalOf(frame.realm);
    if (unknownRealm !== undefined) return this.#loggedIn(frame, unknownRealm);
    const ifNew = worldDoor.refusalOf(this, 0) === null ? undefined : NO_SIGN_UP;
    const attempt = this.#begun(frame, (entrant) => accounts.ways.get(frame.call)?.(frame.args, { ...entrant, ifNew }));
    if (attempt === undefined) return;
    this.#isLoggingIn = true;
    void this.#outcomeOf(frame, attempt).then((outcome) => {
      this.#isLoggingIn = false;
      if (outcome !== NO_SIGN_UP || !this.#isKeptOut(frame, 0)) this.#proven(frame, outcome);
    });
  }

  #awaitDoor(frame: PlayerFrame): void {
    const { sanctions } = this.#gateway.parts;
    this.#isLoggingIn = true;
    sanctions.awaitDoor(() => {
      this.#isLoggingIn = false;
      if (sanctions.knowsDoor && !this.#isEnded) this.#account(frame);
      else this.#answer(frame.id, { kind: 'unavailable', retryAfterMs: OVER_RATE_RETRY_MS });
    });
  }

  /** Answers a log-in that the door refuses. `player` is 0 for a sign-up, and `undefined` before the proof. */
  #isKeptOut(frame: PlayerFrame, player: number | undefined, proof?: LoggedIn): boolean {
    const { worldDoor } = this.#gateway;
    const reason = this.#isEnded ? null : worldDoor.refusalOf(this, player);
    if (reason === null) return false;
    const isResume = frame.call === RESUME;
    // The log-in may have used up a ticket or a key, and a password is slow to check. So the client waits with its token.
    if (proof !== undefined && !isResume && this.readsDoor) {
      this.#sendOn(frame, { loggedIn: proof, here: '', others: [], realms: [] }, undefined);
      return true;
    }
    const { detail, retryAfterMs } = worldDoor.refuse(this, player ?? 0);
    // An older client would give its session up after a rejection.
    const mustWait = !this.readsDoor && isResume && reason === 'maintenance';
    this.#answer(frame.id, mustWait ? { kind: 'unavailable', retryAfterMs, detail } : rejected(reason, detail));
    if (mustWait || this.readsDoor) this.#awaitLogIn(retryAfterMs);
    else if (++this.#failedLogIns >= FAILED_LOG_INS_MAX) this.close('too-many-log-ins');
    return true;
  }

  /** In a world with realms, a proven session must also live here, and get a seat. */
  #proven(frame: PlayerFrame, proof: Outcome<LoggedIn>, admitted?: (session: LoggedIn) => void): void {
    const { door, sanctions } = this.#gateway.parts;
    if (proof.kind === 'done') this.#gateway.worldDoor.saw(this.version);
    if (proof.kind === 'done' && this.#isKeptOut(frame, proof.value.player, proof.value)) return;
    const answer = (outcome: Outcome<LoggedIn>): void => {
      // The session may have ended while the log-in waited. The client must then prove its player again.
      if (outcome.kind === 'done' && sanctions.closingOf(outcome.value) === 'signed-out')
        return this.close('signed-out');
      // The door may have closed meanwhile, too.
      if (outcome.kind === 'done' && this.#isKeptOut(frame, outcome.value.player, outcome.value)) return;
      this.#loggedIn(frame, outcome, admitted);
    };
    const realm = door.realm;
    if (realm === undefined || proof.kind !== 'done' || this.#isEnded) return answer(proof);
    const isResume = frame.call === RESUME;
    const isQueued = isResume && this.#queued === proof.value.player;
    const knock = {
      loggedIn: proof.value,
      isResume,
      isQueued,
      chosen: frame.realm,
      findsGateways: this.#wantsGateways,
    };
    this.#isLoggingIn = true;
    const admitting: Promise<Outcome<Admission>> = door.admit(knock, realm).then((admission) => done(admission));
    void this.#outcomeOf(frame, admitting).then((decided) => {
      const { outcome, sentOn, isStuck, mayPass }: Admission =
        decided.kind === 'done' ? decided.value : { outcome: decided };
      this.#isLoggingIn = false;
      if (sentOn !== undefined && mayPass === true && this.#canPass) return this.#passOn(frame, sentOn);
      if (sentOn !== undefined) return this.#sendOn(frame, sentOn, outcome);
      this.#queued = outcome.kind === 'unavailable' && outcome.place !== undefined ? proof.value.player : 0;
      answer(outcome);
      if (isStuck === true) this.close('node-leaving');
    });
  }

  /** The other gateway would know neither this link's player nor its other calls. */
  get #canPass(): boolean {
    return this.#link.isProxied === true && !this.#isEnded && this.#identity === undefined && this.#outstanding === 1;
  }

  /** Each link begins with another gateway, so a client that tries again gets past one that is cut off. */
  #passOn(frame: PlayerFrame, { others }: SentOn): void {
    const from = this.#link.number % others.length;
    this.ended();
    this.#link.passOn?.([...others.slice(from), ...others.slice(0, from)], formatPlayerFrame(frame));
  }

  /** A client that doesn't know the push takes the outcome, and then tries the named gateways. */
  #sendOn({ id, calls }: PlayerFrame, sentOn: SentOn, outcome: Outcome<LoggedIn> | undefined): void {
    if (this.#isEnded) return;
    const { here, others } = sentOn;
    this.#describeCalls(calls);
    this.#link.sendText(formatPush(SENT_ON_PUSH, JSON.stringify(sentOn)));
    if (this.#wantsGateways && others.length > 0)
      this.#link.sendText(formatPush(GATEWAYS_PUSH, JSON.stringify({ here, others, isFull: false })));
    this.#wantsGateways = false;
    if (outcome !== undefined) this.#answer(id, outcome);
    this.close('node-leaving');
  }

  #listRealms(frame: PlayerFrame): void {
    const { door } = this.#gateway.parts;
    const tooFast = this.#tooFast({ name: frame.call, pace: REALM_CALLS });
    if (tooFast !== undefined) return this.#answer(frame.id, tooFast);
    void this.#outcomeOf(frame, door.list().then(done)).then((outcome) => this.#answer(frame.id, outcome));
  }

  #ownAccount(frame: PlayerFrame, call: OwnCall): void {
    const identity = this.#identity;
    if (identity === undefined) return this.#refuse(frame.id, 'not-logged-in');
    const { sanctions } = this.#gateway.parts;
    if (sanctions.isOver(identity)) return this.#answer(frame.id, rejected<GroupRefusal>('session-expired'));
    const work = this.#begun(frame, (entrant) => call(frame.args, { ...entrant, ...identity }));
    if (work === undefined) return;
    this.#ownCalls += 1;
    void this.#outcomeOf(frame, work).then((outcome) => {
      this.#ownCalls -= 1;
      if (frame.call === 'account.logOut' && outcome.kind === 'done') this.#gateway.parts.door.free(this.player);
      this.#answer(frame.id, outcome);
      // Banned players may go on with their account.
      if (sanctions.isOver(identity)) this.sanctioned();
    });
  }

  #sendCode(frame: PlayerFrame): void {
    const { accounts, clock } = this.#gateway.parts;
    this.#paces ??= new CallPaces();
    if (this.#paces.tooFast(frame.call, CODE_REQUESTS, clock.monotonicMs()) !== undefined)
      return this.#answer(frame.id, rejected('too-many-mails'));
    const work = this.#begun(frame, (entrant) => accounts.sendCode(frame.args, entrant));
    if (work !== undefined) void this.#outcomeOf(frame, work).then((outcome) => this.#answer(frame.id, outcome));
  }

  /** `undefined` when the frame was refused already. */
  #begun<Value>(
    frame: PlayerFrame,
    begin: (entrant: Entrant) => Promise<Outcome<Value>> | undefined,
  ): Promise<Outcome<Value>> | undefined {
    const { commandId: nonce = '', device, renews, slip = this.#slip } = frame;
    try {
      return begin({
        nonce,
        device,
        renews,
        address: this.#link.address,
        caller: { link: this.#link, address: this.#link.address, isThere: () => !this.#isEnded, slip },
      });
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      this.#answer(frame.id, playerArgsRefusal(cause));
      return undefined;
    }
  }

  async #outcomeOf<Value>({ call }: PlayerFrame, work: Promise<Outcome<Value>>): Promise<Outcome<Value>> {
    try {
      return await work;
    } catch (cause) {
      this.#gateway.parts.logger.log('error', 'log-in-broke', { call, cause });
      return { kind: 'uncertain' };
    }
  }

  #loggedIn(frame: PlayerFrame, outcome: Outcome<LoggedIn>, admitted?: (session: LoggedIn) => void): void {
    const { id, calls } = frame;
    if (this.#isEnded) return this.#gateway.counted(outcome);
    if (outcome.kind === 'done') {
      // What an idle player does not need is not kept: the token, and the timer's closures.
      const { player, session, expiresAtMs } = outcome.value;
      this.#identity = { player, session, expiresAtMs };
      this.#slip = undefined;
      this.#shard = shardIn(outcome.value.token);
      this.#hasHome = namesHome(outcome.value.token);
      this.#offersRenewalAtMs = firstOfferAtMs(outcome.value);
      this.#cancelDeadline?.();
      this.#cancelDeadline = undefined;
      this.#gateway.admitted(this.player, this);
      this.#describeCalls(calls);
      this.#gateway.worldDoor.admit(this, player);
      return this.#openHoldings(frame, () => {
        this.#answer(id, outcome);
        admitted?.(outcome.value);
      });
    }
    this.#answer(id, outcome);
    if (outcome.kind === 'unavailable' && outcome.place !== undefined) {
      this.#slip = outcome.slip;
      this.#awaitLogIn(outcome.retryAfterMs);
    }
    if (outcome.kind !== 'rejected') return;
    this.#failedLogIns += 1;
    if (this.#failedLogIns >= FAILED_LOG_INS_MAX) this.close('too-many-log-ins');
  }

  /** A resume must be quick, also without an economy. But with realms, it may be a new player's first admission. */
  #openHoldings({ call, holdings }: PlayerFrame, answer: () => void): void {
    const { opener, parts } = this.#gateway;
    if (holdings !== true || this.#isEnded) return answer();
    if (call !== RESUME || parts.door.realm !== undefined) return opener.open(this, answer);
    opener.openLater(this);
    answer();
  }

  #nameRank(): void {
    const rank = this.#gateway.parts.rank?.();
    if (rank !== undefined) this.#link.sendText(formatPush(RANK_PUSH, JSON.stringify(rank)));
  }

  #nameGateways(): void {
    this.#wantsGateways = true;
    const list = this.#gateway.parts.finder.list();
    if (list !== undefined) this.#link.sendText(formatPush(GATEWAYS_PUSH, JSON.stringify(list)));
  }

  /** Only to a client that asks for it, and before the answer that it waits for. */
  #describeCalls(known: string | undefined): void {
    const { described } = this.#gateway.parts.calls;
    if (known === undefined || known === described.version) return;
    this.#link.sendText(formatPush(CALLS_PUSH, JSON.stringify(described)));
  }

  /** The checked arguments, in a box since `null` is a value; `undefined` when they were refused. */
  #args<Args>(
    { id, call, args }: PlayerFrame,
    schema: Schema<Args>,
    survey?: GatewayParts['survey'],
  ): { readonly value: Args } | undefined {
    try {
      const given = survey === undefined ? args : survey(args, schema);
      const { clock, presences } = this.#gateway.parts;
      const hasLevels = presences.needsLevels;
      return { value: parsePlayersArgs(schema, given, { call, player: this.player, clock, hasLevels }) };
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      this.#answer(id, playerArgsRefusal(cause));
      return undefined;
    }
  }

  #refuse(id: number, reason: CommonRefusal, detail?: string): void {
    this.#answer(id, rejected(reason, detail));
  }

  #answer(
    id: number,
    outcome: Outcome<unknown>,
    text: string = formatOutcome(id, outcome),
    mayWait: boolean = false,
  ): void {
    this.#outstanding -= 1;
    this.#gateway.counted(outcome);
    if (id === this.#timed) {
      this.#gateway.took(this.#gateway.parts.clock.monotonicMs() - this.#timedSinceMs);
      this.#timed = 0;
    }
    if (this.#isEnded) return;
    if (this.#link.queuedBytes() > UNREAD_BYTES_MAX) return this.close('too-slow');
    const bytes = text.length;
    this.#announceIfLong(id, bytes);
    this.#gateway.sent(bytes);
    if (mayWait && this.#link.sendShared !== undefined) this.#link.sendShared(text);
    else this.#link.sendText(text);
    if (this.#hasDeparted) this.#leaveIfAnswered();
  }

  #malformed(cause: unknown): void {
    if (!(cause instanceof InvalidInputError)) throw cause;
    this.#link.sendText(formatError(cause.message));
    this.close('malformed-frame');
  }
}
