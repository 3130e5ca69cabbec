// A player's body in Rapier, moved by its character controller as a game would move it.
//
// The scenario of honest play on levels uses it, so that the check of steps meets physics that we didn't write.
import RAPIER from '@dimforge/rapier3d-compat';
import { type Mesh, type Point3, USUAL_BODY } from '../../src/base/levels/level.ts';

await RAPIER.init();

const { radius, height, step, slope, jump, gravity } = USUAL_BODY;
/** The controller keeps this gap around the body. */
const SKIN = 0.02;
const LIFT: number = height / 2 + SKIN;
const FALL_SPEED_MAX = 40;
const SLOPE: number = (slope * Math.PI) / 180;

export interface Wish {
  /** In metres per second. */
  readonly x: number;
  readonly z: number;
  readonly jumps: boolean;
}

export class RapierBody {
  readonly #world = new RAPIER.World({ x: 0, y: 0, z: 0 });
  readonly #capsule = new RAPIER.Capsule(height / 2 - radius, radius);
  readonly #body = this.#world.createCollider(new RAPIER.ColliderDesc(this.#capsule));
  readonly #controller = this.#world.createCharacterController(SKIN);
  #feet: Point3 = { x: 0, y: 0, z: 0 };
  #rise = 0;
  #isGrounded = false;

  constructor({ points, corners }: Mesh) {
    this.#world.createCollider(
      RAPIER.ColliderDesc.trimesh(
        Float32Array.from(points, (cm) => cm / 100),
        corners,
      ),
    );
    this.#world.step();
    this.#controller.enableAutostep(step, 0.1, false);
    this.#controller.enableSnapToGround(step);
    this.#controller.setMaxSlopeClimbAngle(SLOPE);
    this.#controller.setMinSlopeSlideAngle(SLOPE);
  }

  get feet(): Point3 {
    return this.#feet;
  }

  /** Whether the whole capsule is free, a little above this point. */
  fits({ x, y, z }: Point3): boolean {
    const [middle, upright] = [
      { x, y: y + LIFT + 0.2, z },
      { x: 0, y: 0, z: 0, w: 1 },
    ];
    return this.#world.intersectionWithShape(middle, upright, this.#capsule, undefined, undefined, this.#body) === null;
  }

  put(feet: Point3): void {
    this.#feet = feet;
    this.#rise = 0;
    this.#isGrounded = false;
  }

  move({ x, z, jumps }: Wish, seconds: number): void {
    const feet = this.#feet;
    const isHeld = this.#isGrounded && this.#isOnGentleGround();
    if (isHeld) this.#rise = jumps ? Math.sqrt(2 * gravity * jump) : 0;
    this.#rise = Math.max(this.#rise - gravity * seconds, -FALL_SPEED_MAX);
    const wanted = { x: x * seconds, y: this.#rise * seconds, z: z * seconds };
    this.#body.setTranslation({ ...feet, y: feet.y + LIFT });
    this.#controller.computeColliderMovement(this.#body, wanted);
    const moved = this.#controller.computedMovement();
    this.#feet = { x: feet.x + moved.x, y: feet.y + moved.y, z: feet.z + moved.z };
    if (wanted.y > 0 && moved.y < wanted.y / 2) this.#rise = 0;
    this.#isGrounded = this.#rise <= 0 && this.#controller.computedGrounded();
  }

  free(): void {
    this.#world.free();
  }

  /** Rapier also calls a cliff ground. */
  #isOnGentleGround(): boolean {
    const ray = new RAPIER.Ray({ ...this.#feet, y: this.#feet.y + LIFT }, { x: 0, y: -1, z: 0 });
    const below = this.#world.castRayAndGetNormal(ray, height / 2 + step, true, undefined, undefined, this.#body);
    if (below !== null && below.normal.y >= Math.cos(SLOPE)) return true;
    const touched = Array.from({ length: this.#controller.numComputedCollisions() }, (_, at) =>
      this.#controller.computedCollision(at),
    );
    return touched.some((collision) => collision !== null && collision.normal1.y >= Math.cos(SLOPE));
  }
}
