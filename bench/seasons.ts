// Ends a season in which every player has a prize, and measures the entries of each log until all are paid.
//
// It's simulated: the hub, two homes and a region are bare state machines, without disks or links.
import { feature, t, takes, world } from '../src/index.ts';
import { seasons } from '../src/presets/stock.ts';
import { LinkedHomes, type WatchedLog } from '../test/support/linked-homes.ts';
import { mustEqual, prove } from './proof.ts';
import { table } from './spread.ts';

const [STEP_MS, AWARDS_IN_A_CALL] = [100, 500];
const STEPS_MAX = 100_000;

const season = seasons({ days: 366, pays: () => ({ gold: 1 }) });
const field = feature('regional', { points: season.points }).commandsBy('service', {
  score: takes({ from: t.int, to: t.int }, ({ points }, { from, to }) => {
    for (let player = from; player <= to; player++) points.award(player, 1 + (player % 5_000));
  }),
});
const game = world({ field }, { stock: [season], newPlayers: { gold: 0 } });

export async function benchSeasons([count = '100000']: readonly string[]): Promise<void> {
  const players = Number(count);
  const homes = new LinkedHomes(game, 3);
  const { hub, region, shards } = homes;
  const forget = (): void => {
    for (const log of homes.logs) log.entries.length = log.facts.length = 0;
  };
  for (let player = 1; player <= players; player++) {
    homes.enter(player);
    if (player % 1_000 === 0) forget();
  }
  // The hub waits for every region, and only one of them runs here.
  const closeWithoutOthers = (): void => {
    const [, ended] = hub.query(0, 'seasons.status').value.seasons;
    if (ended?.waitsFor.every(({ log }: { log: number }) => homes.logs.every(({ number }) => number !== log)))
      hub.serve('seasons.close', { season: 1 });
  };
  const { endsAt } = hub.query(0, 'seasons.status').value.seasons[0];
  homes.wait(endsAt - hub.timeMs - 1_000);
  for (let from = 1; from <= players; from += AWARDS_IN_A_CALL)
    region.serve('field.score', { from, to: Math.min(players, from + AWARDS_IN_A_CALL - 1) });
  const times = homes.logs.map(meter);
  let [paid, steps] = [0, 0];
  for (; paid < players; steps++) {
    prove(steps < STEPS_MAX, `only ${paid} players were paid`);
    homes.pass(STEP_MS);
    if (paid === 0 && steps % 10 === 0) closeWithoutOthers();
    paid += homes.pushes.splice(0).filter(({ push }) => push === 'seasons.paid').length;
    forget();
  }
  mustEqual('the faults', homes.faults.length, 0);
  for (let player = 1; player <= players; player += 97) mustEqual('a prize', homes.goodsOf(player).gold, 1);
  const rows = [...shards, region].map((log) => {
    const own = (times[homes.logs.indexOf(log)] ?? []).toSorted((a, b) => a - b);
    const sum = own.reduce((total, ms) => total + ms, 0);
    return {
      log: log.here.name,
      entries: String(own.length),
      '99 %, ms': (own[Math.floor(own.length * 0.99)] ?? 0).toFixed(1),
      'longest, ms': (own.at(-1) ?? 0).toFixed(1),
      '% of a core': ((100 * sum) / (steps * STEP_MS)).toFixed(1),
    };
  });
  const seconds = Math.round((steps * STEP_MS) / 1_000);
  process.stdout.write(`${players} players were paid once, in ${seconds} s.\n${table(rows, 'processor time')}`);
}

/** Collects the processor time of each entry, in milliseconds. */
function meter({ machine }: WatchedLog): readonly number[] {
  const [times, apply] = [new Array<number>(), machine.apply.bind(machine)];
  machine.apply = (entry) => {
    const before = process.threadCpuUsage();
    const result = apply(entry);
    const { user, system } = process.threadCpuUsage(before);
    times.push((user + system) / 1_000);
    return result;
  };
  return times;
}
