// `restore` in a real world with requests: the restored region learns of it, and the operator reads how many were open.
// Staff learn which of their calls may be lost.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, until, up, upSixNodes } from '../../support/real-world.ts';

const WORLD = fileURLToPath(import.meta.resolve('../../../examples/stalls.ts'));

test(
  'a restore counts the open requests of its region, and casts doubt on its earlier staff calls',
  { skip: untilNight },
  async (t) => {
    const { world } = await upSixNodes(t, '--world', WORLD, '--json');
    await until(world, allUp);
    const printed = async (...words: string[]): Promise<string> => {
      const { code, out, err } = await runCommand([...words, '--data', world.folder]);
      assert.equal(code, 0, err);
      return out;
    };
    await printed('region', 'checkpoint', 'west');
    const [{ checkpoints }] = JSON.parse(await printed('region', 'checkpoints', 'west', '--json'));
    const stall = JSON.stringify({ kind: 'rope', place: { lat: 0, lon: 0 }, left: 1 });
    const open = (id: string, region = 'west') => [
      'feature',
      'call',
      'town.open',
      stall,
      '--region',
      region,
      '--id',
      id,
      '--why',
      'a fair',
    ];
    await printed(...open('lost'));
    const elsewhere = await printed(...open('elsewhere', 'east'));
    await end(world, 'SIGINT');
    const restored = JSON.parse(
      await printed('region', 'restore', 'west', '--to', String(checkpoints[0].sequence), '--json'),
    );
    assert.equal(restored.requests, 0);

    await until(up(t, world.folder), allUp);
    assert.equal(await printed(...open('later')), await printed(...open('later')));
    assert.equal(await printed(...open('elsewhere', 'east')), elsewhere);
    const repeat = await runCommand([...open('lost'), '--data', world.folder]);
    assert.match(repeat.err, /a restore or an accepted loss may have undone it/);
  },
);
