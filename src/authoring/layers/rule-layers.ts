// Implements `get`, `set` and `reset` of a layer for a studio's rules. Wrong use throws a sentence for the author.
//
// `layer-kind.ts` asks for each layer of a new state.
// Invariant: only the log that has all edits of a map reads or writes its tiles.
import { InvalidInputError } from '../../base/errors.ts';
import { addReadSteps, addSteps, STEPS_OF } from '../../base/step-budget.ts';
import type { Point } from '../../base/tile-grid.ts';
import { NO_DOORS } from '../../base/tile-map.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import type { NeededStates } from '../../world/core/feature.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { type EditsRow, mapOfKey } from '../../world/layers/layer-edits.ts';
import type { LaidLayers, RunningLayer } from '../../world/layers/region-layers.ts';
import type { Tile } from '../../world/layers/tile-form.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import { isOutdated, isStamped } from '../../world/maps/place-stamps.ts';
import { holdsMaps, type Plots } from '../../world/maps/plots.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import { shown } from '../../world/tables/row-form.ts';
import type { Table } from '../../world/tables/table.ts';
import type { Call } from '../core/entry.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { ground } from '../zones/rule-ground.ts';
import type { TileAddress, Tiles } from './layer-api.ts';
import { reading } from '../core/read-watch.ts';
import { tileWrites } from './tile-writes.ts';

interface FoundTile extends Point {
  readonly layers: LaidLayers;
  readonly map: LaidMap;
}

/** Shows `$plots` a layer's table. Returns the layer as commands get it, and as queries do. */
export function joinLayer(
  { maps }: FeaturePlan,
  needed: NeededStates,
  stored: object,
  call: Call,
): readonly [written: object, read: object] {
  const plots = needed.get(PLOTS) as Plots;
  // An export loads removed features with their former code. Their rules never run.
  const layer = plots?.maps === maps ? plots.register.layers.join(stored as Table<EditsRow, number>) : undefined;
  return layer === undefined ? [{}, {}] : [new RuleTiles(plots, layer, call), new RuleTiles(plots, layer, undefined)];
}

/** The rule needs to know what a map's layers block. */
export function needCover(map: LaidMap | undefined): void {
  if (map?.tiles.cover === undefined) return;
  ground.usesTiles("a map's layers", map.spawn);
  if (ground.zone === undefined || !reach.isZoned) return;
  for (const layer of map.layers?.all ?? []) if (layer.form.canBlock) mustHaveEdits(layer, map);
}

/** A zone keeps edits from newer code aside, and would show generated tiles in their place. */
function mustHaveEdits(layer: RunningLayer, { id, name }: Pick<LaidMap, 'id' | 'name'>): void {
  for (const { rows } of ground.zone?.state.kept ?? []) {
    if (rows[0]?.table !== layer.name || mapOfKey(Number(rows[0].key)) !== id) continue;
    throw new InvalidInputError(
      `${layer.name} has edits on "${name}" that don't fit this zone's code yet: try again after the publish`,
    );
  }
}

/**
 * Refuses a move within a map onto a blocked tile. A move from an unjoined map isn't checked, because another zone may have
 * the tiles. The spawn point is always allowed, so no player can stop others from coming back to it.
 */
export function mustBeUncovered(map: LaidMap, place: Spot): void {
  const { tiles, spawn, name } = map;
  if (tiles.cover === undefined || tiles.tileAt(place) === tiles.tileAt(spawn)) return;
  needCover(map);
  if (tiles.isFree(tiles.tileAt(place), NO_DOORS)) return;
  throw new InvalidInputError(
    `move() can't put a player where a layer blocks "${name}": check maps.isFree(place) first`,
  );
}

class RuleTiles implements Tiles<Tile> {
  readonly #plots: Plots;
  readonly #layer: RunningLayer;
  /** A query has none. */
  readonly #call: Call | undefined;
  readonly #aTile: string;

  constructor(plots: Plots, layer: RunningLayer, call: Call | undefined) {
    this.#plots = plots;
    this.#layer = layer;
    this.#call = call;
    this.#aTile = `a tile of ${layer.name}`;
  }

