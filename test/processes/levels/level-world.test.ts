// Three real nodes run a level through a lost primary, a publish and a replay.
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../src/client/index.ts';
import { floorWalker, type Point3, tilemaps } from '../../../src/index.ts';
import { writeLevel } from '../../support/planned-glb.ts';
import { box, levelOf, SAMPLE_PLAN, SAMPLE_POINTS } from '../../support/levels.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, pidsOf, until, up, upSmall } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const PLAN = { ...SAMPLE_PLAN, objects: [...SAMPLE_PLAN.objects, { type: 'hound', at: SAMPLE_POINTS.eastOfRamp }] };
/** A new block stands where the player is then. */
const EDITED = { ...PLAN, solids: [...PLAN.solids, box({ x: [17, 19], y: [4, 7], z: [-9, -7] })] };

const WORLD = `import { feature, placeAt, t, table, tilemaps, world } from 'bluemarble';
import keep from './keep.glb';

const kennel = feature('regional', {
  maps: tilemaps({ keep }, { start: 'keep', speed: 10 }),
  hounds: table({ id: t.int.key, place: t.place.seen, owner: t.player.optional, turnsAt: t.time.optional }).zonedBy('place'),
  legs: table({ id: t.id, place: t.place }).zonedBy('place'),
})
  .opened(({ hounds }, map) => {
    for (const { id, place } of map.objects('hound')) hounds.put({ id, place });
  })
  .commands({
    whistle({ hounds, standsAt, player, now }) {
      for (const { id } of hounds.near(standsAt, 100)) hounds.update(id, { owner: player, turnsAt: now });
    },
    legs: ({ legs, standsAt }) => legs.near(standsAt, 100).toSorted((a, b) => a.id - b.id),
  })
  .at(
    'hounds.turnsAt',
    ({ hounds, legs, maps, placeOf, now }, { id, place, owner }) => {
      const isThere = maps.distance(place, placeOf(owner)) < 1;
      const way = isThere ? undefined : maps.walk(place, placeOf(owner), 12);
      if (way) legs.insert({ place: way });
      hounds.update(id, { place: way ?? placeAt(place, now), turnsAt: isThere ? null : now + 200 });
    },
    { locates: (_, { owner }) => [owner] },
  );
export default world({ kennel });`;

test('all copies agree on a level, after a failover, a publish and a replay without its file', async (t) => {
  const project = studioFolder(t);
  const [file, level] = [join(project, 'world.ts'), join(project, 'keep.glb')];
  writeFileSync(file, WORLD);
  writeLevel(level, PLAN);
  const { world, basePort } = await upSmall(t, '--world', file, '--players', '0');
  const run = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, out + err);
    return out;
  };
  const isWhole: Parameters<typeof until>[1] = (view) => allUp(view) && view.regions.every(({ isSought }) => !isSought);
  await until(world, isWhole);
  await run('backup', '--to', join(project, 'bucket'), '--plain');
  const urls = [4, 5, 6].map((offset) => urlOf(basePort + offset));
  const ann = await connect(urls).enter({ name: 'ann', password: 'long enough' });
  t.after(() => ann.session.close());
  const { position } = ann;
  const kennel = Reflect.get(ann, 'kennel');
  const corrections: string[] = [];
  position.on((motion) => motion.kind === 'correction' && corrections.push(motion.correction.reason));
  await position.enter().orThrow();
  const walkTo = floorWalker(position, tilemaps({ keep: await levelOf(PLAN) }, { start: 'keep' }));
  const isAt = (point: object | undefined, { x, y, z }: Point3): boolean =>
    point !== undefined &&
    Math.hypot(...Object.entries({ x, y, z }).map(([axis, at]) => Reflect.get(point, axis) - at)) < 1.2;
  const callHoundTo = async (goal: Point3): Promise<void> => {
    while (walkTo(goal, 40) === 'walking') await sleep(50);
    assert.ok(isAt(position.point, goal), JSON.stringify(position.point));
    await waitUntil('the whistle is heard', async () => (await kennel.whistle()).kind === 'done');
    await waitUntil('the hound arrives', () => position.figures.some((each) => !each.isMe && isAt(each, goal)));
  };

  await callHoundTo(SAMPLE_POINTS.upstairs);
  const view = await until(world, isWhole);
  const { primary } = view.regions.find(({ region }) => region === 'east') ?? {};
  process.kill(view.nodes.find(({ name }) => name === primary)?.pid ?? Number.NaN, 'SIGKILL');
  await until(world, (now) => isWhole(now) && pidsOf(now).join() !== pidsOf(view).join());
  await callHoundTo(SAMPLE_POINTS.onBridge);
  assert.deepEqual(corrections, []);

  writeLevel(level, EDITED);
  assert.match(await run('publish', file, '--no-simulation', '--no-tests'), /the map "keep" changes/);
  await waitUntil('ann is out of the new block', () => position.point && !isAt(position.point, SAMPLE_POINTS.onBridge));
  const legsNow = () =>
    waitUntil('the legs are listed', async () => {
      const outcome = await kennel.legs();
      return outcome.kind === 'done' && outcome.value.length > 0 && outcome.value;
    });
  const legs = await waitUntil('the hound rests', async () => {
    const first = await legsNow();
    return position.figures.every(({ isMoving }) => !isMoving) && first.length === (await legsNow()).length && first;
  });
  assert.ok(legs.some(({ place }: { place: { way?: { rise?: number } } }) => place.way?.rise));

  rmSync(level);
  rmSync(file);
  const last = await until(world, isWhole);
  assert.deepEqual(last.troubles, []);
  await end(world, 'SIGKILL');
  for (const pid of pidsOf(last)) process.kill(pid, 'SIGKILL');
  await until(up(t, world.folder, '--players', '0'), isWhole);
  assert.deepEqual(await legsNow(), legs);
  assert.equal(JSON.parse(await run('backup', '--rehearse', '--json')).state, 'proven');
});
