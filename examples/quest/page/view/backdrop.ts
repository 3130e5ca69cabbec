// A small scene for the title screen, which shows before the page has reached the world.
import { Land, type Point } from '../art/land.ts';
import { noise } from '../art/noise.ts';
import { Actor, Scene } from './scene.ts';

const MIDDLE = { x: 20, y: 12 };
const LANDMARKS = [
  ['road', 20, 17, 40, 2],
  ['house', 11.5, 12, 5, 4],
  ['lamp', 15.5, 15.5, 0, 0],
  ['barrel', 8.5, 14.5, 0, 0],
  ['campfire', 25.5, 14.5, 0, 0],
] as const;

export function backdrop(): Scene {
  const scene = new Scene(0);
  scene.heroes.clear();
  Object.assign(scene.self, MIDDLE);
  const landmarks = LANDMARKS.map(([kind, x, y, width, height], id) => ({ id, kind, x, y, width, height, label: '' }));
  scene.land = new Land({ width: 40, height: 24, isInstance: false, tileAt }, landmarks);
  scene.heroes.set(1, Object.assign(new Actor(1, 'hero', { x: 24.2, y: 14.7 }), { armor: 'plate', weapon: 'sword' }));
  scene.heroes.set(2, Object.assign(new Actor(2, 'hero', { x: 26.8, y: 14.8 }), { weapon: 'staff', facesLeft: true }));
  scene.monsters.set(1, new Actor(1, 'slime', { x: 13, y: 18.8 }));
  return scene;
}

function tileAt({ x, y }: Point): 'ground' | 'water' | 'wall' {
  if (Math.hypot((x - 30) / 5, (y - 10) / 3) < 1) return 'water';
  return Math.hypot((x - MIDDLE.x) / 15, (y - 14) / 7) + noise(x, y) * 0.2 > 1.15 ? 'wall' : 'ground';
}
