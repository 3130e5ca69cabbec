// A change of rules, played through in a copy of a real world: players call while it takes effect, and servers fail.
//
// `dev/rehearsal.ts` calls it for `bluemarble publish`, once without the change and once with it: what fails in both is not the
// change's fault. One seed and one copy give one run.
import { LAT_MAX } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { Random } from '../../base/random.ts';
import { CallError } from '../../client/call-error.ts';
import type { Pending } from '../../client/world-calls.ts';
import { learn } from '../../presets/stock-deeds.ts';
import { namedRegions, zonesOf } from '../../services/topology/growth.ts';
import type { LogFeatures, RegionPlan, Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeInside, tracksPlayers } from '../../world/test-players/standing-players.ts';
import { type DrawDeed, type Known, noGoodsKnown } from '../../world/test-players/deed.ts';
import type { Feature } from '../../world/core/feature.ts';
import { within } from '../../world/space/region-map.ts';
import { type CopiedWorld, SimulatedGame } from './game.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import type { Region, Victim } from './places.ts';
import type { Position } from './position.ts';
import { PausedCallError } from './watched-rules.ts';

/** The first players of the world: the copy has what they own. */
const PLAYERS = 4;
/** While faults last. An election takes some of them. */
const CALLS = 160;
const CALLS_AFTER = 40;
/** Why a call is refused that players made by the one file, and a gateway read by the other. */
const OF_OTHER_FILE: ReadonlySet<string> = new Set(['unknown-call', 'bad-arguments']);

/** A studio's features, and what players do with them. */
export interface PlayedCode {
  readonly features: readonly Feature[];
  readonly digest: string;
  readonly drawDeed: DrawDeed;
  /** What each log has by it, where that is something else than in the copy. */
  readonly logs?: LogFeatures;
}

export interface Rehearsal {
  readonly seed: number;
  readonly copy: CopiedWorld;
  readonly before: PlayedCode;
  /** Absent: nothing changes. */
  readonly after?: PlayedCode | undefined;
  /** Of the logs that change: one of them dies. */
  readonly victims: readonly Victim[];
  /** Called with each call of a player: a sign that rules come to an end. */
  alive(): void;
}

export interface Rehearsed {
  /** How many calls the world decided. */
  readonly decided: number;
  /** How many calls the world decided, or failed on. It's 0 if the world never started. */
  readonly tried: number;
  /** What went wrong, by a name that is the same in another run, with its place, the seed and what happened before. */
  readonly faults: ReadonlyMap<string, Error>;
}

export async function rehearse(rehearsal: Rehearsal): Promise<Rehearsed> {
  const { copy, seed, before } = rehearsal;
  // A copied log may hold events that are on their way to regions.
  const game = new SimulatedGame(before.features, { seed, regions: true, copy });
  const run = new Run(rehearsal, game);
  // The run goes on after a timer's error. Otherwise an old fault would hide a new one.
  const failedRules = new Set<string>();
  game.onUnasked = ({ at, cause }) => {
    // Later errors of a rule may quote other rows in each run, and would then look new.
    if (!failedRules.has(at)) run.failed('the world', cause);
    failedRules.add(at);
  };
  try {
    await game.start();
    await run.play();
    game.finish();
  } catch (cause) {
    run.failed('the world', cause);
  } finally {
    game.end();
  }
  return run;
}

interface Step {
  readonly atCall: number;
  /** False where it can't be done yet. */
  act(): boolean;
}

class Run implements Rehearsed {
  decided = 0;
  #failedCalls = 0;
  readonly faults = new Map<string, Error>();
  readonly #o: Rehearsal;
  readonly #game: SimulatedGame;
  readonly #random: Random;
  readonly #known: Known = { players: [], items: new Map(), offers: [], jobs: new Map(), goods: noGoodsKnown() };
  #drawDeed: DrawDeed;
  #calls = 0;
  #steps: readonly Step[] = [];
  #change: Promise<unknown> = Promise.resolve();
  #stage: 'before' | 'changing' | 'after' = 'before';

  constructor(rehearsal: Rehearsal, game: SimulatedGame) {
    this.#o = rehearsal;
    this.#game = game;
    this.#random = new Random(`rehearsal ${rehearsal.seed}`);
    this.#drawDeed = rehearsal.before.drawDeed;
  }

  get tried(): number {
    return this.decided + this.#failedCalls;
  }

  async play(): Promise<void> {
    const { copy, before, after = before } = this.#o;
    const regions = playedRegions(copy.topology).map(({ name }) => name as Region);
    const players: object[] = [];
    const isOnMaps = hasMaps(before.features);
    for (const [index, { region, inZone }] of startsIn(copy.topology).entries()) {
      const player = await this.#game.player(`rehearsing-${index + 1}`, region.name as Region);
      if (inZone !== undefined || tracksPlayers([...before.features, ...after.features]))
        (player as { readonly position: Position }).position.enter(
          isOnMaps ? undefined : (inZone ?? placeInside(region)),
        );
      players.push(player);
    }
    this.#known.players.push(...players.map(numberOf));
    this.#steps = this.#drawSteps(regions);
    await this.#callUntil(CALLS, players);
    await this.#change;
    await this.#game.heal();
    await this.#callUntil(CALLS + CALLS_AFTER, players, CALLS_AFTER / PLAYERS);
    this.#game.check();
  }

  failed(at: string, cause: unknown): void {
    const error = this.#game.explain(cause instanceof Error ? cause : new Error(String(cause)));
    const name = `${at}: ${faultName(error.message)}`;
    if (!this.faults.has(name)) this.faults.set(name, error);
  }

