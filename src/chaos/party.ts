// One kind of players in a drill: let in together, at work while faults come, and gone in the end.
//
// `Party` connects them to real gateways. Tests bring one whose players are in a simulated world.
// Traders, merchants, residents and the players of a studio's features are one each. `run.ts` ends them all alike.
import type { Outcome } from '../base/errors.ts';
import { Random } from '../base/random.ts';
import { type Client, connect } from '../client/index.ts';
import { gatewaysOf } from '../crowd/gateways.ts';
import { retryUntilDecided, inTurns } from '../crowd/insist.ts';
import { accountOf } from '../crowd/names.ts';
import { type Note, Player } from '../crowd/player.ts';
import type { Topology } from '../services/topology/topology.ts';
import type { HoldingsView } from '../wire/calls/calls.ts';
import type { OwnCalls } from '../wire/calls/feature-calls.ts';
import { patience } from './patience.ts';

/** Log-ins cost their region node some 40 ms of hashing each. */
const JOINS_AT_ONCE_MAX = 4;
/** What is unavailable is told soon, so that the picture shows it. */
const UNAVAILABLE_MS = 500;

export interface PartyOptions {
  readonly topology: Topology;
  readonly seed: number;
  readonly count: number;
  /** Their accounts begin there: no two kinds have the same. */
  readonly firstNumber: number;
  /** A call that is not decided by then is of unknown fate. */
  readonly deadlineMs: number;
  /** Of a studio's features. */
  readonly calls?: OwnCalls;
  readonly notes: (client: Client) => readonly Note[];
}

/** What a kind of players needs, wherever its world is. */
export type Playing = Pick<Party, 'players' | 'numbers' | 'letIn' | 'begin'>;

export class Party {
  readonly players: readonly Player[];
  readonly #o: PartyOptions;
  readonly #closing = new AbortController();
  #opened: Promise<readonly Outcome<HoldingsView>[] | undefined> | undefined;
  #working: Promise<unknown> = Promise.resolve();

  constructor(options: PartyOptions) {
    const { topology, seed, count, firstNumber, deadlineMs, calls = {}, notes } = options;
    this.#o = options;
    this.players = Array.from({ length: count }, (_, place) => {
      const urls = gatewaysOf(topology, undefined, firstNumber + place);
      const client = connect({ urls, calls, deadlineMs, unavailableMs: UNAVAILABLE_MS });
      return new Player({
        client,
        random: new Random(seed).split(`player ${firstNumber + place}`),
        notes: notes(client),
      });
    });
  }

  get numbers(): readonly number[] {
    return this.players.map(({ number }) => number);
  }

  /** Aborted when it took too long, or the drill closes. */
  get giveUp(): AbortSignal {
    return patience(this.#closing.signal);
  }

  /** Lets everybody in once, and opens their holdings; `undefined` when not all could be let in. */
  letIn(): Promise<readonly Outcome<HoldingsView>[] | undefined> {
    this.#opened ??= this.#joinAll();
    return this.#opened;
  }

  async #joinAll(): Promise<readonly Outcome<HoldingsView>[] | undefined> {
    const { topology, seed, firstNumber } = this.#o;
    const { giveUp } = this;
    const opened: Outcome<HoldingsView>[] = [];
    await inTurns(this.players.entries(), JOINS_AT_ONCE_MAX, async ([place, player]) => {
      await player.logIn(accountOf({ world: topology.world, seed, number: firstNumber + place }), giveUp);
      const outcome = await retryUntilDecided(() => player.call('holdings.open', null), giveUp);
      if (outcome !== undefined) opened[place] = outcome;
    });
    return Object.keys(opened).length < this.players.length ? undefined : opened;
  }

  /** Everybody acts and pauses in turn, beside what they do already. */
  begin(act: (player: Player, random: Random) => Promise<unknown>, pauseMs: readonly [number, number]): void {
    const { signal } = this.#closing;
    const playing = this.players.map((player) => player.play((random) => act(player, random), pauseMs, signal));
    this.#working = Promise.all([this.#working, ...playing]);
  }

  /** Begins nothing new; resolves when every call has its outcome. */
  async finish(): Promise<void> {
    this.#closing.abort();
    await this.#working;
  }

  leave(): void {
    this.#closing.abort();
    for (const { client } of this.players) client.close();
  }
}
