// The staff of a drawn world. They ban, erase and undo while their players call.
import assert from 'node:assert/strict';
import type { ReadMore } from '../../../src/host/audit/lines-in-order.ts';
import { carryOut } from '../../../src/host/staff/undo/carrying-out.ts';
import { follow } from '../../../src/host/staff/undo/follow.ts';
import { SavedPlans } from '../../../src/host/staff/undo/saved-plans.ts';
import { lossOf } from '../../../src/host/staff/undo/shown-plan.ts';
import { logRules } from '../../../src/services/topology/log-rules.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import type { AuditLine } from '../../../src/wire/staff/audit-log.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { ACTIONS } from './actions.ts';
import type { Hero } from './hero.ts';
import { entriesOf, type Life } from './life.ts';
import type { Players } from './players.ts';
import { HOUR_MS, WHY } from './staff-desk.ts';

const EXPLOITS = [
  { call: 'heroes.loot' },
  { call: 'armory.forge', item: 'sword' },
  { call: 'camp.chop', item: 'wood' },
];

export class Staff {
  readonly #life: Life;
  readonly #players: Players;

  constructor(life: Life, players: Players) {
    this.#life = life;
    this.#players = players;
  }

  /** Bans an account until each of its heroes has been refused, and lets it back in. */
  async ban({ name, player }: Hero): Promise<void> {
    await this.#life.desk.valueOf('moderation.ban', { player, reason: WHY, forMs: HOUR_MS });
    await this.#untilRefused(name);
    this.#players.leave(name);
    await this.#life.desk.valueOf('moderation.unban', { player });
    await this.#players.enter(name);
  }

  /** Erases an account while it plays. `count` is the number of erased players afterwards. */
  async erase({ name, player }: Hero, count: number): Promise<void> {
    for (const hero of this.#players.of(name)) await this.#succeed(hero, 'heroes.sign', 'field.sign');
    await this.#life.desk.valueOf('erasures.erase', { player, days: 0 });
    await this.#life.until('the erasure ends', () => this.#life.hasErased(count));
    await this.#untilRefused(name);
    this.#players.leave(name);
  }

  /** Lets a hero use an exploit, and takes its goods back from all players with the code of `bluemarble world undo`. */
  async undo(hero: Hero): Promise<void> {
    const { game, setting } = this.#life;
    const exploit =
      setting.random.pick(EXPLOITS.filter(({ call }) => game.judged.workload.calls.has(call))) ?? assert.fail();
    await this.#succeed(hero, exploit.call, exploit.call, exploit.call);
    const { suspects } = await follow(this.#auditLogs(), { ...exploit, fromMs: 0, toMs: Infinity, rightful: 0 });
    assert.ok(
      suspects.some(({ player }) => player === hero.player),
      `undo misses player ${hero.player}`,
    );
    // Only its calls need a folder and a clock.
    const plans = new SavedPlans(undefined as never, undefined as never);
    plans.try = (call, args) => this.#life.desk.ask(call, args) as Promise<never>;
    const plan = await plans.save(exploit.call, suspects.map(lossOf));
    for (const { player, verdict } of await plans.allLosses(plan))
      if (verdict === 'perhaps') await plans.ask('undo.judge', { plan, player, isGuilty: true });
    await plans.ask('undo.approve', { plan, revision: (await plans.find(plan))?.revision ?? 0, why: WHY, text: WHY });
    await this.#life.until('the plan is carried out', async () => {
      const { waiting, failed } = await carryOut(plans, plan, WHY);
      return waiting.length + failed.length === 0;
    });
    const lost = (await plans.allLosses(plan)).filter(
      ({ goldTaken, itemsTaken, stacksTaken = [] }) => goldTaken + itemsTaken.length + stacksTaken.length > 0,
    );
    const { player } = setting.random.pick(lost) ?? assert.fail('undo has taken nothing');
    if (setting.random.chance(1, 2)) await plans.ask('undo.giveBack', { plan, player });
  }

  async #succeed(hero: Hero, ...calls: readonly string[]): Promise<void> {
    for (const call of calls)
      await this.#life.until(`${call} succeeds`, async () => (await this.#act(hero, call)).kind === 'done');
  }

  async #untilRefused(name: string): Promise<void> {
    for (const hero of this.#players.of(name))
      for (const call of ['heroes.loot', 'field.slay'])
        await this.#life.until(
          `${call} refuses ${name}`,
          async () => (await this.#act(hero, call)).kind === 'rejected',
        );
  }

  #act(hero: Hero, name: string) {
    return this.#players.act(
      ACTIONS.find(({ call }) => call === name),
      hero,
    );
  }

  /** Simulated nodes keep only the positions of audit lines, so a replay writes them again. */
  #auditLogs(): ReadonlyMap<string, ReadMore> {
    const [{ topology, code }, moments] = [this.#life.rules, this.#life.moments()];
    const logs = new Map<string, ReadMore>();
    for (const plan of topology.groups.filter(({ features }) => features.includes('holdings'))) {
      const lines: AuditLine[] = [];
      const here = surroundingsOf(topology, plan.number);
      const { machine } = createVersionedMachine(logRules(plan, code), here, undefined, (line) =>
        lines.push(structuredClone(line)),
      );
      for (const entry of entriesOf(moments, plan.number)) machine.apply(entry);
      logs.set(plan.name, async () => (lines.length > 0 ? lines.splice(0, 50) : undefined));
    }
    return logs;
  }
}
