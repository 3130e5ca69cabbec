// Gives an added realm the plots and IDs that the maps have in the first realm.
//
// Those depend on the world's earlier publishes, and a traveller's rows may hold places and the IDs of objects.
// `realm-openings.ts` carries the layout over. Until then, `log-division.ts` lets no rule run in the new region.
import { done, rejected } from '../../base/errors.ts';
import type { ServiceCall } from '../../wire/calls/command.ts';
import { nothing } from '../../wire/schema.ts';
import { command, type Feature, query, type Surroundings } from '../core/feature.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { PLOTS } from '../terrain/terrain.ts';
import { type MapLayout, mapLayout } from './map-layout.ts';
import type { Plots } from './plots.ts';

export const READ_LAYOUT: ServiceCall<null, MapLayout> = {
  name: `${PLOTS}.layout`,
  shape: { args: nothing, value: mapLayout, refusals: [] },
};

/** A repeat changes nothing. During a publish, the two regions may have `other-maps`. */
export const ADOPT_LAYOUT: ServiceCall<MapLayout, null> = {
  name: `${PLOTS}.adopt`,
  shape: { args: mapLayout, value: nothing, refusals: ['other-maps'] },
};

/** `$plots` has these calls in a world with `realms: true`. */
export const layoutCalls: Pick<Feature<Plots>, 'commands' | 'queries'> = {
  queries: { layout: query('service', READ_LAYOUT.shape, ({ register }: Plots) => done(register.layout)) },
  commands: {
    adopt: command('service', ADOPT_LAYOUT.shape, ({ register, maps }: Plots, layout, { nowMs }) => {
      if (register.lastId > 0) return done(null);
      if (layout.code !== maps.digest) return rejected('other-maps');
      register.adopt(layout, nowMs);
      return done(null);
    }),
  },
};

/** Returns whether this log is a realm's region, and has laid out no map yet. */
export function lacksLayout(here: Surroundings): boolean {
  if (here.realm === undefined || here.realm.region !== here.number) return false;
  const plots = runningFeaturesOf({ here }).find(({ feature }) => feature.name === PLOTS)?.state as Plots | undefined;
  return plots?.register.lastId === 0;
}
