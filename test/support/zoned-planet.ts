// A `Planet` whose region `eu` has two zones. The test plays the logs: it says when a zone has opened a tile.
import { type NodeId, playerId } from '../../src/base/id.ts';
import { tileAt, type TileOwner, TileOwners, type ZoneTile } from '../../src/base/zone-tiles.ts';
import type { Spaces, SpacesOptions } from '../../src/services/space/spaces.ts';
import type { RegionPlan } from '../../src/services/topology/topology.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import { ownersNotice } from '../../src/world/zones/owner-notices.ts';
import { ASIA, EU, NA_EAST, NA_WEST, Planet, Traveller } from './planet.ts';

export const [ZONE, OTHER_ZONE] = [901, 902];
/** A tile in Paris. It's 2.9 km high, and 1.9 km wide. */
export const TILE: ZoneTile = tileAt({ lat: 488_566_000, lon: 23_522_000 }, 18);
/** Units of longitude in a metre there. */
export const METRE = 137;

/** Returns the place so many metres east of the middle of the tile's western edge. */
export function east(metres: number, tile: ZoneTile = TILE): Place {
  const side = 2 ** tile.shift;
  return { lat: (tile.y + 0.5) * side, lon: tile.x * side + Math.round(metres * METRE) };
}

export class ZonedPlanet extends Planet {
  readonly eu: number = this.region('eu').number;
  readonly #logs: readonly RegionPlan[];
  #owners = new TileOwners(this.eu);
  #generation = 0;

  /** Its primaries are old enough to tell a leap from a return. */
  constructor(seed: number = 1, tuned?: (options: SpacesOptions) => SpacesOptions) {
    super(seed, undefined, tuned);
    const zone = (number: number, copies: readonly NodeId[]): RegionPlan => {
      this.primaries.set(number, copies[0] as NodeId);
      return { ...this.region('eu'), number, name: `eu-${number}`, copies, zoneOf: this.eu };
    };
    this.#logs = [...this.regions, zone(ZONE, [NA_EAST, NA_WEST, EU]), zone(OTHER_ZONE, [NA_WEST, NA_EAST, EU])];
    for (const spaces of this.nodes.values()) spaces.adopt({ regions: this.#logs });
    this.clock.advance(10_000);
  }

  primary(log: number): Spaces {
    return this.nodes.get(this.primaries.get(log) as NodeId) as Spaces;
  }

  /** The log has opened the tile, and tells only its primary. */
  open(log: number, tile: ZoneTile = TILE): TileOwner {
    const owner = { ...tile, log, generation: ++this.#generation };
    this.#owners = this.#owners.with(owner);
    this.primary(log).ofLog(log, [ownersNotice(this.#owners)]);
    return owner;
  }

  /** Every node gets the topology with all tiles. */
  publish(): void {
    const tiles = this.#owners.all.map((owner) => ({ ...owner, region: this.eu }));
    for (const spaces of this.nodes.values()) spaces.adopt({ regions: this.#logs, tiles });
  }

  /** The log gets another primary, to which it reports its tiles. */
  failOver(log: number, primary: NodeId): void {
    this.primaries.set(log, primary);
    for (const spaces of this.nodes.values()) spaces.appointed(log, primary);
    this.primary(log).ofLog(log, [ownersNotice(this.#owners)]);
  }

  /** Returns the logs that have the player. */
  logsOf(player: number): readonly number[] {
    return [...this.primaries]
      .filter(([log, node]) => this.nodes.get(node)?.residentsOf(log)?.has(playerId(player)) === true)
      .map(([log]) => log);
  }

  /** Puts a player there, through a gateway that leads no log of `eu`. */
  arrive(player: number, place: Place): Traveller {
    const traveller = new Traveller(this, player, ASIA);
    traveller.enter(place);
    return traveller;
  }

  /** Walks east at 10 metres a second, or west, and calls `each` after each metre. */
  walk(traveller: Traveller, metres: number, each: () => void = () => {}): void {
    const step = Math.sign(metres) * METRE;
    for (let left = Math.abs(metres); left > 0; left--) {
      traveller.walkTo({ ...traveller.place, lon: traveller.place.lon + step }, { north: 0, east: 10 * step });
      this.clock.advance(100);
      each();
    }
  }
}
