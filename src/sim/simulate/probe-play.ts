// Plays drawn calls in a new world, and notes all that two processes must agree on.
//
// `cli/probe-worker.ts` runs it. The same code and the same seed give the same notes.
import { crc32c } from '../../base/crc32c.ts';
import { Random } from '../../base/random.ts';
import type { DrawDeed } from '../../world/test-players/deed.ts';
import type { Feature } from '../../world/core/feature.ts';
import { GeneratedTiles } from '../../world/layers/generated-tiles.ts';
import type { PlotsFeature } from '../../world/maps/maps-change.ts';
import { hasMaps, type Plots } from '../../world/maps/plots.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import { TwinActions } from '../twin/twin-actions.ts';
import { FIRST_ZONE_AT } from './division.ts';
import { SimulatedGame } from './game.ts';
import type { Region } from './places.ts';
import { callDrawn, type Face } from './twin-play.ts';

const CALLS_PER_ROUND = 50;
/** Each round ends with one of these, so that timers come due. */
const JUMPS_MS = [5_000, 600_000, 86_400_000];
const SETTLE_MS = 1_500;
/** A layer is sampled at this many tiles of each map. */
const SAMPLES = 256;

export interface ProbeNote {
  /** Completes the sentence "Two processes disagree about …". */
  readonly subject: string;
  readonly value: string;
}

interface ProbedCode {
  readonly features: readonly Feature[];
  readonly nextAction?: DrawDeed | undefined;
}

export async function playProbe(code: ProbedCode, seed: number): Promise<readonly ProbeNote[]> {
  const notes = code.features.map(({ name, version }) => note(`the tables of ${name}`, version));
  notes.push(...landOf(code.features, new Random(`land ${seed}`)));
  const game = new SimulatedGame(code.features, { seed, regions: false, isDrawn: true });
  game.onUnasked = () => {};
  try {
    await game.start();
    for await (const each of played(game, code, new Random(`probe ${seed}`))) notes.push(each);
  } catch (cause) {
    notes.push(note('the end of the play', firstLine(cause)));
  } finally {
    game.end();
  }
  return notes;
}

function* landOf(features: readonly Feature[], random: Random): Generator<ProbeNote> {
  const plots = features.find(({ name }) => name === PLOTS) as PlotsFeature<Plots> | undefined;
  if (plots === undefined) return;
  const { layers = [] } = plots.create(new Map()).maps;
  for (const { name, edition, grid } of plots.atlas.blueprints.values()) {
    yield note(`the map ${name}`, edition);
    for (const layer of layers.filter(({ on }) => on.includes(name))) {
      const tiles = new GeneratedTiles(layer.name, layer.form, layer.generate);
      for (let count = 0; count < SAMPLES; count++) {
        const [x, y] = [random.integer(0, grid.width - 1), random.integer(0, grid.height - 1)];
        const code = orFailure(() => tiles.codeAt({ map: { id: 1, name }, serial: 1 }, x, y));
        yield note(`tile ${x}, ${y} of the layer ${layer.name}`, code);
      }
    }
  }
}

async function* played(game: SimulatedGame, code: ProbedCode, random: Random): AsyncGenerator<ProbeNote> {
  const { workload, cluster } = game.judged;
  const region = (workload.mapsRegion?.name ?? 'eu') as Region;
  const actions = new TwinActions({ ...code, known: workload.known, place: () => FIRST_ZONE_AT });
  const players = [await game.player('probe-1', region), await game.player('probe-2', region)] as Face[];
  for (const { position, session } of players) {
    if (workload.regions.length > 0) position.enter(hasMaps(code.features) ? undefined : FIRST_ZONE_AT);
    workload.known.players.push(session.player);
  }
  for (const jumpMs of JUMPS_MS) {
    for (let count = 0; count < CALLS_PER_ROUND; count++) {
      const player = random.pick(players) as Face;
      const number = player.session.player;
      workload.lookAround(number);
      const action = actions.next(random, number, () => player.position.things);
      if (action.at !== undefined) workload.goTo(number, action.at);
      const outcome = await callDrawn(game, player, action, region);
      if (outcome?.kind === 'done') actions.learn(number, action.call, outcome.value);
      yield note(`the answer of ${action.call}`, outcome?.kind === 'done' ? outcome.value : outcome);
    }
    for (const node of cluster.nodes) cluster.machine(node).jumpWall(jumpMs);
    await game.wait(SETTLE_MS);
    yield* statesOf(game);
  }
}

function* statesOf({ judged: { cluster } }: SimulatedGame): Generator<ProbeNote> {
  const { groups, regions } = cluster.world.topology;
  const hosts = [...cluster.globals.values(), ...cluster.regions.values()];
  for (const { name, number } of [...groups, ...regions]) {
    const state = hosts
      .find(({ machines }) => machines.has(number))
      ?.machines.get(number)
      ?.snapshot();
    yield note(`the checksum of the rows in ${name}`, state && crc32c(state));
  }
}

function note(subject: string, value: unknown): ProbeNote {
  return { subject, value: JSON.stringify(value ?? null) };
}

function orFailure(work: () => unknown): unknown {
  try {
    return work();
  } catch (cause) {
    return firstLine(cause);
  }
}

function firstLine(cause: unknown): string {
  return String(cause).split('\n', 1).join();
}
