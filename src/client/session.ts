// The client's side of a player's session: links that come and go, one log-in, the calls under it.
//
// A pure state machine: `connection.ts` hands in what happened and the time, and carries out the
// effects in their order. Links are numbered; what a former link still says is ignored.
// S1. Every ticket is settled exactly once.
// S2. Nothing but an account call leaves before the link is proven, and no command but under the
//     session that its command id names.
// S3. A command that may have happened is only ever repeated under its own command id.
import { CallBook, faultIn, type Request } from './calls.ts';
import { Dialer, Link, Patience } from './dialer.ts';
import { knownFields } from './known-fields.ts';
import { type AskedLogin, isSignOut, loggedInOf, Login, realmOf, ToldPlaces } from './login.ts';
import { Outbox } from './outbox.ts';
import { hasPassword, type Proof } from './proofs.ts';
import type { ClientState, Renewed, SessionEffect, SessionOptions, StoredSession } from './session-terms.ts';
import { InvalidInputError, type Outcome, rejected } from '../base/errors.ts';
import type { LoggedIn } from '../wire/calls/calls.ts';
import { CALLS_PUSH } from '../wire/calls/described-calls.ts';
import { type Door, DOOR_PUSH, doorIn, isDoorRefusal, OPEN_DOOR } from '../wire/clients/door.ts';
import { gatewayList, GATEWAYS_PUSH } from '../wire/clients/gateway-list.ts';
import {
  closings,
  type CommonRefusal,
  formatPlayerFrame,
  LONG_ANSWER_PUSH,
  longAnswer,
  RENEW_PUSH,
  type ServerFrame,
  serverFrameOf,
} from '../wire/clients/player.ts';
import { isRealmList, REALM_PUSH, SENT_ON_PUSH, type SentOn } from '../wire/clients/realm-list.ts';
import { RANK_PUSH, worldRank } from '../wire/clients/world-rank.ts';
import { usableGateways } from './named-gateways.ts';

export type { ClientState, Renewed, SessionEffect, SessionOptions, StoredSession };

const RETRY_AFTER_MS = 2_000;
const DOOR_PAUSE_MS_MAX = 60_000;
/** WebSocket's close code of a server that stops. */
const GOING_AWAY = 1001;

