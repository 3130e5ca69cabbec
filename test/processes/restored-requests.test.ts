// `restore` in a real world with requests: the restored region learns of it, and the operator reads how many were open.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { untilNight } from '../support/nightly.ts';
import { runCommand } from '../support/program.ts';
import { allUp, end, until, upSmall } from '../support/real-world.ts';

const WORLD = fileURLToPath(import.meta.resolve('../../examples/loot.ts'));

test('a restore counts the open requests of its region', { skip: untilNight }, async (t) => {
  const { world } = await upSmall(t, '--world', WORLD, '--json');
  await until(world, allUp);
  const printed = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, err);
    return out;
  };
  await printed('checkpoint', 'west');
  const [{ checkpoints }] = JSON.parse(await printed('checkpoints', 'west', '--json'));
  await end(world, 'SIGINT');
  const restored = JSON.parse(await printed('restore', 'west', '--to', String(checkpoints[0].sequence), '--json'));
  assert.equal(restored.requests, 0);
});
