// Draws a small LDtk project with one level, which may lie in a file of its own.
import type { Random } from '../../src/base/random.ts';
import { anyOf } from '../support/odd-values.ts';

export const PROJECT = 'project.ldtk';

const intGridValues = [
  { value: 1, identifier: 'rock', groupUid: 1 },
  { value: 2, identifier: 'Water' },
];
const defs = {
  layers: [{ uid: 1, intGridValues, intGridValuesGroups: [{ uid: 1, identifier: 'walls' }] }],
  tilesets: [{ uid: 2, identifier: 'Art', enumTags: [{ enumValueId: 'collides', tileIds: [7] }] }],
};
const FIELDS = { gold: 5, objectId: 3, route: [{ cx: 3, cy: 0 }], to: { entityIid: 'a', levelIid: 'town' } };

/** Returns the texts of the project and of its level's file. The first tile stays free for the spawn point. */
export function drawLdtkFiles(random: Random): Record<string, string> {
  const layer = (__identifier: string, __type: string, more: object) => ({
    __identifier,
    __type,
    __gridSize: 8,
    __pxTotalOffsetX: anyOf(random, [0, 0, 8]),
    __pxTotalOffsetY: 0,
    ...more,
  });
  const fieldInstances = Object.entries(FIELDS).map(([__identifier, __value]) => ({ __identifier, __value }));
  const chest = { __identifier: 'Chest', iid: 'a', px: [4, 8], __pivot: [0.5, 1], width: 8, height: 8, fieldInstances };
  const intGridCsv = Array.from({ length: 16 }, (_, at) => (at === 0 ? 0 : random.integer(0, 2)));
  const art = { __tilesetDefUid: 2, [anyOf(random, ['gridTiles', 'autoLayerTiles'])]: [{ t: 7, px: [16, 8], f: 1 }] };
  const layerInstances = [
    layer('Things', 'Entities', { entityInstances: [chest] }),
    layer('low', anyOf(random, ['Tiles', 'AutoLayer']), art),
    layer('Land', 'IntGrid', { layerDefUid: 1, __cWid: 4, __cHei: 4, intGridCsv }),
  ];
  const level = { identifier: 'Town', iid: 'town', pxWid: 32, pxHei: 32, layerInstances };
  const levels = [random.chance(1, 3) ? { ...level, layerInstances: null, externalRelPath: 'level' } : level];
  const listed = random.chance(1, 3) ? { worlds: [{ identifier: 'World', levels }] } : { levels };
  const project = { jsonVersion: '1.5.3', defaultGridSize: 8, defs, ...listed };
  return { [PROJECT]: JSON.stringify(project), level: JSON.stringify(level) };
}
