// A player's body in Rapier, moved by its character controller as a game would move it.
//
// The scenario of honest play on levels uses it, so that the check of steps meets physics that we didn't write.
import RAPIER from '@dimforge/rapier3d-compat';
import { type Body, type Mesh, type Point3, USUAL_BODY } from '../../src/base/levels/level.ts';

await RAPIER.init();

/** The controller keeps this gap around the body. */
const SKIN = 0.02;
const FALL_SPEED_MAX = 40;

export interface Wish {
  /** In metres per second. */
  readonly x: number;
  readonly z: number;
  readonly jumps: boolean;
}

export class RapierBody {
  readonly #world = new RAPIER.World({ x: 0, y: 0, z: 0 });
  readonly #measures: Body;
  readonly #capsule: RAPIER.Capsule;
  readonly #body: RAPIER.Collider;
  /** The capsule's middle lies this far above the feet. */
  readonly #lift: number;
  readonly #slope: number;
  readonly #controller = this.#world.createCharacterController(SKIN);
  #feet: Point3 = { x: 0, y: 0, z: 0 };
  #rise = 0;
  #isGrounded = false;

  constructor({ points, corners }: Mesh, measures: Body = USUAL_BODY) {
    const { radius, height, step, slope } = measures;
    this.#measures = measures;
    this.#capsule = new RAPIER.Capsule(height / 2 - radius, radius);
    this.#body = this.#world.createCollider(new RAPIER.ColliderDesc(this.#capsule));
    this.#lift = height / 2 + SKIN;
    this.#slope = (slope * Math.PI) / 180;
    this.#world.createCollider(
      RAPIER.ColliderDesc.trimesh(
        Float32Array.from(points, (cm) => cm / 100),
        corners,
      ),
    );
    this.#world.step();
    this.#controller.enableAutostep(step, 0.1, false);
    this.#controller.enableSnapToGround(step);
    this.#controller.setMaxSlopeClimbAngle(this.#slope);
    this.#controller.setMinSlopeSlideAngle(this.#slope);
  }

  get feet(): Point3 {
    return this.#feet;
  }

  /** Whether the whole capsule is free, a little above this point. */
  fits({ x, y, z }: Point3): boolean {
    const [middle, upright] = [
      { x, y: y + this.#lift + 0.2, z },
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
    const [feet, { jump, gravity }] = [this.#feet, this.#measures];
    const isHeld = this.#isGrounded && this.#isOnGentleGround();
    if (isHeld) this.#rise = jumps ? Math.sqrt(2 * gravity * jump) : 0;
    this.#rise = Math.max(this.#rise - gravity * seconds, -FALL_SPEED_MAX);
    const wanted = { x: x * seconds, y: this.#rise * seconds, z: z * seconds };
    this.#body.setTranslation({ ...feet, y: feet.y + this.#lift });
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
    const { height, step } = this.#measures;
    const ray = new RAPIER.Ray({ ...this.#feet, y: this.#feet.y + this.#lift }, { x: 0, y: -1, z: 0 });
    const below = this.#world.castRayAndGetNormal(ray, height / 2 + step, true, undefined, undefined, this.#body);
    if (below !== null && below.normal.y >= Math.cos(this.#slope)) return true;
    const touched = Array.from({ length: this.#controller.numComputedCollisions() }, (_, at) =>
      this.#controller.computedCollision(at),
    );
    return touched.some((collision) => collision !== null && collision.normal1.y >= Math.cos(this.#slope));
  }
}
