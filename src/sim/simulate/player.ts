// A player in a studio's test. It carries the test's calls to the player's client, and writes them into the timeline.
//
// `game.ts` makes one for each name. The client logs in at a real gateway, which applies its limits and sanctions.
import { expiryIn } from '../../services/log-ins/token.ts';
import { isDueForRenewal } from '../../wire/accounts/session-length.ts';
import { InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import type { Ping } from '../../base/ping.ts';
import type { Random } from '../../base/random.ts';
import type { CallOptions } from '../../client/calls.ts';
import {
  type AccountClient,
  byAccount,
  CREATE_CHARACTER,
  LIST_CHARACTERS,
  PLAY_CHARACTER,
} from '../../client/characters.ts';
import { type Carrier, partOf } from '../../client/facing.ts';
import type { Guesses } from '../../client/guesses.ts';
import { HeardCalls } from '../../client/known-calls.ts';
import { type Position, positionOf, refuseUnknown } from '../../client/player.ts';
import { byPassword, type Proof } from '../../client/proofs.ts';
import type { ClientState } from '../../client/session.ts';
import { type Shown, Watches } from '../../client/watches.ts';
import type { Stop } from '../../client/world-calls.ts';
import { refusedToPlayers } from '../../services/calls/group-calls.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import { type LoggedIn, register } from '../../wire/calls/calls.ts';
import { CALLS_PUSH } from '../../wire/calls/described-calls.ts';
import { RUN } from '../../wire/clients/live-news.ts';
import { WATCHED_PUSH } from '../../wire/clients/player.ts';
import type { JudgedWorld } from '../judged-world.ts';
import { CallError } from '../../client/call-error.ts';
import { type Door, DOOR_PUSH, isDoorRefusal } from '../../wire/clients/door.ts';
import { SimulatedClient, type Waiting, wallMsOf } from './simulated-client.ts';
import { describeOutcome, describeValue, type Story } from './story.ts';
import type { VirtualTime } from './virtual-time.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';
import { floorWalker } from '../../world/test-players/floor-walker.ts';
import { WalkingClient } from './walking-client.ts';
import type { WatchedRules } from './watched-rules.ts';
import { travelling } from '../../client/realms.ts';
import { DEPART, TRAVEL_CALL } from '../../wire/accounts/travel.ts';
import { LIST_REALMS } from '../../wire/clients/realm-list.ts';

const PASSWORD = 'of a simulated player';
/** A registration that repeats its nonce logs the same player in again. */
const NONCE = 'the nonce of a simulated player';
/** A group that has lost its leader has another one by then. */
const FIRST_MS_MAX = 3_000;

export interface Surrounding {
  readonly judged: JudgedWorld;
  readonly time: VirtualTime;
  readonly story: Story;
  readonly rules: WatchedRules;
  readonly random: Random;
  readonly walking: boolean;
  readonly ping: Ping | undefined;
  /** Returns the maps of the last publish. */
  atlas(): Atlas | undefined;
}

type Listener = (value: unknown) => void;

export class TestPlayer implements Carrier {
  readonly name: string;
  readonly region: RegionPlan;
  readonly version: string | undefined;
  readonly guesses: Guesses;
  /** The player's number, or 0 before the log-in. */
  player = 0;
  /** Hears each time that the client is let in again. */
  onReady: () => void = () => {};
  readonly #o: Surrounding;
  readonly #client: SimulatedClient | WalkingClient;
  readonly #listeners = new Map<string, Set<Listener>>();
  readonly #heardCalls = new HeardCalls();
  readonly #watches: Watches;
  readonly #nonces: Random;
  /** `Watches` listens to these pushes, and to the client's state. A test doesn't see them. */
  readonly #watchPushes = new Map<string, Listener>();
  #watchState: (state: ClientState) => void = () => {};

  constructor(surrounding: Surrounding, name: string, region: RegionPlan, version?: string) {
    const { judged, random, story, ping, time } = surrounding;
    this.name = name;
    this.region = region;
    this.version = version;
    this.#o = surrounding;
    this.#nonces = random.split(`nonces of ${name} at ${judged.cluster.world.queue.nowMs}`);
    this.#client = new (surrounding.walking ? WalkingClient : SimulatedClient)({
      cluster: judged.cluster,
      random: random.split(name),
      delay: ping && { ping, random: random.split(`jitter of ${name}`) },
      region,
      version,
      heardCalls: this.#heardCalls,
      pushed: (push, value) => this.#pushed(push, value),
      changed: (state) => {
        if (state === 'ready') this.onReady();
        else if (state !== 'connecting') time.noteLogOut();
        this.#watchState(state);
      },
      moved: (from, to) => story.happens(name, `loses the link to node ${from}, and has one to node ${to}`),
    });
    this.#watches = new Watches({
      ask: (call, args) => this.#askGateway(call, args),
      on: (push, listener) => void this.#watchPushes.set(push, listener),
      onState: (listener) => void (this.#watchState = listener),
      after: (ms, then) => judged.workload.after(ms, () => this.isLoggedOut || (then(), time.notify())),
      regionOf: (call) =>
        judged.workload.calls.get(call)?.feature.promise === 'regional' ? this.#client.region : undefined,
      awaited: (promise) => time.until((settle, fail) => void promise.then(settle, fail)),
    });
    this.guesses = this.#watches.guesses;
  }

  get realm(): string | undefined {
    return this.#client.realm;
  }

  /** Whether the player has logged out, or staff have signed them out. */
  get isLoggedOut(): boolean {
    return this.#client.state !== 'ready' && this.#client.state !== 'connecting';
  }

  /** Whether the client knows if it's logged in. It doesn't while its link closes, or while it reconnects. */
  get isSettled(): boolean {
    return !this.#client.isLosingLink && this.#client.state !== 'connecting';
  }

  /** Whether the client is still logging in, although the door lets it. */
  get isReturning(): boolean {
    return this.#client.state === 'connecting' && this.#client.door.refusal === null;
  }

  /**
   * Registers the player, or logs them in again. Throws `CallError` if the door refuses them, as `enter` does. Throws
   * `InvalidInputError` for any other reason.
   */
  async logIn(waiting: Waiting, isKnown: boolean): Promise<void> {
    const { name, region } = this;
    const who = register.args.parse({ name, password: PASSWORD }, 'a player');
    const proof = { ...byPassword(who), call: 'account.register', nonce: NONCE };
    const prove = (by: Proof, how: Waiting) =>
      this.#o.time.until<Outcome<unknown>>((settle) => this.#client.logIn(by, settle, how));
    const { atDoor: _atDoor, ...inLine } = waiting;
    let outcome = await prove(proof, isKnown ? inLine : waiting);
    // Maintenance refuses every registration, but staff may log in.
    if (isKnown && outcome.kind === 'rejected' && outcome.reason === 'maintenance')
      outcome = await prove(byPassword(who), waiting);
    if (outcome.kind === 'done') return void (this.player = (outcome.value as LoggedIn).player);
    this.#client.close();
    if (outcome.kind === 'rejected' && isDoorRefusal(outcome.reason))
      throw Object.assign(new CallError('enter', this.logIn).becauseOf(outcome), { door: this.#client.door });
    throw new InvalidInputError(
      outcome.kind === 'rejected'
        ? `"${name}" can't register: ${outcome.reason}`
        : `"${name}" can't register in ${region.name} while so much of the world is down: await game.heal() first`,
    );
  }

  /** Sends any proof. The timeline leaves out its arguments and the token. */
  async prove(proof: Proof): Promise<Outcome<unknown>> {
    const note = this.#o.story.calls(this.name, proof.call, null);
    const outcome = await this.#o.time.until<Outcome<unknown>>((settle) => this.#client.logIn(proof, settle));
    note(describeOutcome(outcome.kind === 'done' ? { ...outcome, value: null } : outcome, undefined));
    if (outcome.kind === 'done' && proof.opensNoSession !== true) this.player = (outcome.value as LoggedIn).player;
    else this.#client.close();
    return outcome;
  }

  /** Logs in as a character of this account. */
  async play(owner: TestPlayer, player: number, inLine?: (place: number) => void): Promise<Outcome<unknown>> {
    const account: AccountClient = {
      token: () => owner.#client.token,
      isLoggedIn: () => !owner.isLoggedOut,
      list: (settle) => owner.#callAccount(LIST_CHARACTERS, null, settle),
    };
    const note = this.#o.story.calls(owner.name, PLAY_CHARACTER, { player });
    const outcome = await this.#o.time.until<Outcome<unknown>>((settle) =>
      this.#client.logIn(byAccount(account, player), settle, inLine && { inLine }),
    );
    // The value has the token.
    note(describeOutcome(outcome.kind === 'done' ? { ...outcome, value: null } : outcome, undefined));
    if (outcome.kind === 'done') this.player = player;
    else this.#client.close();
    return outcome;
  }

  /** Lists, creates or deletes characters. */
  async askAccount(call: string, args: unknown): Promise<Outcome<unknown>> {
    const { story, time } = this.#o;
    const { player } = args as { readonly player?: number };
    const nonce = (): string => `${this.#nonces.integer(0, 2 ** 30)} ${this.#nonces.integer(0, 2 ** 30)}`;
    const sent = call === LIST_CHARACTERS ? null : call === CREATE_CHARACTER ? { nonce: nonce() } : { player };
    const note = story.calls(this.name, call, args);
    const outcome = await time.until<Outcome<unknown>>((settle) => this.#callAccount(call, sent, settle));
    note(describeOutcome(outcome, undefined));
    return outcome;
  }

  #callAccount(call: string, args: unknown, settle: (outcome: Outcome<unknown>) => void): void {
    this.#client.call({ call, kind: 'account', promise: 'linearizable', args }, settle);
  }

  /** Returns the player's `session`. A player who walks measures the time and the ping, as a game does. */
  sessionWith(carrier: Carrier, close: () => void): object {
    const [{ judged, ping, time }, client] = [this.#o, this.#client];
    const list = () => time.until<Outcome<unknown>>((settle) => client.realms(settle));
    const shipped = this.#client instanceof WalkingClient ? this.#client.shipped : undefined;
    return {
      player: this.player,
      close,
      realms: partOf({ ...carrier, ask: list }, LIST_REALMS),
      travel: travelling(carrier, (realm) => this.#travel(realm)),
      get realm() {
        return client.realm;
      },
      onDoor: (listener: (door: Door) => void) => this.on(DOOR_PUSH, (door) => listener(door as Door)),
      get door() {
        return client.door;
      },
      get state() {
        return client.state;
      },
      get place() {
        return client.place;
      },
      get now() {
        return shipped?.now ?? wallMsOf(judged.cluster);
      },
      get pingMs() {
        return shipped?.pingMs ?? ping?.pingMs ?? 0;
      },
    };
  }

  /** Rejects with the exception of a rule that threw. */
  async #travel(realm: string): Promise<Outcome<unknown>> {
    const { story, time, rules } = this.#o;
    const note = story.calls(this.name, TRAVEL_CALL, realm);
    const outcome = await time.until<Outcome<unknown>>((settle) => this.#client.travel(realm, settle));
    const cause = rules.thrownBy(DEPART.name, outcome, this.player);
    note(describeOutcome(outcome, cause));
    if (cause !== undefined) throw cause;
    return outcome;
  }

  /** Returns the shipped client's `position`, or `undefined` if the test places this player. */
  walkingPosition(carrier: Carrier): Position | undefined {
    if (!(this.#client instanceof WalkingClient)) return undefined;
    const { shipped } = this.#client;
    // A game asks for things in its first frame, but a test may look only once.
    shipped.onThing(() => {});
    const listening: Pick<Position, 'on' | 'onThing'> = {
      on: (listener) => this.#listen((heard) => shipped.onMotion(heard), listener),
      onThing: (listener) => this.#listen((heard) => shipped.onThing(heard), listener),
    };
    const position = positionOf(shipped, carrier);
    const { atlas } = this.#o;
    const walkTo = floorWalker(position, {
      get '~atlas'() {
        return atlas();
      },
    });
    return Object.assign(position, listening, { walkTo });
  }

  /** Keeps time running for a test that waits for its listener. */
  #listen<News>(add: (heard: (news: News) => void) => Stop, listener: (news: News) => void): Stop {
    const { time } = this.#o;
    const stop = add((news) => {
      listener(news);
      time.notify();
    });
    return time.keepRunning(stop);
  }

  /** Every player needs holdings to trade. The timeline leaves this call out. */
  async openHoldings(): Promise<void> {
    if (this.#o.judged.workload.calls.has('holdings.open')) await this.#ask('holdings.open', null, {}, () => {});
  }

  /** Logs out for good. */
  close(): void {
    if (this.#client.state === 'closed') return;
    this.#o.story.happens(this.name, 'logs out');
    this.#client.close();
  }

  /** Makes up for the heartbeats that a jump of the clocks has left out. Returns whether the session needed one. */
  catchUpOnSession(nowMs: number): boolean {
    const { state, token = '' } = this.#client;
    if (state !== 'ready' || !isDueForRenewal(expiryIn(token) ?? Infinity, nowMs)) return false;
    void this.#askGateway('position.of', { players: [] });
    return true;
  }

  /** Moves the player to another gateway if theirs has died. */
  checkLink(): void {
    this.#client.checkLink();
  }

  ask(call: string, args: unknown, options: CallOptions = {}): Promise<Outcome<unknown>> {
    return this.#ask(call, args, options, this.#o.story.calls(this.name, call, args));
  }

  hasLimitOutcomes(): boolean {
    return this.#heardCalls.hasLimitOutcomes;
  }

  on(push: string, listener: Listener): Stop {
    const listeners = this.#listeners.get(push) ?? new Set();
    this.#listeners.set(push, listeners);
    listeners.add(listener);
    this.#o.time.listeners += 1;
    return () => {
      if (listeners.delete(listener)) this.#o.time.listeners -= 1;
    };
  }

  watch(call: string, args: unknown, listener: (shown: Shown) => void): Stop {
    const { judged, time, story, rules } = this.#o;
    let hasResult = false;
    const notify = (shown: Shown): void => {
      hasResult = true;
      // A gateway wraps the query in another one, so an exception has that one's name.
      const cause = rules.thrownBy(`${call.slice(0, call.indexOf('.'))}.${RUN}`, shown);
      story.happens(this.name, `sees ${call}: ${describeOutcome(shown, cause)}`);
      listener(cause === undefined ? shown : rejected('faulty-call', String(cause)));
      time.notify();
    };
    const reason = refusedToPlayers(judged.workload.calls.get(call));
    const refusal = this.#refusalOf(call) ?? (reason === undefined ? undefined : rejected(reason));
    const stop = refusal === undefined ? this.#watches.watch(call, args, notify) : () => {};
    if (refusal !== undefined) judged.workload.after(0, () => notify(refusal));
    // Time passes until the first result is there, even if the test waits for nothing else. A game that is over has none.
    time.untilTrue(() => hasResult, FIRST_MS_MAX).catch(() => false);
    return time.keepRunning(stop);
  }

  /** Rejects with the rule's own exception if the rule threw. `note` gets the outcome for the timeline. */
  #ask(call: string, args: unknown, options: CallOptions, note: (outcome: string) => void): Promise<Outcome<unknown>> {
    const { judged, rules, time } = this.#o;
    const known = judged.workload.calls.get(call);
    const record = judged.cluster.world.record?.asks({ player: this.player, call, args });
    return time.until((settle, fail) => {
      const answered = (outcome: Outcome<unknown>): void => {
        const cause = rules.thrownBy(call, outcome, this.player);
        note(describeOutcome(outcome, cause));
        record?.(outcome);
        if (cause === undefined) settle(outcome);
        else fail(cause);
      };
      const refusal = this.#refusalOf(call);
      if (this.#client instanceof WalkingClient) this.#client.ask(call, args, options).then(answered, fail);
      else if (refusal !== undefined) answered(refusal);
      else if (known === undefined) answered(rejected('unknown-call'));
      else this.#client.call({ call, kind: known.mode, promise: known.feature.promise, args, options }, answered);
    });
  }

  #refusalOf(call: string): Extract<Outcome<never>, { readonly kind: 'rejected' }> | undefined {
    const calls = this.#heardCalls;
    const outcome = calls.get(call) === undefined ? refuseUnknown(call, calls) : undefined;
    return outcome?.kind === 'rejected' ? outcome : undefined;
  }

  /** Begins, ends or catches up a watch. */
  #askGateway(call: string, args: unknown): Promise<Outcome<unknown>> {
    return new Promise((resolve) =>
      this.#client.call({ call, kind: 'query', promise: 'linearizable', args }, (outcome) => {
        resolve(outcome);
        this.#o.time.notify();
      }),
    );
  }

  #pushed(push: string, value: unknown): void {
    if (push === WATCHED_PUSH || push === CALLS_PUSH) return this.#watchPushes.get(push)?.(value);
    this.#o.story.happens(this.name, `hears ${push}(${describeValue(value)})`);
    for (const listener of this.#listeners.get(push) ?? []) {
      listener(value);
      this.#o.time.notify();
    }
  }
}
