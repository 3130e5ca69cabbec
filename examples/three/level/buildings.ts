// The bridge over the road, and the tower with its stairs.
import { type BufferGeometry, ConeGeometry, CylinderGeometry, ExtrudeGeometry, Shape } from 'three';
import { RIDGE_Y } from './land.ts';
import { block, paint } from './model.ts';

const [STONE, TRIM, WOOD, ROOF] = ['#f0e4cc', '#c2ab8a', '#b9834f', '#d1543f'];
export const TOWER = { x: 24, side: 12, wall: 0.6, storey: 4, storeys: 3 };
const STAIRS = { steps: 16, tread: 0.4, width: 2.4 };
const INSIDE = TOWER.side - 2 * TOWER.wall;
const WALL_X = -(TOWER.side - TOWER.wall) / 2;

export const floorY = (storey: number) => RIDGE_Y + 0.1 + storey * TOWER.storey;

export const DOOR = {
  foot: [TOWER.x + WALL_X, floorY(0), 0] as const,
  shapes: [
    block([0, 0, 0], [0.3, 3, 2.4], '#8a5530'),
    ...[0.6, 2.2].map((y) => block([0, y, 0], [0.4, 0.2, 2.4], '#444')),
  ],
};

export function bridge(): BufferGeometry[] {
  const arch = (top: number, depth: number, z: number, color: string) => {
    const side = new Shape()
      .moveTo(-9, -1)
      .lineTo(-9, top)
      .quadraticCurveTo(0, top + 2, 9, top);
    side.lineTo(9, -1).lineTo(5, -1).absellipse(0, -1, 5, 5.4, 0, Math.PI, false);
    return paint(new ExtrudeGeometry(side, { depth, bevelEnabled: false, curveSegments: 6 }).translate(0, 0, z), color);
  };
  return [arch(RIDGE_Y, 4, -2, TRIM), ...[-2.4, 2].map((z) => arch(RIDGE_Y + 0.7, 0.4, z, STONE))];
}

export function tower(): BufferGeometry[] {
  const shapes = [block([0, floorY(0) - 1, 0], [TOWER.side + 0.6, 1, TOWER.side + 0.6], TRIM)];
  shapes.push(block([0, floorY(0), 0], [7, 0.02, 3], ROOF));
  for (let storey = 0; storey < TOWER.storeys; storey++) {
    // The stairs change sides from storey to storey.
    const parts = stairsAndCeiling().map((shape) => shape.rotateY(storey * Math.PI));
    parts.push(...onEachSide((side) => (storey > 0 ? wall(1, 2) : wall(0, side === 0 ? 3 : 0))));
    shapes.push(...parts.map((shape) => shape.translate(0, floorY(storey), 0)));
  }
  shapes.push(...onEachSide(battlements).map((shape) => shape.translate(0, floorY(TOWER.storeys), 0)));
  return shapes.map((shape) => shape.translate(TOWER.x, 0, 0));
}

/** `build` makes the western side, which is side 0. */
function onEachSide(build: (side: number) => BufferGeometry[]): BufferGeometry[] {
  return [0, 1, 2, 3].flatMap((side) => build(side).map((shape) => shape.rotateY((side * Math.PI) / 2)));
}

/** Returns a wall with a window or a doorway in its middle. */
function wall(sill: number, gap: number): BufferGeometry[] {
  const { storey, side, wall: thick } = TOWER;
  const piece = (y: number, z: number, height: number, width: number) =>
    height > 0 ? [block([WALL_X, y, z], [thick, height, width], STONE)] : [];
  return [
    ...[-1, 1].flatMap((end) => piece(0, end * 3.6, storey, 4.8)),
    ...piece(0, 0, sill, 2.4),
    ...piece(sill + gap, 0, storey - sill - gap, 2.4),
    block([-side / 2 - 0.075, storey - 0.3, 0], [0.15, 0.3, side], TRIM),
  ];
}

function stairsAndCeiling(): BufferGeometry[] {
  const { steps, tread, width } = STAIRS;
  const [z, y, landing] = [(width - INSIDE) / 2, TOWER.storey - 0.3, (INSIDE - steps * tread) / 2];
  const step = (at: number) =>
    block(
      [(at + 0.5 - steps / 2) * tread, 0, z],
      [tread, ((at + 1) * TOWER.storey) / steps, width],
      at % 2 ? WOOD : '#cf9c62',
    );
  return [
    ...Array.from({ length: steps }, (_, at) => step(at)),
    block([0, y, width / 2], [INSIDE, 0.3, INSIDE - width], WOOD),
    ...[-1, 1].map((end) => block([(end * (INSIDE - landing)) / 2, y, z], [landing, 0.3, width], WOOD)),
  ];
}

function battlements(): BufferGeometry[] {
  const [corner, height] = [TOWER.side / 2, TOWER.storeys * TOWER.storey + 3];
  return [
    block([WALL_X, 0, 0], [TOWER.wall, 0.7, TOWER.side], STONE),
    ...[-3, 0, 3].map((z) => block([WALL_X, 0.7, z], [TOWER.wall, 0.7, 1.5], STONE)),
    paint(new CylinderGeometry(1.1, 1.2, height, 8).translate(-corner, 2.5 - height / 2, corner), TRIM),
    paint(new ConeGeometry(1.6, 3, 8).translate(-corner, 4, corner), ROOF),
  ];
}
