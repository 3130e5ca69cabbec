// Two players take portals and enter instances, while the primary saves where they have walked.
//
// The primary may die at any step, and every message may be lost, late or repeated. After each answer, and in the end,
// each player must have one stay, where their last confirmed `move` put them. No plot may be in sight of another.
import { feature, t, table } from '../../../src/authoring/index.ts';
import { tilemaps } from '../../../src/authoring/maps/tilemaps.ts';
import { world } from '../../../src/authoring/world.ts';
import { distanceMm } from '../../../src/base/earth.ts';
import { serviceCommand } from '../../../src/wire/calls/command.ts';
import { MAP_METRES_MAX, MAPS_SIGHT_METRES_MAX } from '../../../src/world/terrain/plot-grid.ts';
import type { Plots } from '../../../src/world/maps/plots.ts';
import { PLOTS, saveStays } from '../../../src/world/terrain/terrain.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { commandsOf, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const HERE = { number: 101, name: 'region', otherRegions: [], homeOf: () => undefined };
const SAVE = { name: `${PLOTS}.save`, shape: saveStays };
/** Before each call, the player walks to this tile, where no move ends. */
const WALKED = { x: 3.5, y: 0.5 };

/** `map` is where the call leaves its player, at the spawn point. */
const CALLS = [
  { player: 1, call: 'recall', map: 'town' },
  { player: 1, call: 'descend', map: 'vault' },
  { player: 2, call: 'descend', map: 'vault' },
  { player: 1, call: 'recall', map: 'town' },
] as const;

const grid = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ town: grid, vault: grid }, { start: 'town', instanced: ['vault'] });
const field = feature('regional', { maps, chests: table({ id: t.int.key, place: t.place }) })
  .opened(({ chests }, map) => void chests.insert({ id: map.id, place: map.spawn }))
  .commands({
    recall: (call) => call.move(call.player, call.maps.get('town').spawn),
    descend(call) {
      const run = call.maps.open('vault');
      if (run !== undefined) call.move(call.player, run.spawn);
    },
  });
const features = world({ field }).filter(({ promise }) => promise === 'regional');
const commandOf = commandsOf(features);

export const stayScenario: Scenario = {
  name: 'players who take portals and enter instances',
  invariant: 'STAY',
  parties: [HERE.name],
  shipped: [],
  play: (faults) => new Portals(faults).play(),
};

class Portals {
  readonly #harness: Harness;
  readonly #group: SteppedGroup;
  #answered = 0;
  #firstWrong: string | undefined;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#group.changeCode());
    this.#group = new SteppedGroup(this.#harness, { here: HERE, features });
    this.#harness.join('players', (life) => this.#next(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#answered === CALLS.length,
      state: () => `${this.#answered} calls are answered`,
      wrong: () => this.#firstWrong ?? this.#wrongStay(1) ?? this.#wrongStay(2) ?? this.#plotsInSight(),
    });
  }

  get #plots(): Plots {
    return this.#group.parts.find((part) => part.feature.name === PLOTS)?.state as Plots;
  }

  /** The saved place races with the call, and may arrive long after it. */
  #next(life: VirtualProcess): void {
    const next = CALLS[this.#answered];
    if (next === undefined) return;
    const { player, call } = next;
    const { map, moves } = this.#plots.stayOf(player);
    this.#group.ask(life, serviceCommand(SAVE, [{ player, moves, ...map.tiles.placeOf(WALKED) }]), () => {});
    this.#group.askUntil(life, commandOf(player, this.#answered + 1, `field.${call}`, null), () => {
      this.#answered += 1;
      this.#firstWrong ??= this.#wrongStay(player);
      this.#next(life);
      return true;
    });
  }

  #wrongStay(player: number): string | undefined {
    const plots = this.#plots;
    const wanted = CALLS.slice(0, this.#answered).findLast((each) => each.player === player)?.map;
    const { map, place } = plots.stayOf(player);
    const { x } = map.tiles.pointOf(place);
    const instances = plots.all().filter(({ id }) => plots.stays.playersIn(id).includes(player));
    if (instances.length !== (wanted === 'vault' ? 1 : 0))
      return `player ${player} was moved to the ${wanted}, and is in ${instances.length} instances`;
    return map.name === wanted && x === 0.5
      ? undefined
      : `player ${player} was moved to the spawn point of the ${wanted}, and stays at x ${x} in the ${map.name}`;
  }

  #plotsInSight(): string | undefined {
    const all = this.#plots.all();
    const apartMm = (MAP_METRES_MAX + 5 * MAPS_SIGHT_METRES_MAX) * 1_000;
    if (all.length !== 3) return `${all.length} maps are open, instead of the town and two instances`;
    const near = all.find((one) => all.some((other) => one !== other && distanceMm(one.spawn, other.spawn) < apartMm));
    return near && `players on a large map could see another plot from plot ${near.plot}`;
  }
}
