// A backup of a world on three machines, one of which is away, and a new world on the same machines that begins from it.
import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { furnish, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { until } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { beginOnMachines, isWhole, ONLY } from '../../support/world-on-machines.ts';

const skip = whyNoMachines() || untilNight;

test(
  'a backup is whole though one of three machines is away, and the world begins again from it',
  { skip },
  async (t) => {
    const { machines, worlds, asked } = await beginOnMachines(t);
    const [first, second, third] = worlds;
    const play = async (folder: string, span: string): Promise<void> => {
      const { code, out, err } = await machines.run(
        1,
        'world',
        'players',
        '--data',
        folder,
        '--players',
        '6',
        '--for',
        span,
      );
      assert.equal(code, 0, out + err);
    };
    await play(first.folder, '5s');
    machines.cut(3);
    third.process.kill('SIGKILL');
    const played = play(first.folder, '20s');
    const backup = join(machines.folder, 'monday');
    const taken = await asked('backup', backup, '--json');
    assert.equal(taken.code, 0, taken.err);
    const { away, nodes } = JSON.parse(taken.out);
    assert.deepEqual(
      [nodes.toSorted(), away],
      [
        ['east', 'global-1', 'global-2', 'west'],
        ['global-3', 'spare'],
      ],
    );
    assert.match((await asked('backup', backup, '--check')).out, /is whole: small/);
    await played;
    const before = (await asked('world', 'audit', 'player', '1')).out;
    await asked('down', '--all');
    for (const { process } of [first, second])
      await waitUntil('its supervisor has ended', () => process.exitCode !== null);

    machines.join(3);
    const again = ([1, 2, 3] as const).map((machine) => {
      const home = join(machines.folder, `machine-${machine}`);
      renameSync(home, `${home}.old`);
      return machines.start(
        machine,
        furnish(machines, machine),
        '--replace',
        '--backup',
        backup,
        '--only',
        ONLY[machine],
      );
    });
    for (const world of again) await until(world, isWhole);
    const story = (await asked('world', 'audit', 'player', '1')).out.split('\n');
    assert.ok(
      story.length > 1 && before.startsWith(story.slice(0, 2).join('\n')),
      'what happened before the backup is known',
    );
    await play(join(machines.folder, 'machine-1'), '5s');
  },
);
