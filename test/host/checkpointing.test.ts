import assert from 'node:assert/strict';
import test from 'node:test';
import { saveCopies, savingProgress } from '../../src/host/repair/save-copies.ts';
import type { NodeProcess } from '../../src/host/supervisor/node-process.ts';
import { type NodeFacts, viewOf, type WorldView } from '../../src/host/status/view.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import { factsOf, sampleOf, topology } from '../support/world-views.ts';

/** The copies of `eu`, of which each has applied 50 entries and saved so many. */
function worldWith(saved: number, absent?: string, how: Partial<NodeFacts> = { condition: 'down' }): WorldView {
  const around = { upMs: 0, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const view = viewOf(topology, sampleOf({}), undefined, around);
  const regions = view.regions.map((region) => ({
    ...region,
    copies: region.copies.map((copy) => (copy.name === absent ? copy : { ...copy, applied: 50, saved })),
  }));
  return { ...view, regions, nodes: view.nodes.map((node) => (node.name === absent ? { ...node, ...how } : node)) };
}

function saving(views: (reported: number) => WorldView): {
  readonly clock: VirtualClock;
  readonly reported: string[];
  readonly world: Parameters<typeof saveCopies>[0];
} {
  const clock = new VirtualClock();
  const reported: string[] = [];
  const nodeControl = (name: string): NodeProcess => ({ notify: () => reported.push(name) }) as unknown as NodeProcess;
  return { clock, reported, world: { clock, view: () => Promise.resolve(views(reported.length)), nodeControl } };
}

test('copies are saved when their checkpoints are as far as they had applied', async () => {
  const { clock, reported, world } = saving((count) => worldWith(count === 0 ? 49 : 50));
  const saved = saveCopies(world, worldWith(49), 'eu');
  await clock.live(100);
  assert.deepEqual(
    (await saved).map(({ done, text }) => [done, text]),
    [
      [true, 'na-east has saved its copy of eu'],
      [true, 'eu has saved its copy of eu'],
      [true, 'asia has saved its copy of eu'],
    ],
  );
  assert.deepEqual(reported, ['na-east', 'eu', 'asia']);
});

test('who was saving already is told again, and who never has is named', async () => {
  const { clock, reported, world } = saving(() => worldWith(49, 'asia'));
  const saved = saveCopies(world, worldWith(49, 'asia'), 'eu');
  await clock.live(20_000);
  assert.deepEqual(
    (await saved).map(({ done, text }) => [done, text]),
    [
      [false, "na-east didn't save its copy of eu within 10 s"],
      [false, "eu didn't save its copy of eu within 10 s"],
      [false, 'asia is down, so it saves nothing'],
    ],
  );
  assert.ok(reported.length > 2 && !reported.includes('asia'));
});

for (const how of [{ condition: 'silent' }, { condition: 'starting' }, { condition: 'away', isSlow: true }] as const) {
  const unheard = worldWith(50, 'asia', how);
  const cases = [
    ['saves once it answers', worldWith(50), true, 'asia has saved its copy of eu'],
    ['must still save all that it has applied', worldWith(49), false, "asia didn't save its copy of eu within 10 s"],
    [
      "hasn't saved a copy that has moved away",
      { ...worldWith(50), regions: [] },
      false,
      "asia didn't save its copy of eu within 10 s",
    ],
    ['is called down if it dies', worldWith(50, 'asia'), false, 'asia is down, so it saves nothing'],
    ['is named if it never answers', unheard, false, `asia is ${how.condition}, so it saves nothing`],
  ] as const;
  for (const [behaviour, later, done, text] of cases) {
    test(`a busy node that is ${how.condition} at the first poll ${behaviour}`, async () => {
      const { clock, world } = saving(() => (clock.monotonicMs() < 2_000 ? unheard : later));
      const saved = saveCopies(world, unheard, 'eu');
      await clock.live(20_000);
      assert.deepEqual((await saved).at(-1), { node: 'asia', done, text });
    });
  }
}

test("a region's checkpoint includes its zones, and a zone's leaves the region out", async () => {
  const withZone = (saved: number, savedInZone: number): WorldView => {
    const eu = worldWith(savedInZone).regions.find(({ region }) => region === 'eu') ?? assert.fail();
    const zone = { ...eu, region: 'eu-105', zone: { of: 'eu', isSpare: false, tileCount: 1, tiles: [] } };
    return { ...worldWith(saved), regions: [...worldWith(saved).regions, zone] };
  };
  for (const [name, later, text, progress] of [
    ['eu', withZone(50, 50), 'asia has saved its copies of eu, eu-105', '6 of 6'],
    ['eu', withZone(50, 49), "asia didn't save its copies of eu, eu-105 within 10 s", '3 of 6'],
    ['eu-105', withZone(49, 50), 'asia has saved its copy of eu-105', '3 of 3'],
  ] as const) {
    const { clock, world } = saving(() => later);
    const saved = saveCopies(world, withZone(49, 49), name);
    await clock.live(20_000);
    assert.equal((await saved).at(-1)?.text, text);
    assert.equal(savingProgress(withZone(49, 49), later, name), `${progress} copies have saved.`);
  }
});
