// Players of `examples/boss.ts` who strike one boss without a pause, in a world of shipped nodes whose topology
// changes.
import assert from 'node:assert/strict';

import bossWorld from '../../examples/boss.ts';
import type { NodeId } from '../../src/base/id.ts';
import { EdgeWorld, GATEWAY, northOfEdge } from './edge-world.ts';
import type { Entered } from './seed-world.ts';
import type { TestLink } from './tiny-world.ts';

/** Repeats each strike under its command ID until it's decided, as clients do. */
export class Fighter {
  readonly link: TestLink;
  readonly player: number;
  strikes = 0;
  longestWaitMs = 0;
  isDone = false;
  readonly #session: number;
  /** The first command opens the holdings. */
  #number = 2;
  #asked: { readonly frame: number; readonly sinceMs: number } | undefined;

  constructor({ link, session, player }: Entered) {
    this.link = link;
    this.player = player;
    this.#session = session;
  }

  step(boss: number, nowMs: number): void {
    const outcome = this.#asked && this.link.outcome(this.#asked.frame);
    if (this.isDone || (this.#asked !== undefined && outcome === undefined)) return;
    const isDecided = outcome?.['kind'] === 'done' || outcome?.['kind'] === 'rejected';
    const sinceMs = this.#asked?.sinceMs ?? nowMs;
    if (isDecided) {
      this.longestWaitMs = Math.max(this.longestWaitMs, nowMs - sinceMs);
      this.#number += 1;
      this.isDone = outcome['kind'] === 'rejected';
      if (this.isDone) return assert.equal(outcome['reason'], 'gone');
      this.strikes += 1;
    }
    this.link.frames.length = 0;
    const commandId = `${this.#session}.${this.#number}`;
    const frame = this.link.send({ call: 'raid.strike', args: { boss }, commandId, answeredBelow: this.#number });
    this.#asked = { frame, sinceMs: isDecided ? nowMs : sinceMs };
  }
}

export class BossFight extends EdgeWorld {
  readonly fighters: Fighter[] = [];
  #boss = 0;
  #health = 0;

  /** The boss stands 5 m north of the edge, and the fighters on both sides. */
  static async begin(health: number): Promise<BossFight> {
    const fight = new BossFight(bossWorld);
    const { world } = fight;
    await fight.start();
    for (const metres of [15, 12, -15, -12]) {
      const player = await world.player(`fighter${metres + 20}`, GATEWAY);
      assert.equal((await player.link.call('holdings.open', null, `${player.session}.1`))['kind'], 'done');
      const fighter = new Fighter(player);
      for (const [call, args] of [
        ['position.scene', null],
        ['position.enter', northOfEdge(metres)],
      ] as const)
        assert.equal((await fight.answer(fighter.link, call, args))['kind'], 'done');
      fight.fighters.push(fighter);
    }
    fight.#boss = Number(await fight.operate('raid.summon', { place: northOfEdge(5), health }));
    fight.#health = health;
    await fight.until('all have struck', () => fight.fighters.every(({ strikes }) => strikes > 0));
    for (const fighter of fight.fighters) fighter.longestWaitMs = 0;
    return fight;
  }

  override until(what: string, isSo: () => boolean): Promise<void> {
    const strikeThenLook = (): boolean => {
      for (const fighter of this.fighters) fighter.step(this.#boss, this.world.clock.monotonicMs());
      return isSo();
    };
    return super.until(what, strikeThenLook);
  }

  /** Kills a log's primary, and starts it again once the log has another. */
  async failOver(log: string): Promise<void> {
    const { world } = this;
    await this.until(`${log} has a primary`, () => world.primaryOf(log) !== undefined);
    const primary = world.primaryOf(log) as NodeId;
    assert.notEqual(primary, GATEWAY);
    await world.kill(primary);
    await this.until(`${log} has another primary`, () => world.primaryOf(log) !== undefined);
    world.join(primary);
  }

  /** Fights to the end. Each confirmed strike must have cost one point, and each fighter gets one reward. */
  async finish(): Promise<void> {
    await this.until('the boss is dead', () => this.fighters.every(({ isDone }) => isDone));
    assert.equal(
      this.fighters.reduce((sum, { strikes }) => sum + strikes, 0),
      this.#health,
    );
    await this.world.clock.live(1_000);
    for (const { link, strikes } of this.fighters) {
      assert.partialDeepStrictEqual(await this.answer(link, 'raid.me', {}), { value: { strikes } });
      assert.partialDeepStrictEqual(await this.answer(link, 'prizes.mine', {}), {
        value: { rewards: 1, damage: strikes },
      });
    }
    assert.deepEqual(this.world.failures, []);
  }
}
