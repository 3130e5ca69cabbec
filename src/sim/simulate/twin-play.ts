// Plays one seed of the twin test: players call at once and cross edges, while their goods move and servers fail.
//
// `bluemarble test --twin` runs it, and so do the commands that divide a world. One seed gives one run.
import type { Outcome } from '../../base/errors.ts';
import { Random } from '../../base/random.ts';
import { tileOwnersOf } from '../../services/topology/growth.ts';
import { shardsOf } from '../../services/topology/shards.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Deed, DrawDeed } from '../../world/test-players/deed.ts';
import type { Feature } from '../../world/core/feature.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import { TwinActions } from '../twin/twin-actions.ts';
import type { TwinDifference, TwinReport } from '../twin/twin-report.ts';
import { FIRST_ZONE_AT } from './division.ts';
import { type GameOptions, SimulatedGame } from './game.ts';
import type { Group, Region, Victim } from './places.ts';
import type { Position } from './position.ts';
import { allowsRealms } from '../../world/maps/realms-option.ts';
import { homeFault } from '../../services/topology/list-faults.ts';

const PLAYERS = 5;
/** A world with `realms: true` gets these in place of shards. */
const REALMS = ['eu', 'asia'] as const;
/** Each player has this many calls under way at once. */
const HANDS = 2;
const DEFAULT_CALLS = 300;
/** Each hand makes up to this many calls in a round. Clocks jump between the rounds, so that timers come due among calls. */
const CALLS_PER_ROUND = 5;
/** A server fails in a round between the first and the last. */
const ROUNDS_MIN = 3;
const JUMPS_MS: readonly number[] = [900, 1_500, 4_900, 29_900, 59_900];
/** Only the last round comes this late, because most of a game's rows are gone by then. */
const LAST_JUMPS_MS: readonly number[] = [59_900, 599_900, 3_599_900];
/** A change of realm ends open calls at once. A call that no log answers takes longer than this. */
const SENT_ON_MS_MAX = 3_000;
const THINK_MS_MAX = 20;
/** Letters arrive within this time, so that none looks overdue after a jump. */
const SETTLE_MS = 60;
/** Players and things stay within about 30 metres of a zone's edge. */
const NEAR_EDGE = 2_700;
/** No tile is smaller. */
const EDGE_STEP = 1_024;

export interface TwinSeed extends Pick<GameOptions, 'seed' | 'shards' | 'zones'> {
  readonly features: readonly Feature[];
  /** The world file's `nextAction`, if it has one. */
  readonly nextAction?: DrawDeed | undefined;
  /** Players make about this many calls. */
  readonly calls?: number;
  readonly accept?: readonly string[];
  /** It's called with each call of a player, as a sign that rules come to an end. */
  readonly alive?: () => void;
}

export interface Face {
  readonly session: { readonly player: number };
  readonly position: Position;
}

/** Throws if the world can't be divided like this, or breaks a guarantee. */
export async function playTwin(options: TwinSeed): Promise<TwinReport> {
  const { features, accept = [] } = options;
  const hasRealms = allowsRealms(features) && options.shards === undefined;
  // With an even seed, the world grows like a stored one, whose first realm lives in the hub.
  const isGrown = hasRealms && options.seed % 2 === 0;
  const shape = isGrown ? { shards: 1 } : hasRealms && { realms: REALMS };
  const game = new SimulatedGame(features, { ...options, ...shape, regions: false, twin: { accept }, isDrawn: true });
  // A rule that throws at any size is no difference.
  game.onUnasked = () => {};
  try {
    await game.start();
    if (isGrown) await game.addRealm(REALMS[1]);
    const unended = await new TwinPlay(game, options).play();
    const report = await game.twin();
    game.finish();
    return { ...report, difference: report.difference ?? unended ?? null };
  } finally {
    game.end();
  }
}

class TwinPlay {
  readonly #game: SimulatedGame;
  readonly #o: TwinSeed;
  readonly #random: Random;
  readonly #actions: TwinActions;
  readonly #edge: Place;
  readonly #players: Face[] = [];
  readonly #travellers = new Set<Face | undefined>();
  #isCalm = true;
  #unended: TwinDifference | undefined;

  constructor(game: SimulatedGame, options: TwinSeed) {
    this.#game = game;
    this.#o = options;
    this.#random = new Random(`twin ${options.seed}`);
    this.#edge = edgeIn(this.#topology);
    this.#actions = new TwinActions({ ...options, known: game.judged.workload.known, place: () => this.#place() });
  }

