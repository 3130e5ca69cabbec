// Makes `src/dashboard/towns.json`: the names of the largest cities, for the page that shows the world.
//
//   node tools/launch.cjs run tools/town-names.ts
//
// They are the very cities in which test players are born. Source: GeoNames (CC BY 4.0).
import { writeFileSync } from 'node:fs';
import { cellOf, loadCoasts } from '../src/adapters/earth/land.ts';
import { loadTowns } from '../src/adapters/earth/towns.ts';
import { largestCities } from '../src/crowd/birth.ts';
import { createLand } from '../src/world/space/land.ts';

const TOWNS = 600;
const FILE: URL = new URL('../src/dashboard/towns.json', import.meta.url);

const regions = [{ name: 'the Earth', westLon: 0, eastLon: 0 }];
const towns = loadTowns(createLand(loadCoasts()));
const cities = largestCities({ towns, regions, citiesMax: TOWNS, cellOf });
const lines = cities.map(({ town: { name, lat, lon } }) => {
  return JSON.stringify([name, Number((lat / 1e7).toFixed(2)), Number((lon / 1e7).toFixed(2))]);
});
writeFileSync(FILE, `[\n${lines.join(',\n')}\n]\n`);
