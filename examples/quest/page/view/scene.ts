// Everything that the stage draws. `play/sight.ts` keeps it in step with the server.
import type { Figure } from 'bluemarble/client';
import type { Land, Point } from '../art/land.ts';
import { Effects } from './effects.ts';

export const BOSS = 'warden';
const NEVER = -1e9;

/** A hero or a monster. Times are those of `performance.now()`. */
export class Actor {
  readonly id: number;
  /** It's `hero`, or the kind of monster. */
  readonly kind: string;
  x: number;
  y: number;
  /** `elbow-room.ts` has added this many tiles to `x`. */
  aside = 0;
  name = '';
  level = 0;
  hp = 0;
  maxHp = 0;
  weapon = '';
  armor = '';
  /** A hero's target is a monster, and a monster's is a hero. It's 0 for none. */
  target = 0;
  /** The server's time of the last blow. A change starts the animation. */
  struckAt: number | undefined;
  facesLeft = false;
  facesAway = false;
  isWalking = false;
  struckMs = NEVER;
  woundedMs = NEVER;
  /** When the boss began to wind up. */
  windsUpMs: number | undefined;
  speech = { text: '', untilMs: NEVER };

  constructor(id: number, kind: string, { x, y }: Point) {
    this.id = id;
    this.kind = kind;
    this.x = x;
    this.y = y;
  }

  get isDead(): boolean {
    return this.hp === 0 && this.maxHp > 0;
  }

  /** An actor who stands keeps facing their last foe. */
  follow({ x, y, facing, isMoving }: Pick<Figure, 'x' | 'y' | 'facing' | 'isMoving'>): void {
    Object.assign(this, { x, y, isWalking: isMoving });
    if (!isMoving) return;
    this.facesAway = facing.y < -Math.abs(facing.x) * 1.2;
    if (Math.abs(facing.x) > 0.25) this.facesLeft = facing.x < 0;
  }

  strike(foe: Point): void {
    this.struckMs = performance.now();
    this.facesLeft = foe.x < this.x;
    this.facesAway = false;
  }
}

export interface Drop extends Point {
  readonly id: number;
  readonly kind: string;
  readonly count: number;
  readonly isMine: boolean;
  readonly colour: number;
  readonly fellMs: number;
}

export interface Door extends Point {
  readonly id: number;
  readonly isClosed: boolean;
}

export class Scene {
  land: Land | undefined;
  /** The camera follows this hero. */
  readonly self: Actor;
  readonly heroes = new Map<number, Actor>();
  readonly monsters = new Map<number, Actor>();
  drops = new Map<number, Drop>();
  doors: readonly Door[] = [];
  party: readonly number[] = [];
  /** The monster that the player fights. */
  foe: Actor | undefined;
  readonly effects = new Effects();

  constructor(player: number) {
    this.self = new Actor(player, 'hero', { x: 0, y: 0 });
    this.heroes.set(player, this.self);
  }
}
