// One hot place in a world of shipped nodes. The test spends the primary's time on the clock.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import { metricsText } from '../../../src/services/monitoring/metrics.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { CROWD_PLAYERS, type SpaceStatus } from '../../../src/wire/status/status.ts';
import { REMEMBERED_MS } from '../../../src/world/space/region.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import { PARIS, WorldWalker } from '../../support/world-walker.ts';

const owls = feature('regional', { all: table({ id: t.id, place: t.place, turns: t.int, turnsAt: t.time }) })
  .commands({
    hatch: ({ all, now }) => void all.insert({ place: PARIS, turns: 0, turnsAt: now }),
    look: ({ all, now }) => ({ now, turns: all.all()[0]?.turns ?? 0 }),
  })
  .at('all.turnsAt', ({ all, now }, { id, turns }) => void all.update(id, { turns: turns + 1, turnsAt: now + 50 }), {
    sees: 20,
  });

class HotWorld {
  /** Of each 10 ms, the primary works this long. */
  workMs = 0;
  #spentMs = 0;
  readonly seed: SeedWorld = new SeedWorld({}, world({ owls }), undefined, (id) => {
    const workTimes = () => ({ loopMs: this.#spentMs, processorMs: this.#spentMs });
    return id === REGION ? { machine: { pid: id, residentBytes: () => 1, workTimes } } : {};
  });

  get status(): SpaceStatus {
    return this.seed.node(REGION).status().spaces[0] ?? assert.fail();
  }

  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed += 10) {
      this.seed.clock.spend(this.workMs);
      this.#spentMs += this.workMs;
      this.seed.clock.advance(10 - this.workMs);
    }
  }

  nextStage(): string | undefined {
    const before = this.status.stage;
    for (let waited = 0; this.status.stage === before && waited < 60; waited++) this.pass(500);
    return this.status.stage;
  }

  /** Returns how often the owl thinks and the region ticks in a second. It also checks the time of the log. */
  async rates(watcher: WorldWalker): Promise<{ turns: number; ticks: number }> {
    const look = async (): Promise<{ now: number; turns: number }> => {
      const outcome = await watcher.ask('owls.look', null);
      assert.equal(outcome['kind'], 'done', JSON.stringify(outcome));
      return outcome['value'] as { now: number; turns: number };
    };
    const [before, { ticks }] = [await look(), this.status];
    this.pass(1_980);
    const after = await look();
    assert.ok(Math.abs(after.now - before.now - 2_000) <= 20);
    return { turns: (after.turns - before.turns) / 2, ticks: (this.status.ticks - ticks) / 2 };
  }
}

test('a hot place slows its creatures, then its ticks, then lets newcomers wait, and recovers', async () => {
  const hot = new HotWorld();
  const { seed } = hot;
  await seed.ready();
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  seed.clock.advance(REMEMBERED_MS);
  for (let each = 1; each < CROWD_PLAYERS; each++) await WorldWalker.enter(seed, `player${each}`, PARIS);
  assert.partialDeepStrictEqual(await ann.ask('owls.hatch', null), { kind: 'done' });
  const { link: late } = await seed.player('late');
  assert.deepEqual(await hot.rates(ann), { turns: 10, ticks: 10 });

  hot.workMs = 9;
  assert.equal(hot.nextStage(), 'slow-creatures');
  assert.deepEqual(await hot.rates(ann), { turns: 2.5, ticks: 10 });
  assert.equal(hot.nextStage(), 'slow-ticks');
  assert.deepEqual(await hot.rates(ann), { turns: 2.5, ticks: 4 });
  const { link: early } = await seed.player('early');
  assert.equal((await early.call('position.enter', PARIS))['kind'], 'done');
  assert.equal(hot.nextStage(), 'newcomers-wait');
  assert.deepEqual(await late.call('position.enter', PARIS), { kind: 'unavailable', retryAfterMs: 1_000, place: 1 });
  const metrics = metricsText(seed.node(REGION).status(), seed.topology);
  for (const line of ['load_ratio.* 0.9', 'load_stage.* 3', 'waiting_players.* 1'])
    assert.match(metrics, new RegExp(`^bluemarble_space_${line}$`, 'm'));

  // Slow ticks still show the whole crowd before a client forgets anybody, and frames carry the true time.
  ann.link.motion.length = 0;
  hot.pass(1_500);
  const ticks = ann.link.motion.map(decodeServerMotion).filter((frame) => frame.kind === 'tick');
  assert.equal(new Set(ticks.flatMap(({ avatars }) => avatars.map(({ player }) => player))).size, CROWD_PLAYERS + 1);
  assert.ok(ticks.every(({ timeMs }) => seed.clock.monotonicMs() - timeMs <= 1_500));

  hot.workMs = 2;
  hot.pass(2_000);
  assert.equal((await late.call('position.enter', PARIS))['kind'], 'done');
  assert.equal(hot.nextStage(), 'slow-ticks');
  assert.equal(hot.nextStage(), 'slow-creatures');
  assert.deepEqual(await hot.rates(ann), { turns: 2.5, ticks: 10 });
  assert.equal(hot.nextStage(), 'normal');
  assert.deepEqual(await hot.rates(ann), { turns: 10, ticks: 10 });
  assert.deepEqual([seed.failures, ann.link.isClosed], [[], false]);
});
