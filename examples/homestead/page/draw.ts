// Draws the tiles and things around the player. Each picture is a list of shapes, in a tile of 40 by 40 pixels.
import type { Point } from 'bluemarble/client';
import type { Me } from './panels.ts';

export const TILE_PX = 40;

type Pen = CanvasRenderingContext2D;
type Shape = readonly [colour: string, x: number, y: number, width: number, height: number, radius: number];

const GROUND: Record<string, string> = { water: '#58a3c9', road: '#d2b981', square: '#d9d2bd' };
const SHADOW: Shape = ['#0002', 5, 28, 30, 10, 9];
const twice = ([colour, x, ...rest]: Shape, apartPx: number): Shape[] => [
  [colour, x, ...rest],
  [colour, x + apartPx, ...rest],
];
const PICTURES: Record<string, readonly Shape[]> = {
  square: [['#0001', 2, 2, 36, 36, 4]],
  water: [['#fff3', 8, 18, 14, 2, 1]],
  bare: [['#8b7448', 10, 20, 20, 11, 6]],
  tree: [SHADOW, ['#6d4a2b', 16, 20, 8, 15, 2], ['#2f6b3c', 2, -8, 36, 34, 17], ['#44884a', 7, -5, 21, 18, 10]],
  rock: [SHADOW, ['#7d848c', 5, 11, 30, 24, 10], ['#a8afb5', 9, 13, 16, 10, 5]],
  bush: [SHADOW, ['#4b8d43', 6, 13, 28, 22, 11], ['#d8435a', 12, 19, 6, 6, 3], ['#d8435a', 23, 23, 6, 6, 3]],
  wall: [
    ['#5f5a58', 0, 0, 40, 40, 2],
    ['#aaa39b', 1, 1, 38, 14, 2],
    ['#958e87', 1, 17, 18, 14, 2],
    ['#9d968e', 21, 17, 18, 14, 2],
  ],
  chest: [SHADOW, ['#7c4a22', 5, 10, 30, 25, 4], ['#b0733a', 5, 10, 30, 11, 4], ['#f5d365', 17, 17, 6, 8, 2]],
  furnace: [SHADOW, ['#55504d', 22, -2, 9, 14, 2], ['#77706a', 5, 7, 30, 28, 7], ['#2a2422', 12, 19, 16, 16, 6]],
  fire: [
    ['#f07a2a', 14, 22, 12, 12, 6],
    ['#ffd95e', 17, 27, 6, 7, 3],
  ],
  stall: [
    SHADOW,
    ...twice(['#6d4a2b', 6, 6, 3, 20, 1], 25),
    ['#b0733a', 4, 21, 32, 14, 3],
    ['#c9473c', 2, 0, 36, 11, 4],
    ['#f6efdc', 15, 0, 10, 11, 0],
  ],
  corpse: [
    SHADOW,
    ['#f3eee0', 9, 9, 22, 19, 10],
    ['#f3eee0', 14, 24, 12, 9, 2],
    ...twice(['#333', 13, 16, 5, 6, 3], 9),
  ],
  trap: [
    ['#b5392f', 6, 6, 28, 28, 14],
    ['#3a302c', 9, 9, 22, 22, 11],
    ['#ddd', 19, 11, 2, 18, 1],
    ['#ddd', 11, 19, 18, 2, 1],
  ],
};
const settler = (coat: string): Shape[] => [
  SHADOW,
  [coat, 10, 13, 20, 21, 7],
  ['#f4cfa4', 13, 2, 14, 14, 7],
  ['#6a4526', 10, 0, 20, 6, 3],
];

function paint(pen: Pen, corner: Point, shapes: readonly Shape[] = []): void {
  for (const [colour, x, y, width, height, radius] of shapes) {
    pen.fillStyle = colour;
    pen.beginPath();
    pen.roundRect(corner.x * TILE_PX + x, corner.y * TILE_PX + y, width, height, radius);
    pen.fill();
  }
}

function label(pen: Pen, { x, y }: Point, text: string): void {
  Object.assign(pen, { font: 'bold 12px system-ui', textAlign: 'center', fillStyle: '#fff' });
  Object.assign(pen, { strokeStyle: '#1d281c', lineWidth: 3, lineJoin: 'round' });
  pen.strokeText(text, x * TILE_PX, y * TILE_PX - 26);
  pen.fillText(text, x * TILE_PX, y * TILE_PX - 26);
}

function drawLand(pen: Pen, { position }: Me, middle: Point): void {
  const land = position.layer('isle.land');
  const [across, down] = [innerWidth / TILE_PX / 2, innerHeight / TILE_PX / 2];
  for (let y = Math.floor(middle.y - down); y < middle.y + down + 1; y++) {
    for (let x = Math.floor(middle.x - across); x < middle.x + across; x++) {
      const { kind, cracks } = land.get({ x, y }) ?? { kind: 'water', cracks: 0 };
      pen.fillStyle = GROUND[kind] ?? ((x + y) % 2 === 0 ? '#8dbb62' : '#89b75f');
      pen.fillRect(x * TILE_PX, y * TILE_PX, TILE_PX + 1, TILE_PX + 1);
      paint(pen, { x, y }, PICTURES[kind]);
      if (cracks > 0) paint(pen, { x, y }, [['#e2553f', 0, 35, 4 * cracks, 4, 1]]);
    }
  }
}

export function draw(pen: Pen, me: Me, aim: Point | undefined): void {
  const { position } = me;
  const { point } = position;
  if (!point) return;
  const [width, height] = [Math.round(innerWidth * devicePixelRatio), Math.round(innerHeight * devicePixelRatio)];
  if (pen.canvas.width !== width || pen.canvas.height !== height) Object.assign(pen.canvas, { width, height });
  pen.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  pen.translate(Math.round(innerWidth / 2 - point.x * TILE_PX), Math.round(innerHeight / 2 - point.y * TILE_PX));
  drawLand(pen, me, point);
  if (aim) paint(pen, { x: Math.floor(aim.x), y: Math.floor(aim.y) }, [['#fff4', 0, 0, 40, 40, 6]]);
  const cornerOf = ({ x, y }: Point) => ({ x: x - 0.5, y: y - 0.5 });
  for (const trap of position.figuresOf('isle.traps')) paint(pen, cornerOf(trap), PICTURES['trap']);
  for (const { row, ...box } of position.figuresOf('isle.boxes')) {
    paint(pen, cornerOf(box), PICTURES[row.team ? row.piece : 'corpse']);
    if (row.smeltsAt !== null) paint(pen, cornerOf(box), PICTURES['fire']);
  }
  for (const { row, isMe, ...at } of position.figuresOf('isle.settlers').toSorted((a, b) => a.y - b.y)) {
    paint(pen, cornerOf(at), settler(isMe ? '#3565b5' : '#b8573c'));
    if (!isMe) label(pen, at, `${row.name} ${'♥'.repeat(row.hearts)}`);
  }
}
