// Draws everything from shapes. Replace them with your sprites. All points here are in tiles.
import type { FigureOf, FigureView, PlayerMap, Point } from 'bluemarble/client';
import type Phaser from 'phaser';
import { BODY_RADIUS, HEALTH } from '../rules/tuning.ts';
import type world from '../world.ts';

export const TILE_PX = 40;
const TILE_COLORS = { ground: 0x1d2438, water: 0x1f5687, wall: 0x56628c };
const LABEL = { fontFamily: 'system-ui, sans-serif', fontSize: 14, resolution: 2 };

type Fighter = FigureOf<typeof world, 'arena.fighters'>;

export function drawMap({ add }: Phaser.Scene, map: PlayerMap): Phaser.GameObjects.Graphics {
  const tiles = add.graphics().setDepth(-1);
  for (let y = 0; y < map.height; y++) {
    for (let x = 0; x < map.width; x++) {
      tiles.fillStyle(TILE_COLORS[map.tileAt({ x: x + 0.5, y: y + 0.5 })]);
      tiles.fillRect(x * TILE_PX, y * TILE_PX, TILE_PX - 1, TILE_PX - 1);
    }
  }
  return tiles;
}

export function fighterView({ add }: Phaser.Scene, { isMe, player }: Fighter): FigureView<Fighter> {
  const gun = add.rectangle(0, 0, 32, 8, 0xe8ecf5).setOrigin(0, 0.5);
  const body = add.circle(0, 0, BODY_RADIUS * TILE_PX, isMe ? 0x4fd6a0 : 0xff7a66);
  const health = add.rectangle(-20, -28, 40, 5, 0xb6f06a).setOrigin(0, 0.5);
  const name = add.text(0, -33, `Player ${player}`, LABEL).setOrigin(0.5, 1);
  const sprite = add.container(0, 0, [gun, body, health, name]);
  return {
    draw({ x, y, pose, row }) {
      sprite.setPosition(x * TILE_PX, y * TILE_PX);
      gun.setAngle(pose?.aim ?? 0);
      health.setScale(row.health / HEALTH, 1);
    },
    remove: () => sprite.destroy(),
  };
}

export function droneView({ add }: Phaser.Scene): FigureView<Point> {
  const star = add.star(0, 0, 6, 12, BODY_RADIUS * TILE_PX, 0xf5c451);
  return {
    draw: ({ x, y }) => star.setPosition(x * TILE_PX, y * TILE_PX).setRotation(x + y),
    remove: () => star.destroy(),
  };
}

export function showShot(scene: Phaser.Scene, from: Point, to: Point): void {
  const beam = scene.add.graphics().lineStyle(3, 0xfff3b0);
  fade(scene, beam.lineBetween(from.x * TILE_PX, from.y * TILE_PX, to.x * TILE_PX, to.y * TILE_PX));
}

export function showHit(scene: Phaser.Scene, { x, y }: Point): void {
  fade(scene, scene.add.star(x * TILE_PX, y * TILE_PX, 8, 10, 30, 0xffffff));
}

function fade({ tweens }: Phaser.Scene, shape: Phaser.GameObjects.GameObject): void {
  tweens.add({ targets: shape, alpha: 0, duration: 400, onComplete: () => shape.destroy() });
}
