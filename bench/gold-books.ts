// Works out each player's gold from the outcomes of their gifts, so that a benchmark can compare it with the world's.
import type { Outcome } from '../src/base/errors.ts';
import { FIRST_GOLD } from '../src/system/holdings.ts';
import { forEachPlayer, mustEqual, prove } from './proof.ts';

/** Players are numbered from 1, and each gift is of one gold. So nobody runs out of it in a long run. */
export class GoldBooks {
  readonly #players: number;
  /** An uncertain gift may have happened, so each player's gold has a range. */
  readonly #least: Int32Array;
  readonly #most: Int32Array;
  #done = 0;
  #refusal: string | undefined;

  constructor(players: number) {
    this.#players = players;
    this.#least = new Int32Array(players + 1).fill(FIRST_GOLD);
    this.#most = this.#least.slice();
  }

  /** Counts the gifts that were done. */
  get done(): number {
    return this.#done;
  }

  note(from: number, to: number, outcome: Outcome<unknown>): void {
    if (outcome.kind === 'rejected') this.#refusal ??= outcome.reason;
    if (outcome.kind !== 'done' && outcome.kind !== 'uncertain') return;
    add(this.#least, from, -1);
    add(this.#most, to, 1);
    if (outcome.kind === 'uncertain') return;
    add(this.#most, from, -1);
    add(this.#least, to, 1);
    this.#done += 1;
  }

  /** Throws if a gift was refused, none was done, or a player's gold doesn't match the outcomes. */
  async check(goldOf: (player: number) => Promise<number> | number): Promise<void> {
    prove(this.#refusal === undefined, `a gift was refused as ${this.#refusal}`);
    prove(this.#done > 0, 'no gift was done');
    let all = 0;
    await forEachPlayer(this.#players, async (player) => {
      const gold = await goldOf(player);
      const [least = 0, most = 0] = [this.#least[player], this.#most[player]];
      prove(gold >= least && gold <= most, `player ${player} has ${gold} gold, and should have ${least} to ${most}`);
      all += gold;
    });
    mustEqual('the gold of all players', all, this.#players * FIRST_GOLD);
  }
}

function add(gold: Int32Array, player: number, more: number): void {
  gold[player] = (gold[player] ?? 0) + more;
}
