// The players of a studio's own features in a drill, what the nodes write down of their logs, and what comes of it.
//
// `run.ts` opens it where the drill is of a world file. These players know of each other and of nobody else, so that
// whatever their deeds do to gold and items stays among them. The nodes write into a folder of the world's, which stays with
// it if a guarantee was broken.
import { readTaps } from '../adapters/node/files/drill-files.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { InvalidInputError } from '../base/errors.ts';
import { Random } from '../base/random.ts';
import { retryUntilDecided } from '../crowd/insist.ts';
import type { Player } from '../crowd/player.ts';
import { studioCode } from '../host/core/kept-code.ts';
import type { DrawnWorldFile } from '../host/core/world-file.ts';
import { findWorld } from '../host/core/world-folder.ts';
import { mapsRegionOf } from '../services/topology/maps-region.ts';
import { withOwnFeatures } from '../services/topology/own-features.ts';
import type { Topology } from '../services/topology/topology.ts';
import { isWrittenAlike } from '../wire/schema.ts';
import { worldFeatures } from '../presets/registry.ts';
import { economyScopeOf } from '../world/economy-replay.ts';
import { placeInside, tracksPlayers } from '../world/test-players/standing-players.ts';
import { isConvergent } from '../world/convergent/feature.ts';
import { learn } from '../presets/stock-deeds.ts';
import { type Known, noGoodsKnown } from '../world/test-players/deed.ts';
import type { Feature } from '../world/core/feature.ts';
import { hasMaps } from '../world/maps/plots.ts';
import { namedCalls, playerCalls } from '../world/core/named-calls.ts';
import { studioFeatures } from '../world/core/stock-mark.ts';
import { type GrowthPlan, withPlannedShard } from './growth-plan.ts';
import type { OwnFindings } from './own-checks.ts';
import { ownBooks, ownCalls, type Played, playedBy, playOwn, tryDeeds } from './own-player.ts';
import { type LoggedAnswer, ownTruth, type OwnTruth } from './own-truth.ts';
import { Party } from './party.ts';
import type { LostPlaces, Promotions } from './promotions.ts';
import { OWN_BOOK, type Recorder, STORE_BOOK } from './recorder.ts';
import { ShardBook } from './shard-book.ts';
import { type Loss, StoreBook } from './store-book.ts';
import { storeTruth } from './store-truth.ts';
import type { Timeline } from './timeline.ts';
import { ZoneBook } from './zone-book.ts';

/** Unless their number is said. */
const PLAYERS = 6;
const FIRST_NUMBER = 20_001;
/** A call of unknown fate costs its judge nothing, so that none is waited for long. */
const DEADLINE_MS = 5_000;
/** Times their number where there are more: however many they are, they ask some hundred calls a second. */
const PAUSE_MS_MAX = 20;

interface OwnDrillOptions {
  readonly topology: Topology;
  readonly world: DrawnWorldFile;
  /** What the world may have instead of `world` while they play. */
  readonly later: readonly DrawnWorldFile[];
  readonly growth?: GrowthPlan | undefined;
  readonly players?: number | undefined;
  readonly seed: number;
  readonly recorder: Recorder;
  readonly timeline: Timeline;
  /** The world's, which has the code of all that it ran with. */
  readonly folder: string;
  /** Where the nodes write down what they apply. */
  readonly tapFolder: string;
}

