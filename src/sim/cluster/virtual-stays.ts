// Keeps the players of a simulated world with maps where the log has them, as a real primary does.
//
// `virtual-space.ts` has one. A player follows each `move`, and the primary saves each place that a test chooses.
import { placeFrom } from '../../base/height.ts';
import type { PlayerId } from '../../base/id.ts';
import { zonesOf } from '../../services/topology/growth.ts';
import { mapsRegionOf } from '../../services/topology/maps-region.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { serviceCommand } from '../../wire/calls/command.ts';
import { hasMaps } from '../../world/maps/plots.ts';
import { PLOTS, saveStays, type Stay } from '../../world/terrain/terrain.ts';
import type { SpaceRules } from '../../world/space-rules.ts';
import type { Cluster } from './cluster.ts';
import { logAt } from './virtual-zones.ts';

const SAVE = { name: `${PLOTS}.save`, shape: saveStays };

export class VirtualStays {
  readonly #cluster: Cluster;
  readonly #entered = new Set<PlayerId>();
  /** Each player's stay, with the place that the test has chosen since the last `move`. */
  readonly #stays = new Map<PlayerId, Stay>();
  /** Each player's stay as a log last had it. No log has it while it moves between zones. */
  readonly #logged = new Map<PlayerId, Stay>();
  /** By log. While a log has no primary, these are the rules of its last one. */
  readonly #rules = new Map<number, SpaceRules>();
  /** The region of each player's realm. Other players are in the first realm. */
  readonly #regions = new Map<PlayerId, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  get hasMaps(): boolean {
    return hasMaps(this.#cluster.world.features);
  }

  get players(): ReadonlySet<PlayerId> {
    return this.#entered;
  }

  /** Returns the region of a player's realm. */
  regionOf(player: PlayerId): number {
    return this.#regions.get(player) ?? mapsRegionOf(this.#cluster.world)?.number ?? 0;
  }

  /** The player plays in the realm with this region from now on. */
  settle(player: PlayerId, region: number): void {
    if (this.regionOf(player) === region) return;
    this.#regions.set(player, region);
    this.#stays.delete(player);
    this.#logged.delete(player);
  }

  enter(player: PlayerId): void {
    this.#entered.add(player);
  }

  leave(player: PlayerId): void {
    this.#entered.delete(player);
  }

  /** Returns `undefined` for a player who isn't in the world. */
  of(player: PlayerId): Stay | undefined {
    const logged = this.#entered.has(player) ? this.#loggedStay(player) : undefined;
    const chosen = this.#stays.get(player);
    if (logged === undefined || chosen?.moves !== logged.moves || chosen.map.id !== logged.map.id) return logged;
    return logged.map.ground.isGround(chosen.place) ? { ...logged, place: chosen.place } : logged;
  }

  /** `stay` is the player's current one, and the place must be ground of its map. */
  walk(player: PlayerId, stay: Stay, to: Place): void {
    const place = placeFrom(to);
    this.#stays.set(player, { ...stay, place });
    const command = serviceCommand(SAVE, [{ player, moves: stay.moves, ...place }]);
    const log = this.#holderOf(player) ?? 0;
    const primary = this.#primaryOf(log);
    primary?.life?.take('order', () => primary.sets.get(log)?.propose(command, () => {}));
  }

  #loggedStay(player: PlayerId): Stay | undefined {
    const holder = this.#holderOf(player);
    const stay = this.#rulesOf(holder ?? 0)?.terrain?.stayOf(player);
    if (stay === undefined) return this.#logged.get(player);
    // Only the log that serves a map knows its doors.
    const serving = logAt(this.#cluster.world.topology, stay.place, holder) ?? 0;
    const map = serving === holder ? undefined : this.#rulesOf(serving)?.terrain?.mapAt(stay.place);
    this.#logged.set(player, map?.id === stay.map.id ? { ...stay, map } : stay);
    return this.#logged.get(player);
  }

  /** Returns the log that has the player's rows. */
  #holderOf(player: PlayerId): number | undefined {
    const { world } = this.#cluster;
    const region = this.regionOf(player);
    if (this.#rulesOf(region)?.zone?.has(player) !== false) return region;
    return zonesOf(world.topology, region).find(({ number }) => this.#rulesOf(number)?.zone?.has(player) === true)
      ?.number;
  }

  #rulesOf(log: number): SpaceRules | undefined {
    const rules = this.#primaryOf(log)?.spaceRules.get(log);
    if (rules !== undefined) this.#rules.set(log, rules);
    return this.#rules.get(log);
  }

  #primaryOf(log: number): ReturnType<Cluster['regions']['get']> {
    return this.#cluster.regions.get(this.#cluster.primaryOf(log) ?? 0);
  }
}
