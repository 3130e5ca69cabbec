// Draws one level with three.js: its solids, its walkable floor and its objects.
//
// `main.tsx` makes one for the chosen level. It draws only after a change, so an open page costs nothing.
import * as three from 'three';
import { OrbitControls } from 'three/addons/controls/OrbitControls.js';
import type { Mesh, Point3 } from '../base/levels/level.ts';
import { unpackLevel } from '../base/levels/packed-level.ts';
import type { LevelView, ViewedObject } from '../wire/page/level-view.ts';

export const COLOURS = {
  solids: '#aab2bd',
  reached: '#35c28b',
  apart: '#f0b042',
  object: '#62b0ff',
  unreached: '#ff5d73',
} as const;

/** The floor lies this far above its true height, in metres, so that the solids don't cover it. */
const FLOOR_LIFT = 0.25;
const PIN_METRES = 2;
const CLOSE_METRES = 12;

export interface Shown {
  readonly solids: boolean;
  readonly floor: boolean;
  /** Nothing above this height is drawn, so that rooms can be seen from above. */
  readonly cutMetres: number;
}

export class LevelStage {
  readonly bounds: three.Box3;
  readonly #renderer: three.WebGLRenderer;
  readonly #scene = new three.Scene();
  readonly #camera = new three.PerspectiveCamera(45);
  readonly #controls: OrbitControls;
  readonly #solids: three.Object3D;
  readonly #floor = new three.Group();
  readonly #resizes: ResizeObserver;

  constructor(canvas: HTMLCanvasElement, { packed, reached, objects }: LevelView) {
    const { solids, floor } = unpackLevel(packed);
    this.#solids = surfaceOf(solids, COLOURS.solids);
    this.#floor.add(
      surfaceOf(partOf(floor, reached, '1'), COLOURS.reached),
      surfaceOf(partOf(floor, reached, '0'), COLOURS.apart),
    );
    this.#floor.position.y = FLOOR_LIFT;
    const sun = new three.DirectionalLight('#fff', 1.8);
    sun.position.set(2, 5, 3);
    this.#scene.background = new three.Color('#1b2028');
    this.#scene.add(this.#solids, this.#floor, sun, new three.HemisphereLight('#fff', '#445', 1.2));
    for (const object of objects) this.#scene.add(markOf(object));
    this.bounds = new three.Box3().setFromObject(this.#solids);
    this.#renderer = new three.WebGLRenderer({ canvas, antialias: true });
    this.#renderer.setPixelRatio(devicePixelRatio);
    this.#controls = new OrbitControls(this.#camera, canvas);
    this.#controls.screenSpacePanning = false;
    this.#controls.listenToKeyEvents(canvas);
    this.#controls.addEventListener('change', () => this.#draw());
    this.#resizes = new ResizeObserver(() => this.#fit(canvas));
    this.#resizes.observe(canvas);
    this.lookAt(this.bounds.getCenter(new three.Vector3()), this.bounds.getSize(new three.Vector3()).length());
  }

  show({ solids, floor, cutMetres }: Shown): void {
    this.#solids.visible = solids;
    this.#floor.visible = floor;
    this.#renderer.clippingPlanes = [new three.Plane(new three.Vector3(0, -1, 0), cutMetres)];
    this.#draw();
  }

  lookAt({ x, y, z }: Point3, metres: number = CLOSE_METRES): void {
    this.#controls.target.set(x, y, z);
    this.#camera.position.set(x + 0.25 * metres, y + 0.75 * metres, z + 0.8 * metres);
    this.#controls.update();
  }

  close(): void {
    this.#resizes.disconnect();
    this.#controls.dispose();
    this.#renderer.dispose();
  }

  #fit({ clientWidth, clientHeight }: HTMLCanvasElement): void {
    this.#renderer.setSize(clientWidth, clientHeight, false);
    this.#camera.aspect = clientWidth / clientHeight;
    this.#draw();
  }

  /** The depth's range follows the camera, or the floor would flicker from afar. */
  #draw(): void {
    const metres = this.#controls.getDistance();
    this.#camera.near = metres / 20;
    this.#camera.far = metres + this.bounds.min.distanceTo(this.bounds.max) * 2;
    this.#camera.updateProjectionMatrix();
    this.#renderer.render(this.#scene, this.#camera);
  }
}

function partOf({ points, corners }: Mesh, reached: string, letter: string): Mesh {
  return { points, corners: corners.filter((_, corner) => reached[Math.floor(corner / 3)] === letter) };
}

function surfaceOf({ points, corners }: Mesh, color: string): three.Mesh {
  const metres = Float32Array.from(points, (cm) => cm / 100);
  const geometry = new three.BufferGeometry().setAttribute('position', new three.BufferAttribute(metres, 3));
  geometry.setIndex(new three.BufferAttribute(corners, 1));
  return new three.Mesh(geometry, new three.MeshLambertMaterial({ color, flatShading: true, side: three.DoubleSide }));
}

/** An object shows through walls, as its box or as a pin. */
function markOf({ x, y, z, box, reach }: ViewedObject): three.Mesh {
  const color = reach === 'reached' ? COLOURS.object : COLOURS.unreached;
  const material = new three.MeshBasicMaterial({ color, transparent: true, opacity: 0.6, depthTest: false });
  if (box === undefined) {
    const pin = new three.ConeGeometry(PIN_METRES / 4, PIN_METRES).rotateX(Math.PI);
    return new three.Mesh(pin.translate(x, y + PIN_METRES / 2, z), material);
  }
  const { across, along, height } = box;
  const shape = new three.BoxGeometry(Math.hypot(...across) / 50, height / 100, Math.hypot(...along) / 50);
  return new three.Mesh(shape.rotateY(-Math.atan2(across[1], across[0])).translate(x, y + height / 200, z), material);
}
