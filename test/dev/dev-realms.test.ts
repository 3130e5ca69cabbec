// Which realms a start of `bluemarble dev` gives a new or a stored world.
import assert from 'node:assert/strict';
import test from 'node:test';
import { devRealms, plannedTopology } from '../../src/dev/dev-realms.ts';
import type { WorldFile } from '../../src/host/core/world-file.ts';
import { feature, tilemaps, world } from '../../src/index.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import type { Feature } from '../../src/world/core/feature.ts';

const harbour = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const fileOf = (features: readonly Feature[]): WorldFile => ({ file: 'world.ts', features }) as WorldFile;
const withMaps = (options: { readonly realms?: true }): WorldFile =>
  fileOf(
    world(
      {
        camp: feature('regional', { maps: tilemaps({ harbour }, { start: 'harbour', ...options }) }).commands({
          rest: () => 1,
        }),
      },
      { stock: [] },
    ),
  );
const FILE = withMaps({ realms: true });

function planned(realms: string | undefined, topology?: Topology, file: WorldFile = FILE): Topology {
  const stored = topology && { folder: 'data', basePort: 7400, topology };
  return plannedTopology({ basePort: 7400, realms: realms?.split(',') }, stored, file);
}
const namesIn = (topology: Topology): string => String(devRealms(topology).map(({ name }) => name));

test('a new world has the named realms, and a stored one gains those that it lacks', () => {
  assert.equal(namesIn(planned('us,eu')), 'us,eu');
  assert.equal(namesIn(planned('asia,eu', planned(undefined))), 'eu,asia');
  const stored = planned('eu,asia');
  for (const same of [undefined, 'eu,asia', 'asia,eu']) assert.equal(planned(same, stored), stored);
  assert.equal(namesIn(planned('eu,us,asia', stored)), 'eu,asia,us');
});

test('a start that lacks a stored realm is refused with the option that keeps the data', () => {
  assert.throws(() => planned('eu,us', planned('eu,asia')), /has the realm asia.*--realms eu,asia,us\..*--reset/);
  assert.throws(() => planned('us,asia', planned(undefined)), /has the realm eu.*--realms eu,us,asia\./);
});

test('a file without the option is refused with the line to write', () => {
  const plain = withMaps({});
  for (const stored of [undefined, planned(undefined, undefined, plain)])
    assert.throws(() => planned('eu,asia', stored, plain), /Write `tilemaps\(.*start: 'harbour', realms: true/);
  assert.throws(() => planned('eu,asia', undefined, fileOf([])), /world.ts has none. Leave --realms out/);
});

test("eight realms fit into the world's ports, and further ones and bad names are refused", () => {
  const ports = planned('a,b,c,d,e,f,g,h').nodes.map(({ httpPort }) => httpPort);
  assert.ok(new Set(ports).size === ports.length && ports.every((port) => port > 7400 && port < 7500));
  assert.throws(() => planned('a,b,c,d,e,f,g,h,i'), /8 realms at most/);
  for (const stored of [undefined, planned(undefined)]) {
    assert.throws(() => planned('eu,Asia', stored), /"Asia".*a-z/);
    assert.throws(() => planned('eu,global', stored), /global-1.*another name/);
  }
});
