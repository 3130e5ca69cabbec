// Plays the economy of `examples/quest` on one log and in seven realms, and counts each log's processor time.
//
// It's simulated: the logs are bare state machines, without disks or links. `quest-shards/heroes.ts` stands in for bots.
// A realm is only its home here, and one region serves all. In the second case, each hero bids in the next realm.
// Logs exchange events in rounds. A round has about as many as a fully loaded log gets in one batch.
import { Random } from '../src/base/random.ts';
import { LinkedHomes, type WatchedLog } from '../test/support/linked-homes.ts';
import { mustEqual } from './proof.ts';
import { game, Hero } from './quest-shards/heroes.ts';
import { type Row, spread, table } from './spread.ts';

const [PLAYERS, REALMS, ROUND_MS] = [800, 7, 1_000];
/** The first lots end after five minutes. */
const [WARM_MS, COUNTED_MS] = [360_000, 180_000];
/** The page watches the leaderboard, whose queries run again this often. */
const [BEST_MS, AROUND_MS] = [5_000, 15_000];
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

interface Played {
  /** The hub comes first. */
  readonly spent: readonly Spent[];
  readonly bids: number;
  readonly hubEntries: number;
}

export async function benchQuestShards(rounds: number): Promise<void> {
  const rows: Row[] = [];
  const wholes = Array.from({ length: rounds }, (_, seed) => play(1, seed, false));
  for (const isCrossing of [false, true]) {
    const runs = wholes.map((_, seed) => play(REALMS + 1, seed, isCrossing));
    for (const kind of ['entries', 'all'] as const) {
      const most = (logs: readonly Spent[] = []): number => Math.max(...logs.map((log) => log[kind]));
      const share = (from: number, below?: number) =>
        spread(runs.map(({ spent }, at) => (100 * most(spent.slice(from, below))) / most(wholes[at]?.spent)));
      rows.push({
        what: `bids ${isCrossing ? 'in another' : 'in the own'} realm, ${kind === 'all' ? 'with live queries' : kind}`,
        bids: spread(runs.map(({ bids }) => bids)),
        'hub, entries': spread(runs.map(({ hubEntries }) => hubEntries)),
        'hub, % of one log': share(0, 1),
        "hub, µs for a player's second": spread(
          runs.map(({ spent }) => most(spent.slice(0, 1)) / PLAYERS / (COUNTED_MS / 1_000)),
        ),
        'busiest home, %': share(1),
      });
    }
  }
  process.stdout.write(
    `${PLAYERS} simulated heroes have the right goods, experience, scores and mirrors.\n${table(rows)}`,
  );
}

function play(shards: number, seed: number, isCrossing: boolean): Played {
  const homes = new BusyHomes(game, shards);
  if (shards > 1) homes.teachRoutes();
  // A realm's home knows of no other shard nearby.
  for (const home of homes.shards.slice(1)) home.serve('$homes.learn', [home.number]);
  const heroes = Array.from({ length: PLAYERS }, (_, at) => new Hero(homes, at + 1, new Random(`${seed} ${at}`)));
  const playFor = (ms: number): void => {
    for (let atMs = 0; atMs < ms; atMs += ROUND_MS) playRound(homes, heroes, atMs, isCrossing);
  };
  playFor(WARM_MS);
  const meters = homes.shards.map(meter);
  const { index } = homes.hub;
  for (const hero of heroes) hero.bids = 0;
  playFor(COUNTED_MS);
  const bids = heroes.reduce((sum, hero) => sum + hero.bids, 0);
  const played = { spent: structuredClone(meters), bids, hubEntries: homes.hub.index - index };
  check(homes, heroes);
  return played;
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

function playRound(homes: LinkedHomes, heroes: readonly Hero[], atMs: number, isCrossing: boolean): void {
  homes.wait(ROUND_MS);
  // A gateway asks once for all its players, unless the query reads `player`.
  const lots = homes.nearby.map((home, at) => {
    const resident = at + homes.nearby.length;
    if (atMs % BEST_MS === 0) home.query(resident, 'seasons.top', { season: null, offset: 0, max: 10 });
    return home.query(resident, 'market.lots').value;
  });
  for (const hero of heroes) {
    hero.act(lots[(hero.player + Number(isCrossing)) % lots.length]);
    if ((atMs + hero.player * ROUND_MS) % AROUND_MS === 0)
      homes.routes.get(hero.player).query(hero.player, 'seasons.around', { season: null, max: 5 });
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