export class OwnDrill {
  readonly party: Party;
  readonly #o: OwnDrillOptions;
  readonly #store = new StoreBook();
  readonly #zones: ZoneBook | undefined;
  readonly #shards: ShardBook;
  /** How many calls of each feature were decided. */
  readonly #decided: Map<string, number>;
  /** Has the features of all files. If several files have a name, the first one's feature stands for it. */
  readonly #features: readonly Feature[];
  readonly #hasOwnBook: boolean;
  readonly #known: Known = {
    players: [],
    items: new Map(),
    offers: [],
    jobs: new Map(),
    goods: noGoodsKnown(),
    things: new Map(),
  };
  readonly #unlike: ReadonlySet<string>;
  readonly #misread = new Set<string>();
  /** Names the region in which each player stands. */
  readonly #homes = new Map<Player, string>();
  #played: Played;
  /** Counts the decided calls that `drawDeed` drew. */
  #actions = 0;
  /** What `drawDeed` drew that nobody can do. */
  #fault: string | undefined;

  constructor(options: OwnDrillOptions) {
    const { topology, world, later, players: count = PLAYERS, seed, recorder, timeline } = options;
    const calls = [world, ...later].map(({ features }) => playerCalls(features));
    this.#o = options;
    this.#decided = new Map(calledFeatures(world).map((name) => [name, 0]));
    this.#features = firstOfEachName([world, ...later].flatMap(({ features }) => features));
    this.#hasOwnBook = [world, ...later].some(hasLoggedFeature);
    if (this.#hasOwnBook) openOwnBook(recorder, topology);
    this.#unlike = takenOtherwise([world, ...later]);
    this.#played = this.#playedIn(topology, world);
    this.#zones = options.growth?.split && new ZoneBook(options.growth.split);
    this.#shards = new ShardBook([world, ...later]);
    const books = ownBooks({
      played: () => this.#played,
      recorder,
      store: this.#store,
      zones: this.#zones,
      shards: this.#shards,
      decided: (call) => {
        const feature = call.slice(0, call.indexOf('.'));
        this.#decided.set(feature, (this.#decided.get(feature) ?? 0) + 1);
      },
      refused: (call, reason) => {
        if (calls.every((known) => Object.hasOwn(known, call))) this.#misread.add(`${call}: ${reason}`);
      },
    });
    this.party = new Party({
      topology,
      seed,
      count,
      firstNumber: FIRST_NUMBER,
      deadlineMs: DEADLINE_MS,
      calls: Object.assign({}, ...calls),
      notes: () => [books, timeline.note],
    });
  }

  /** Calls that all files have, and that were refused as if there were no such call, or none with such arguments. */
  get misread(): readonly string[] {
    return [...this.#misread];
  }

  /** The world has this file now, and its players know it. */
  become(world: DrawnWorldFile): void {
    this.#played = this.#playedIn(withOwnFeatures(this.#o.topology, world.features), world);
    for (const name of calledFeatures(world)) this.#decided.set(name, this.#decided.get(name) ?? 0);
  }

  /** Lets everybody in and begins; false when not all could be let in. */
  async begin(): Promise<boolean> {
    const { party } = this;
    const opened = await party.letIn();
    if (opened?.every(({ kind }) => kind === 'done') !== true) return false;
    this.#known.players.push(...party.numbers);
    for (const [place, outcome] of opened.entries()) {
      if (outcome.kind === 'done')
        learn(this.#known, { player: party.numbers[place] ?? 0 }, 'holdings.open', outcome.value);
    }
    if (!(await this.#enterRegions())) return false;
    const many = party.players.length > PLAYERS ? party.players.length : 1;
    party.begin((player, random) => this.#act(player, random), [0, PAUSE_MS_MAX * many]);
    return true;
  }

  /** Takes these players out of their regions, where the drill then counts its residents. */
  leaveRegions(): void {
    if (this.#homes.size > 0) this.party.leave();
  }

  /**
   * When all is quiet: what the logs say, and into the history what they say of each answer. `losses`: when nodes
   * with copies of regions lost their disks, or got older ones. `last` is the topology at the end.
   */
  judge(promotions: Promotions, losses: readonly Loss[], last: Topology): OwnFindings {
    const { world, later, topology, folder, tapFolder, recorder } = this.#o;
    const own = this.#features;
    const truth = ownTruth({
      topology,
      last,
      features: worldFeatures(world.features),
      own,
      later: later.map(({ features }) => withOwnFeatures(topology, features)),
      studio: studioCode(folder, world.digest),
      economy: economyScopeOf([world, ...later].map(({ features }) => features)),
      taken: readTaps(tapFolder),
      startOf: (region, epoch) => promotions.startOf(region, epoch),
    });
    const isInHistory = ({ log, value: { f } }: LoggedAnswer): boolean =>
      !this.#shards.covers(f) && this.#zones?.covers(log, f) !== true;
    const recorded = { ...truth, applied: truth.applied.filter(isInHistory), shown: truth.shown.filter(isInHistory) };
    if (this.#hasOwnBook) writeTruth(recorder, recorded, promotions.lostPlaces);
    const zones = this.#zones?.judge(truth, promotions.lostPlaces);
    const shards = this.#shards.judge(truth);
    const played = { decided: this.#decided, actions: this.#actions, fault: this.#fault, zones, shards };
    if (!own.some(isConvergent)) return { truth, store: undefined, ...played };
    const all = [world, ...later].flatMap((file) => worldFeatures(file.features));
    // A studio's feature comes first, because it may have replaced a stock feature of its name.
    const features = firstOfEachName([...studioFeatures(all), ...all]);
    const store = storeTruth({ topology: last, features, own, taken: readTaps(tapFolder) });
    recorder.open(STORE_BOOK);
    recorder.begin(STORE_BOOK, { copies: store.copies });
    recorder.add(STORE_BOOK, this.#store.lines(store, { losses, beganMs: recorder.beganMs }));
    return { truth, store, ...played };
  }

  #playedIn(topology: Topology, world: DrawnWorldFile): Played {
    const { world: first, later, growth } = this.#o;
    const sharded = withPlannedShard(topology, growth);
    const played = playedBy(sharded, world);
    // A publish may add or remove `spends`, and one book must have all calls of a name.
    const all = [first, ...later].map(({ features }) => ownCalls(sharded, features));
    const isCarried = (name: string): boolean => all.some((calls) => calls.get(name)?.isCarried === true);
    const calls = new Map([...played.calls].map(([name, call]) => [name, { ...call, isCarried: isCarried(name) }]));
    return { ...played, calls };
  }

  /** Returns false if a player couldn't enter. Nobody enters in a world whose regions don't track their players. */
  async #enterRegions(): Promise<boolean> {
    const { regions } = this.#o.topology;
    if (!tracksPlayers(this.#features)) return true;
    const { players, giveUp } = this.party;
    const mapsRegion = mapsRegionOf({ topology: this.#o.topology, features: this.#features });
    const entering = players.map(async (player, place) => {
      const region = mapsRegion ?? regions[place % regions.length];
      if (region === undefined) return true;
      this.#homes.set(player, region.name);
      const at = mapsRegion === undefined ? placeInside(region) : undefined;
      return (await retryUntilDecided(() => player.client.enter(at), giveUp))?.kind === 'done';
    });
    return !(await Promise.all(entering)).includes(false);
  }

  async #act(player: Player, random: Random): Promise<void> {
    const home = this.#homes.get(player);
    const isAtHome = home !== undefined && (hasMaps(this.#features) || random.chance(5, 6));
    const regions = isAtHome ? [home] : this.#o.topology.regions.map(({ name }) => name);
    if (this.#fault !== undefined) return;
    try {
      const stage = { played: this.#played, known: this.#known, regions, unlike: this.#unlike };
      if (await playOwn(player, random, stage)) this.#actions += 1;
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      this.#fault = cause.message;
    }
  }
}

/** Names the studio's features that players can call. The others only handle events and requests. */
function calledFeatures({ features }: DrawnWorldFile): readonly string[] {
  const calls = Object.keys(playerCalls(features));
  const names = studioFeatures(features).map(({ name }) => name);
  return names.filter((name) => calls.some((call) => call.startsWith(`${name}.`)));
}

function hasLoggedFeature({ features }: DrawnWorldFile): boolean {
  const logged = features.filter((feature) => !isConvergent(feature));
  return studioFeatures(logged).length > 0 || Object.keys(playerCalls(logged)).length > 0;
}

function firstOfEachName(features: readonly Feature[]): readonly Feature[] {
  return features.filter(({ name }, place) => features.findIndex((each) => each.name === name) === place);
}

/** Before the first call that is written into it. */
export function openOwnBook(recorder: Recorder, { regions }: Pick<Topology, 'regions'>): void {
  recorder.open(OWN_BOOK);
  recorder.begin(OWN_BOOK, 'linearizable');
  for (const { name } of regions) recorder.begin(OWN_BOOK, 'regional', name);
}

/** What the logs say of each answer, behind the last call. */
export function writeTruth(recorder: Recorder, truth: OwnTruth, lost: readonly LostPlaces[]): void {
  for (const f of ['applied', 'shown'] as const) {
    recorder.observe(
      OWN_BOOK,
      f,
      truth[f].map(({ log: key, order, value }) => ({ key, order, value })),
    );
  }
  recorder.observe(OWN_BOOK, 'lost', lost);
  recorder.observe(
    OWN_BOOK,
    'log',
    truth.logs.map(({ log: key, entries }) => ({ key, value: { entries } })),
  );
}

/**
 * Calls that take other arguments in one file than in another. Nobody asks them: what a log has of one would not be what
 * its player wrote down.
 */
function takenOtherwise(files: readonly DrawnWorldFile[]): ReadonlySet<string> {
  const calls = Map.groupBy(
    files.flatMap(({ features }) => namedCalls(features)),
    ({ name }) => name,
  );
  const unlike = [...calls].filter(([, [first, ...others]]) =>
    others.some(({ args }) => first !== undefined && !isWrittenAlike(first.args, args)),
  );
  return new Set(unlike.map(([name]) => name));
}

/** Throws `StartError` for the folder of a world that has run: nobody has written down what its logs began with. */
export function mustBeNew(folder: string | undefined, why: string): void {
  if (folder === undefined || findWorld(folder) === undefined) return;
  throw new StartError(
    `The world in ${folder} has a past, and ${why} from the first entry on: choose another folder with --data, or leave it out.`,
  );
}

/**
 * Throws `StartError` for a world that a drill of these features would show nothing in: one with a past,
 * whose log nobody wrote down, and one whose players draw what nobody can do.
 */
export function mustShow(
  { file, features, drawDeed }: DrawnWorldFile,
  o: { readonly folder: string | undefined; readonly seed: number },
): void {
  mustBeNew(o.folder, 'a drill of your own features needs their logs');
  try {
    tryDeeds(playedBy({ groups: [] }, { drawDeed, features }), new Random(o.seed).split('own'));
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new StartError(`${file} can't be drilled: ${cause.message}`, { cause });
  }
}
