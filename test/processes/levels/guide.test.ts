// The valley of the guide to levels, as readers have it.
import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import test from 'node:test';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { fallingLoop, walkOntoBridge } from '../../manual/level-fragments.ts';

const FILE = fileURLToPath(new URL('../../../examples/valley.ts', import.meta.url));

test('a player walks over the bridge and through the door, and the monsters of the tower come down', async () => {
  const { features } = await readWorldFile(FILE, '');
  const { game, ann } = await walkOntoBridge(features as never);
  const { position } = ann;
  const corrections: string[] = [];
  position.on((motion) => motion.kind === 'correction' && corrections.push(motion.correction.reason));
  assert.ok(Math.abs((position.point?.y ?? 0) - 5.5) < 0.3, JSON.stringify(position.point));
  const walk = async (x: number): Promise<string> => {
    for (;;) {
      const progress = position.walkTo({ x, y: 4.6, z: 0 }, 100);
      if (progress !== 'walking') return progress;
      await game.pass('100 ms');
    }
  };
  const [door] = position.thingsOf('hunt.doors');
  assert.partialDeepStrictEqual(await ann.hunt.knock({ door: door?.key ?? 0 }), { reason: 'too-far' });
  assert.deepEqual([await walk(17), corrections], ['arrived', []]);
  await walk(22);
  await game.pass('1 s');
  assert.ok((position.point?.x ?? 99) < 18.3);
  assert.equal(corrections[0], 'blocked');
  await walk(17);
  await ann.hunt.knock({ door: door?.key ?? 0 }).orThrow();
  corrections.length = 0;
  await walk(17);
  await walk(22);
  while (position.walkTo({ x: 24, y: 8.6, z: 0 }, 100) === 'walking') await game.pass('100 ms');
  await walk(17);
  await game.pass('10 s');
  assert.deepEqual(corrections, []);
  const heights = position.figuresOf('hunt.monsters').filter(({ x }) => x > 10 && x < 30);
  assert.ok(heights.filter(({ y }) => Math.abs(y - 4.6) < 0.5).length > 0, JSON.stringify(heights.map(({ y }) => y)));

  const frame = fallingLoop(ann);
  for (let frames = 0; frames < 60; frames++) {
    frame(50);
    await game.pass('50 ms');
  }
  assert.ok(corrections.length > 0 && (position.point?.y ?? 0) > 0, 'physics without a floor is put back each time');
});
