// Keeps a model for each player and thing in sight.
import type { LevelFigure, Tracker } from 'bluemarble/client';
import { type Camera, Group, MathUtils, type Object3D } from 'three';
import { HEALTH } from '../rules/tuning.ts';
import { discard, heroModel, lootModel, nameplate, portalModel, shadowModel, slimeModel } from './models.ts';
import type { Me } from './net.ts';
import type { Physics } from './physics.ts';

const SWING_MS = 250;
const NAME_METRES = 30;
/** This near the camera, the own hero would fill the picture. */
const HIDDEN_METRES = 2.5;

export class Figures {
  readonly group = new Group();
  /** The own sword swings at once. Others swing when their row changes. */
  swungAt = -Infinity;
  readonly #trackers: Tracker[];
  readonly #physics: Physics;
  readonly #camera: Camera;

  constructor({ position }: Me, physics: Physics, camera: Camera) {
    this.#physics = physics;
    this.#camera = camera;
    this.#trackers = [
      position.track('valley.heroes', ({ player = 0, row }) => {
        const { model, sword } = heroModel(player);
        const swingMs = sinceChange(row.struckAt);
        return this.#view(model, (hero, plate) => {
          plate(hero.row.name || `Hero ${player}`, hero.row.health / HEALTH, 1.9);
          model.visible = !hero.isMe || camera.position.distanceTo(hero) > HIDDEN_METRES;
          const sinceMs = hero.isMe ? performance.now() - this.swungAt : swingMs(hero.row.struckAt);
          sword.rotation.x = 0.4 + 1.6 * Math.sin(Math.PI * Math.min(1, sinceMs / SWING_MS));
          model.rotation.z = hero.isMoving ? 0.1 * Math.sin(performance.now() / 70) : 0;
        });
      }),
      position.track('valley.monsters', ({ row }) => {
        const { model, body } = slimeModel(row.fullHealth);
        const hurtMs = sinceChange(row.health);
        return this.#view(model, ({ row: { name, health, fullHealth }, isMoving }, plate) => {
          plate(name, health / fullHealth, 1.2 * model.scale.x);
          model.visible = health > 0;
          model.position.y = (isMoving ? 0.35 : 0.05) * Math.abs(Math.sin(performance.now() / 160));
          body.material.emissiveIntensity = hurtMs(health) < 150 ? 2 : 0.1;
        });
      }),
      position.track('valley.drops', ({ row }) => this.#spinning(lootModel(row.kind))),
      position.track('valley.portals', () => this.#spinning(portalModel())),
    ];
  }

  draw(): void {
    for (const tracker of this.#trackers) tracker.draw();
  }

  #spinning(model: Object3D) {
    return this.#view(model, () => void (model.rotation.y = performance.now() / 600));
  }

  #view<Figure extends Pick<LevelFigure, 'x' | 'y' | 'z' | 'facing'>>(
    model: Object3D,
    animate: (figure: Figure, plate: (name: string, health: number, y: number) => void) => void,
  ) {
    const [shadow, { sprite, show }] = [shadowModel(), nameplate()];
    const view = new Group().add(model, shadow, sprite);
    this.group.add(view);
    const draw = (figure: Figure) => {
      const { x, y, z, facing } = figure;
      view.position.set(x, y, z);
      const turn = Math.atan2(facing.x, facing.z) - view.rotation.y;
      view.rotation.y += 0.3 * (MathUtils.euclideanModulo(turn + Math.PI, 2 * Math.PI) - Math.PI);
      shadow.position.y = 0.95 - this.#physics.freeMetres({ x, y: y + 1, z }, { x: 0, y: -1, z: 0 }, 30, 0.1);
      const metres = this.#camera.position.distanceTo(view.position);
      sprite.visible = false;
      animate(figure, (name, health, above) => {
        sprite.visible = metres < NAME_METRES;
        show(name, health);
        sprite.position.y = above;
      });
      view.visible = model.visible;
    };
    return { draw, remove: () => discard(view) };
  }
}

/** Returns a function that says how many milliseconds ago a value last changed. */
function sinceChange(first: number): (value: number) => number {
  let [last, changedAt] = [first, -Infinity];
  return (value) => {
    if (value !== last) [last, changedAt] = [value, performance.now()];
    return performance.now() - changedAt;
  };
}
