// Moves tiles between the logs of a region until they are where the topology wants them.
//
// The reconciler runs it. Only a primary acts, and it keeps nothing: a new primary reads its log and the topology, and goes on.
// 1. A log seals a tile only after the topology has published its previous move. So one tile pauses at a time.
// 2. A log seals only for a target that has just committed an entry, because a move never turns back.
// 3. The topology hears of a tile only after a majority of the target's copies has opened it.
import { firstWithin } from '../../base/reached-limits.ts';
import type { LatLon } from '../../base/earth.ts';
import type { Outcome } from '../../base/errors.ts';
import {
  isInside,
  quartersOf,
  TILE_SHIFT_MIN,
  tileAt,
  tileName,
  type TileOwner,
  TileOwners,
  type ZoneTile,
} from '../../base/zone-tiles.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { type ServiceCall, serviceCommand, serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import {
  emptyZone,
  learnOwners,
  PLAYERS_PER_CALL_MAX,
  sealTile,
  SENDS_PORTIONS,
  ZONES,
  zoneStanding,
} from '../../wire/zones/zones.ts';
import { joinRules, RULES_JOIN } from '../../world/core/feature-versions.ts';
import { PLOT_SHIFT, plotShiftAt } from '../../world/terrain/plot-grid.ts';
import type { Terrain } from '../../world/terrain/terrain.ts';
import { DEFAULT_SIGHT_METRES } from '../../world/space/region.ts';
import { traitsOf } from '../../world/core/stock-mark.ts';
import { askService } from '../calls/ask-service.ts';
import { type AskingRoute, outcomeOf } from '../calls/group-calls.ts';
import type { TopologyEdit } from '../core/topology-edits.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import { completeSanctions } from '../groups/shard-sanctions.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { tileOwnersOf, zonesOf } from '../topology/growth.ts';
import { featuresNow } from '../topology/log-rules.ts';
import type { RegionPlan } from '../topology/topology.ts';
import { choosePlots, nextToMerge, strayPlot } from './plot-choice.ts';
import { ReturningPlayers } from './returning-players.ts';
import { allTiles, type Ground, halfOfPlayers, shareOf, tileOfCrowd, tilesAround } from '../changes/tile-choice.ts';
import {
  movingZones,
  withChosenTiles,
  withMergeStopped,
  withMoveDivided,
  withOwners,
  withSplitUndone,
  withZoneEmptied,
} from '../changes/zone-edits.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';

/** A refused seal has read all rows of its tile on every copy, so the log rests before it tries again. */
const REFUSED_REST_MS = 5_000;
const OWNERS_PER_COMMAND = 256;
const MOVES_PER_SPLIT_MAX = 256;

const JOIN = { name: RULES_JOIN, shape: joinRules };
const STANDING = { name: `${ZONES}.standing`, shape: zoneStanding };
const SEAL = { name: `${ZONES}.seal`, shape: sealTile };
const LEARN = { name: `${ZONES}.learn`, shape: learnOwners };
const EMPTY = { name: `${ZONES}.empty`, shape: emptyZone };

type MovingLog = Pick<ReplicaSet, 'standing' | 'read' | 'propose'>;

export interface TileMoverOptions {
  readonly route: AskingRoute;
  readonly sets: ReadonlyMap<number, MovingLog>;
  /** Returns the players who stand in a log's tiles, or `undefined` while they still come back after a failover. */
  playersIn(log: number): readonly { readonly player: number; readonly place: LatLon }[] | undefined;
  /** Returns the maps and instances, or `undefined` while the log has none to show. */
  mapsOf(log: number): Pick<Terrain, 'all' | 'joinedPlots'> | undefined;
}

/** One log at one look. */
interface Turn {
  readonly plan: RegionPlan;
  readonly region: number;
  readonly set: MovingLog;
  readonly owners: TileOwners;
  readonly isEmpty: boolean;
}

/** A step returns a sentence if it waits for something that an operator may have to fix. */
type Waiting = string | undefined;

