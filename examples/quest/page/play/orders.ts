// Carries out what the player has told the hero to do, a step in each frame: walk, fight, or go and use something.
import { distance, nearest, type Point } from '../art/land.ts';
import { WHITE } from '../art/palette.ts';
import { toast } from '../panels/notices.ts';
import type { Actor, Drop } from '../view/scene.ts';
import { Fighter, type Skill } from './fighting.ts';
import type { Game } from './game.ts';
import { groundNear, Walker } from './walking.ts';

/** The keys for skills find a monster this many tiles away. */
const AIM_TILES = 9;

type Order =
  | { readonly kind: 'fight'; readonly foe: Actor; readonly skill: Skill }
  | { readonly kind: 'go'; readonly to: Point; readonly tiles: number; readonly arrive?: () => void };

export class Orders {
  readonly fighter: Fighter;
  readonly #game: Game;
  readonly #walker: Walker;
  #order: Order | undefined;
  #mapId: number | undefined;

  constructor(game: Game) {
    this.#game = game;
    this.fighter = new Fighter(game);
    this.#walker = new Walker(game);
  }

  walk(point: Point): void {
    const { me, scene } = this.#game;
    if (!me.position.map) return;
    const to = groundNear(me.position.map, point);
    scene.effects.ring(to, WHITE, 0.5);
    this.#give({ kind: 'go', to, tiles: 0 });
  }

  /** Walks up to something, and then calls `arrive`. */
  visit(to: Point, arrive: () => void, tiles = 1.2): void {
    this.#give({ kind: 'go', to, tiles, arrive });
  }

  pick(drop: Drop): void {
    this.visit(drop, () => this.#game.scene.drops.has(drop.id) && void this.fighter.pick(drop));
  }

  /** Uses the skill once, and then strikes until the monster is dead. */
  fight(foe: Actor, skill: Skill = 'strike'): void {
    this.#give({ kind: 'fight', foe, skill });
  }

  fightNearest(skill: Skill): void {
    const { monsters, self, foe = nearest(monsters.values(), self) } = this.#game.scene;
    if (foe && distance(self, foe) < AIM_TILES) this.fight(foe, skill);
    else toast('No monster is near.');
  }

  /** `steering` is the direction of the keys, which overrides any order. */
  update(steering: Point, elapsedMs: number): void {
    const { me, scene } = this.#game;
    const isSteering = steering.x !== 0 || steering.y !== 0;
    if (isSteering || scene.self.isDead || me.position.map?.id !== this.#mapId) this.#give(undefined);
    this.#mapId = me.position.map?.id;
    if (scene.self.isDead) return;
    this.fighter.gather();
    if (isSteering) me.position.walk(steering, elapsedMs);
    else if (this.#order?.kind === 'fight') this.#fight(this.#order, elapsedMs);
    else if (this.#order) this.#go(this.#order, elapsedMs);
    else this.#defend();
  }

  #fight({ foe, skill }: Extract<Order, { kind: 'fight' }>, elapsedMs: number): void {
    const { monsters, drops, self } = this.#game.scene;
    if (monsters.get(foe.id) !== foe) {
      const loot = nearest(
        [...drops.values()].filter((drop) => drop.isMine && distance(drop, foe) < 3),
        self,
      );
      return this.#give(loot && { kind: 'go', to: foe, tiles: 0.2 });
    }
    if (!this.fighter.canReach(foe, skill)) {
      if (this.#walker.toward(foe, elapsedMs) === 'no-way') this.#giveUp();
    } else {
      if (this.fighter.isReady(skill)) void this.fighter.attack(foe, skill);
      if (skill === 'bolt') this.fight(foe);
    }
  }

  #go({ to, tiles, arrive }: Extract<Order, { kind: 'go' }>, elapsedMs: number): void {
    const progress = distance(this.#game.scene.self, to) <= tiles ? 'arrived' : this.#walker.toward(to, elapsedMs);
    if (progress === 'no-way') this.#giveUp();
    if (progress !== 'arrived') return;
    this.#give(undefined);
    arrive?.();
  }

  /** A hero without an order strikes back. */
  #defend(): void {
    const { monsters, self } = this.#game.scene;
    const foe = [...monsters.values()].find((each) => each.target === self.id && this.fighter.canReach(each, 'strike'));
    if (foe) this.fight(foe);
  }

  #giveUp(): void {
    toast('No way leads there.');
    this.#give(undefined);
  }

  #give(order: Order | undefined): void {
    this.#order = order;
    this.#game.scene.foe = order?.kind === 'fight' ? order.foe : undefined;
    this.#walker.forgetDetour();
  }
}
