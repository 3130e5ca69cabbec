// Plays `examples/quest` in a world of several realms, and counts what its players cost each log.
//
// It's simulated: shipped nodes and clients run in one process, in virtual time, without sockets or disks. Work takes
// no time, so latencies show only the network. A seed always gives the same figures. `planet/world.ts` has the world.
import { StartError } from '../src/adapters/node/start-error.ts';
import { restartClientTime, useClientTime, useRealTime } from './planet/client-time.ts';
import { type Call, startBots, startTravellers, travel } from './planet/play.ts';
import { changedCosts, costRows, type Costs, realmCosts, type SizedCosts } from './planet/realm-costs.ts';
import { countOf, cutRows, latencyRows, logRows, mustStayIn, type Stretch } from './planet/report.ts';
import { PlanetWorld } from './planet/world.ts';
import { prove } from './proof.ts';
import { type Row, table } from './spread.ts';
import { checkBots, forgetBots } from './whole-game/quest-bots.ts';

/** `players` and `zones` are for each realm. With `against`, a world with that many realms is compared. */
const DEFAULTS = { realms: 2, against: 0, players: 40, zones: 0, 'warm-up': 40, seconds: 60, cut: 0, travellers: 0 };
const MAY_BE_ZERO = ['against', 'zones', 'cut', 'travellers'];
/** A world needs this long to become quiet after a change. */
const SETTLE_SECONDS = 10;
const IDLE_SECONDS = 10;
const ROUND_TRIPS = 2;
/** A few bots play by chance. So a comparison repeats a small world with further seeds, until it has this many realms. */
const COMPARED_REALMS_MIN = 6;

type Settings = Readonly<typeof DEFAULTS>;

export async function benchPlanet(seed: number, words: readonly string[]): Promise<void> {
  const settings = settingsIn(words);
  useClientTime();
  try {
    await (settings.against === 0 ? play(seed, settings) : compare(seed, settings));
  } finally {
    useRealTime();
  }
}

function settingsIn(words: readonly string[]): Settings {
  const given = words.map((word) => {
    const [, name = '', value] = /^([a-z-]+)=(\d+)$/.exec(word) ?? [];
    if (!Object.hasOwn(DEFAULTS, name))
      throw new StartError(`"${word}" isn't a setting, such as players=80 or cut=20.`);
    if (Number(value) === 0 && !MAY_BE_ZERO.includes(name)) throw new StartError(`${name} must be at least 1.`);
    return [name, Number(value)] as const;
  });
  const settings = { ...DEFAULTS, ...Object.fromEntries(given) };
  const { realms, against, cut } = settings;
  if (against === 1 || (realms === 1 && cut + against > 0))
    throw new StartError('A cut or a comparison needs at least 2 realms in each world.');
  return settings;
}

async function compare(seed: number, settings: Settings): Promise<void> {
  const sizes: SizedCosts[] = [];
  for (const realms of [settings.against, settings.realms]) {
    const runs: Costs[] = [];
    while (runs.length * (realms - 1) < COMPARED_REALMS_MIN)
      runs.push(await play(seed + runs.length, { ...settings, realms }));
    sizes.push({ realms, runs });
  }
  print("an added realm's work for one player's second, with its idle work", costRows(sizes));
  const changed = changedCosts(sizes);
  prove(changed.length === 0, changed.join(', and '));
}

/** Plays in one world, and prints its tables once the bots' books are checked. */
async function play(seed: number, settings: Settings): Promise<Costs> {
  const { realms, zones, players, seconds, travellers, cut } = settings;
  await import('bluemarble/register');
  const { default: game } = await import('../examples/quest/world.ts');
  const world = new PlanetWorld(game, restartClientTime(seed), seed);
  await world.grow(realms, zones);
  await world.pass(SETTLE_SECONDS);
  const idle = await counted(world, () => world.pass(IDLE_SECONDS));
  const tables = travellers === 0 ? [] : [await changeMaps(world, travellers)];

  const calls: Call[] = [];
  await world.run("the bots' log-in", startBots(world, players, calls));
  await world.pass(settings['warm-up']);
  calls.length = 0;
  const played = await counted(world, () => world.pass(seconds));
  const [done, rejected] = [countOf(calls, 'done'), countOf(calls, 'rejected')];
  prove(done > rejected, `only ${done} calls were done, and ${rejected} rejected`);
  tables.push(
    ["for one player's second, above idle", logRows(world.topology, played, idle, realms * players * seconds)],
    ['medians of the calls that were done', latencyRows(world.realms, calls.splice(0))],
  );
  const [, far] = world.realms;
  if (far !== undefined && cut > 0) {
    const repair = world.cutOff(far);
    await world.pass(cut);
    tables.push(
      [`attacks while ${far.name} is cut off for ${cut} s`, cutRows(world.realms, calls)],
      ['medians during the cut', latencyRows(world.realms, calls)],
    );
    repair();
    await world.pass(SETTLE_SECONDS);
  }

  const books = await world.run('the check of the books', checkBots());
  forgetBots();
  const named = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  process.stdout.write(`Seed ${seed}, ${world.topology.nodes.length} nodes, ${named.join(' ')}\n${books}\n\n`);
  for (const [title, rows] of tables) print(title, rows);
  return realmCosts(world.topology, played, players);
}

/** Only the travellers of one zone change maps, so every other log must stay idle. */
async function changeMaps(world: PlanetWorld, count: number): Promise<[string, Row[]]> {
  const { log, travellers, all } = await world.run("the travellers' log-in", startTravellers(world, count));
  await world.run('the first trips', travel(travellers, 1));
  await world.pass(SETTLE_SECONDS);
  const idle = await counted(world, () => world.pass(IDLE_SECONDS));
  const trips = await counted(world, () => world.run('the trips', travel(travellers, ROUND_TRIPS)));
  for (const { me } of all) me.session.close();
  mustStayIn(log, trips, idle);
  return [
    `for one of ${trips.value} map changes, above standing still`,
    logRows(world.topology, trips, idle, trips.value),
  ];
}

async function counted<Value>(world: PlanetWorld, work: () => Promise<Value>): Promise<Stretch & { value: Value }> {
  const fromMs = performance.now();
  world.counts.take();
  const value = await work();
  return { value, ...world.counts.take(), seconds: (performance.now() - fromMs) / 1_000 };
}

function print(title: string, rows: readonly Row[]): void {
  process.stdout.write(`${table(rows, title)}\n`);
}
