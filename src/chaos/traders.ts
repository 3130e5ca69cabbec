// The traders of a drill: a few players who give each other gold and items and race for names, without rest.
//
// `run.ts` opens them on a cluster. Few players and much contention make checking strong: every answer says
// something about all others. They act on what they believe to hold, which others change all the time, so that some
// of what they ask is refused: a refusal says as much as a success.
import type { Outcome } from '../base/errors.ts';
import type { Random } from '../base/random.ts';
import { retryUntilDecided } from '../crowd/insist.ts';
import type { Player } from '../crowd/player.ts';
import { shardsOf } from '../services/topology/surroundings.ts';
import type { Topology } from '../services/topology/topology.ts';
import type { HoldingsView } from '../wire/calls/calls.ts';
import { giveGold, giveItem, learn } from '../presets/stock-deeds.ts';
import type { Known } from '../world/test-players/deed.ts';
import { Party } from './party.ts';
import type { Recorder } from './recorder.ts';
import type { Timeline } from './timeline.ts';
import { tradeBooks } from './trade-books.ts';

/**
 * Longer than almost any cut: each call of unknown fate doubles what a checker must think of, and fifty in one history
 * were more than it could.
 */
const DEADLINE_MS = 15_000;
const PAUSE_MS = [0, 12] as const;
const GIFT_MAX = 25;
/** Mostly more than anybody holds. */
const TOO_MUCH = 100_000;
/** All who race in the same span of time race for the same name. */
const NAME_EVERY_MS = 300;

export interface TradersOptions {
  readonly topology: Topology;
  readonly seed: number;
  readonly clients: number;
  readonly recorder: Recorder;
  readonly timeline: Timeline;
}

/** What a player holds when all is quiet. */
export interface FinalHoldings {
  readonly player: string;
  readonly holdings: HoldingsView;
}

export class Traders {
  readonly party: Party;
  readonly #o: TradersOptions;
  readonly #isSharded: boolean;
  /** Others change it all the time. */
  readonly #known: Known = { players: [], items: new Map(), offers: [], jobs: new Map() };
  /** The name that each has; `'unknown'` once an answer was lost: then they race no more. */
  readonly #names = new Map<Player, string>();
  /** Another drill in the same world races for other names. */
  readonly #namesOfRun: string = Date.now().toString(36);
  #opening: readonly FinalHoldings[] = [];

  constructor(options: TradersOptions) {
    const { topology, seed, clients, recorder, timeline } = options;
    this.#o = options;
    this.#isSharded = shardsOf(topology).length > 0;
    const notes = [tradeBooks(recorder, this.#isSharded), timeline.note];
    this.party = new Party({
      topology,
      seed,
      count: clients,
      firstNumber: 1,
      deadlineMs: DEADLINE_MS,
      notes: () => notes,
    });
  }

  /** What everybody held before the first call was recorded. */
  get opening(): readonly FinalHoldings[] {
    return this.#opening;
  }

  /** Lets everybody in and begins; false when the world did not let all in. */
  async begin(): Promise<boolean> {
    const { party } = this;
    const { giveUp } = party;
    if ((await party.letIn()) === undefined) return false;
    // A name that an earlier drill in this world left would be in the way.
    await Promise.all(
      party.players.map(({ client }) => retryUntilDecided(() => client.call('names.release', null), giveUp)),
    );
    this.#opening = await standingsOf(party.players, giveUp, ({ client }) => client.call('holdings.mine', null));
    if (this.#opening.length < party.players.length) return false;
    for (const { player, holdings } of this.#opening)
      learn(this.#known, { player: Number(player) }, 'holdings.mine', holdings);
    this.#enterOpening();
    party.begin((player, random) => this.#act(player, random), PAUSE_MS);
    return true;
  }

  /**
   * What everybody holds, by linearizable reads, those left out who could not be asked in time. These reads
   * are recorded too: what is there in the end must fit all that was answered.
   */
  lastReads(giveUp: AbortSignal): Promise<readonly FinalHoldings[]> {
    return standingsOf(this.party.players, giveUp, (player) => player.call('holdings.mine', null));
  }

  #enterOpening(): void {
    const { recorder } = this.#o;
    const gold = this.#opening.map(({ player, holdings }) => [player, holdings.gold] as const);
    const items = this.#opening.flatMap(({ player, holdings }) =>
      holdings.items.map(({ id }) => [String(id), player] as const),
    );
    if (this.#isSharded) for (const [player, balance] of gold) recorder.begin('gold', { [player]: balance }, player);
    else recorder.begin('gold', Object.fromEntries(gold));
    recorder.begin('items', Object.fromEntries(items));
    recorder.begin('names', {});
  }

  async #act(player: Player, random: Random): Promise<unknown> {
    const dice = random.integer(1, 100);
    const to = random.pick(this.party.numbers.filter((number) => number !== player.number)) ?? player.number;
    const trader = { random, player: player.number, to, known: this.#known };
    if (dice <= 45) return player.ask(giveGold(trader, random.chance(1, 20) ? TOO_MUCH : GIFT_MAX));
    if (dice <= 65) {
      const gift = giveItem({ ...trader, player: random.chance(1, 6) ? to : player.number });
      return gift && player.ask(gift);
    }
    if (dice > 85) return this.#race(player, random);
    const mine = await player.call('holdings.mine', null);
    return mine.kind === 'done' && learn(this.#known, trader, 'holdings.mine', mine.value);
  }

  async #race(player: Player, random: Random): Promise<void> {
    const name = `N${this.#namesOfRun} ${Math.floor(performance.now() / NAME_EVERY_MS)}`;
    const mine = this.#names.get(player);
    if (mine === 'unknown' || random.chance(1, 3)) return void (await player.call('names.owner', { name }));
    const { kind } = await (mine === undefined
      ? player.call('names.claim', { name })
      : player.call('names.release', null));
    if (kind === 'uncertain') this.#names.set(player, 'unknown');
    else if (mine === undefined && kind === 'done') this.#names.set(player, name);
    else if (mine !== undefined && kind !== 'unavailable') this.#names.delete(player);
  }
}

async function standingsOf(
  players: readonly Player[],
  giveUp: AbortSignal,
  look: (player: Player) => Promise<Outcome<HoldingsView>>,
): Promise<readonly FinalHoldings[]> {
  const found = await Promise.all(
    players.map(async (player): Promise<readonly FinalHoldings[]> => {
      const outcome = await retryUntilDecided(() => look(player), giveUp);
      return outcome?.kind === 'done' ? [{ player: String(player.number), holdings: outcome.value }] : [];
    }),
  );
  return found.flat();
}
