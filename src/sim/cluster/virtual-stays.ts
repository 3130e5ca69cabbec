// Keeps the players of a simulated world with maps where the log has them, as a real primary does.
//
// `virtual-space.ts` has one. A player follows each `move`, and the primary saves each place that a test chooses.
import type { PlayerId } from '../../base/id.ts';
import { GROUND } from '../../base/tile-grid.ts';
import { mapsRegionOf } from '../../services/topology/maps-region.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { serviceCommand } from '../../wire/calls/command.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import { PLOTS, saveStays, type Stay, type Terrain } from '../../world/maps/terrain.ts';
import type { Cluster } from './cluster.ts';

const SAVE = { name: `${PLOTS}.save`, shape: saveStays };

export class VirtualStays {
  readonly #cluster: Cluster;
  readonly #entered = new Set<PlayerId>();
  /** Each player's stay, with the place that the test has chosen since the last `move`. */
  readonly #stays = new Map<PlayerId, Stay>();
  #terrain: Terrain | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  get hasMaps(): boolean {
    return hasMaps(this.#cluster.world.features);
  }

  /** While the region has no primary, it's that of the last one. */
  get terrain(): Terrain | undefined {
    this.#terrain = this.#primary?.spaceRules.get(this.#region)?.terrain ?? this.#terrain;
    return this.#terrain;
  }

  get players(): ReadonlySet<PlayerId> {
    return this.#entered;
  }

  enter(player: PlayerId): void {
    this.#entered.add(player);
  }

  leave(player: PlayerId): void {
    this.#entered.delete(player);
  }

  /** Returns `undefined` for a player who isn't in the world. */
  of(player: PlayerId): Stay | undefined {
    const logged = this.#entered.has(player) ? this.terrain?.stayOf(player) : undefined;
    const chosen = this.#stays.get(player);
    if (logged === undefined || chosen?.moves !== logged.moves || chosen.map.id !== logged.map.id) return logged;
    const { tiles } = logged.map;
    return tiles.grid.tiles[tiles.tileAt(chosen.place)] === GROUND ? { ...logged, place: chosen.place } : logged;
  }

  /** `stay` is the player's current one, and the place must be ground of its map. */
  walk(player: PlayerId, stay: Stay, { lat, lon }: Place): void {
    this.#stays.set(player, { ...stay, place: { lat, lon } });
    const command = serviceCommand(SAVE, [{ player, moves: stay.moves, lat, lon }]);
    const primary = this.#primary;
    primary?.life?.take('order', () => primary.sets.get(this.#region)?.propose(command, () => {}));
  }

  get #region(): number {
    return mapsRegionOf(this.#cluster.world)?.number ?? 0;
  }

  get #primary(): ReturnType<Cluster['regions']['get']> {
    return this.#cluster.regions.get(this.#cluster.primaryOf(this.#region) ?? 0);
  }
}
