// `bluemarble world players`: the crowd's process, started by `up` or by a person beside a running world.
//
// With a supervisor above it, it reports every second, ends when it is asked to, and leaves the verdict to the
// one report at the end; alone it shows its own lines and judges what it saw itself.
import { cellOf, loadCoasts } from '../../adapters/earth/land.ts';
import { loadTowns } from '../../adapters/earth/towns.ts';
import type { ParentLink } from '../../adapters/node/processes/children.ts';
import { type ControlServer, serveControl, supervisorOf } from '../../adapters/node/processes/control.ts';
import { publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { largestCities } from '../../crowd/birth.ts';
import { Crowd } from '../../crowd/crowd.ts';
import { pause } from '../../crowd/insist.ts';
import type { CrowdResult, FromCrowd } from '../../crowd/messages.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import { createLand } from '../../world/space/land.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import { EXIT_NOT_DONE, noWorld } from '../core/commands.ts';
import { keptFeatures } from '../core/kept-code.ts';
import { paintLine, printResult } from '../core/lines.ts';
import { describeReport, reportOf } from '../status/report.ts';
import { renderCrowd } from '../status/screen.ts';
import { findWorld, type World } from '../core/world-folder.ts';

const KNOWN_FILE = 'players.json';
const STATS_EVERY_MS = 1_000;
const STOCK_EVERY_MS = 1_000;
const LOOK_MS = 500;
/** So many players to a city, so that they meet; and no more cities than this. */
const PLAYERS_PER_CITY = 10;
const CITIES_MIN = 4;
const CITIES_MAX = 40;

export interface PlayersOptions {
  readonly folder: string;
  readonly players: number;
  readonly seed: number;
  /** From when everybody is in; `undefined`: until it is asked to end. */
  readonly forMs: number | undefined;
  readonly isJson: boolean;
}

/** Runs a crowd to its end; the exit code says whether the world kept its word to it. */
export async function runPlayers(
  options: PlayersOptions,
  ports: { readonly terminal: Terminal; readonly parent: ParentLink | undefined },
): Promise<number> {
  const world = await runningWorld(options.folder);
  if (world === undefined) {
    ports.terminal.note(`${noWorld(options.folder)}\n`);
    return EXIT_NOT_DONE;
  }
  const claim = await claimPlayers(world, options);
  const crowd = gather(world, options);
  const startedAtMs = performance.now();
  let timer: NodeJS.Timeout | undefined;
  void crowd.gathered.then(() => {
    ports.parent?.report({ kind: 'gathered' } satisfies FromCrowd);
    if (options.forMs !== undefined) timer = setTimeout(() => crowd.finish(), options.forMs);
  });
  const over = new AbortController();
  const ignoreStops = ports.terminal.onStop(() => {
    crowd.finish();
    void leaveWithWorld(crowd, options.folder, over.signal);
  });
  const stopReports = reportEverySecond(crowd, ports);
  const result = await crowd.run();
  clearTimeout(timer);
  over.abort();
  stopReports();
  ignoreStops();
  remember(world, options, result);
  await claim.close();
  if (ports.parent !== undefined) {
    const message: FromCrowd = { kind: 'result', result };
    await ports.parent.deliver(message);
    ports.parent.close();
    return 0;
  }
  return judge(world, result, { ...options, durationMs: performance.now() - startedAtMs }, ports);
}

/** A crowd that is asked to end waits for the world to answer, but not for one that has gone. */
async function leaveWithWorld(crowd: Crowd, folder: string, over: AbortSignal): Promise<void> {
  do {
    if ((await supervisorOf(folder)) === undefined) return crowd.abandon();
  } while (await pause(LOOK_MS, over));
}

async function runningWorld(folder: string): Promise<World | undefined> {
  return (await supervisorOf(folder)) === undefined ? undefined : findWorld(folder);
}

/** Two crowds with the same players would log each other out and spoil each other's books. */
function claimPlayers({ folder }: World, { seed }: PlayersOptions): Promise<ControlServer> {
  const inUse = `Another crowd plays the players of seed ${seed}: choose another one with --seed.`;
  return serveControl({ folder, name: `players-${seed}`, inUse }, () => Promise.resolve(null));
}

function gather(world: World, options: PlayersOptions): Crowd {
  const isLand = createLand(loadCoasts());
  const { topology } = world;
  const { players, seed } = options;
  const citiesMax = Math.max(CITIES_MIN, Math.min(CITIES_MAX, Math.floor(players / PLAYERS_PER_CITY)));
  const towns = loadTowns(isLand);
  const cities = largestCities({ towns, regions: topology.regions, citiesMax, cellOf });
  const hasStock = followStock(world);
  return new Crowd({
    topology,
    players,
    seed,
    known: knownOf(world, seed),
    cities,
    isLand,
    hasStock,
    hasMaps: () => hasStock(PLOTS),
  });
}

/** Returns a test for the world's stock features. It reads the folder again now and then, so that it notices a publish. */
function followStock(first: World): (name: string) => boolean {
  let stock = stockOf(first);
  let readAtMs = performance.now();
  return (name) => {
    if (performance.now() - readAtMs >= STOCK_EVERY_MS) {
      readAtMs = performance.now();
      try {
        stock = stockOf(findWorld(first.folder) ?? first);
      } catch (cause) {
        // The players go on with the features that they know.
        if (!(cause instanceof StartError)) throw cause;
      }
    }
    return stock.has(name);
  };
}

/** A world from before 0.2.0 may run without some features, and then no log names them. */
function stockOf({ folder, own, topology }: World): ReadonlySet<string> {
  const logged = [...topology.groups, ...topology.regions].flatMap(({ features }) => features);
  const features = worldFeatures(own === undefined ? [] : keptFeatures(folder, own.digest));
  const running = features.filter((feature) => isConvergent(feature) || logged.includes(feature.name));
  return new Set(running.filter((feature) => feature.name === PLOTS || !isOwnFeature(feature)).map(({ name }) => name));
}

function reportEverySecond(
  crowd: Crowd,
  { terminal, parent }: { readonly terminal: Terminal; readonly parent: ParentLink | undefined },
): () => void {
  parent?.listen({
    // The only thing that a supervisor says is that it is time to end.
    message: () => crowd.finish(),
    closed: () => process.exit(1),
  });
  const timer = setInterval(() => {
    const stats = crowd.stats();
    const message: FromCrowd = { kind: 'stats', stats };
    if (parent === undefined) terminal.note(`${renderCrowd(stats)}\n`);
    else parent.report(message);
  }, STATS_EVERY_MS);
  return () => clearInterval(timer);
}

function judge(
  world: World,
  crowd: CrowdResult,
  options: PlayersOptions & { readonly durationMs: number },
  { terminal }: { readonly terminal: Terminal },
): number {
  const report = reportOf({
    world: world.topology.world,
    startMs: 0,
    durationMs: options.durationMs,
    players: options.players,
    crowd,
    holdings: undefined,
    leaderChanges: 0,
    promotions: 0,
    lostEntries: 0,
    nodes: [],
    replicas: [],
  });
  printResult(
    terminal,
    options.isJson,
    report,
    describeReport(report).map((line) => paintLine(line, terminal.paint)),
  );
  return report.ok ? 0 : 1;
}

/** How many players of this seed have accounts already, so that they log in and do not register. */
function knownOf(world: World, seed: number): number {
  const known = knownPlayers(world)[`seed ${seed}`];
  return typeof known === 'number' ? known : 0;
}

function remember(world: World, { seed }: PlayersOptions, result: CrowdResult): void {
  const known = Math.max(knownOf(world, seed), result.known);
  try {
    publishJson(world.folder, KNOWN_FILE, { ...knownPlayers(world), [`seed ${seed}`]: known });
  } catch (cause) {
    // A hint is no reason to lose what the players found out.
    if (!(cause instanceof StartError)) throw cause;
  }
}

/** A hint only: a player whose account is not as expected tries the other way. */
function knownPlayers(world: World): Record<string, unknown> {
  const file = readJson(world.folder, KNOWN_FILE);
  const isObject = file.kind === 'json' && typeof file.value === 'object' && file.value !== null;
  return isObject ? { ...file.value } : {};
}
