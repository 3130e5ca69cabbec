// Gifts between players of one shard of the economy and of two, by turns: what the way to another log costs.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Outcome } from '../src/base/errors.ts';
import { Random } from '../src/base/random.ts';
import { type GroupCall, GroupCalls } from '../src/services/calls/group-calls.ts';
import { ShardCalls } from '../src/services/calls/shard-calls.ts';
import type { HoldingsView } from '../src/wire/calls/calls.ts';
import { encodeCommand, encodeQuery } from '../src/wire/calls/command.ts';
import { encodeWith } from '../src/wire/schema.ts';
import { stockFeatures } from '../src/presets/registry.ts';
import { GlobalNodes } from './global-nodes.ts';
import { GoldBooks } from './gold-books.ts';
import { forEachPlayer, mustEqual, untilDone } from './proof.ts';
import { type Row, spread, table } from './spread.ts';
import { measured, type Window } from './trade.ts';
import type { Trader } from './traders.ts';

const SHARDS = 3;
const PLAYERS = 600;
/** The gold of the last gifts arrives at other shards within this time. */
const ARRIVAL_MS = 2_000;
const FAR_MS: number = Date.now() + 86_400_000;

export async function benchShards(rounds: number): Promise<void> {
  const world = await GlobalNodes.start({ shards: SHARDS });
  try {
    const town = await Town.open(world);
    const rows: Row[] = [];
    for (const clients of [1, 16, 64]) {
      const runs = { inside: [] as Window[], between: [] as Window[] };
      for (let round = 0; round < rounds; round++) {
        process.stderr.write(`${clients} clients, round ${round + 1} of ${rounds}\n`);
        for (const where of ['inside', 'between'] as const) {
          runs[where].push(await measured(clients, () => town.giver(where)));
        }
      }
      for (const where of ['inside', 'between'] as const) {
        rows.push({
          what: `${clients} clients, ${where}`,
          'done/s': spread(runs[where].map(({ perSecond }) => perSecond)),
          'p50 ms': spread(runs[where].map(({ p50 }) => p50)),
          'p99 ms': spread(runs[where].map(({ p99 }) => p99)),
          'not done': spread(runs[where].map(({ notDone }) => notDone)),
        });
      }
    }
    await town.check();
    process.stdout.write(table(rows));
  } finally {
    await world.stop();
  }
}

interface Citizen {
  readonly player: number;
  readonly shard: number;
  next: number;
}

class Town {
  readonly #calls: ShardCalls;
  readonly #groups: GroupCalls;
  readonly #random: Random = new Random('shards');
  readonly #books: GoldBooks = new GoldBooks(PLAYERS);
  readonly #citizens: Citizen[] = [];

  private constructor(calls: ShardCalls, groups: GroupCalls) {
    this.#calls = calls;
    this.#groups = groups;
  }

  static async open({ route, topology }: GlobalNodes): Promise<Town> {
    const options = { route, logger: { log: () => {} }, topology };
    const calls = ShardCalls.open(options);
    if (calls?.hasHomes !== true) throw new Error('the economy has homes');
    const town = new Town(calls, new GroupCalls({ ...options, features: stockFeatures }));
    await forEachPlayer(PLAYERS, (player) => town.#enter(player));
    mustEqual('the number of shards with players', new Set(town.#citizens.map(({ shard }) => shard)).size, SHARDS);
    return town;
  }

  /** Each call of what it returns is a gift of one player to others, one after the other. */
  giver(where: 'inside' | 'between'): Trader {
    return async () => {
      const from = this.#random.pick(this.#citizens) as Citizen;
      const others = this.#citizens.filter(
        ({ player, shard }) => player !== from.player && (shard === from.shard) === (where === 'inside'),
      );
      const to = (this.#random.pick(others) as Citizen).player;
      const outcome = await this.#command(from, 'trade.give', { to, gold: 1, items: [] })();
      this.#books.note(from.player, to, outcome);
      return outcome.kind;
    };
  }

  async check(): Promise<void> {
    await sleep(ARRIVAL_MS);
    const call = this.#groups.find('holdings.mine') as GroupCall;
    await this.#books.check(async (player) => {
      const { shard } = this.#citizens[player - 1] as Citizen;
      const body = encodeQuery({ player, call: call.name, args: new Uint8Array(0) });
      return ((await untilDone(call.name, () => this.#ask(call, body, shard))) as HoldingsView).gold;
    });
  }

  async #enter(player: number): Promise<void> {
    const shard = (await this.#calls.homeOf(player)) || (this.#calls.logs[0] ?? 0);
    const citizen = { player, shard, next: 1 };
    await untilDone('holdings.open', this.#command(citizen, 'holdings.open', null));
    this.#citizens[player - 1] = citizen;
  }

  /** Each call of the returned function sends the same command. */
  #command(citizen: Citizen, name: string, value: unknown): () => Promise<Outcome<unknown>> {
    const { player, shard } = citizen;
    const call = this.#groups.find(name) as GroupCall;
    const args = encodeWith(call.args, value);
    const number = citizen.next++;
    const session = { session: player, sessionExpiresAtMs: FAR_MS, number, answeredBelow: Math.max(1, number - 32) };
    const body = encodeCommand({ ...session, player, call: name, args });
    return () => this.#ask(call, body, shard);
  }

  #ask(call: GroupCall, body: Uint8Array, shard: number): Promise<Outcome<unknown>> {
    return new Promise((settle) => this.#groups.ask({ call, value: call.value, body, log: shard, settle }));
  }
}
