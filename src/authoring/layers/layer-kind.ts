// Plugs layers into the core. A table stores a layer's edits, and rules get tiles in place of its rows.
import { PLOTS } from '../../world/terrain/terrain.ts';
import type { TablesState } from '../../world/tables/of-tables.ts';
import type { PartKind } from '../core/part-kind.ts';
import type { Layer } from './layer-api.ts';
import { joinLayer } from './rule-layers.ts';

export const layerKind: PartKind<Layer> = {
  name: 'layer',
  table: (layer) => layer['~layer'].table,
  // A layer's row holds hundreds of tiles.
  isUnarchived: true,
  open(_layer, _name, { feature, needed, rows, call, watched }) {
    // Tiles report their own use to the zone.
    const [written, read] = joinLayer(feature.plan, needed, rows().unwatched, call);
    // A tile also depends on whether its map is open.
    watched.set(PLOTS, { undoLog: (needed.get(PLOTS) as TablesState | undefined)?.undoLog, readsTables: true });
    return { written, read };
  },
  seesPlaces: () => true,
  staysInLog: true,
};
