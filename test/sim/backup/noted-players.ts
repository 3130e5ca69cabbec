// The players of `noted-world.ts`. They remember when they made each call, and count what a world has kept.
import assert from 'node:assert/strict';
import type { Random } from '../../../src/base/random.ts';
import { FIRST_ZONE_AT } from '../../../src/sim/simulate/division.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { AnyCalls, Player } from '../../../src/sim/simulate/index.ts';
import { FIRST_GOLD } from './noted-world.ts';

export const NAMES = ['ann', 'bob', 'cyd', 'dee'];
export const CALLS = ['field.slay', 'field.buy', 'field.chop', 'field.build', 'heroes.tip', 'pals.wave'];
/** The first two places may get a zone each. The third stays in the region. */
export const PLACES = [0, 1, 2].map((step) => ({ ...FIRST_ZONE_AT, lat: FIRST_ZONE_AT.lat + step * 400_000 }));

export type NotedPlayer = Pick<Player<unknown>, 'session' | 'position'> & AnyCalls;

/** Times are virtual milliseconds. */
export interface NotedCall {
  readonly note: number;
  readonly call: string;
  readonly beganMs: number;
  /** It's `Infinity` unless the call was confirmed. */
  doneMs: number;
}

type List = 'slay' | 'buy' | 'bought' | 'refused' | 'chop' | 'build' | 'rewarded' | 'paid' | 'tip' | 'tipped' | 'wave';
type Rows = Partial<Record<List, readonly number[]>> & {
  readonly earned?: number;
  readonly held: { readonly gold: number; readonly items: readonly unknown[]; readonly stacks: { wood?: number } };
};

export class NotedPlayers {
  readonly all: NotedPlayer[] = [];
  readonly calls: NotedCall[] = [];
  readonly #game: SimulatedGame;
  readonly #random: Random;
  #note: number;

  constructor(game: SimulatedGame, random: Random, lastNote: number = 0) {
    this.#game = game;
    this.#random = random;
    this.#note = lastNote;
  }

  async enter(names: readonly string[]): Promise<void> {
    const players = (await Promise.all(names.map((name) => this.#game.player(name)))) as NotedPlayer[];
    for (const { position } of players) position.enter(this.#random.pick(PLACES));
    this.all.push(...players);
  }

  /** Makes a call, sometimes after a walk into another zone. Returns the outcome's kind. */
  async act(player: NotedPlayer, call: string = this.#random.pick(CALLS) ?? ''): Promise<string> {
    const [random, { queue }] = [this.#random, this.#game.judged];
    if (random.chance(1, 4)) player.position.moveTo(random.pick(PLACES) ?? FIRST_ZONE_AT);
    const noted = { note: ++this.#note, call, beganMs: queue.nowMs, doneMs: Infinity };
    this.calls.push(noted);
    const to = random.pick(this.all.filter((other) => other !== player))?.session.player;
    const { kind } = await ask(player, call, { note: noted.note, ...(call === 'heroes.tip' && { to }) });
    if (kind === 'done') noted.doneMs = queue.nowMs;
    return kind;
  }

  /** Returns the numbers of the calls that the world has. Throws unless each has had all its effects, once. */
  async count(): Promise<ReadonlySet<number>> {
    const rows = await Promise.all(this.all.map(rowsOf));
    const listed = (...lists: List[]) =>
      rows.flatMap((row) => lists.flatMap((list) => row[list] ?? [])).toSorted((a, b) => a - b);
    assert.deepEqual(
      { slay: listed('rewarded'), buy: listed('bought'), paid: listed('bought'), tip: listed('tipped') },
      { slay: listed('slay'), buy: listed('buy'), paid: listed('paid'), tip: listed('tip') },
    );
    for (const { held, earned = 0, tipped = [], tip = [], paid = [], build = [], chop = [] } of rows) {
      const gold = FIRST_GOLD + earned + tipped.length - tip.length - paid.length - build.length;
      assert.deepEqual(
        { gold: held.gold, swords: held.items.length, wood: held.stacks.wood ?? 0 },
        { gold, swords: paid.length, wood: chop.length },
      );
    }
    // A refusal takes the rows of `buy` back.
    const notes = listed('refused', ...CALLS.map((call) => call.split('.')[1] as List));
    assert.equal(new Set(notes).size, notes.length, 'a call has run twice');
    return new Set(notes);
  }
}

function ask(player: NotedPlayer, call: string, args: unknown) {
  const [feature = '', name = ''] = call.split('.');
  return player[feature]?.[name]?.(args, feature === 'pals' ? { ack: 'quorum' } : {}) ?? assert.fail(call);
}

async function rowsOf(player: NotedPlayer): Promise<Rows> {
  const parts = await Promise.all(
    ['field', 'heroes', 'pals'].map((name) => ask(player, `${name}.mine`, null).orThrow()),
  );
  return Object.assign({}, ...parts);
}
