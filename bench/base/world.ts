// A generated map of 16,384 tiles a side, on which one command builds a base of 5,000 pieces.
import { feature, layer, t, takes, tilemaps, world } from 'bluemarble';

export const BASE = { x: 8_150, y: 8_205, width: 100, height: 50 };

/** Neighbours differ, so the pieces pack badly. Each round changes all of them. */
export function pieceAt(x: number, y: number, round: number): { kind: 'wall' | 'floor'; health: number } {
  return { kind: x % 10 === 0 || y % 7 === 0 ? 'wall' : 'floor', health: 1 + ((x * 7 + y * 13 + round) % 100) };
}

function wildAt(x: number, y: number): 'grass' | 'tree' | 'water' {
  const [east, south] = [x - 8_192, y - 8_192];
  if (east * east + south * south > 7_000 * 7_000) return 'water';
  return ((x * x * 31 + y * y * 17 + x * y) % 1_009) % 11 === 1 ? 'tree' : 'grass';
}

const maps = tilemaps(
  { isle: { width: 16_384, height: 16_384, objects: [{ type: 'spawn', x: 8_200.5, y: 8_200.5 }] } },
  { start: 'isle' },
);

const land = layer(
  { kind: t.word('grass', 'tree', 'wall', 'water', 'floor').seen, health: t.int(0, 100).seen },
  {
    generate: ({ x, y }) => ({ kind: wildAt(x, y), health: 0 }),
    blocks: { steps: { kind: ['tree', 'wall', 'water'] }, sight: { kind: ['wall'] } },
  },
);

const building = feature('regional', { maps, land }).commands({
  build: takes({ round: t.int(0, 1_000_000) }, (call, { round }) => {
    for (let y = BASE.y; y < BASE.y + BASE.height; y++)
      for (let x = BASE.x; x < BASE.x + BASE.width; x++) call.land.set({ x, y }, pieceAt(x, y, round));
  }),
});

export default world({ building }, { stock: [] });
