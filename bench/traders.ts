// Traders who each have one command open at a time, and give one gold to somebody.
//
// They call the economy as a gateway does, with sessions, numbered commands and repeats. Each command is an entry of its own.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Outcome } from '../src/base/errors.ts';
import { Random } from '../src/base/random.ts';
import { myHoldings, openHoldings } from '../src/wire/calls/calls.ts';
import { encodeCommand, encodeQuery } from '../src/wire/calls/command.ts';
import { encodeWith } from '../src/wire/schema.ts';
import { give } from '../src/system/trade.ts';
import type { GlobalNodes } from './global-nodes.ts';
import { GoldBooks } from './gold-books.ts';
import { forEachPlayer, untilDone } from './proof.ts';

const ECONOMY = 2;
const MERCHANT = 1;
const NO_ARGS = new Uint8Array(0);

/** With `hot`, one merchant takes part in two fifths of the trades. */
export type Draw = 'uniform' | 'hot';

/** Each call makes one trade. */
export type Trader = () => Promise<Outcome<unknown>['kind']>;

export class Traders {
  readonly #world: GlobalNodes;
  readonly #players: number;
  readonly #books: GoldBooks;
  readonly #expiresAtMs: number = Date.now() + 86_400_000;
  readonly #random: Random = new Random('traders');
  #lastSession: number;
  #merchantTrades = 0;

  private constructor(world: GlobalNodes, players: number) {
    this.#world = world;
    this.#players = players;
    this.#books = new GoldBooks(players);
    this.#lastSession = players;
  }

  /** Opens each player's holdings, in a session of their own. */
  static async open(world: GlobalNodes, players: number): Promise<Traders> {
    const traders = new Traders(world, players);
    await forEachPlayer(players, (player) => {
      const body = traders.#command({ session: player, number: 1, player }, 'holdings.open', NO_ARGS);
      return untilDone('holdings.open', () => world.ask(ECONOMY, 'command', body, openHoldings.value));
    });
    return traders;
  }

  /** Counts the trades that were done. */
  get done(): number {
    return this.#books.done;
  }

  /** Begins a new session. */
  trader(draw: Draw = 'uniform'): Trader {
    const session = ++this.#lastSession;
    let number = 0;
    return async () => {
      const [player, to] = this.#pair(draw);
      const args = encodeWith(give.args, { to, gold: 1, items: [] });
      const body = this.#command({ session, number: ++number, player }, 'trade.give', args);
      const outcome = await this.#world.ask(ECONOMY, 'command', body, give.value);
      this.#books.note(player, to, outcome);
      return outcome.kind;
    };
  }

  /** Lets callers trade until the returned function is called. `doneAtMs` gets the time of each trade that was done. */
  keepTrading(callers: number, pauseMs: number, doneAtMs?: number[]): () => Promise<void> {
    const stopping = new AbortController();
    const loops = Array.from({ length: callers }, async () => {
      const trade = this.trader();
      while (!stopping.signal.aborted) {
        if ((await trade()) === 'done') doneAtMs?.push(performance.now());
        if (pauseMs > 0) await sleep(pauseMs);
      }
    });
    return async () => {
      stopping.abort();
      await Promise.all(loops);
    };
  }

  /** Throws unless each player's gold matches the outcomes of all trades. Call it when no trade is open. */
  check(): Promise<void> {
    return this.#books.check(async (player) => {
      const body = encodeQuery({ player, call: 'holdings.mine', args: NO_ARGS });
      return (await untilDone('holdings.mine', () => this.#world.ask(ECONOMY, 'query', body, myHoldings.value))).gold;
    });
  }

  #pair(draw: Draw): readonly [from: number, to: number] {
    if (draw === 'hot' && this.#random.chance(2, 5)) {
      const customer = this.#random.integer(MERCHANT + 1, this.#players);
      // The merchant gives and gets by turns, and so never runs out of gold.
      return this.#merchantTrades++ % 2 === 0 ? [MERCHANT, customer] : [customer, MERCHANT];
    }
    const from = this.#random.integer(1, this.#players);
    const other = this.#random.integer(1, this.#players - 1);
    return [from, other < from ? other : other + 1];
  }

  #command(
    { session, number, player }: { readonly session: number; readonly number: number; readonly player: number },
    call: string,
    args: Uint8Array,
  ): Uint8Array {
    const sessionExpiresAtMs = this.#expiresAtMs;
    return encodeCommand({ session, sessionExpiresAtMs, number, answeredBelow: number, player, call, args });
  }
}
