// The space for a test that places its players.
//
// `game.ts` makes one. Sight, region edges and players who quit follow the code of a real space.
import { placeFrom, straightMm } from '../../base/height.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import { findRegion, namedRegions } from '../../services/topology/growth.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { NearPlayer } from '../../wire/space/turns.ts';
import type { Standing } from '../../world/visits/region-visits.ts';
import type { ShownRow } from '../../world/hooks/shown-rows.ts';
import { Cells } from '../../world/space/cells.ts';
import { QUIT_MS, Quitters } from '../../world/space/quitters.ts';
import { lookersInto, regionAt } from '../../world/space/region-map.ts';
import { DEFAULT_SIGHT_METRES } from '../../world/space/region.ts';
import { VirtualSpace } from '../cluster/virtual-space.ts';
import { isInRegionOf, logAt } from '../cluster/virtual-zones.ts';

export class FaithfulSpace extends VirtualSpace {
  readonly #grid = new Cells(DEFAULT_SIGHT_METRES);
  readonly #quitters = new Quitters((player) => this.placeOf(playerId(player)) !== undefined);
  #lingersUntilMs = 0;

  /** Returns how long a player who has quit still stands in the world. */
  get lingerMs(): number {
    return Math.max(0, this.#lingersUntilMs - this.nowMs());
  }

  override leave(player: PlayerId): void {
    const place = this.placeOf(player);
    super.leave(player);
    if (place === undefined) return;
    if (this.stays !== undefined) this.#lingersUntilMs = this.nowMs() + QUIT_MS;
    else if (this.cluster?.world.features.some(({ looking }) => looking?.seesQuitters) !== true) return;
    this.#quitters.add({ player, ...placeFrom(place) }, this.nowMs());
  }

  /** Returns the region for a player's calls, if their place decides that. */
  regionOf(player: PlayerId): string | undefined {
    const place = this.placeOf(player);
    return place && regionAt(namedRegions(this.topology), place)?.name;
  }

  override standing(log: number): Standing {
    const standing = super.standing(log);
    const lingers = (player: number): boolean => {
      const place = this.#lingersAt(player);
      return place !== undefined && this.isInRealmOf(log, player) && logAt(this.topology, place, log) === log;
    };
    return { ...standing, has: (player) => standing.has(player) || lingers(player) };
  }

  /** A region also sees the players just beyond its edge. */
  override seenAt(log: number, player: PlayerId): Place | undefined {
    if (!this.isInRealmOf(log, player)) return undefined;
    const inside = super.seenAt(log, player) ?? this.#lingersAt(player);
    if (inside !== undefined) return inside;
    const place = this.placeOf(player);
    const region = findRegion(this.topology, findRegion(this.topology, log)?.zoneOf ?? log);
    return place && region && lookersInto(this.#grid.at(place), this.#grid, [region]).length > 0 ? place : undefined;
  }

  quitAt(log: number, player: PlayerId): Place | undefined {
    const place = this.#quitters.placeOf(player, this.nowMs());
    return place && this.isInRealmOf(log, player) && isInRegionOf(this.topology, log, place) ? place : undefined;
  }

  override near(log: number, place: Place, metres: number): readonly NearPlayer[] {
    const near = super
      .near(log, place, metres)
      .toSorted((a, b) => straightMm(place, a) - straightMm(place, b) || a.player - b.player);
    return this.#quitters
      .among(near, place, metres, this.nowMs())
      .filter(({ player }) => this.isInRealmOf(log, player));
  }

  override placeIn(row: Pick<ShownRow, 'place'>): Place | undefined {
    return super.placeIn(row) ?? (typeof row.place === 'number' ? this.#lingersAt(row.place) : undefined);
  }

  protected override sightFrom(place: Place): (other: Place | undefined) => boolean {
    const cells = new Set(this.#grid.around(this.#grid.at(place)));
    return (other) => other !== undefined && cells.has(this.#grid.at(other));
  }

  /** On a map, a player who quits stays for everybody, and not only for rules. */
  #lingersAt(player: number): Place | undefined {
    const isGone = this.stays !== undefined && this.placeOf(playerId(player)) === undefined;
    const place = isGone ? this.#quitters.placeOf(player, this.nowMs()) : undefined;
    return place && placeFrom(place);
  }
}
