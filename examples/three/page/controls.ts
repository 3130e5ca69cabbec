// Turns keys and the mouse into what the player wants, and keeps the camera behind them.
import type { Point3 } from 'bluemarble/client';
import { type Camera, MathUtils, Vector3 } from 'three';
import type { Physics, Wish } from './physics.ts';

const UP = new Vector3(0, 1, 0);
const CAMERA = { metres: 7, radius: 0.3, eyes: 1.5, radiansPerPixel: 0.006, radiansPerSecond: 2.5 };

export class Controls {
  readonly #held = new Set<string>();
  /** A quick tap may end before the next frame, and still counts. */
  readonly #tapped = new Set<string>();
  #yaw = 0;
  #pitch = 0.2;
  #metres = CAMERA.metres;

  constructor(canvas: HTMLCanvasElement) {
    addEventListener('keydown', ({ code, repeat, target }) => {
      if (target instanceof HTMLInputElement || repeat) return;
      this.#held.add(code);
      this.#tapped.add(code);
    });
    addEventListener('keyup', ({ code }) => this.#held.delete(code));
    addEventListener('blur', () => this.#held.clear());
    canvas.addEventListener('pointerdown', ({ pointerId }) => canvas.setPointerCapture(pointerId));
    canvas.addEventListener('pointermove', ({ buttons, movementX, movementY }) => {
      if (buttons === 0) return;
      this.#yaw -= movementX * CAMERA.radiansPerPixel;
      this.#pitch = MathUtils.clamp(this.#pitch + movementY * CAMERA.radiansPerPixel, -0.4, 1.3);
    });
  }

  /** Call it once in each frame. */
  read(speed: number, seconds: number): Wish & { readonly strikes: boolean; readonly uses: boolean } {
    const down = (...codes: string[]) => Number(codes.some((code) => this.#held.has(code) || this.#tapped.has(code)));
    this.#yaw += (down('ArrowLeft') - down('ArrowRight')) * CAMERA.radiansPerSecond * seconds;
    const way = new Vector3(down('KeyD') - down('KeyA'), 0, down('KeyS', 'ArrowDown') - down('KeyW', 'ArrowUp'));
    const { x, z } = way.setLength(speed).applyAxisAngle(UP, this.#yaw);
    const wish = { x, z, jumps: down('Space') > 0, strikes: down('KeyF') > 0, uses: this.#tapped.has('KeyE') };
    this.#tapped.clear();
    return wish;
  }

  /** The camera comes closer at once if a wall is in its way, and backs off slowly. */
  follow(camera: Camera, { x, y, z }: Point3, physics: Physics, seconds: number): void {
    const eyes = new Vector3(x, y + CAMERA.eyes, z);
    const back = new Vector3().setFromSphericalCoords(1, Math.PI / 2 - this.#pitch, this.#yaw);
    const free = physics.freeMetres(eyes, back, CAMERA.metres, CAMERA.radius);
    this.#metres = Math.min(free, MathUtils.damp(this.#metres, free, 3, seconds));
    camera.position.copy(eyes).addScaledVector(back, this.#metres);
    camera.rotation.set(-this.#pitch, this.#yaw, 0, 'YXZ');
  }
}
