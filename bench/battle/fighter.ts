// A bot of the battle. It walks and aims in each frame, and attacks once a second.
//
// `bots.ts` starts one for each player. It never waits for an answer, so a slow world gets no fewer calls.
import type { Player, Point } from '../../src/client/index.ts';
import { FIELD_TILES, SHOT_METRES, STRIKE_METRES } from './tuning.ts';
import type world from './world.ts';

export type Me = Player<typeof world>;

const FRAME_MS = 100;
const ATTACK_MS = 1_000;
const ANIMATION_MS = 300;
const STEP_TILES = 6;

export class Fighter {
  readonly me: Me;
  /** The calls that were done, and those whose outcome is unknown. */
  readonly calls = { shots: 0, strikes: 0, uncertain: 0 };
  /** Counts what has reached this player. */
  readonly seen = { hits: 0, bites: 0, flyingArrows: 0, newPoses: 0 };
  /** Whether it reads the figures of other players while it plays. */
  readonly isWatching: boolean;
  openCalls = 0;
  aim = 0;
  readonly #timer: NodeJS.Timeout;
  readonly #aimOf = new Map<number, number>();
  #attacksAtMs = performance.now() + Math.random() * ATTACK_MS;
  #frameAtMs = performance.now();
  #goal: Point = { x: Math.random() * FIELD_TILES, y: Math.random() * FIELD_TILES };
  #standsUntilMs = 0;
  #animation: 'run' | 'draw' | 'swing' = 'run';

  constructor(me: Me, isWatching: boolean) {
    this.me = me;
    this.isWatching = isWatching;
    me.battle.hit.on(() => (this.seen.hits += 1));
    me.battle.bitten.on(() => (this.seen.bites += 1));
    // The first read starts measuring the world's time.
    void me.position.seenAt;
    this.#timer = setInterval(() => this.#playFrame(), FRAME_MS);
  }

  rest(): void {
    clearInterval(this.#timer);
  }

  /** Returns the aim of each other player in sight. */
  aimsInSight(): ReadonlyMap<number, number> {
    const aims = new Map<number, number>();
    for (const { player, pose, isMe } of this.me.position.figuresOf('players'))
      if (pose && !isMe) aims.set(player, pose.aim);
    return aims;
  }

  #playFrame(): void {
    const { position } = this.me;
    const [nowMs, here] = [performance.now(), position.point];
    const elapsedMs = nowMs - this.#frameAtMs;
    this.#frameAtMs = nowMs;
    if (here === undefined) return;
    if (nowMs >= this.#standsUntilMs && position.walkTo(this.#goal, elapsedMs) !== 'walking') {
      this.#goal = { x: stepFrom(here.x), y: stepFrom(here.y) };
      this.#standsUntilMs = nowMs + Math.random() * 2_000;
    }
    if (nowMs >= this.#attacksAtMs) {
      // Late frames don't add up, so bots on a full core attack as often.
      this.#attacksAtMs = Math.max(this.#attacksAtMs + ATTACK_MS, nowMs + ATTACK_MS / 2);
      this.#attack(here);
      if (this.isWatching) this.#countNewPoses();
    } else if (nowMs >= this.#attacksAtMs - ATTACK_MS + ANIMATION_MS) this.#animation = 'run';
    this.aim = (this.aim + 1 + Math.floor(Math.random() * 20)) % 360;
    position.setPose({ aim: this.aim, animation: this.#animation });
  }

  /** Half of the time it strikes, if a wolf is in reach. Otherwise it shoots at any wolf in range. */
  #attack(here: Point): void {
    const { position, battle } = this.me;
    const { map } = position;
    if (map === undefined) return;
    const things = [...map.things.values()];
    const flying = things.filter(({ of, velocity }) => of === 'battle.arrows' && (velocity.x || velocity.y));
    this.seen.flyingArrows += flying.length;
    const wolves = things.filter(({ of }) => of === 'battle.wolves');
    const anyWithin = (metres: number) => {
      const near = wolves.filter(({ x, y }) => Math.hypot(x - here.x, y - here.y) <= metres);
      return near[Math.floor(Math.random() * near.length)];
    };
    const close = Math.random() < 0.5 ? anyWithin(STRIKE_METRES - 0.5) : undefined;
    const wolf = close ?? anyWithin(SHOT_METRES);
    if (wolf === undefined) return;
    this.#animation = close ? 'swing' : 'draw';
    if (close) void this.#count('strikes', battle.strike({ wolf: Number(wolf.key), seenAt: position.seenAt }));
    else void this.#count('shots', battle.shoot({ to: map.placeOf(wolf) }));
  }

  async #count(call: 'shots' | 'strikes', pending: PromiseLike<{ readonly kind: string }>): Promise<void> {
    this.openCalls += 1;
    const { kind } = await pending;
    this.openCalls -= 1;
    if (kind === 'done') this.calls[call] += 1;
    else if (kind === 'uncertain') this.calls.uncertain += 1;
  }

  #countNewPoses(): void {
    for (const [player, aim] of this.aimsInSight()) {
      if (aim !== (this.#aimOf.get(player) ?? aim)) this.seen.newPoses += 1;
      this.#aimOf.set(player, aim);
    }
  }
}

/** Returns a coordinate a few tiles away, within the field. */
function stepFrom(tiles: number): number {
  return Math.max(0.5, Math.min(FIELD_TILES - 0.5, tiles + (Math.random() * 2 - 1) * STEP_TILES));
}
