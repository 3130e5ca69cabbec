// Spawn points: set where players may appear in a region. If a region has none, they appear anywhere on land.
//
// The region's primary checks them whenever a player enters from elsewhere. Guarantee: regional. Operators set them:
// `bluemarble feature call spawns.set '{"name":"harbour","place":{"lat":…,"lon":…},"metres":50}' --region eu`
import { call, feature, reject, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';
import { distanceMm } from '../base/earth.ts';

const POINTS_MAX = 1_000;
const name = t.text(1, 32);
const point = { name, place: t.place, metres: t.int(0, 10_000) };
const points = t.list(t.object(point), POINTS_MAX);

const calls = feature('regional', { points: table({ ...point, name: name.key }) })
  .commandsBy('operator', {
    /** Adds or moves a named point. Players may appear within `metres` of `place`, which must be in this region. */
    set: call({ takes: point, refuses: ['elsewhere', 'too-many'] }, ({ points: known, here }, set) => {
      if (here.holds?.(set.place) === false) return reject('elsewhere');
      if (known.count >= POINTS_MAX && known.get(set.name) === undefined) return reject('too-many');
      known.put(set);
    }),
    remove: call({ takes: { name }, refuses: ['no-such-point'] }, ({ points: known }, { name: gone }) => {
      if (!known.delete(gone)) return reject('no-such-point');
    }),
  })
  .queries({ all: call({ returns: points }, ({ points: known }) => known.all()) })
  .queriesBy('service', {
    /** Returns the requested place if it's allowed, or else the nearest point. Returns `null` if there are none. */
    appearsAt: call({ takes: { place: t.place }, returns: t.place.optional }, ({ points: known }, { place }) => {
      const near = known
        .all()
        .map((each) => ({ at: each.place, mm: distanceMm(place, each.place) - each.metres * 1_000 }));
      const [nearest] = near.sort((a, b) => a.mm - b.mm);
      if (nearest === undefined) return null;
      return nearest.mm <= 0 ? place : nearest.at;
    }),
  });

/** The nearest point may lie in any zone, so the region's own log keeps all of them. */
export const spawns: StockFeature<typeof calls> = {
  ...stockFeature('spawns', calls),
  stockTraits: { inZones: 'none' },
};
