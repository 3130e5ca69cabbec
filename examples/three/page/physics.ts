// Moves the own player through the level, with Rapier's character controller. The server checks the result.
import RAPIER from '@dimforge/rapier3d-compat';
import type { Point3 } from 'bluemarble/client';
import { Mesh, type Object3D, Vector3 } from 'three';
import { BODY } from '../rules/tuning.ts';

await RAPIER.init();

/** The controller keeps this gap around the body. */
const SKIN = 0.02;
const STEP_SECONDS_MAX = 1 / 60;
const FALL_SPEED_MAX = 40;
const SLOPE = (BODY.slope * Math.PI) / 180;
const [DOWN, UPRIGHT] = [new Vector3(0, -1, 0), new RAPIER.Quaternion(0, 0, 0, 1)];

export interface Wish {
  /** The velocity on the ground, in metres per second. */
  readonly x: number;
  readonly z: number;
  readonly jumps: boolean;
}

export class Physics {
  readonly #world = new RAPIER.World({ x: 0, y: 0, z: 0 });
  readonly #capsule = RAPIER.ColliderDesc.capsule(BODY.height / 2 - BODY.radius, BODY.radius);
  readonly #body = this.#world.createCollider(this.#capsule);
  readonly #controller = this.#world.createCharacterController(SKIN);
  readonly #doors = new Map<string, RAPIER.Collider[]>();
  /** The speed upwards. */
  #rise = 0;
  #isStanding = false;
  #lastY = NaN;

  constructor(level: Object3D) {
    level.updateMatrixWorld();
    this.#addSolids(level);
    this.#world.step();
    this.#controller.enableAutostep(BODY.step, 0.1, false);
    this.#controller.enableSnapToGround(BODY.step);
    this.#controller.setMaxSlopeClimbAngle(SLOPE);
    this.#controller.setMinSlopeSlideAngle(SLOPE);
  }

  /** Returns where the feet are after some time. `from` differs from the last result if the world has moved them. */
  move(from: Point3, wish: Wish, seconds: number): Point3 {
    if (from.y !== this.#lastY) this.#rise = 0;
    const lift = BODY.height / 2 + SKIN;
    const middle = new Vector3(from.x, from.y + lift, from.z);
    const steps = Math.ceil(seconds / STEP_SECONDS_MAX);
    for (let step = 0; step < steps; step++) this.#step(middle, wish, seconds / steps);
    this.#lastY = middle.y - lift;
    return { x: middle.x, y: this.#lastY, z: middle.z };
  }

  setDoor(name: string, isClosed: boolean): void {
    const changed = this.#doors.get(name)?.filter((collider) => collider.isEnabled() !== isClosed) ?? [];
    for (const collider of changed) collider.setEnabled(isClosed);
    if (changed.length > 0) this.#world.step();
  }

  /** Returns how far a ball can fly before it touches the level. `direction` has the length 1. */
  freeMetres(from: Point3, direction: Point3, metres: number, radius: number): number {
    const ball = new RAPIER.Ball(radius);
    const hit = this.#world.castShape(
      from,
      UPRIGHT,
      direction,
      ball,
      0,
      metres,
      true,
      undefined,
      undefined,
      this.#body,
    );
    return hit?.time_of_impact ?? metres;
  }

  #step(middle: Vector3, { x, z, jumps }: Wish, seconds: number): void {
    if (this.#isStanding) this.#rise = jumps ? Math.sqrt(2 * BODY.gravity * BODY.jump) : 0;
    this.#rise = Math.max(this.#rise - BODY.gravity * seconds, -FALL_SPEED_MAX);
    const wanted = new Vector3(x, this.#rise, z).multiplyScalar(seconds);
    this.#body.setTranslation(middle);
    this.#controller.computeColliderMovement(this.#body, wanted);
    const moved = this.#controller.computedMovement();
    middle.add(moved);
    if (wanted.y > 0) {
      // Rapier lets a jumper glide up a slope. That lift must cost speed, or the jump would be too high for the server.
      const left = this.#rise ** 2 - 2 * BODY.gravity * (moved.y - wanted.y);
      const hitsCeiling = moved.y < wanted.y / 2;
      this.#rise = hitsCeiling ? 0 : Math.sqrt(Math.max(0, left));
    }
    this.#isStanding = this.#rise <= 0 && this.#controller.computedGrounded() && this.#isOnGentleGround(middle);
  }

  /** Rapier also calls a cliff ground. A player who jumped up one would be corrected. */
  #isOnGentleGround(middle: Vector3): boolean {
    const [ray, metres] = [new RAPIER.Ray(middle, DOWN), BODY.height / 2 + BODY.step];
    const below = this.#world.castRayAndGetNormal(ray, metres, true, undefined, undefined, this.#body);
    const touched = Array.from(
      { length: this.#controller.numComputedCollisions() },
      (_, at) => this.#controller.computedCollision(at)?.normal1,
    );
    return [below?.normal, ...touched].some((normal) => normal && normal.y >= Math.cos(SLOPE));
  }

  /** Takes the same triangles as the server, by the nodes' custom properties. */
  #addSolids(node: Object3D, door?: RAPIER.Collider[]): void {
    const { type, name, solid } = node.userData;
    if (type === 'door') this.#doors.set(name, (door = []));
    else if (solid === false || ['spawn', 'portal', 'water'].includes(type)) return;
    if (node instanceof Mesh) {
      const { count } = node.geometry.getAttribute('position');
      const points = new Float32Array(3 * count);
      for (let at = 0; at < count; at++)
        node.localToWorld(node.getVertexPosition(at, new Vector3())).toArray(points, 3 * at);
      const corners = Uint32Array.from(node.geometry.index?.array ?? Array(count).keys());
      const collider = this.#world.createCollider(RAPIER.ColliderDesc.trimesh(points, corners));
      door?.push(collider);
    }
    for (const child of node.children) this.#addSolids(child, door);
  }
}
