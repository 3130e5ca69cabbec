// The state of the feature `$plots`: a region's maps, instances and stays. It's the `Terrain` of the region's primary.
//
// `authoring/maps/plots-feature.ts` makes the feature. Every region has it, but only the one that holds `MAPS_ORIGIN`
// has players and instances.
import type { LatLon } from '../../base/earth.ts';
import { isBlank, type TileGrid } from '../../base/tile-grid.ts';
import type { LayerDescription } from '../../base/tile-layers.ts';
import type { DoorColumn } from '../../wire/space/map-calls.ts';
import type { EntryContext, Feature, Surroundings } from '../core/feature.ts';
import { zoneHooksOf } from '../division/zone-guard.ts';
import type { Visitors } from '../visits/region-visits.ts';
import type { Table } from '../tables/table.ts';
import { UndoLog } from '../tables/undo-log.ts';
import type { ZoneGuard } from '../partitions/zoning.ts';
import { seatingOf } from './channel-choice.ts';
import { Channels } from './channels.ts';
import { Departures } from './departures.ts';
import { EditedObjects } from './edited-objects.ts';
import { Floors } from './floors.ts';
import { Impulses } from './impulses.ts';
import { Instances } from './instances.ts';
import { allJoinedPlots } from './joined-maps.ts';
import type { LaidMap } from './laid-map.ts';
import type { PlotsFeature } from './maps-change.ts';
import { Openers } from './openers.ts';
import { PlotCopies } from './plot-copies.ts';
import { type MapsCode, PlotRegister } from './plot-register.ts';
import type { Blueprint } from '../terrain/atlas.ts';
import type { ResetRows } from '../terrain/reset-rows.ts';
import { Seats } from './seats.ts';
import { type LaidStay, Stays } from './stays.ts';
import { WaitingMoves } from './waiting-moves.ts';
import { type ChunkChanges, MAPS_ORIGIN, PLOTS, type Terrain } from '../terrain/terrain.ts';

/** Each call of `world()` makes one, and gives it to `$plots` and to all regional features. */
export interface WorldMaps extends MapsCode {
  readonly doorColumns: readonly DoorColumn[];
}

export class Plots implements Terrain {
  readonly undoLog: UndoLog = new UndoLog();
  readonly tables: readonly Table[];
  readonly maps: WorldMaps;
  readonly register: PlotRegister;
  readonly stays: Stays;
  readonly instances: Instances;
  /** A world without the option lacks it. */
  readonly channels: Channels | undefined;
  readonly seats: Seats;
  readonly copies: PlotCopies;
  readonly floors: Floors;
  readonly openers: Openers;
  readonly edits: EditedObjects;
  readonly impulses: Impulses;
  readonly departures: Departures;
  readonly waitingMoves: WaitingMoves;
  readonly hasDashes: boolean;
  readonly hasLevels: boolean;
  /** The log sets it, and `.opened` writes to it. */
  resets?: ResetRows;
  /** In a log with zones, it has the guard of the rule under way. */
  readonly zoned: { readonly guard: Pick<ZoneGuard, 'touches'> | undefined } | undefined;

  constructor(maps: WorldMaps, visitors: Visitors, zoned?: Plots['zoned']) {
    this.zoned = zoned;
    this.maps = maps;
    this.register = new PlotRegister(maps, this.undoLog);
    this.stays = new Stays(this.register, maps.atlas.speed, this.undoLog);
    this.copies = new PlotCopies(this.register, this.undoLog);
    this.floors = new Floors(this.register, this.undoLog);
    this.openers = new Openers(this.register, this.floors, this.undoLog);
    this.edits = new EditedObjects(this.register, this.undoLog);
    this.impulses = new Impulses(this.register, this.undoLog);
    this.seats = new Seats(this.register, this.undoLog);
    this.departures = new Departures(this, this.undoLog);
    this.waitingMoves = new WaitingMoves(this, this.undoLog);
    this.hasDashes = maps.atlas.hasDashes === true;
    this.hasLevels = maps.atlas.blueprints.values().some(({ level }) => level !== undefined);
    this.instances = new Instances(this.register, this.stays, visitors, this);
    this.channels = this.register.hasChannels ? new Channels(this, visitors) : undefined;
    const tables = [
      this.register.totals,
      this.register.rows,
      this.stays.rows,
      this.copies.reserved,
      this.floors.rows,
      this.impulses.rows,
      this.seats.rows,
      this.impulses.stacks,
      this.departures.rows,
      this.openers.rows,
      this.edits.rows,
      this.waitingMoves.rows,
      this.stays.onLevels.rows,
    ];
    this.tables = tables as readonly unknown[] as readonly Table[];
  }