  /** Somebody who leads dies shortly before the change, in its middle, or soon after; a region is cut off at any time. */
  #drawSteps(regions: readonly Region[]): readonly Step[] {
    const random = this.#random.split('faults');
    const change = random.integer(CALLS / 4, CALLS / 2);
    const [victim, region] = [random.pick(this.#o.victims), random.pick(regions)];
    // Without two of its three copies no region can change its rules.
    const cutOff = victim?.startsWith('primary') === true ? undefined : region;
    const steps: readonly Step[] = [
      { atCall: change, act: () => this.#publish() },
      {
        atCall: change + random.integer(-8, 8),
        act: () => victim === undefined || this.#strikes(() => this.#game.kill(victim)),
      },
      {
        atCall: random.integer(1, CALLS / 2),
        act: () => cutOff === undefined || this.#strikes(() => this.#game.cut(cutOff)),
      },
    ];
    return steps.toSorted((a, b) => a.atCall - b.atCall);
  }

  #strikes(fault: () => void): boolean {
    try {
      fault();
      return true;
    } catch (cause) {
      // Nobody leads at this moment.
      if (cause instanceof InvalidInputError) return false;
      throw cause;
    }
  }

  #publish(): boolean {
    const { after } = this.#o;
    if (after === undefined) return true;
    this.#drawDeed = after.drawDeed;
    this.#stage = 'changing';
    this.#change = this.#game.become(after.features, after.digest, after.logs).then(
      () => (this.#stage = 'after'),
      (cause: unknown) => this.failed('the change', cause),
    );
    return true;
  }

  /** Each player makes at least `eachMin` calls. Otherwise the others could make all while one waits for a zone. */
  async #callUntil(calls: number, players: readonly object[], eachMin: number = 0): Promise<void> {
    const play = async (player: object, random: Random): Promise<void> => {
      for (let made = 0; this.#calls < calls || made < eachMin; made++) {
        this.#calls += 1;
        this.#o.alive();
        this.#steps = this.#steps.filter(({ atCall, act }) => atCall > this.#calls || !act());
        await this.#call(player, random);
      }
    };
    await Promise.all(
      players.map((player, place) => play(player, this.#random.split(`player ${place} until ${calls}`))),
    );
  }

  async #call(player: object, random: Random): Promise<void> {
    const { call, args } = this.#drawDeed(random, numberOf(player), this.#known);
    const [feature = '', name = ''] = call.split('.');
    const stage = this.#stage;
    const calls = player as Readonly<
      Record<string, Readonly<Record<string, (args: unknown) => Pending<unknown, string>>>>
    >;
    try {
      const outcome = await calls[feature]?.[name]?.(args);
      if (outcome?.kind === 'done' || outcome?.kind === 'rejected') this.decided += 1;
      // A studio's call can have the name of a stock call, and return something else.
      if (outcome?.kind === 'done' && !this.#isOwn(feature))
        learn(this.#known, { player: numberOf(player) }, call, outcome.value);
    } catch (cause) {
      // What it threw before is a fault already.
      if (cause instanceof PausedCallError) return;
      const isOfBoth = stage === this.#stage && stage !== 'changing';
      if (!isOfBoth && cause instanceof CallError && OF_OTHER_FILE.has(cause.reason)) return;
      this.#failedCalls += 1;
      this.failed(call, cause);
    }
  }

  #isOwn(feature: string): boolean {
    const { before, after = before } = this.#o;
    return [...before.features, ...after.features].some(({ name }) => name === feature);
  }
}

/** Leaves out numbers and a row's key, even a shortened one. Each run may meet the same fault at another row. */
export function faultName(message: string): string {
  // The last advice after an overrun depends on the budget of that run.
  const [first = ''] = message.split(/\n|(?<=overruns lower the limit)/, 1);
  return first.replaceAll(/\d+|(?<= row )"(?:[^"\\]|\\.)*(?:"|\.{3})/g, '#');
}

/** One player stands in each of the first zones. The others are spread over the regions. */
function startsIn(topology: Topology): readonly { readonly region: RegionPlan; readonly inZone?: Place }[] {
  const { tiles = [], moves = [] } = topology;
  const regions = playedRegions(topology);
  const inZones = regions.flatMap((region) =>
    zonesOf(topology, region.number).flatMap(({ number }) => {
      const own = [...tiles.filter(({ log }) => log === number), ...moves.filter(({ to }) => to === number)];
      const middles = own.map(({ shift, x, y }) => ({ lat: (y + 0.5) * 2 ** shift, lon: (x + 0.5) * 2 ** shift }));
      const inZone = middles.find(({ lat, lon }) => within(region, lon) && Math.abs(lat) <= LAT_MAX);
      return inZone === undefined ? [] : [{ region, inZone }];
    }),
  );
  const spread = Array.from({ length: PLAYERS }, (_, index) => regions[index % regions.length] ?? []).flat();
  return [...spread.map((region) => ({ region })), ...inZones.slice(0, PLAYERS)];
}

/** Nobody plays in a realm that isn't open. A realm goes by its own name, which a region of the Earth may have too. */
function playedRegions(topology: Topology): readonly RegionPlan[] {
  const open = topology.realms?.filter(({ state }) => state === 'open');
  return namedRegions(topology).flatMap((plan) => {
    const name = open === undefined ? plan.name : open.find(({ region }) => region === plan.number)?.name;
    return name === undefined ? [] : { ...plan, name };
  });
}

function numberOf(player: object): number {
  return (player as { readonly session: { readonly player: number } }).session.player;
}
