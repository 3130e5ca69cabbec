// The physics of the template `three` moves a real client at a ping of 150 ms, and the world agrees with each step.
//
// The level's import needs hooks, which would stay in a shared process.
import 'bluemarble/register';
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { GLTFLoader } from 'three/addons/loaders/GLTFLoader.js';
import { Physics, type Wish } from '../../../examples/three/page/physics.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import { untilNight } from '../../support/nightly.ts';

const { default: world } = await import('../../../examples/three/world.ts');
const file = Uint8Array.from(readFileSync(new URL('../../../examples/three/level/valley.glb', import.meta.url)));
const { scene } = await new GLTFLoader().parseAsync(file.buffer, '');

type Route = readonly (readonly [x: number, z: number])[];
// prettier-ignore
const [TO_DOOR, TO_ROOF]: readonly [Route, Route] = [
  [[0, 22], [-15, 22], [-15, 0], [17, 0]],
  [[19.7, 0], [19.7, -4.2], [28.3, -4.2], [28.3, 4.2], [19.7, 4.2], [19.7, -4.2], [28.3, -4.2], [28.3, 0]],
];

async function play(seed: number, frameMs: number) {
  const game = await simulate(world, { seed, walking: true, pingMs: 150, jitterMs: 30 });
  const { position, valley } = await game.player('ann');
  const physics = new Physics(scene);
  const trail: string[] = [];
  /** The last steps before each correction. */
  const corrections: string[] = [];
  position.on((motion) => {
    if (motion.kind === 'correction' && motion.correction.reason !== 'moved')
      corrections.push(`${motion.correction.reason} after ${trail.slice(-20).join(' ')}`);
  });
  await position.enter();
  const point = () => position.point ?? assert.fail('The hero is on no level.');
  const frame = async ({ x, z, jumps }: Wish) => {
    const speed = position.map?.speed ?? 0;
    for (const { row } of position.thingsOf('valley.doors')) physics.setDoor(row.name, row.isClosed);
    position.moveTo(physics.move(point(), { x: x * speed, z: z * speed, jumps }, frameMs / 1_000));
    trail.push(
      Object.values(point())
        .map((metres) => metres.toFixed(2))
        .join(),
    );
    await game.pass(`${frameMs} ms`);
  };
  const towards = ([x, z]: Route[number]) => {
    const [east, south] = [x - point().x, z - point().z];
    const metres = Math.hypot(east, south);
    return { x: east / metres, z: south / metres, jumps: false, metres };
  };
  const follow = async (route: Route) => {
    for (const spot of route) {
      for (let ms = 0; towards(spot).metres > 0.4; ms += frameMs) {
        assert.ok(ms < 20_000, `The hero is stuck at ${JSON.stringify(point())}.`);
        await frame(towards(spot));
      }
    }
  };
  const openDoor = () => valley.open({ door: position.thingsOf('valley.doors')[0]?.key ?? 0 });
  return { corrections, point, frame, towards, follow, openDoor };
}

test('a hero crosses the bridge, opens the door, climbs the tower and takes the portal', async () => {
  const { corrections, point, frame, towards, follow, openDoor } = await play(1, 50);
  await follow(TO_DOOR);
  for (let frames = 0; frames < 20; frames++) await frame({ x: 1, z: 0, jumps: true });
  assert.ok(point().x < 18);
  await openDoor().orThrow();
  await follow(TO_ROOF);
  assert.ok(point().y > 16.5);
  for (let frames = 0; frames < 200 && point().y > 1; frames++) await frame(towards([21, 3]));
  assert.ok(Math.hypot(point().x, point().z - 26) < 1);
  assert.deepEqual(corrections, []);
});

for (const [frameMs, route] of [16, 50, 100].flatMap((ms) => [[ms, []] as const, [ms, TO_DOOR] as const])) {
  const where = route.length > 0 ? 'the tower' : 'the road';
  test(
    `a hero who romps from ${where} on isn't corrected, with frames of ${frameMs} ms`,
    { skip: untilNight },
    async () => {
      const { corrections, frame, follow, openDoor } = await play(frameMs, frameMs);
      await follow(route);
      if ((await openDoor()).kind === 'done') await follow(TO_ROOF.slice(0, 3));
      // Short frames cost more, so they get less time.
      for (let second = 0; second < 3 * frameMs + 60; second++) {
        const angle = 2.4 * Math.floor(second / (1 + (Math.floor(second / 30) % 5))) ** 2;
        const wish = { x: Math.cos(angle), z: Math.sin(angle), jumps: second % 7 < 3 };
        for (let ms = 0; ms < 1_000; ms += frameMs) await frame(wish);
      }
      assert.deepEqual(corrections, []);
    },
  );
}
