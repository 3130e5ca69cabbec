// Plays `examples/quest` in a world of several sites, and counts what its players cost each log.
//
// It's simulated: shipped nodes and clients run in one process, in virtual time, without sockets or disks. Work takes
// no time, so latencies show only the network. A seed always gives the same figures. `planet/shape.ts` has the world.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { StartError } from '../src/adapters/node/start-error.ts';
import type { Feature } from '../src/world/core/feature.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { useClientTime, useRealTime } from './planet/client-time.ts';
import { type Call, startBots, startTravellers, travel } from './planet/play.ts';
import { countOf, cutRows, latencyRows, logRows, type Stretch } from './planet/report.ts';
import { shapeOf, type Site } from './planet/shape.ts';
import { PlanetWorld } from './planet/world.ts';
import { prove } from './proof.ts';
import { type Row, table } from './spread.ts';
import { checkBots } from './whole-game/quest-bots.ts';
import { writeGame } from './whole-game/towns.ts';

const DEFAULTS = { players: 80, sites: 2, shards: 3, zones: 4, 'warm-up': 40, seconds: 60, cut: 0, travellers: 40 };
const MAY_BE_ZERO = ['zones', 'cut'];
/** A world needs this long to become quiet after a change. */
const SETTLE_SECONDS = 10;
const IDLE_SECONDS = 20;
const ROUND_TRIPS = 2;

type Settings = Readonly<typeof DEFAULTS>;

export async function benchPlanet(seed: number, words: readonly string[]): Promise<void> {
  const settings = settingsIn(words);
  const clients = useClientTime(seed);
  try {
    const game = await loadGame(settings.players);
    const world = new PlanetWorld(shapeOf(settings, game), game, clients, seed);
    const tables = await measure(world, settings);
    const books = await world.run('the check of the books', checkBots());
    const named = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
    const run = `Seed ${seed}, ${world.topology.nodes.length} nodes, ${named.join(' ')}`;
    process.stdout.write([`${run}\n${books}\n`, ...tables.map(([title, rows]) => table(rows, title))].join('\n'));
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
  const chosen: Partial<Settings> = Object.fromEntries(given);
  // By default each site has one home, beside the hub.
  const settings = { ...DEFAULTS, shards: (chosen.sites ?? DEFAULTS.sites) + 1, ...chosen };
  if (settings.cut > 0 && settings.sites < 2) throw new StartError('A cut needs a second site. Add sites=2.');
  return settings;
}

async function loadGame(players: number): Promise<readonly Feature[]> {
  await import('bluemarble/register');
  // `main.ts` removes all temporary folders.
  const file = writeGame(join(import.meta.dirname, '..'), studioFolder({ after: () => {} }), players);
  return ((await import(pathToFileURL(file).href)) as { default: readonly Feature[] }).default;
}

/** Returns the tables with their titles. */
async function measure(world: PlanetWorld, settings: Settings): Promise<[string, Row[]][]> {
  const { players, seconds, cut } = settings;
  const { sites } = world.shape;
  await world.start();
  await world.pass(SETTLE_SECONDS);
  const idle = await counted(world, () => world.pass(IDLE_SECONDS));

  const travellers = await world.run("the travellers' log-in", startTravellers(world, settings.travellers));
  await world.run('the first trips', travel(travellers, 1));
  const trips = await counted(world, () => world.run('the trips', travel(travellers, ROUND_TRIPS)));
  for (const { session } of travellers) session.close();

  const calls: Call[] = [];
  await world.run("the bots' log-in", startBots(world, players, calls));
  await world.pass(settings['warm-up']);
  calls.length = 0;
  const played = await counted(world, () => world.pass(seconds));
  const [done, rejected] = [countOf(calls, 'done'), countOf(calls, 'rejected')];
  prove(done > rejected, `only ${done} calls were done, and ${rejected} rejected`);
  const tables: [string, Row[]][] = [
    ["for one player's second, above idle", logRows(world.topology, played, idle, players * seconds)],
    [`for one of ${trips.value} map changes, above idle`, logRows(world.topology, trips, idle, trips.value)],
    ['medians of the calls that were done', latencyRows(sites, calls.splice(0))],
  ];
  if (cut === 0) return tables;

  const far = sites[1] as Site;
  const repair = world.cutOff(far);
  await world.pass(cut);
  tables.push([`attacks while ${far.name} is cut off for ${cut} s`, cutRows(sites, calls)]);
  repair();
  await world.pass(SETTLE_SECONDS);
  return tables;
}

async function counted<Value>(world: PlanetWorld, work: () => Promise<Value>): Promise<Stretch & { value: Value }> {
  const fromMs = performance.now();
  world.counts.take();
  const value = await work();
  return { value, work: world.counts.take(), seconds: (performance.now() - fromMs) / 1_000 };
}
