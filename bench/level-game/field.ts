// The field as tiles. For the other side, `level-game.ts` replaces this file with the import of a level.
import { HOUNDS, HOUSES, HOUSE, SIDE, SPAWN } from './layout.ts';

const isHouse = (x: number, y: number): boolean =>
  HOUSES.some((house) => x >= house.x && x < house.x + HOUSE && y >= house.z && y < house.z + HOUSE);

export default {
  rows: Array.from({ length: SIDE }, (_row, y) =>
    Array.from({ length: SIDE }, (_tile, x) => (isHouse(x, y) ? '#' : '.')).join(''),
  ),
  objects: [{ type: 'spawn', x: SPAWN.x, y: SPAWN.z }, ...HOUNDS.map(({ x, z }) => ({ type: 'hound', x, y: z }))],
};