  get(at: TileAddress | null | undefined): Tile | undefined {
    addReadSteps(STEPS_OF.tileRead);
    const found = this.#find(at);
    if (found) reading.watch?.findsTile(this.#layer.name, { map: found.map.id, x: found.x, y: found.y });
    return found && this.#layer.form.tileOf(found.layers.codeAt(this.#layer, found.x, found.y));
  }

  set(at: TileAddress, changes: Partial<Tile>): Tile {
    const { name, form } = this.#layer;
    const found = this.#findToWrite(at, 'set');
    const tile = form.tileOf(form.codeOf(name, changes, () => found.layers.codeAt(this.#layer, found.x, found.y)));
    this.#write(found, tile);
    return tile;
  }

  reset(at: TileAddress): boolean {
    return this.#write(this.#findToWrite(at, 'reset'), undefined);
  }

  #write(found: FoundTile, tile: Tile | undefined): boolean {
    const { layers, map, x, y } = found;
    tileWrites.list?.push({
      layer: this.#layer.name,
      at: { map: map.id, x, y },
      spawn: map.spawn,
      before: layers.editAt(this.#layer, found) ?? null,
      after: tile ?? null,
    });
    return layers.write(this.#layer, found, tile);
  }

  #findToWrite(at: TileAddress, method: string): FoundTile {
    addSteps(STEPS_OF.tileWrite);
    if (this.#call === undefined) throw this.#error(`can't ${method} a tile: a query only reads, so make it a command`);
    const found = this.#find(at);
    if (found !== undefined) return found;
    throw this.#error(`can't ${method} ${shown(at)}, which lies outside its maps: look with get() first`);
  }

  /** Node runs world files without checking their types. */
  #find(at: TileAddress | null | undefined): FoundTile | undefined {
    if (at === null || at === undefined) return undefined;
    const { x, y, map, lat, lon } = at as Point & Spot & { readonly map?: unknown };
    if (Number.isFinite(x) && Number.isFinite(y)) return this.#tileOn(this.#mapOf(map), { x, y });
    if (!Number.isFinite(lat) || !Number.isFinite(lon))
      throw this.#error(`got ${shown(at)}: pass { x, y }, or a place`);
    if (isOutdated(this.#plots.register, at as Spot)) return undefined;
    if ((at as Spot).way && !isStamped(at as Spot) && this.#call === undefined)
      throw this.#error('needs to know where a thing is: in a query, pass placeAt(place, now)');
    const place = placeAt(at as Spot, this.#call?.nowMs ?? 0);
    const under = this.#plots.mapAt(place);
    return under && this.#tileOn(under, under.tiles.pointOf(place));
  }

  #mapOf(given: unknown): LaidMap | undefined {
    const { register, maps } = this.#plots;
    const { on } = this.#layer;
    const named = given ?? (on.length === 1 ? on[0] : undefined);
    if (typeof named === 'string' && maps.atlas.blueprints.get(named)?.isInstanced !== true)
      return register.named(named);
    const id = typeof named === 'number' ? named : (named as Partial<LaidMap> | undefined)?.id;
    if (typeof id === 'number') return register.withId(id);
    throw this.#error('lies on several maps or instances: pass a place, or { x, y, map: maps.of(player) }');
  }

  #tileOn(map: LaidMap | undefined, { x, y }: Point): FoundTile | undefined {
    if (map?.layers?.all.includes(this.#layer) !== true) return undefined;
    const { width, height } = map.tiles.grid;
    if (x < 0 || y < 0 || x >= width || y >= height) return undefined;
    this.#needEdits(map);
    // Adding 0 turns -0 into 0.
    return { layers: map.layers, map, x: Math.floor(x) + 0, y: Math.floor(y) + 0 };
  }

  /** Another log would see generated tiles in place of the edits, and its own edits would collide with them. */
  #needEdits({ id, name, spawn }: LaidMap): void {
    if (this.#call !== undefined && !holdsMaps(this.#call.here))
      throw this.#error(`lies in another region than ${this.#call.here.name}: name no region in the call or event`);
    ground.usesTiles(this.#aTile, spawn);
    const zone = reach.isZoned ? ground.zone : undefined;
    if (zone === undefined) return;
    // A refusal replaces this sentence, except in old entries, which keep their replies.
    if (!zone.serves(spawn)) throw this.#error(`has the tiles of "${name}" in another zone: remove perZone`);
    mustHaveEdits(this.#layer, { id, name });
  }

  #error(sentence: string): InvalidInputError {
    return new InvalidInputError(`${this.#layer.name} ${sentence}`);
  }
}
