// Lists all benchmarks by name, with what `--help` says about them.
import { benchAccounts } from './accounts.ts';
import { benchArchive } from './archive.ts';
import { asNode } from './as-node.ts';
import { benchBackup } from './backup.ts';
import { benchBan } from './ban.ts';
import { benchCharts } from './charts.ts';
import { benchBattle } from './battle.ts';
import { benchCheckpoints } from './checkpoints.ts';
import { benchCrc32c } from './crc32c.ts';
import { benchCrdt } from './crdt.ts';
import { benchCreatures } from './creatures.ts';
import { benchCSharp } from './csharp.ts';
import { benchDetection } from './detection.ts';
import { benchElections } from './elections.ts';
import { benchFailover } from './failover.ts';
import { benchFanOut } from './fan-out.ts';
import { benchGift } from './gift.ts';
import { benchGodot } from './godot.ts';
import { benchGodotMaps } from './godot-maps.ts';
import { benchGreedy } from './greedy.ts';
import { benchGrowth } from './growth.ts';
import { benchIdle } from './idle.ts';
import { benchInstances } from './instances.ts';
import { benchItems } from './items.ts';
import { benchLayers } from './layers.ts';
import { benchLevelBakes } from './level-bakes.ts';
import { benchLevelCosts } from './level-costs.ts';
import { benchLevelGame } from './level-game.ts';
import { benchLevelSteps } from './level-steps.ts';
import { benchLogIns } from './log-ins.ts';
import { benchLogTail } from './log-tail.ts';
import { benchLogs } from './logs.ts';
import { benchLongPlay } from './long-play.ts';
import { benchLongTurns } from './long-turns.ts';
import { benchMinority } from './minority.ts';
import { benchOneHome } from './one-home.ts';
import { benchOutcomes } from './outcomes.ts';
import { benchOverload } from './overload.ts';
import { benchPageFrames } from './page-frames.ts';
import { benchPageWatchers } from './page-watchers.ts';
import { benchPromotion } from './promotion.ts';
import { benchRanks } from './ranks.ts';
import { benchBase } from './base.ts';
import { benchRequests } from './requests.ts';
import { benchRulesChange } from './rules-change.ts';
import { benchSagas } from './sagas.ts';
import { benchSaves } from './saves.ts';
import { benchSessions } from './sessions.ts';
import { benchFarFight } from './far-fight.ts';
import { benchFarHome } from './far-home.ts';
import { benchLoans } from './loans.ts';
import { benchShards } from './shards.ts';
import { benchSim } from './sim.ts';
import { benchSimulate } from './simulate.ts';
import { benchStart } from './start.ts';
import { benchSteps } from './steps.ts';
import { benchStoreReturn } from './store-return.ts';
import { benchStore } from './store.ts';
import { benchTornGuilds } from './torn-guilds.ts';
import { benchTrade } from './trade.ts';
import { benchTransfers } from './transfers.ts';
import { benchUndo } from './undo.ts';
import { benchVerify } from './verify.ts';
import { benchWalls } from './walls.ts';
import { benchTilePause } from './tile-pause.ts';
import { benchWatchers } from './watchers.ts';
import { benchClientFrames } from './client-frames.ts';
import { benchWholeGame } from './whole-game.ts';
import { benchZones } from './zones.ts';
import { benchTopology } from './topology.ts';
import { benchCentral } from './central.ts';

export interface Benchmark {
  readonly measures: string;
  /** It runs this many rounds unless the caller names a number. */
  readonly rounds: number;
  /** Says what the number counts, if it doesn't count rounds. */
  readonly unit?: string;
  /** Describes the words that it takes. A benchmark without it takes none. */
  readonly words?: string;
  run(rounds: number, words: readonly string[]): Promise<void>;
}