export class ClientSession {
  /** The realm that has last let the player in. */
  realm: string | undefined;
  /** It stays the same object until it changes. */
  door: Door = OPEN_DOOR;
  readonly #options: SessionOptions;
  readonly #book: CallBook;
  readonly #dialer: Dialer;
  readonly #effects = new Outbox<SessionEffect>();
  #state: ClientState;
  #toldState: ClientState;
  #link: Link | undefined;
  #linkNumber = 0;
  #frame = 0;
  /** What proves the player on the link; once done it is gone. */
  #login: Login | undefined;
  #loggedIn: LoggedIn | undefined;
  /** What logs in again when the session is over. */
  #again: Proof | undefined;
  /** The session that takes the place of this one. */
  #renewed: LoggedIn | undefined;
  /** The gateway has offered to renew the session that ends at this time. */
  #offered: number | undefined;
  /** Each end gets one try, because a try costs the link, and may give a session with the same end. */
  #tried: number | undefined;
  #firstNumber: number;
  readonly #told: ToldPlaces;
  readonly #patience: Patience = new Patience();
  /** Keeps the place in the line of log-ins, at whichever gateway. */
  #slip: string | undefined;
  #place: number | undefined;
  /** The last link on which a gateway has shown the door, and the pause that it has asked for. */
  #doorLink = 0;
  #doorPauseMs = RETRY_AFTER_MS;
  /** The session is over: the answers under way are awaited, then the link is given up. */
  #over = false;
  /** Somebody has ended the session before its time: a password in memory logs nobody in again. */
  #isSignedOut = false;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.#book = new CallBook(options.limits, () => ++this.#frame, options.random);
    this.#dialer = new Dialer(options.urls, options.random);
    this.#firstNumber = options.stored?.nextNumber ?? 1;
    this.#told = new ToldPlaces(options.stored?.atOne);
    if (options.stored !== undefined) this.#login = this.#newLogin(this.#resumption(options.stored.token));
    this.#state = this.#login === undefined ? 'logged-out' : 'connecting';
    this.#toldState = this.#state;
  }

  get state(): ClientState {
    return this.#state;
  }

  /** The link that is proven, for the motion lane; 0 when there is none. */
  get provenLink(): number {
    return this.#link?.stage === 'proven' && !this.#over ? this.#link.number : 0;
  }

  /** 0 while nobody is logged in. */
  get player(): number {
    return this.#loggedIn?.player ?? 0;
  }

  /** Regional calls go there now, unless they name a region. */
  get region(): string | undefined {
    return this.#book.standsIn ?? this.#book.home;
  }

  /** The address of the gateway in use. */
  get url(): string {
    return this.#dialer.url;
  }

  /** Whether nothing but this device proves the player. */
  get isGuest(): boolean {
    return this.#loggedIn?.isGuest === true;
  }

  /** Whether the latest link could be opened, or none was needed yet. */
  get isReached(): boolean {
    return this.#dialer.isReached;
  }

  /** In the line of log-ins, 1 for the next; `undefined` outside of it. */
  get place(): number | undefined {
    return this.#login === undefined ? undefined : this.#place;
  }

  get stored(): StoredSession | undefined {
    const token = this.#loggedIn?.token;
    if (token === undefined) return undefined;
    return { ...this.#told.with(token), nextNumber: this.#book.nextNumber };
  }

  /** When the oldest frame was sent that has no answer; infinity when there is none. */
  get #awaitingSinceMs(): number {
    return this.#link?.stage === 'proven' ? this.#book.awaitingSinceMs : (this.#login?.awaitingSinceMs ?? Infinity);
  }

  /** The world itself knows whether a device was signed out. Read this before the session is dropped. */
  get #nextProof(): Proof | undefined {
    const again = this.#again;
    if (!again || !hasPassword(again)) return again;
    return this.#isSignedOut ? undefined : { ...again, renews: this.#loggedIn?.token };
  }

  /** Whether the client logs in again, although its session still works. */
  get #isRenewing(): boolean {
    return !!this.#loggedIn && !!this.#login && this.#login.account.call !== 'account.resume';
  }

  /** When `time` must be called, if nothing else happens before; infinity for never. */
  get wakeAtMs(): number {
    if (this.#state === 'closed') return Infinity;
    const link = this.#link;
    let wake = Math.min(
      this.#book.wakeAtMs(this.provenLink !== 0),
      this.#login === undefined ? Infinity : this.#givenUpAtMs(this.#login),
      link?.deadAtMs(this.#awaitingSinceMs) ?? Infinity,
      this.provenLink === 0 ? Infinity : (link?.heartbeatDueAtMs(this.#awaitingSinceMs) ?? Infinity),
    );
    if (link === undefined && this.#wanted()) wake = Math.min(wake, this.#dialer.dialAtMs);
    if (link?.stage === 'open' && this.#login?.awaiting === false) {
      wake = Math.min(wake, this.#login.retryAtMs);
    }
    return wake;
  }

  /** Ends what went on before, becomes the player of `account`, settles the ticket with a `LoggedIn`. */
  logIn(account: Proof, asked: AskedLogin): readonly SessionEffect[] {
    const { ticket, nowMs } = asked;
    if (this.#state === 'closed') return this.#refuse(ticket, unavailable());
    const spoken = this.#link?.stage === 'proven' || this.#login?.awaiting === true;
    this.#forgetPlayer(unavailable());
    // A link can become one player only; whoever asked on it first might still be admitted.
    if (spoken) this.#dropLink(nowMs);
    this.#login = new Login(account, this.#options.limits, asked);
    this.#dialer.hurry(nowMs);
    return this.#advance(nowMs);
  }

  /**
   * The player's account has changed: this session goes on as `loggedIn` once all answers under way have come. `again`
   * says what logs in later.
   */
  renew(loggedIn: unknown, again: Renewed, nowMs: number): readonly SessionEffect[] {
    if (this.#loggedIn === undefined) return this.#advance(nowMs);
    this.#renewed = loggedInOf(loggedIn);
    this.#again = again(this.#again);
    this.#over = true;
    return this.#advance(nowMs);
  }

  /** Answers the effect `choice`. */
  choose(realm: string | undefined, nowMs: number): readonly SessionEffect[] {
    if (this.#login !== undefined) this.#login.realm ??= realm;
    this.#dialer.hurry(nowMs);
    return this.#advance(nowMs);
  }

  /** Makes a call, or has it wait; refused at once where it can never be sent. */
  call(request: Request, nowMs: number): readonly SessionEffect[] {
    const { ticket } = request;
    if (this.#state === 'closed') return this.#refuse(ticket, unavailable());
    if (!this.#wanted()) return this.#refuse(ticket, notLoggedIn());
    const fault = faultIn(request);
    if (fault !== undefined) return this.#refuse(ticket, fault);
    this.#book.add(request, nowMs);
    return this.#advance(nowMs);
  }

  /** Where the player stands: regional calls go there from now on; `undefined` for nowhere. */
  stands(region: string | undefined): void {
    this.#book.standsIn = region;
  }

  /** Holds back the calls for the player's region until `releaseRegional`. */
  holdRegional(): void {
    this.#book.awaitsEntry = true;
  }

  releaseRegional(nowMs: number): readonly SessionEffect[] {
    if (!this.#book.awaitsEntry) return [];
    this.#book.awaitsEntry = false;
    return this.#advance(nowMs);
  }

  opened(link: number, nowMs: number): readonly SessionEffect[] {
    if (this.#link?.number === link) {
      this.#link.stage = 'open';
      this.#dialer.reached();
    }
    return this.#advance(nowMs);
  }

  /** The link broke or could not be opened; `code` is WebSocket's. */
  closed(link: number, code: number, nowMs: number): readonly SessionEffect[] {
    if (this.#link?.number !== link) return this.#advance(nowMs);
    if (code === closings['signed-out'].code) this.#isSignedOut = true;
    if (code === closings.departed.code) this.#book.untaken();
    this.#linkLost(nowMs, code === closings['node-leaving'].code || code === GOING_AWAY);
    if (code === closings.replaced.code) {
      this.#forgetPlayer(unavailable());
      this.#state = 'replaced';
    }
    return this.#advance(nowMs);
  }

  /** Something came over the link, of whatever kind. */
  heard(link: number, nowMs: number): void {
    if (this.#link?.number === link) this.#link.heard(nowMs);
  }

  /** Takes the unchecked frames of a text message. A message without any ends the link, like a frame that is none. */
  received(link: number, frames: readonly unknown[], nowMs: number): readonly SessionEffect[] {
    if (this.#link?.number !== link) return this.#advance(nowMs);
    this.heard(link, nowMs);
    if (frames.length === 0) this.#dropLink(nowMs);
    try {
      for (const frame of frames) {
        if (this.#link !== undefined) this.#received(serverFrameOf(frame), nowMs);
      }
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      // Whoever speaks so is no gateway, or a broken one.
      this.#dropLink(nowMs);
    }
    return this.#advance(nowMs);
  }

  time(nowMs: number): readonly SessionEffect[] {
    return this.#advance(nowMs);
  }

  /** Settles everything: what was sent as `uncertain`, what was not as `unavailable`. */
  close(nowMs: number): readonly SessionEffect[] {
    this.#forgetPlayer(unavailable());
    this.#dropLink(nowMs);
    this.#state = 'closed';
    return this.#takeEffects();
  }

  #received(frame: ServerFrame, nowMs: number): void {
    this.#told.heard(frame);
    switch (frame.kind) {
      case 'push':
        if (frame.push === GATEWAYS_PUSH) return this.#heardOfGateways(frame.value, nowMs);
        if (frame.push === DOOR_PUSH) return this.#heardOfDoor(Object(frame.value));
        if (frame.push === RANK_PUSH) return this.#heardOfRank(frame.value, nowMs);
        if (frame.push === SENT_ON_PUSH) return this.#sentOn(Object(frame.value) as SentOn, nowMs);
        if (frame.push === REALM_PUSH) return void (this.realm ??= realmOf(frame.value));
        if (frame.push === RENEW_PUSH) return void (this.#offered = this.#loggedIn?.expiresAtMs);
        if (frame.push === CALLS_PUSH) this.#options.heardCalls?.heard(frame.value);
        if (frame.push === LONG_ANSWER_PUSH)
          this.#link?.announced(knownFields(longAnswer, frame.value, frame.push).bytes, nowMs);
        else this.#effects.add(frame);
        return;
      case 'error':
        // The link's end follows, and says why by its code.
        return;
      case 'outcome':
        if (isSignOut(frame.outcome)) this.#isSignedOut = true;
        if (this.#link?.stage === 'proven') {
          const askedAtMs = this.#book.logAskedAtMs(frame.id);
          if (this.#book.answered(frame.id, frame.outcome, nowMs)) this.#over = true;
          if (askedAtMs !== undefined) this.#weighGateway(frame.outcome, askedAtMs, nowMs);
        } else {
          // Any gateway can resume a session by itself.
          const askedAtMs = this.#login?.account.call === 'account.resume' ? undefined : this.#login?.awaitingSinceMs;
          this.#loginAnswered(frame.id, frame.outcome, nowMs);
          if (askedAtMs !== undefined) this.#weighGateway(frame.outcome, askedAtMs, nowMs);
        }
    }
  }

  #heardOfDoor(pushed: Partial<Door> & { readonly retryAfterMs?: unknown }): void {
    this.#doorLink = this.#linkNumber;
    this.#doorPauseMs = Math.min(Math.max(Number(pushed.retryAfterMs) || 0, RETRY_AFTER_MS), DOOR_PAUSE_MS_MAX);
    this.#showDoor(doorIn(pushed));
  }

  #showDoor(door: Door): void {
    if (JSON.stringify(door) === JSON.stringify(this.door)) return;
    this.door = door;
    this.#effects.add({ kind: 'push', push: DOOR_PUSH, value: door });
  }

  #heardOfRank(value: unknown, nowMs: number): void {
    if (this.#options.isLatest?.(knownFields(worldRank, value, RANK_PUSH)) === false) this.#dropLink(nowMs);
  }

  #heardOfGateways(value: unknown, nowMs: number): void {
    const isSentOn = this.#dialer.learn(knownFields(gatewayList, value, GATEWAYS_PUSH), nowMs);
    if (isSentOn && this.#link?.stage === 'open') this.#dropLink(nowMs);
  }

  /** The session is open, but this link won't serve it. The log-in goes on as a resume. */
  #sentOn(list: SentOn, nowMs: number): void {
    const [login, loggedIn, dialled] = [this.#login, loggedInOf(list.loggedIn), this.url];
    const named = usableGateways(knownFields(gatewayList, { ...list, isFull: false }, SENT_ON_PUSH), dialled);
    if (login === undefined || login.account.opensNoSession) return;
    if (loggedIn.token !== this.#loggedIn?.token) this.#book.forgetNumbers();
    this.#accept(login, loggedIn);
    login.sentOn(this.#resumption(loggedIn.token), nowMs);
    this.#dropLink(nowMs);
    this.#dialer.lead(named);
    // Without a readable list, a new player gets the gateway's realm.
    if (!isRealmList(list) || list.realms.length === 0) return;
    this.#dialer.hurry(Infinity);
    this.#effects.add({ kind: 'choice', list, dialled });
  }

  /** Leaves a gateway for another one when it has long got nothing decided. */
  #weighGateway(outcome: Outcome<unknown>, askedAtMs: number, nowMs: number): void {
    // It lets players in, one after the other.
    if (outcome.kind === 'unavailable' && outcome.place !== undefined) return;
    if (outcome.kind === 'unavailable' || outcome.kind === 'uncertain') {
      if (this.#dialer.hasOthers && this.#patience.undecided(askedAtMs, nowMs)) this.#dropLink(nowMs);
    } else if (outcome.kind === 'done' || outcome.order !== undefined) {
      this.#patience.decided();
    }
  }

  #loginAnswered(frame: number, outcome: Outcome<unknown>, nowMs: number): void {
    // Before the answer counts: one without a session is none, and leaves the log-in undecided.
    if (this.#isRenewing && outcome.kind !== 'done') return this.#dropLink(nowMs);
    const login = this.#login;
    const isShut = outcome.kind === 'rejected' && isDoorRefusal(outcome.reason);
    if (isShut && login?.waitsAtDoor(frame, outcome.reason, nowMs + this.#doorPauseMs)) return;
    const loggedIn = outcome.kind === 'done' && !login?.account.opensNoSession ? loggedInOf(outcome.value) : undefined;
    const { random } = this.#options;
    if (outcome.kind === 'unavailable' && outcome.place !== undefined) this.#toldPlace(outcome.place, outcome.slip);
    const decided = login?.answered(frame, outcome, { nowMs, random });
    if (login === undefined) return;
    // The gateway's whole realm may be cut off, and it names only its neighbours.
    const isStuck = outcome.kind === 'uncertain' || (outcome.kind === 'unavailable' && outcome.place === undefined);
    const other = isStuck && login.account.call !== 'account.resume' && login.nextAddress(this.url, this.#options.urls);
    if (other) {
      this.#dropLink(nowMs);
      this.#dialer.lead([other]);
      return this.#dialer.hurry(nowMs);
    }
    if (decided === undefined) return;
    // A log-in that was sent on has a ticket, which must get this answer.
    const isResumption = login.account.call === 'account.resume' && login.ticket === undefined;
    if (loggedIn !== undefined) {
      this.#accept(login, loggedIn);
      this.#book.home = loggedIn.region;
      if (this.realm && loggedIn.realm !== this.realm) this.#book.followHome();
      this.realm = loggedIn.realm;
      if (this.#doorLink !== this.#linkNumber) this.#showDoor(OPEN_DOOR);
      this.#settleLogin(decided);
      this.#proven(nowMs);
    } else if (isResumption && this.#nextProof !== undefined) {
      this.#login = this.#newLogin(this.#nextProof);
      this.#loggedIn = undefined;
    } else {
      const next = decided.kind === 'rejected' ? login.after(decided) : undefined;
      if (next !== undefined) return void (this.#login = next);
      this.#settleLogin(decided);
      this.#forgetPlayer(notLoggedIn());
    }
  }

  #accept({ account }: Login, loggedIn: LoggedIn): void {
    const isResumption = account.call === 'account.resume';
    this.#loggedIn = loggedIn;
    this.#place = undefined;
    this.#book.beginSession(loggedIn.session, isResumption ? this.#firstNumber : 1);
    // A gateway that is cut off may still resume a session that has ended.
    if (isResumption) return;
    this.#isSignedOut = false;
    this.#keepProof(account.accepted?.(loggedIn));
  }

  /** Names and passwords stay in memory only if the game allows it. */
  #keepProof(proof: Proof | undefined): void {
    this.#again = hasPassword(proof) && !this.#options.keepCredentials ? undefined : proof;
  }

  #toldPlace(place: number, slip: string | undefined): void {
    this.#slip = slip;
    this.#place = place;
    const ticket = this.#login?.ticket ?? 0;
    this.#effects.add({ kind: 'in-line', ticket, place });
  }

  #proven(nowMs: number): void {
    this.#over = false;
    if (this.#link === undefined) return;
    this.#link.stage = 'proven';
    this.#link.provenAtMs = nowMs;
  }

  /** Everything that is due by now. All inputs end here. */
  #advance(nowMs: number): readonly SessionEffect[] {
    if (this.#state === 'closed') return this.#takeEffects();
    if (this.#login !== undefined && this.#givenUpAtMs(this.#login) <= nowMs) this.#loginTooLate(nowMs);
    this.#book.expire(nowMs);
    if (this.#link !== undefined && this.#link.deadAtMs(this.#awaitingSinceMs) <= nowMs) this.#dropLink(nowMs);
    if (this.#over && !this.#book.awaiting) this.#endSession(nowMs);
    if (this.#offered !== this.#tried) this.#renewEarly(nowMs);
    if (this.#link === undefined) this.#openWhenDue(nowMs);
    else this.#sendWhatIsDue(this.#link, nowMs);
    if (this.provenLink !== 0) this.#state = 'ready';
    else if (this.#wanted()) this.#state = 'connecting';
    else if (this.#state !== 'replaced') this.#state = 'logged-out';
    return this.#takeEffects();
  }

  /** Waits for a pause between calls, because no command can be repeated under another session. */
  #renewEarly(nowMs: number): void {
    const proof = this.#nextProof;
    if (!proof || !this.provenLink || this.#book.isBusy || this.#offered !== this.#loggedIn?.expiresAtMs) return;
    this.#tried = this.#offered;
    this.#dropLink(nowMs);
    this.#login = this.#newLogin(proof);
    this.#dialer.hurry(nowMs);
  }

  #openWhenDue(nowMs: number): void {
    if (!this.#wanted() || this.#dialer.dialAtMs > nowMs) return;
    const number = ++this.#linkNumber;
    this.#link = new Link(number, nowMs, this.#dialer.openingMs);
    this.#effects.add({ kind: 'open', link: number, url: this.#dialer.url });
  }

  #sendWhatIsDue(link: Link, nowMs: number): void {
    if (link.stage === 'open') {
      const login = this.#login;
      if (login === undefined || login.awaiting || login.retryAtMs > nowMs) return;
      const { heardCalls, findsGateways: gateways, wantsHoldings: holdings, version } = this.#options;
      const text = login.attempt(++this.#frame, {
        nowMs,
        slip: this.#slip,
        calls: heardCalls?.version,
        holdings,
        gateways,
        version,
      });
      this.#effects.add({ kind: 'send', link: link.number, text });
    } else if (link.stage === 'proven' && !this.#over) {
      for (const text of this.#book.take(nowMs)) {
        this.#effects.add({ kind: 'send', link: link.number, text });
      }
      if (link.heartbeatDueAtMs(this.#awaitingSinceMs) <= nowMs) this.#sendHeartbeat(link, nowMs);
    }
  }

  /** Every gateway answers it by itself, whatever release it is of; the book knows nothing of it. */
  #sendHeartbeat(link: Link, nowMs: number): void {
    link.heartbeatSent(nowMs);
    const frame = {
      id: ++this.#frame,
      call: 'position.of',
      args: { players: [] },
      commandId: undefined,
      answeredBelow: 0,
    };
    this.#effects.add({ kind: 'send', link: link.number, text: formatPlayerFrame(frame) });
  }

  #dropLink(nowMs: number): void {
    if (this.#link === undefined) return;
    this.#effects.add({ kind: 'drop', link: this.#link.number });
    this.#linkLost(nowMs, true);
  }

  #linkLost(nowMs: number, elsewhere: boolean): void {
    const link = this.#link;
    if (link === undefined) return;
    this.#link = undefined;
    if (link.stage === 'opening') this.#dialer.notReached(link.deadAtMs(Infinity) <= nowMs);
    this.#book.linkLost();
    // A renewal that fails leaves the player their old session.
    if (this.#isRenewing) this.#login = undefined;
    this.#login?.linkLost();
    this.#takeRenewed();
    if (this.#loggedIn !== undefined) this.#login ??= this.#newLogin(this.#resumption(this.#loggedIn.token));
    this.#dialer.ended({ heldMs: nowMs - link.provenAtMs, elsewhere }, nowMs);
    // All players are sent out at the same moment, and nodes often restart during maintenance.
    if (this.door.refusal !== null) this.#dialer.hurry(nowMs + RETRY_AFTER_MS * (0.5 + this.#options.random()));
  }

  /** The session's time is over: the one that follows it, a new one by what proves the player, or nothing. */
  #endSession(nowMs: number): void {
    const isRenewed = this.#renewed !== undefined;
    const proof = this.#nextProof;
    this.#over = false;
    if (!isRenewed) this.#loggedIn = undefined;
    this.#dropLink(nowMs);
    if (isRenewed) this.#dialer.hurry(nowMs);
    else if (proof === undefined) this.#forgetPlayer(notLoggedIn());
    else this.#login = this.#newLogin(proof);
  }

  /** The player goes on in another session. */
  #takeRenewed(): void {
    if (this.#renewed === undefined) return;
    this.#loggedIn = this.#renewed;
    this.#renewed = undefined;
    this.#firstNumber = 1;
    this.#over = false;
    this.#isSignedOut = false;
  }

  #givenUpAtMs({ askedAtMs, deadlineMs }: Login): number {
    const { reachMs = Infinity } = this.#options;
    return this.#dialer.hasTriedAll ? Math.min(deadlineMs, askedAtMs + reachMs) : deadlineMs;
  }

  #loginTooLate(nowMs: number): void {
    const login = this.#login;
    if (login === undefined) return;
    if (login.awaiting) this.#dropLink(nowMs);
    this.#settleLogin(login.givenUp());
    this.#forgetPlayer(notLoggedIn());
  }

  /** Logged out: nothing is left to prove a player with, and no call can be sent any more. */
  #forgetPlayer(unsent: Outcome<unknown>): void {
    if (this.#login !== undefined) this.#settleLogin(this.#login.givenUp());
    this.#book.abandon(unsent);
    this.#loggedIn = undefined;
    this.#again = undefined;
    this.#renewed = undefined;
    this.#over = false;
    this.#firstNumber = 1;
    this.#told.forget();
  }

  #settleLogin(outcome: Outcome<unknown>): void {
    const ticket = this.#login?.ticket;
    this.#login = undefined;
    if (ticket !== undefined) this.#effects.add({ kind: 'settle', ticket, outcome });
  }

  #refuse(ticket: number, outcome: Outcome<unknown>): readonly SessionEffect[] {
    this.#effects.add({ kind: 'settle', ticket, outcome });
    return this.#takeEffects();
  }

  #wanted(): boolean {
    return this.#login !== undefined || this.#loggedIn !== undefined;
  }

  #newLogin(proof: Proof): Login {
    return new Login(proof, this.#options.limits);
  }

  #resumption(token: string): Proof {
    const resumed = this.#told.with(token);
    return { call: 'account.resume', args: () => resumed };
  }

  /** A new state is told before the settlements that came with it. */
  #takeEffects(): readonly SessionEffect[] {
    for (const settlement of this.#book.takeSettled()) this.#effects.add(settlement);
    const effects = this.#effects.take();
    if (this.#state === this.#toldState) return effects;
    this.#toldState = this.#state;
    return [{ kind: 'state', state: this.#state }, ...effects];
  }
}

function unavailable(): Outcome<unknown> {
  return { kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS };
}

function notLoggedIn(): Outcome<unknown> {
  return rejected<CommonRefusal>('not-logged-in');
}