export class TileMover implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #o: TileMoverOptions;
  /** The result of each log's latest step. */
  readonly #waiting = new Map<number, Waiting>();
  readonly #restsUntilMs = new Map<number, number>();
  readonly #returning = new ReturningPlayers();

  constructor(setting: NodeSetting, options: TileMoverOptions) {
    this.#setting = setting;
    this.#o = options;
  }

  /** Each log of a region with zones has a task, because only the log knows whether tiles have arrived. */
  tasks(): readonly Task[] {
    const { topology } = this.#setting;
    for (const log of this.#waiting.keys()) if (!this.#leads(log)) this.#waiting.delete(log);
    return topology.regions.flatMap((plan) => {
      const { number, name, zoneOf: region = number } = plan;
      if (!this.#o.sets.has(number) || zonesOf(topology, region).length === 0) return [];
      const [isPrimary, waiting] = [this.#leads(number), this.#waiting.get(number)];
      if (!isPrimary) this.#reportKept(plan, undefined);
      return {
        about: `tiles of log ${number}`,
        step: isPrimary ? () => this.#run(plan) : undefined,
        waiting: waiting && `${name}: ${waiting}`,
        isIdle: movingZones(topology, region).length === 0,
      };
    });
  }

  #leads(log: number): boolean {
    return isServingPrimary(this.#o.sets.get(log));
  }

  async #run(plan: RegionPlan): Promise<void> {
    if (this.#setting.ports.clock.monotonicMs() < (this.#restsUntilMs.get(plan.number) ?? 0)) return;
    this.#waiting.set(plan.number, await this.#step(plan));
  }

  async #step(plan: RegionPlan): Promise<Waiting> {
    const set = this.#o.sets.get(plan.number);
    if (set === undefined) return undefined;
    const region = plan.zoneOf ?? plan.number;
    const standing = serviceValue(STANDING, set.read(serviceQuery(STANDING, null)));
    if (standing === undefined) return this.#join(plan, set);
    const turn = { plan, region, set, owners: new TileOwners(region, standing.owners), isEmpty: standing.isEmpty };
    const [kept] = standing.kept;
    this.#reportKept(plan, kept);
    const published = tileOwnersOf(this.#setting.topology, region);
    const unpublished = newIn(turn.owners, published);
    const opened = unpublished.filter(({ log }) => log === plan.number);
    if (opened.length > 0) return this.#publish(turn, opened);
    const news = newIn(published, turn.owners).filter(({ log }) => log !== plan.number);
    if (news.length > 0) return void (await propose(set, LEARN, news.slice(0, OWNERS_PER_COMMAND)));
    const [sealed] = unpublished;
    if (sealed !== undefined) return this.#underWay(sealed, standing.left);
    return plan.isMerging === true || plan.isSpare === true ? this.#giveBack(turn) : this.#giveAway(turn);
  }

  async #join({ name }: RegionPlan, set: MovingLog): Promise<Waiting> {
    const outcome = await propose(set, JOIN, ZONES);
    if (outcome.kind !== 'rejected') return undefined;
    return `${name} can't have zones: ${outcome.detail}. Publish code without that, or stop with \`bluemarble region zone merge\``;
  }

  async #publish({ set, region }: Turn, opened: readonly TileOwner[]): Promise<Waiting> {
    // A primary reads entries that it may still lose. This command commits only after all of them.
    if ((await propose(set, LEARN, [])).kind !== 'done') return undefined;
    return this.#change((now) => withOwners(now, region, opened.slice(0, OWNERS_PER_COMMAND)));
  }

  async #giveAway(turn: Turn): Promise<Waiting> {
    const { topology } = this.#setting;
    const { plan, region, owners } = turn;
    const taker = zonesOf(topology, region).find(({ takes }) => takes?.from === plan.number);
    if (taker !== undefined) return this.#choose(turn, taker);
    const moves = (topology.moves ?? []).filter((move) => move.region === region && move.to !== plan.number);
    const move = moves.find((each) => shareOf(each, { owners, log: plan.number }) !== 'none');
    if (move === undefined) return this.#rejoin(turn);
    const { shift, x, y } = move;
    // News of maps passes through the region's own log, and a plot must not overtake it.
    const to = plan.number !== region && atlasOf(featuresNow(this.#setting)) !== undefined ? region : move.to;
    const isWhole = shareOf(move, { owners, log: plan.number }) === 'all';
    const waiting = isWhole ? await this.#seal(turn, { shift, x, y }, to) : TOO_LARGE;
    if (waiting !== TOO_LARGE) return waiting;
    if (this.#canDivide(move)) return this.#change((now) => withMoveDivided(now, move, quartersOf(move)));
    return this.#change((now) => withSplitUndone(now, move));
  }

  /** Brings joined maps together. It waits for the end of a split or merge. */
  async #rejoin(turn: Turn): Promise<Waiting> {
    const { plan, region, owners } = turn;
    if (movingZones(this.#setting.topology, region).length > 0) return undefined;
    const stray = strayPlot({ log: plan.number, owners }, this.#joinedIn(plan));
    if (stray === undefined) return undefined;
    const waiting = await this.#seal(turn, stray.tile, stray.to);
    return waiting === TOO_LARGE ? tooManyRows(stray.tile) : waiting;
  }

  #joinedIn({ number }: RegionPlan): readonly (readonly number[])[] {
    return this.#o.mapsOf(number)?.joinedPlots?.() ?? [];
  }

  async #choose(turn: Turn, { number, nonce, takes }: RegionPlan): Promise<Waiting> {
    const ground = this.#groundOf(turn);
    const tiles = ground && this.#tilesFor(ground, takes);
    const isNamed = (takes?.around ?? takes?.map ?? null) !== null;
    const look = { zone: number, nonce, players: ground?.places.length, hasTiles: (tiles?.length ?? 0) > 0 };
    const isFinal = isNamed || this.#returning.areBack(look, this.#setting.ports.clock.monotonicMs());
    if (tiles === undefined || !isFinal) return undefined;
    const chosen = firstWithin(
      tiles.length > 0 || isNamed ? tiles : this.#wholeCrowd(turn),
      MOVES_PER_SPLIT_MAX,
      'split-cells',
    );
    return this.#change((now) => withChosenTiles(now, number, chosen));
  }

  /** A crowd that can't be divided still gains a core of its own. In a zone, it has one already. */
  #wholeCrowd(turn: Turn): readonly ZoneTile[] {
    const ground = this.#groundOf(turn);
    const isOnEarth = atlasOf(featuresNow(this.#setting)) === undefined;
    return ground !== undefined && isOnEarth && turn.plan.zoneOf === undefined
      ? tileOfCrowd(this.#movable(ground))
      : [];
  }

  #tilesFor(ground: Ground, takes: RegionPlan['takes']): readonly ZoneTile[] | undefined {
    const atlas = atlasOf(featuresNow(this.#setting));
    if (atlas !== undefined) {
      const open = this.#o.mapsOf(ground.log)?.all();
      return open && choosePlots(ground, { atlas, open }, takes?.map ?? null);
    }
    const around = takes?.around ?? null;
    return around === null ? halfOfPlayers(this.#movable(ground)) : tilesAround(ground, around, around.metres);
  }

  /** Leaves out the players in places that a feature needs in the region's own log. */
  #movable(ground: Ground): Ground {
    const traits = featuresNow(this.#setting).map((feature) => traitsOf(feature));
    const places = ground.places.filter((place) => !traits.some(({ isSetAside }) => isSetAside?.(place) === true));
    return { ...ground, places };
  }

  async #giveBack(turn: Turn): Promise<Waiting> {
    const { plan, region, set, isEmpty } = turn;
    const ground = this.#groundOf(turn);
    if (ground === undefined) return undefined;
    let tile = nextToMerge(allTiles(ground), this.#joinedIn(plan));
    if (tile === undefined && isEmpty)
      return plan.isSpare === true ? undefined : this.#change((now) => withZoneEmptied(now, plan.number));
    // A later split may have filled this zone again, and this node may not have heard of it yet.
    await this.#change((now) => now);
    const latest = this.#setting.topology.regions.find(({ number }) => number === plan.number);
    if (latest?.isMerging !== true && latest?.isSpare !== true) return undefined;
    if (tile === undefined) return void (await propose(set, EMPTY, null));
    for (;;) {
      const waiting = await this.#seal(turn, tile, region);
      if (waiting !== TOO_LARGE) return waiting;
      const quarter: ZoneTile | undefined = this.#canDivide(tile) ? quartersOf(tile)[0] : undefined;
      if (quarter === undefined)
        return plan.isSpare === true ? tooManyRows(tile) : this.#change((now) => withMergeStopped(now, plan.number));
      tile = quarter;
    }
  }

  async #seal({ plan, region, owners, set }: Turn, tile: ZoneTile, to: number): Promise<Waiting> {
    if (!(await this.#commits(to))) return `tile ${tileName(tile)} stays here for now, and ${this.#startSentence(to)}`;
    const isFirstTile = to !== region && owners.all.every(({ log }) => log !== to);
    if (isFirstTile && !(await completeSanctions(this.#o.route, this.#setting.topology, to)))
      return `tile ${tileName(tile)} stays here until its new zone has copied all bans`;
    const standing = (this.#o.playersIn(plan.number) ?? []).filter(({ place }) =>
      isInside(tileAt(place, tile.shift), tile),
    );
    const players = standing.slice(0, PLAYERS_PER_CALL_MAX).map(({ player }) => player);
    const outcome = await propose(set, SEAL, { ...tile, to, players });
    if (outcome.kind !== 'rejected') return undefined;
    const isTooLarge = outcome.reason === TOO_LARGE;
    if (isTooLarge ? !this.#canDivide(tile) : outcome.reason === 'outbox-full')
      this.#restsUntilMs.set(plan.number, this.#setting.ports.clock.monotonicMs() + REFUSED_REST_MS);
    return isTooLarge ? TOO_LARGE : `tile ${tileName(tile)} can't leave yet (${outcome.reason})`;
  }

  /** Returns whether a majority of the log's copies stores an empty command. */
  async #commits(log: number): Promise<boolean> {
    return (await askService(this.#o.route, { group: log, mode: 'command' }, LEARN, [])).kind === 'done';
  }

  #groundOf({ plan, owners }: Turn): Ground | undefined {
    const places = this.#o.playersIn(plan.number)?.map(({ place }) => place);
    const sightMetres = plan.sightMetres ?? DEFAULT_SIGHT_METRES;
    return places && { log: plan.number, owners, sightMetres, shiftMin: this.#shiftMin, places };
  }

  #canDivide({ shift, x, y }: ZoneTile): boolean {
    const min = this.#shiftMin;
    return shift > (min === PLOT_SHIFT ? plotShiftAt({ lat: y * 2 ** shift, lon: x * 2 ** shift }) : min);
  }

  get #shiftMin(): number {
    return atlasOf(featuresNow(this.#setting)) === undefined ? TILE_SHIFT_MIN : PLOT_SHIFT;
  }

  async #change(edit: TopologyEdit): Promise<Waiting> {
    const result = await this.#setting.topologyLog.change(edit);
    if (result.kind === 'refused') return result.sentence;
    return result.kind === 'done'
      ? undefined
      : 'the group world has no leader, so the next cell waits. See `bluemarble status`';
  }

  /** A large map takes its time, also while its target is well. */
  async #underWay(sealed: TileOwner, left: readonly string[]): Promise<string> {
    const isFlowing = left.includes(SENDS_PORTIONS) && (await this.#commits(sealed.log));
    const why = isFlowing ? 'its rows move in portions' : this.#startSentence(sealed.log);
    return `tile ${tileName(sealed)} is under way, and ${why}`;
  }

  #startSentence(log: number): string {
    const name = this.#setting.topology.regions.find(({ number }) => number === log)?.name ?? `log ${log}`;
    return `${name} hasn't answered. Start its nodes with \`bluemarble node restart\``;
  }

  #reportKept({ number, name }: RegionPlan, why: string | undefined): void {
    const about = `rows of log ${number}`;
    if (why === undefined) return this.#setting.troubles.end(about);
    const text = `${name} keeps rows from another log aside, and tries them again`;
    this.#setting.troubles.report(about, `${text}: ${why}`, text);
  }
}

export function isServingPrimary(set: MovingLog | undefined): boolean {
  const standing = set?.standing;
  return standing?.role === 'primary' && standing.isServing;
}

const TOO_LARGE = 'too-many-rows';

function tooManyRows(tile: ZoneTile): string {
  return `tile ${tileName(tile)} has more rows than one move can carry. Remove some, or stop with \`bluemarble region zone merge\``;
}

/** Returns the news in `owners` that `known` lacks. */
function newIn(owners: TileOwners, known: TileOwners): readonly TileOwner[] {
  return owners.all
    .filter((owner) => owner.generation > (known.newestAround(owner)?.generation ?? 0))
    .map(({ shift, x, y, log, generation }) => ({ shift, x, y, log, generation }));
}

function propose<Args, Value>(set: MovingLog, call: ServiceCall<Args, Value>, args: Args): Promise<Outcome<Value>> {
  return new Promise((resolve) => {
    set.propose(serviceCommand(call, args), (answer) =>
      resolve(answer.kind === 'moved' ? { kind: 'uncertain' } : outcomeOf(answer, call.shape.value)),
    );
  });
}