export const BENCHMARKS: ReadonlyMap<string, Benchmark> = new Map(
  Object.entries<Benchmark>({
    'whole-game': {
      measures: 'what a player of examples/quest costs',
      rounds: 3,
      words:
        'one, small, nine, colyseus, or the folder of another checkout; players=100,300 seconds=20 warm-up=20 port=8400',
      run: benchWholeGame,
    },
    battle: {
      measures: 'what a battle of 100 players and 200 creatures costs',
      rounds: 3,
      words: 'small, or the folder of another checkout; players=100 seconds=60 warm-up=20 port=8400',
      run: benchBattle,
    },
    'client-frames': {
      measures: 'what a received frame costs the client',
      rounds: 3,
      words: 'the folders of other checkouts',
      run: benchClientFrames,
    },
    transfers: {
      measures: "a studio's transfer, as players get it",
      rounds: 3,
      words:
        'bluemarble, one, game-rows, floor, postgres, nakama=PROGRAM, nakama-one=PROGRAM, or the folder of another checkout',
      run: benchTransfers,
    },
    accounts: {
      measures: 'the memory of accounts',
      rounds: 1,
      words: 'numbers of accounts, and any of auth, names, hub and home',
      run: asNode(benchAccounts),
    },
    archive: { measures: 'entries a second into the archive', rounds: 3, run: benchArchive },
    charts: {
      measures: "the time of the economy's chart, with many moves",
      rounds: 5,
      words: 'millions of moves (default: 10), and any of none, sqlite and postgres',
      run: benchCharts,
    },
    backup: {
      measures: 'what a continuous backup costs the whole game, and the time of a restore',
      rounds: 3,
      words: 'game, restore or year; players=100 seconds=14 accounts=100000',
      run: benchBackup,
    },
    ban: {
      measures: 'the time from a ban to the last call that gets through',
      rounds: 5,
      unit: 'bans',
      words: 'names of cases',
      run: benchBan,
    },
    checkpoints: { measures: "a region's pauses while it saves its state", rounds: 3, run: asNode(benchCheckpoints) },
    crc32c: { measures: "the checksum, beside Node's", rounds: 15, run: benchCrc32c },
    crdt: {
      measures: 'the convergent types, beside Yjs, Loro and Automerge',
      rounds: 3,
      words: 'parts of the names of cases',
      run: benchCrdt,
    },
    creatures: {
      measures: 'creatures among players',
      rounds: 3,
      words: 'numbers of players, creatures and players in a town, also with paths; or delay',
      run: asNode(benchCreatures),
    },
    csharp: {
      measures: 'the C# client',
      rounds: 1,
      unit: 'minutes',
      words: 'size, garbage, players, faults, or a number of players',
      run: benchCSharp,
    },
    detection: { measures: 'false alarms of the failure detector', rounds: 40, unit: 'runs', run: benchDetection },
    elections: { measures: 'elections that nobody forced', rounds: 10, unit: 'minutes', run: benchElections },
    failover: {
      measures: 'the pause after a leader fails',
      rounds: 20,
      unit: 'events',
      words: 'causes, and a .txt file that keeps the figures',
      run: benchFailover,
    },
    features: {
      measures: 'each feature through each interface, at a usual size and at ten times that size',
      rounds: 4,
      words: 'parts of the names of cases, of their interfaces or of what grows, such as guilds or watch; json',
      run: async (rounds, words) => (await import('./features.ts')).benchFeatures(rounds, words),
    },
    'fan-out': {
      measures: 'players who see each other walk',
      rounds: 1,
      words: 'scenarios such as towns or towns:3000; or memory',
      run: benchFanOut,
    },
    gift: { measures: 'a gift to many players', rounds: 5, words: 'numbers of players', run: asNode(benchGift) },
    godot: { measures: 'figures in a Godot game', rounds: 3, words: 'a number of figures', run: benchGodot },
    greedy: {
      measures: 'the latency of 100 honest players beside a greedy one',
      rounds: 300,
      unit: 'seconds with the greedy player',
      run: benchGreedy,
    },
    growth: {
      measures: 'the messages of idle nodes while a world grows and shrinks',
      rounds: 200,
      unit: 'nodes',
      words: 'founded, for a world that begins with that many',
      run: benchGrowth,
    },
    idle: {
      measures: 'the processor time of a world without players',
      rounds: 3,
      unit: 'windows of 10 s',
      words: 'small or standard, a port',
      run: benchIdle,
    },
    items: {
      measures: 'the bytes of items and stacks, and a trade of gold with a catalogue',
      rounds: 9,
      words: 'a number of players',
      run: asNode(benchItems),
    },
    'level-bakes': {
      measures: "a level's bake, its packed size, and its load on a node",
      rounds: 3,
      words: 'files of levels, or none for generated hills',
      run: benchLevelBakes,
    },
    'level-costs': {
      measures: 'a player on a level, beside the same way on tiles and on ten times the triangles',
      rounds: 5,
      words: 'files of levels, or none for generated hills',
      run: asNode(benchLevelCosts),
    },
    'level-game': {
      measures: 'what a player of one small game costs on a level, and on tiles with the same layout',
      rounds: 3,
      words: 'tiles or level; players=200 seconds=20 warm-up=20 port=8400',
      run: benchLevelGame,
    },
    'godot-maps': {
      measures: "the corrections of players with Godot's physics, or how long Godot loads large maps",
      rounds: 1,
      unit: 'minutes on each level',
      words: 'files of levels, none for the valley, or tiles',
      run: benchGodotMaps,
    },
    'level-steps': {
      measures: "the corrections of honest players with Rapier's physics, and a cheat's successes",
      rounds: 100,
      unit: 'runs of 30 s on each level, and thousands of tries',
      words: 'files of levels, or none for generated hills and the cheat',
      run: benchLevelSteps,
    },
    'log-ins': { measures: 'many log-ins at once', rounds: 1, words: 'numbers of players', run: benchLogIns },
    'log-tail': {
      measures: 'the start of a killed world whose log has 8 MB and no checkpoint',
      rounds: 3,
      words: 'folders of other checkouts',
      run: benchLogTail,
    },
    logs: { measures: 'the embedded log, beside etcd', rounds: 5, run: benchLogs },
    'long-play': {
      measures: 'memory and disk while twelve bots play the example game, with a publish every five minutes',
      rounds: 60,
      unit: 'minutes',
      words: '`--topology NAME` and `--port NUMBER`, as for `bluemarble up`',
      run: benchLongPlay,
    },
    'long-turns': {
      measures: 'turns that grow with the state',
      rounds: 3,
      words: 'parts of the names of cases',
      run: asNode(benchLongTurns),
    },
    minority: { measures: 'the smaller side of a network split', rounds: 10, unit: 'events', run: benchMinority },
    outcomes: { measures: 'the cost of comparing outcomes between copies', rounds: 7, run: asNode(benchOutcomes) },
    overload: {
      measures: 'a world at three times its capacity',
      rounds: 60,
      unit: 'seconds of the peak',
      words: 'group, region, store; one for a world on one node',
      run: benchOverload,
    },
    'page-frames': { measures: 'a frame of the dashboard', rounds: 5, run: benchPageFrames },
    'page-watchers': { measures: 'what open dashboards cost a world', rounds: 3, run: benchPageWatchers },
    planet: {
      measures: "each log's work for a player of examples/quest, in a simulated world of several realms",
      rounds: 1,
      unit: 'the seed',
      words: 'realms=2 against=0 players=40 zones=0 warm-up=40 seconds=60 cut=0 travellers=0',
      run: async (seed, words) => (await import('./planet.ts')).benchPlanet(seed, words),
    },
    promotion: {
      measures: "the pause after a region's primary fails",
      rounds: 10,
      unit: 'events',
      words: 'causes, and a .txt file that keeps the figures',
      run: benchPromotion,
    },
    instances: {
      measures: 'opening and closing instances of a map, and their memory',
      rounds: 3,
      words: 'a number of instances at once',
      run: asNode(benchInstances),
    },
    ranks: {
      measures: 'a rank among a million rows',
      rounds: 5,
      words: 'a number of rows',
      run: asNode(benchRanks),
    },
    layers: { measures: 'memory and time for each of a million edited tiles', rounds: 1, run: asNode(benchLayers) },
    steps: { measures: 'what the step budget adds to a command', rounds: 5, run: asNode(benchSteps) },
    base: { measures: 'the time until a player has a base of 5,000 tiles', rounds: 10, run: benchBase },
    requests: {
      measures: 'the latency of a request beside plain commands',
      rounds: 2_000,
      unit: 'calls of each kind',
      run: benchRequests,
    },
    'rules-change': {
      measures: 'the pause while a log changes its rules, or the memory that publishes leave behind',
      rounds: 5,
      words:
        'published, and then a number of rows; or heaps, and then `--with commonjs|import|reads` and `--port NUMBER`',
      run: asNode(benchRulesChange),
    },
    sagas: { measures: 'sagas a second', rounds: 5, words: 'numbers of players', run: benchSagas },
    saves: { measures: 'how soon dev runs a saved file', rounds: 10, unit: 'saves', run: benchSaves },
    sessions: {
      measures: 'the memory and time of sessions',
      rounds: 1,
      words: 'numbers of sessions',
      run: asNode(benchSessions),
    },
    'far-fight': {
      measures: 'attacks and loot in a realm in Asia, linked and cut off',
      rounds: 60,
      unit: 'seconds for each',
      run: benchFarFight,
    },
    'far-home': { measures: 'a purchase from Asia, in a home there and in the hub', rounds: 40, run: benchFarHome },
    loans: { measures: 'what a call at home, a visit and a loan cost each log', rounds: 5, run: benchLoans },
    topology: {
      measures: 'how long a node takes to adopt a change of the largest topology',
      rounds: 9,
      run: benchTopology,
    },
    central: {
      measures: 'what auth and the hub use for 300 log-ins and 100 ladder events a second',
      rounds: 10,
      unit: 'seconds',
      run: benchCentral,
    },
    'one-home': {
      measures: "what a home's leader uses as its heroes grow to 10,000",
      rounds: 20,
      unit: 'seconds for each size',
      words: 'numbers of heroes; port=8400',
      run: benchOneHome,
    },
    'quest-shards': {
      measures: "each log's share of quest's economy in seven realms",
      rounds: 3,
      run: async (rounds) => (await import('./quest-shards.ts')).benchQuestShards(rounds),
    },
    seasons: {
      measures: 'the longest entries while a season ranks and pays all its players',
      words: 'the number of players, by default 100000',
      rounds: 1,
      run: async (_rounds, words) => (await import('./seasons.ts')).benchSeasons(words),
    },
    shards: { measures: 'gifts inside a shard and between two', rounds: 5, run: benchShards },
    sim: { measures: 'the speed of the simulator', rounds: 5, run: benchSim },
    simulate: { measures: "the speed of a studio's tests", rounds: 5, run: benchSimulate },
    start: {
      measures: 'the start and memory of nine nodes, and the size of their C# types',
      rounds: 5,
      words: 'counter, stock, or the folder of another checkout',
      run: benchStart,
    },
    store: { measures: 'calls of the CRDT store', rounds: 5, words: 'calls, latency, cut', run: benchStore },
    'store-return': {
      measures: 'a copy of the CRDT store that catches up',
      rounds: 100,
      unit: 'thousands of players',
      run: asNode(benchStoreReturn),
    },
    'torn-guilds': {
      measures: 'guilds after a network split',
      rounds: 60,
      unit: 'seconds',
      words: 'a number of players',
      run: benchTornGuilds,
    },
    trade: { measures: 'the stock trade, without gateways', rounds: 5, run: benchTrade },
    undo: {
      measures: 'how much of an exploit an undo takes back',
      rounds: 3,
      words: 'logs, world, or numbers of lines',
      run: benchUndo,
    },
    verify: { measures: 'the speed of checking histories', rounds: 5, run: benchVerify },
    walls: {
      measures: 'walking on a map with walls, beside the same steps on the Earth',
      rounds: 5,
      words: 'a number of players, and the seconds of a round',
      run: asNode(benchWalls),
    },
    watchers: {
      measures: 'players who watch a table, beside Colyseus',
      rounds: 5,
      words: 'servers and numbers of players, such as colyseus 1000',
      run: benchWatchers,
    },
    zones: {
      measures: "each zone's processor time while players walk in one city",
      rounds: 3,
      words: "numbers of players and zones, the seconds of a round, and the city's width in metres",
      run: asNode(benchZones),
    },
    'tile-pause': {
      measures: 'the longest strike of a boss fight while its tile moves to a zone and back',
      rounds: 5,
      run: benchTilePause,
    },
  }),
);