  get doorColumns(): readonly DoorColumn[] {
    return this.maps.doorColumns;
  }

  get chunkChanges(): ChunkChanges | undefined {
    const { all, written } = this.register.layers;
    return all.length === 0 ? undefined : written;
  }

  /** Returns whether an entering player goes on to a channel of another log. `region-visits.ts` asks. */
  sendsOn(player: number, context: EntryContext): boolean {
    if (this.channels === undefined) return false;
    this.copies.link = zoneHooksOf(context)?.link;
    this.register.noteRegion(context.here);
    return this.channels.sendsOn(player, seatingOf(context));
  }

  hasSentOn(player: number, context: EntryContext): boolean {
    if (this.seats.rows.get(player)?.map !== null) return false;
    this.copies.link = zoneHooksOf(context)?.link;
    return !this.copies.serves(this.stays.of(player).map.plot);
  }

  stayOf(player: number): LaidStay {
    const stay = this.stays.of(player);
    return this.impulses.mayHaveRows ? this.impulses.addTo(player, stay) : stay;
  }

  mapAt(place: LatLon): LaidMap | undefined {
    return this.register.at(place);
  }

  gridWith(hash: string): TileGrid | undefined {
    return [...this.maps.atlas.blueprints.values()].find((each) => each.hash === hash)?.grid;
  }

  joinedPlots(): readonly (readonly number[])[] {
    return allJoinedPlots(this);
  }

  all(): readonly LaidMap[] {
    return this.register.allOpen();
  }
}

/** Returns `undefined` in a world without maps. `stateOf` returns the state of a feature of the region's log. */
export function terrainOf(stateOf: (feature: string) => unknown): Terrain | undefined {
  return stateOf(PLOTS) as Plots | undefined;
}

export function hasMaps(features: readonly Pick<Feature, 'name'>[]): boolean {
  return features.some(({ name }) => name === PLOTS);
}

/** Lists a world's layers, each with its `seen` columns. */
export function layersIn(features: readonly Pick<Feature, 'name'>[]): readonly LayerDescription[] {
  return (features.find(({ name }) => name === PLOTS) as PlotsFeature | undefined)?.layers ?? [];
}

/** Returns true if the world has layers or blank maps. Only a client that knows layers can show those. */
export function needsLayers(features: readonly Pick<Feature, 'name'>[]): boolean {
  const isBlankMap = ({ grid, level }: Blueprint): boolean => level === undefined && isBlank(grid);
  return layersIn(features).length > 0 || blueprintsIn(features).some(isBlankMap);
}

/** Returns true if one of the world's maps is a level. Only a client that knows heights can play there. */
export function needsLevels(features: readonly Pick<Feature, 'name'>[]): boolean {
  return blueprintsIn(features).some(({ level }) => level !== undefined);
}

function blueprintsIn(features: readonly Pick<Feature, 'name'>[]): readonly Blueprint[] {
  const plots = features.find(({ name }) => name === PLOTS) as PlotsFeature | undefined;
  return [...(plots?.atlas.blueprints.values() ?? [])];
}

/** Whether this log is the region with the maps. A log without a topology is. */
export function holdsMaps(here: Surroundings): boolean {
  return here.holds?.(MAPS_ORIGIN) !== false;
}
