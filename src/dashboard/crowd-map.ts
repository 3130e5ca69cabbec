// Where each player is drawn on the whole Earth: those of a town stand around its middle like seeds of a sunflower.
//
// `world-model.ts` feeds it the crowd's frames, `globe.ts` draws its dots. On a whole Earth a pixel is some 25 km wide, so
// that nobody could be seen beside another otherwise. Pure.
// Invariants: a player keeps his seed as long as he stays in town; a free seed is taken before a new one.
import { type Crowd, degreesOf, type Dot } from '../wire/page/watch.ts';

/** Numbers of each dot: latitude and longitude of the town, rank, region, and 1 for who walks, -1 for a parcel of land. */
export const DOT_FLOATS = 5;
/** Who stands so near to a town's middle belongs to it; in degrees, as on the equator. */
const TOWN_REACH = 0.3;

/** Somebody's land, in degrees. */
export interface Estate {
  readonly lat: number;
  readonly lon: number;
  readonly region: number;
}

export interface Town {
  /** In degrees. */
  readonly lat: number;
  readonly lon: number;
  readonly players: number;
  /** One of them: whose surroundings are shown. */
  readonly player: number;
}

interface Seeds {
  readonly lat: number;
  readonly lon: number;
  /** By rank. */
  readonly players: (number | undefined)[];
  readonly free: number[];
  count: number;
}

interface Seed {
  readonly dot: Dot;
  readonly town: Seeds;
  readonly rank: number;
}

export class CrowdMap {
  readonly #seeds = new Map<number, Seed>();
  /** By the cell of `TOWN_REACH` that a town's middle is in. */
  readonly #towns = new Map<string, Seeds[]>();

  get count(): number {
    return this.#seeds.size;
  }

  take({ isWhole, dots }: Crowd): void {
    if (isWhole) this.clear();
    for (const dot of dots) this.#put(dot);
  }

  /** All that was taken, in one. */
  get whole(): Crowd {
    return { isWhole: true, dots: Array.from(this.#seeds.values(), ({ dot }) => dot) };
  }

  clear(): void {
    this.#seeds.clear();
    this.#towns.clear();
  }

  /** Everybody, `DOT_FLOATS` numbers each; then the land, which lies around the players of its town. */
  dots(land: readonly Estate[] = []): Float32Array {
    const data = new Float32Array((this.#seeds.size + land.length) * DOT_FLOATS);
    let at = 0;
    for (const { dot, town, rank } of this.#seeds.values()) {
      data.set([town.lat, town.lon, rank, dot.region ?? 0, dot.walks ? 1 : 0], at);
      at += DOT_FLOATS;
    }
    const ranks = new Map<string, number>();
    for (const { region, ...place } of land) {
      const town = this.#townAt(place);
      const { lat, lon } = town ?? place;
      const key = town === undefined ? keyOf(place) : `${lat} ${lon}`;
      const rank = ranks.get(key) ?? town?.players.length ?? 0;
      ranks.set(key, rank + 1);
      data.set([lat, lon, rank, region, -1], at);
      at += DOT_FLOATS;
    }
    return data;
  }

  /** Where the player is, in degrees; `undefined` when he is not in the world. */
  placeOf(player: number): { readonly lat: number; readonly lon: number } | undefined {
    const seed = this.#seeds.get(player);
    return seed && { lat: seed.town.lat, lon: seed.town.lon };
  }

  regionOf(player: number): number | undefined {
    return this.#seeds.get(player)?.dot.region;
  }

  /** How many players stand in each region, by its place in the world's list. */
  countsOf(regions: number): readonly number[] {
    const counts = new Array<number>(regions).fill(0);
    for (const { dot } of this.#seeds.values()) counts[dot.region ?? 0] = (counts[dot.region ?? 0] ?? 0) + 1;
    return counts;
  }

  /** How many players are seen from that side of the Earth, those in the middle counting most. */
  facing({ lat, lon }: { readonly lat: number; readonly lon: number }): number {
    let sum = 0;
    for (const town of [...this.#towns.values()].flat()) {
      const [a, b, c] = [town.lat, lat, town.lon - lon].map((degrees) => (degrees * Math.PI) / 180) as [
        number,
        number,
        number,
      ];
      sum += town.count * Math.max(0, Math.sin(a) * Math.sin(b) + Math.cos(a) * Math.cos(b) * Math.cos(c));
    }
    return sum;
  }

  /** The town that is nearest to a place, where there is any. */
  townNear(place: { readonly lat: number; readonly lon: number }): Town | undefined {
    let best: Seeds | undefined;
    let least = Infinity;
    for (const town of [...this.#towns.values()].flat()) {
      // A larger town is taken for nearer: there is more to see.
      const far = degreesBetween(town, place) / Math.sqrt(1 + town.count);
      if (far < least) [best, least] = [town, far];
    }
    const player = best?.players.find((each) => each !== undefined);
    return best && player !== undefined ? { lat: best.lat, lon: best.lon, players: best.count, player } : undefined;
  }

  #put(dot: Dot): void {
    const known = this.#seeds.get(dot.player);
    const place = degreesOf(dot);
    if (known !== undefined) {
      const stays = dot.region !== undefined && degreesBetween(known.town, place) < 2 * TOWN_REACH;
      if (stays) return void this.#seeds.set(dot.player, { ...known, dot });
      this.#leave(dot.player, known);
    }
    if (dot.region === undefined) return;
    const town = this.#townFor(place);
    const rank = town.free.pop() ?? town.players.length;
    town.players[rank] = dot.player;
    town.count += 1;
    this.#seeds.set(dot.player, { dot, town, rank });
  }

  #leave(player: number, { town, rank }: Seed): void {
    this.#seeds.delete(player);
    town.players[rank] = undefined;
    town.free.push(rank);
    town.count -= 1;
    if (town.count > 0) return;
    const key = keyOf(town);
    const rest = (this.#towns.get(key) ?? []).filter((each) => each !== town);
    if (rest.length === 0) this.#towns.delete(key);
    else this.#towns.set(key, rest);
  }

  #townFor(place: { readonly lat: number; readonly lon: number }): Seeds {
    const known = this.#townAt(place);
    if (known !== undefined) return known;
    const town: Seeds = { ...place, players: [], free: [], count: 0 };
    const key = keyOf(town);
    this.#towns.set(key, [...(this.#towns.get(key) ?? []), town]);
    return town;
  }

  #townAt(place: { readonly lat: number; readonly lon: number }): Seeds | undefined {
    for (const north of [0, -1, 1]) {
      for (const east of [0, -1, 1]) {
        const near = { lat: place.lat + north * TOWN_REACH, lon: place.lon + east * TOWN_REACH };
        const town = this.#towns.get(keyOf(near))?.find((each) => degreesBetween(each, place) < TOWN_REACH);
        if (town !== undefined) return town;
      }
    }
    return undefined;
  }
}

/** Along the ground, as good as it needs to be for what is near. */
export function degreesBetween(
  one: { readonly lat: number; readonly lon: number },
  other: { readonly lat: number; readonly lon: number },
): number {
  const east = ((one.lon - other.lon + 540) % 360) - 180;
  return Math.hypot(one.lat - other.lat, east * Math.cos(((one.lat + other.lat) * Math.PI) / 360));
}

function keyOf({ lat, lon }: { readonly lat: number; readonly lon: number }): string {
  const east = Math.floor(((lon + 540) % 360) / TOWN_REACH);
  return `${Math.floor(lat / TOWN_REACH)} ${east}`;
}
