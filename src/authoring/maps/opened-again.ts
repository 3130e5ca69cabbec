// Decides which objects the rules of `.opened` get after an edit. An unchanged object keeps its rows, such as a looted chest.
//
// `plots-feature.ts` runs the rules. Some rules need unchanged objects too, and then run once more:
// 1. A rule that throws or rejects gets all objects of the type that it asked for last. It may have looked for the only exit.
// 2. A rule that deletes the rows of unchanged objects gets all objects. It clears the map, and builds it again.
import type { MapEdit } from '../../world/maps/edited-objects.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import type { PlotRegister } from '../../world/maps/plot-register.ts';
import { OBJECT_IDS } from '../../world/terrain/atlas.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { gameMapOf, objectsOf } from './game-map.ts';
import type { GameMap } from './maps-api.ts';

export class OpenedAgain {
  readonly #laid: LaidMap;
  readonly #register: PlotRegister;
  /** Has the IDs in the world. It's `undefined` once the rules get all objects. */
  #changed: ReadonlySet<number> | undefined;
  readonly #wholeTypes = new Set<string | undefined>();
  /** The types of which the last run has missed objects, in the order in which it asked. */
  #shortened: (string | undefined)[] = [];

  /** Without an edit, the rules get all objects. */
  constructor(register: PlotRegister, laid: LaidMap, edit: MapEdit | undefined) {
    this.#laid = laid;
    this.#register = register;
    this.#changed =
      edit?.isNewVersion === false ? new Set(edit.objects.map((id) => laid.id * OBJECT_IDS + id)) : undefined;
  }

  /** Returns the map for the next run. */
  nextMap(): GameMap {
    const [whole, changed] = [gameMapOf(this.#laid), this.#changed];
    this.#shortened = [];
    if (changed === undefined) return whole;
    const objects: GameMap['objects'] = (type) => {
      const all = whole.objects(type);
      const listed = this.#wholeTypes.has(type) ? all : all.filter(({ id }) => changed.has(id));
      if (listed.length < all.length) this.#shortened.push(type);
      return listed;
    };
    return Object.freeze({ ...whole, objects });
  }

  /** Call it after a run has failed. Returns whether the next run gets more objects. */
  widen(): boolean {
    if (this.#shortened.length === 0) return false;
    this.#wholeTypes.add(this.#shortened.at(-1));
    return true;
  }

  /** Call it before a run, and call the result after it. That returns true if the rules must run for all objects. */
  watchDeletions({ tables, undoLog }: FeatureState): () => boolean {
    if (this.#changed === undefined) return () => false;
    const watched = tables.map(({ name }) => ({ name, earlier: undoLog.deletedFrom(name).length }));
    return () => {
      const isLost = ({ name, earlier }: (typeof watched)[number]): boolean =>
        undoLog.deletedFrom(name).some((row, at) => at >= earlier && this.#isOfUnchanged(name, row));
      if (this.#shortened.length === 0 || !watched.some(isLost)) return false;
      this.#changed = undefined;
      return true;
    };
  }

  /** A row that stands on the map and names no object may belong to any. */
  #isOfUnchanged(table: string, row: Readonly<Record<string, unknown>>): boolean {
    const { id, plot } = this.#laid;
    const named = Object.values(row).filter(
      (value) => typeof value === 'number' && Math.floor(value / OBJECT_IDS) === id,
    );
    if (named.length === 0) return this.#register.placed.plotsOf(table, row).includes(plot);
    return named.map(Number).every((each) => objectsOf(this.#laid).has(each) && this.#changed?.has(each) === false);
  }
}