  /** Returns the first call that got no answer although all servers ran. */
  async play(): Promise<TwinDifference | undefined> {
    const [game, random] = [this.#game, this.#random];
    this.#players.push(...(await Promise.all(Array.from({ length: PLAYERS }, (_, at) => this.#enter(at)))));
    const perHand = (this.#o.calls ?? DEFAULT_CALLS) / (PLAYERS * HANDS);
    const rounds = Math.max(ROUNDS_MIN, Math.ceil(perHand / CALLS_PER_ROUND));
    const failing = random.integer(1, rounds - 2);
    for (let round = 0; round < rounds; round++) {
      const hands = this.#players.flatMap((player, at) =>
        Array.from({ length: HANDS }, (_, hand) =>
          this.#act(player, Math.round(perHand / rounds), `${round} ${at} ${hand}`),
        ),
      );
      await Promise.all([...hands, this.#move(), round === failing && this.#fail()]);
      if (round === failing) await game.heal();
      this.#isCalm = true;
      const jumpMs = random.pick(round === rounds - 2 ? LAST_JUMPS_MS : JUMPS_MS) ?? 0;
      if (round < rounds - 1) await this.#jump(jumpMs);
    }
    return this.#unended;
  }

  async #enter(place: number): Promise<Face> {
    const { workload } = this.#game.judged;
    const realm = this.#topology.realms?.[(place + 1) % REALMS.length]?.name;
    const player = (await this.#game.player(`twin-${place + 1}`, realm ?? this.#region)) as Face;
    if (workload.regions.length > 0) player.position.enter(hasMaps(this.#o.features) ? undefined : this.#place());
    workload.known.players.push(player.session.player);
    await this.#call(player, { call: 'holdings.mine', args: null });
    return player;
  }

  /** Each call has its own draws. Otherwise a change in the servers' timing would give all later calls other ones. */
  async #act(player: Face, calls: number, hand: string): Promise<void> {
    const { workload } = this.#game.judged;
    const number = player.session.player;
    for (let made = 0; made < calls; made++) {
      const random = new Random(`twin ${this.#o.seed} ${hand} ${made}`);
      await this.#game.wait(random.integer(0, THINK_MS_MAX));
      this.#o.alive?.();
      workload.lookAround(number);
      const action = this.#actions.next(random, number, () => player.position.things);
      if (action.at !== undefined) workload.goTo(number, action.at);
      else if (player.position.place !== undefined && player.position.map === undefined && random.chance(1, 4))
        player.position.moveTo(this.#place());
      await this.#call(player, action);
    }
  }

  async #call(player: Face, { call, args }: Deed): Promise<void> {
    const { queue } = this.#game.judged.cluster.world;
    const askedMs = queue.nowMs;
    // The judge compares the exceptions of rules.
    const outcome = await callDrawn(this.#game, player, { call, args }, this.#region);
    if (outcome?.kind === 'done') this.#actions.learn(player.session.player, call, outcome.value);
    if (outcome?.kind !== 'uncertain' || !this.#isCalm || this.#o.accept?.includes(call) === true) return;
    // A player's new home doesn't know the answers of their former one.
    if (this.#travellers.has(player) && queue.nowMs - askedMs < SENT_ON_MS_MAX) return;
    const where = `for player ${player.session.player}`;
    this.#unended ??= { rule: call, kind: 'answer', where, divided: 'no answer', whole: 'the rule decides' };
  }

  /** Moves a player to another shard while they call. */
  async #move(): Promise<void> {
    const homes = shardsOf(this.#topology).filter(({ name }) => homeFault(this.#topology, name) === undefined);
    const [player, shard] = [this.#random.pick(this.#players), this.#random.pick(homes)];
    await this.#game.wait(this.#random.integer(0, 2 * THINK_MS_MAX));
    if (this.#topology.realms !== undefined) this.#travellers.add(player);
    // Nobody waits for the move. A later one may replace it, or the game may end first.
    if (player !== undefined) this.#game.moveToShard(player, shard?.name as Group).catch(() => undefined);
  }

  /** Kills the leader of a shard, or the primary of the players' region or of a zone. */
  async #fail(): Promise<void> {
    const { zones } = this.#game.topology;
    const primaries = zones.length === 0 ? [] : [this.#region, ...zones].map((name) => `primary of ${name}`);
    const leader = `leader of ${this.#random.pick(shardsOf(this.#topology))?.name}`;
    const isOfShard = shardsOf(this.#topology).length > 1 && this.#random.chance(2, 3);
    const victim = isOfShard ? leader : (this.#random.pick(primaries) ?? leader);
    await this.#game.wait(this.#random.integer(0, 2 * THINK_MS_MAX));
    this.#isCalm = false;
    this.#game.kill(victim as Victim);
  }

  /** `game.pass` would finish all due work before the next call. */
  async #jump(ms: number): Promise<void> {
    const { cluster } = this.#game.judged;
    await this.#game.wait(SETTLE_MS);
    for (const node of cluster.nodes) cluster.machine(node).jumpWall(ms);
  }

  #place(): Place {
    const near = (): number => this.#random.integer(-NEAR_EDGE, NEAR_EDGE);
    return { lat: this.#edge.lat + near(), lon: this.#edge.lon + near() };
  }

  get #region(): Region {
    return (this.#game.judged.workload.mapsRegion?.name ?? 'eu') as Region;
  }

  get #topology(): Topology {
    return this.#game.judged.cluster.world.topology;
  }
}

/** Makes a player's or an operator's call. Resolves to `undefined` if it throws. */
export async function callDrawn(
  game: SimulatedGame,
  player: Face,
  { call, args }: Deed,
  region: Region,
): Promise<Outcome<unknown> | undefined> {
  const [feature = '', name = ''] = call.split('.');
  const calls = player as unknown as Record<string, Record<string, (args: unknown) => Promise<Outcome<unknown>>>>;
  const isOwn = game.judged.workload.calls.get(call)?.by === 'player';
  const asked = isOwn ? calls[feature]?.[name]?.(args) : game.call(call, args, region);
  return Promise.resolve(asked).catch(() => undefined);
}

/** Returns a place on the northern edge of the first zone. */
function edgeIn(topology: Topology): Place {
  const zone = topology.regions.find(({ zoneOf }) => zoneOf !== undefined);
  if (zone?.zoneOf === undefined) return FIRST_ZONE_AT;
  const owners = tileOwnersOf(topology, zone.zoneOf);
  const place = { ...FIRST_ZONE_AT, lat: FIRST_ZONE_AT.lat - (FIRST_ZONE_AT.lat % EDGE_STEP) };
  while (owners.logAt(place) === zone.number) place.lat += EDGE_STEP;
  return place;
}
