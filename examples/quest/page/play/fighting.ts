// The hero's blows, flasks and loot. The page only asks for them: the server checks and decides each one.
import { distance, type Point } from '../art/land.ts';
import { GOLD, LIME } from '../art/palette.ts';
import type { Actor, Drop } from '../view/scene.ts';
import type { Game } from './game.ts';
import { showBlow } from './sight.ts';

/** The reaches are shorter than in `rules/combat.ts`, because a monster walks on while the call travels. */
export const SKILLS = { strike: { tiles: 1.5, cooldownMs: 850 }, bolt: { tiles: 7, cooldownMs: 3_050 } };
export type Skill = keyof typeof SKILLS;
const PICK_TILES = 1.9;
/** Loot lies there for this long before the hero picks it up, so that the player sees it fall. */
const ADMIRE_MS = 900;
const RETRY_MS = 250;

export class Fighter {
  /** When each skill is ready again, by `performance.now()`. */
  readonly readyMs = { strike: 0, bolt: 0 };
  readonly #game: Game;
  readonly #tried = new Map<number, 'asked' | 'refused'>();

  constructor(game: Game) {
    this.#game = game;
  }

  canReach(foe: Actor, skill: Skill): boolean {
    return this.#reaches(foe, SKILLS[skill].tiles);
  }

  #reaches(point: Point, tiles: number): boolean {
    const { me, scene } = this.#game;
    return distance(scene.self, point) <= tiles && me.position.map?.canSee(scene.self, point) === true;
  }

  isReady(skill: Skill): boolean {
    return performance.now() >= this.readyMs[skill];
  }

  async attack(foe: Actor, skill: Skill): Promise<void> {
    const { me, scene } = this.#game;
    this.readyMs[skill] = performance.now() + SKILLS[skill].cooldownMs;
    showBlow(scene, scene.self, foe, skill);
    const blow = await me.field.attack({ monster: foe.id, skill });
    if (blow.kind === 'rejected') this.readyMs[skill] = performance.now() + RETRY_MS;
    if (blow.kind === 'done' && blow.value.isCrit) scene.effects.float(foe, 'Critical!', GOLD[2], 1.2);
  }

  async drink(): Promise<void> {
    const { me, scene } = this.#game;
    if (!(await this.#game.act(me.field.drink()))) return;
    scene.effects.burst(scene.self, LIME[2], 14);
    scene.effects.float(scene.self, 'Healed', LIME[2]);
  }

  /** Tries each of the hero's own drops once, when they come near it. */
  gather(): void {
    const { drops } = this.#game.scene;
    for (const id of this.#tried.keys()) if (!drops.has(id)) this.#tried.delete(id);
    for (const drop of drops.values()) {
      const isDue = drop.isMine && !this.#tried.has(drop.id) && performance.now() - drop.fellMs > ADMIRE_MS;
      if (isDue && this.#reaches(drop, PICK_TILES)) void this.pick(drop);
    }
  }

  async pick({ id, kind, count, colour }: Drop): Promise<void> {
    const { me, scene } = this.#game;
    // A hero who was sent to a drop has often asked for it on the way.
    if (this.#tried.get(id) === 'asked') return;
    this.#tried.set(id, 'asked');
    if (!(await this.#game.act(me.field.pick({ drop: id })))) return void this.#tried.set(id, 'refused');
    scene.effects.float(scene.self, `+${count} ${this.#game.wareOf(kind)?.name ?? kind}`, colour, 0.9);
  }
}
