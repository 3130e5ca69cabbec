// The small map, with dots for heroes, monsters and portals. A click on it walks there.
import type { Land, Point } from '../art/land.ts';
import {
  BLUE,
  COBBLE,
  CRYPT,
  css,
  DIRT,
  GOLD,
  GRASS,
  INK,
  LEAF,
  RED,
  SEA,
  STONE,
  TEAL,
  WHITE,
} from '../art/palette.ts';
import { penOf, Pixels, type Sprite } from '../art/pixels.ts';
import type { Game } from '../play/game.ts';
import type { Orders } from '../play/orders.ts';
import { part, partOf } from './elements.ts';
import { announce } from './notices.ts';
import { openWindow } from './windows.ts';

const WIDTH = 180;
const TITLES: Readonly<Record<string, string>> = { town: 'Hearthwick', meadow: 'The Meadow', vault: 'The Vault' };
const MARKS: Readonly<Record<string, number>> = {
  portal: TEAL[3],
  gate: TEAL[3],
  vendor: GOLD[3],
  auctioneer: GOLD[3],
};

/** Returns a function that draws the map. Call it once for each frame. */
export function showSmallMap({ me, scene }: Game, orders: Orders): () => void {
  const canvas = partOf('small-map', HTMLCanvasElement);
  const pen = penOf(canvas);
  let drawn: { readonly land: Land; readonly plan: Sprite } | undefined;
  canvas.addEventListener('pointerdown', ({ offsetX, offsetY }) => {
    const tilesPerPixel = (scene.land?.tiles.width ?? 0) / canvas.clientWidth;
    orders.walk({ x: offsetX * tilesPerPixel, y: offsetY * tilesPerPixel });
  });
  me.position.on((motion) => {
    const title = motion.kind === 'map' && (TITLES[motion.map.name] ?? motion.map.name);
    if (!title || title === part('area').textContent) return;
    part('area').textContent = title;
    announce(title);
    openWindow.set('none');
  });
  return () => {
    const { land, heroes, monsters, party, self } = scene;
    if (!land) return;
    const scale = WIDTH / land.tiles.width;
    if (drawn?.land !== land) {
      drawn = { land, plan: planOf(land) };
      Object.assign(canvas, { width: WIDTH, height: Math.round(land.tiles.height * scale) });
    }
    const dot = ({ x, y }: Point, colour: number, side: number) => {
      const [left, top] = [Math.round(x * scale - side / 2), Math.round(y * scale - side / 2)];
      pen.fillStyle = css(INK);
      pen.fillRect(left - 1, top - 1, side + 2, side + 2);
      pen.fillStyle = css(colour);
      pen.fillRect(left, top, side, side);
    };
    pen.imageSmoothingEnabled = false;
    pen.drawImage(drawn.plan, 0, 0, canvas.width, canvas.height);
    for (const landmark of land.landmarks) if (landmark.kind in MARKS) dot(landmark, MARKS[landmark.kind] ?? WHITE, 5);
    for (const monster of monsters.values()) dot(monster, RED[2], 2);
    for (const hero of heroes.values()) dot(hero, party.includes(hero.id) ? BLUE[3] : WHITE, 3);
    dot(self, GOLD[2], 5);
  };
}

function planOf(land: Land): Sprite {
  const { width, height } = land.tiles;
  const colourAt = (x: number, y: number) => {
    if (land.isWater(x, y)) return SEA[1];
    if (land.isDungeon) return land.isStoneWall(x, y) ? INK : CRYPT[3];
    if (land.isForest(x, y)) return LEAF[1];
    if (land.solidOf(x, y) !== '') return land.solidOf(x, y) === 'house' ? RED[1] : STONE[1];
    return land.floorOf(x, y) === '' ? GRASS[2] : land.floorOf(x, y) === 'plaza' ? COBBLE[2] : DIRT[2];
  };
  return new Pixels(width, height).box([0, 0, width, height], colourAt).finish();
}
