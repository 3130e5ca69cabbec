// What a town on the globe is called: the nearest of the world's largest cities, or where it lies.
//
// `stage.ts` asks. The list is made by the tool of the same name. Source: GeoNames (CC BY 4.0).
import { degreesBetween } from './crowd-map.ts';
import towns from './towns.json' with { type: 'json' };

const REACH_DEGREES = 0.6;

export function nearestTown(place: { readonly lat: number; readonly lon: number }): string {
  let [name, least] = [coordinates(place), REACH_DEGREES];
  for (const [town, lat, lon] of towns) {
    const far = degreesBetween({ lat: Number(lat), lon: Number(lon) }, place);
    if (far < least) [name, least] = [String(town), far];
  }
  return name;
}

function coordinates({ lat, lon }: { readonly lat: number; readonly lon: number }): string {
  return `${Math.abs(lat).toFixed(1)}° ${lat < 0 ? 'S' : 'N'} ${Math.abs(lon).toFixed(1)}° ${lon < 0 ? 'W' : 'E'}`;
}
