// Describes where a region's maps lie, for another realm. It has no instances.
import { boolean, integer, list, object, type Schema, text } from '../../wire/schema.ts';
import { PLOT_COUNT } from '../terrain/plot-grid.ts';

export interface MapLayout {
  /** The digest of the code that has laid out the maps. */
  readonly code: string;
  readonly lastId: number;
  /** Removed maps are closing, and keep their plots empty. */
  readonly maps: readonly {
    readonly id: number;
    readonly plot: number;
    readonly name: string;
    readonly isListed: boolean;
    readonly isClosing: boolean;
  }[];
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(0, 64);

export const mapLayout: Schema<MapLayout> = object({
  code: name,
  lastId: count,
  maps: list(object({ id: count, plot: count, name, isListed: boolean(), isClosing: boolean() }), PLOT_COUNT),
});
