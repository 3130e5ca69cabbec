// Plays the economy of `examples/quest` on one log and on eight shards, and counts each log's processor time.
//
// It's simulated: the logs are bare state machines, without disks or links. `quest-shards/heroes.ts` stands in for bots.
// Logs exchange events in rounds. A round has about as many as a fully loaded log gets in one batch.
import { Random } from '../src/base/random.ts';
import { LinkedHomes, type WatchedLog } from '../test/support/linked-homes.ts';
import { mustEqual } from './proof.ts';
import { game, Hero } from './quest-shards/heroes.ts';
import { type Row, spread, table } from './spread.ts';

const [PLAYERS, SHARDS, ROUND_MS] = [800, 8, 1_000];
/** The first lots end after five minutes. */
const [WARM_MS, COUNTED_MS] = [360_000, 180_000];
/** The page watches the leaderboard, whose queries run again this often. */
const [BEST_MS, AROUND_MS] = [5_000, 30_000];
/** A busy node sends a batch every 5 ms, and forgets the taken events every 100 ms. Routes need that within 10 s. */
const TRIM_MS = 8 * ROUND_MS;

/** Both count microseconds. `all` includes players' queries. */
interface Spent {
  entries: number;
  all: number;
}

class BusyHomes extends LinkedHomes {
  readonly #taken = new Map<string, number>();

  override send(origin: number, to: number): void {
    const [way, log] = [`${origin} ${to}`, this.log(origin) as WatchedLog];
    const taken = [{ to, upTo: this.#taken.get(way) ?? 0 }];
    const busy = this.logs.flatMap(({ number }) => (number === to ? [] : number));
    const [batch] = log.stateOf('events').outboxes.batches({ committed: log.index, busy, taken });
    if (batch !== undefined) this.#taken.set(way, this.deliver({ origin, ...batch }).upTo);
    else if (log.timeMs % TRIM_MS === 0) this.acknowledge(origin, to, { upTo: this.#taken.get(way) ?? 0 });
  }
}

export async function benchQuestShards(rounds: number): Promise<void> {
  const rows: Row[] = [];
  for (const usesAuction of [true, false]) {
    const runs = Array.from({ length: rounds }, (_, seed) => [SHARDS, 1].map((logs) => play(logs, seed, usesAuction)));
    const share = (kind: keyof Spent, from: number, below: number) =>
      spread(
        runs.map(
          ([divided = [], whole = []]) =>
            (100 * Math.max(...divided.slice(from, below).map((log) => log[kind]))) / (whole[0]?.[kind] ?? NaN),
        ),
      );
    for (const kind of ['entries', 'all'] as const) {
      const what = `${usesAuction ? 'with' : 'without'} auctions, ${kind === 'all' ? 'entries and live queries' : kind}`;
      rows.push({ what, 'hub, % of one log': share(kind, 0, 1), 'busiest home, %': share(kind, 1, SHARDS) });
    }
  }
  process.stdout.write(
    `${PLAYERS} simulated heroes have the right goods, experience, scores and mirrors.\n${table(rows)}`,
  );
}

function play(shards: number, seed: number, usesAuction: boolean): readonly Spent[] {
  const homes = new BusyHomes(game, shards);
  if (shards > 1) homes.teachRoutes();
  const heroes = Array.from(
    { length: PLAYERS },
    (_, at) => new Hero(homes, at + 1, new Random(`${seed} ${at}`), usesAuction),
  );
  const playFor = (ms: number): void => {
    for (let atMs = 0; atMs < ms; atMs += ROUND_MS) playRound(homes, heroes, atMs);
  };
  playFor(WARM_MS);
  const meters = homes.shards.map(meter);
  playFor(COUNTED_MS);
  const spent = structuredClone(meters);
  check(homes, heroes);
  return spent;
}

/** It counts this thread alone, because the others collect the garbage of all logs. */
function meter({ machine }: WatchedLog): Spent {
  const [spent, apply, query] = [{ entries: 0, all: 0 }, machine.apply.bind(machine), machine.query.bind(machine)];
  const counted = <Result>(kinds: readonly (keyof Spent)[], work: () => Result): Result => {
    const before = process.threadCpuUsage();
    const result = work();
    const { user, system } = process.threadCpuUsage(before);
    for (const kind of kinds) spent[kind] += user + system;
    return result;
  };
  machine.apply = (entry) => counted(['entries', 'all'], () => apply(entry));
  machine.query = (...words) => counted(['all'], () => query(...words));
  return spent;
}

function playRound(homes: LinkedHomes, heroes: readonly Hero[], atMs: number): void {
  homes.wait(ROUND_MS);
  // A gateway asks once for all its players, unless the query reads `player`.
  const lots = homes.hub.query(1, 'market.lots').value;
  if (atMs % BEST_MS === 0) homes.hub.query(1, 'ladder.best');
  for (const hero of heroes) {
    hero.act(lots);
    if ((atMs + hero.player * ROUND_MS) % AROUND_MS === 0) homes.hub.query(hero.player, 'ladder.around');
  }
  homes.settle();
  for (const hero of heroes) hero.takeAnswer();
  for (const { player, push, value } of homes.pushes.splice(0)) heroes[player - 1]?.hear(push, value);
  for (const log of homes.logs) log.entries.length = log.facts.length = 0;
}

function check(homes: LinkedHomes, heroes: readonly Hero[]): void {
  homes.pass(61_000);
  for (const { player, push, value } of homes.pushes) heroes[player - 1]?.hear(push, value);
  mustEqual('the faults', homes.faults.length, 0);
  for (const hero of heroes) hero.check();
}
