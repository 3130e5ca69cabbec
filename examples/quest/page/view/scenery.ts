// Decides what stands where: a sprite for each object of the map, for each wall, and for the forest around it.
import { bones, flame, sconce, wall } from '../art/dungeon.ts';
import { hero } from '../art/heroes.ts';
import type { Land, Landmark } from '../art/land.ts';
import { bush, mushrooms, rock, tree } from '../art/nature.ts';
import { hash, noise, pick } from '../art/noise.ts';
import { FIRE, TEAL, VIOLET } from '../art/palette.ts';
import { type Box, type Sprite, TILE } from '../art/pixels.ts';
import { isProp, prop } from '../art/props.ts';
import { CHIMNEY, fence, fountain, house, lamp, logs, portal, stall } from '../art/town.ts';

/** A sprite that stands at a point, in pixels. Whatever stands lower on the screen hides it. */
export interface Standee {
  readonly x: number;
  readonly y: number;
  sprite(nowMs: number): Sprite;
  /** Draws the sprite this much higher. */
  readonly lift?: number;
  /** The width of its shadow. */
  readonly shadow?: number;
  /** The colour of its light. */
  readonly glow?: number;
  /** Where its smoke rises, seen from its foot. */
  readonly smoke?: readonly [number, number];
}

/** The tallest sprite reaches this many tiles into the view. */
const MARGIN = 3;
const frameOf = (nowMs: number, frames: number) => Math.floor(nowMs / 130) % frames;

export class Scenery {
  readonly #land: Land;
  readonly #objects: readonly Standee[];
  readonly #byTile = new Map<number, readonly Standee[]>();

  constructor(land: Land) {
    this.#land = land;
    this.#objects = land.landmarks.flatMap((landmark) => standeesOf(landmark));
  }

  within([left, top, width, height]: Box): Standee[] {
    const found = this.#objects.filter(
      ({ x, y }) => x > left - 90 && x < left + width + 90 && y > top - 90 && y < top + height + 140,
    );
    for (let y = Math.floor(top / TILE) - 1; y < (top + height) / TILE + MARGIN; y++) {
      for (let x = Math.floor(left / TILE) - 1; x < (left + width) / TILE + 1; x++) {
        const standees = this.#byTile.get(y * 4_096 + x) ?? standeesOnTile(this.#land, x, y);
        this.#byTile.set(y * 4_096 + x, standees);
        found.push(...standees);
      }
    }
    return found;
  }
}

function standeesOnTile(land: Land, column: number, row: number): Standee[] {
  const [x, y] = [(column + 0.5) * TILE, (row + 1) * TILE];
  const luck = hash(column, row, 9);
  if (land.isForest(column, row)) {
    const isInWood = land.isForest(column - 1, row) || land.isForest(column + 1, row);
    if (isInWood && (column + row) % 2 !== 0) return [still(x, y, bush(column & 3))];
    if (!isInWood && luck < 0.2) return [{ ...still(x, y, rock()), shadow: 20 }];
    return [treeAt(x + Math.round(luck * 8 - 4), y - Math.round(hash(column, row) * 6))];
  }
  if (land.isStoneWall(column, row)) {
    const sides = { n: [0, -1], e: [1, 0], s: [0, 1], w: [-1, 0] } as const;
    const open = Object.entries(sides).filter(([, [dx, dy]]) => !land.isStoneWall(column + dx, row + dy));
    const isBuried = [-1, 0, 1].every((dy) => [-1, 0, 1].every((dx) => land.isStoneWall(column + dx, row + dy)));
    if (isBuried && land.isDungeon) return [];
    const letters = open.map(([side]) => side).join('');
    if (!land.isDungeon || !letters.includes('s') || column % 4 !== 0)
      return [still(x, y, wall(letters, column % 8 === 2 ? 0 : 1 + Math.floor(luck * 8), !land.isDungeon))];
    return [
      still(x, y, wall(letters, 1, false)),
      { ...still(x, y + 1, sconce()), lift: 4 },
      { ...fireAt(x, y + 2, row), lift: 12 },
    ];
  }
  if (land.solidOf(column, row) === 'fence') {
    const sprite = fence(land.solidOf(column + 1, row) === 'fence', land.solidOf(column, row + 1) === 'fence');
    return [{ ...still(x, y - 4, sprite), lift: -16 }];
  }
  if (luck > 0.008 || land.floorOf(column, row) !== '' || land.isWater(column, row)) return [];
  return [{ ...still(x, y - 12, land.isDungeon ? bones(column & 1) : mushrooms()), lift: -8 }];
}

function standeesOf({ id, kind, width, height, ...middle }: Landmark): Standee[] {
  const x = Math.round(middle.x * TILE);
  const y = Math.round((middle.y + Math.max(1, height) / 2) * TILE);
  switch (kind) {
    case 'house': {
      const sprite = house(width, height, Math.floor(middle.x + middle.y) % 4);
      const smoke = [sprite.width / 2 + CHIMNEY.x, CHIMNEY.y - sprite.height] as const;
      return [{ ...still(x, y, sprite), shadow: sprite.width, smoke }];
    }
    case 'vendor':
    case 'auctioneer': {
      const trader = hero(kind === 'vendor' ? 4 : 9, 'tunic', 0, false);
      return [
        { ...still(x, y - 12, stall(kind !== 'vendor')), shadow: 44 },
        { ...still(x, y - 4, trader), shadow: 12 },
      ];
    }
    case 'fountain':
      return [{ x, y: y - 4, lift: -4, shadow: 42, sprite: (nowMs) => fountain(frameOf(nowMs, 4)) }];
    case 'portal':
      return [{ x, y: y - 12, lift: -6, glow: TEAL[2], sprite: (nowMs) => portal(frameOf(nowMs, 8)) }];
    case 'gate':
      return [{ ...still(x, y - 8, prop(kind)), shadow: 44, glow: VIOLET[2] }];
    case 'lamp':
      return [{ ...still(x, y - 3, lamp()), shadow: 9, glow: FIRE[1] }];
    case 'campfire':
      return [still(x, y - 3, logs()), { ...fireAt(x, y - 2, id), lift: 6, smoke: [0, -14] }];
    case 'bones':
      return [{ ...still(x, y - 12, bones(id & 1)), lift: -8 }];
    default:
      return isProp(kind) ? [{ ...still(x, y - 1, prop(kind)), shadow: prop(kind).width }] : [];
  }
}

function still(x: number, y: number, sprite: Sprite): Standee {
  return { x, y, sprite: () => sprite };
}

function treeAt(x: number, y: number): Standee {
  const isPine = noise(x / 130, y / 130) + hash(x, y) * 0.3 > 0.72;
  const kind = isPine ? 'pine' : pick(['oak', 'oak', 'oak', 'oak', 'oak', 'maple', 'cherry'], hash(x, y, 1));
  return { ...still(x, y, tree(kind, Math.floor(hash(x, y, 2) * 4))), shadow: 28 };
}

function fireAt(x: number, y: number, id: number): Standee {
  return { x, y, glow: 0xff8a30, sprite: (nowMs) => flame((frameOf(nowMs, 4) + id) % 4) };
}
