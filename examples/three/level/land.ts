// The valley: a road cuts through a ridge, and cliffs keep the players in.
import { type BufferGeometry, Color, ConeGeometry, IcosahedronGeometry, MathUtils, PlaneGeometry } from 'three';
import { block, paint } from './model.ts';

const { clamp, lerp, seededRandom, smoothstep } = MathUtils;
export const RIDGE_Y = 4.5;

const fromRoad = (x: number, z: number) => Math.abs(x - 3 * Math.sin(z / 9) * smoothstep(Math.abs(z), 18, 36));
const fromRidge = (x: number, z: number) => Math.hypot(x - clamp(x, -14, 24), z);
/** A footpath leads from the road up the western hill, and over the bridge to the tower. */
const fromPath = (x: number, z: number) =>
  Math.min(
    x < -6 && z > 0 ? Math.abs(Math.hypot(x + 6, z - 11) - 11) : Infinity,
    Math.hypot(x - clamp(x, -6, 0), z - 22),
    Math.hypot(x - clamp(x, 7, 18), z),
  );

export function heightAt(x: number, z: number): number {
  const meadow = 1 + Math.sin(x / 6 + 1) * Math.cos(z / 7);
  const ridge = lerp(RIDGE_Y, meadow, smoothstep(fromRidge(x, z), 9, 22));
  const bank = smoothstep(fromRoad(x, z), 3, 7 + 6 * smoothstep(Math.abs(z), 6, 22));
  const cliffs = smoothstep(Math.hypot(x, z), 39, 50) * (17 + 3 * Math.sin(x / 5) * Math.sin(z / 4 + 2));
  return ridge * bank + cliffs;
}

export function hills(): BufferGeometry {
  const shape = new PlaneGeometry(108, 108, 72, 72).rotateX(-Math.PI / 2);
  const points = shape.getAttribute('position');
  for (let at = 0; at < points.count; at++) points.setY(at, heightAt(points.getX(at), points.getZ(at)));
  return paint(shape, (x, y, z) => {
    const slope = Math.hypot(heightAt(x + 0.5, z) - heightAt(x - 0.5, z), heightAt(x, z + 0.5) - heightAt(x, z - 0.5));
    const trodden = 1 - smoothstep(Math.min(fromRoad(x, z), fromPath(x, z) + 1), 1.6, 3);
    return new Color('#5fa845')
      .lerp(new Color('#9fca55'), 0.35 + 0.25 * Math.sin(x / 4) * Math.sin(z / 5) + 0.2 * seededRandom())
      .lerp(new Color('#e0c48c'), y < RIDGE_Y + 1 ? trodden : 0)
      .lerp(new Color('#a39a94'), smoothstep(slope, 0.8, 1.4));
  });
}

export function woods(): BufferGeometry[] {
  // The trees stand on a sunflower's spiral, so no two of them touch.
  return Array.from({ length: 110 }, (_, count) => {
    const [radius, angle] = [4 * Math.sqrt(count), 2.4 * count];
    const [x, z] = [radius * Math.cos(angle), radius * Math.sin(angle)];
    if (fromRoad(x, z) < 8 || fromRidge(x, z) < 11 || fromPath(x, z) < 4) return [];
    return plant(count % 5, 1 + 0.5 * seededRandom()).map((shape) =>
      shape.rotateY(angle).translate(x, heightAt(x, z), z),
    );
  }).flat();
}

function plant(kind: number, size: number): BufferGeometry[] {
  if (kind === 0) return [paint(new IcosahedronGeometry(size).scale(1.2, 0.7, 1), '#a9a6a3')];
  const trunk = block([0, -1, 0], [0.5, 4.5, 0.5], '#7a5236');
  const crown = (color: string) => paint(new IcosahedronGeometry(1.7 * size).translate(0, 3 + 1.4 * size, 0), color);
  if (kind < 3) return [trunk, crown(kind === 1 ? '#e8a13c' : '#6dbb4a')];
  const tier = (at: number) => new ConeGeometry((1.8 - 0.45 * at) * size, 2.6, 6).translate(0, 4.4 + 1.4 * at, 0);
  return [trunk, ...[0, 1, 2].map((at) => paint(tier(at), '#2f7d55'))];
}
