// A world file that takes long to load is published while players play.
import assert from 'node:assert/strict';
import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { CORRECTED, hangingWorld, speaker } from '../../support/hanging-world.ts';
import { loopbackWorld, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { until } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

/** Every process works for a while. A node then stays blocked, until the test renames its file. */
const blocking = (folder: string): string => `
import { execFileSync } from 'node:child_process';
for (const began = process.threadCpuUsage(); process.threadCpuUsage(began).user < 550_000; );
const hold = 'touch "$0"; while [ -e "$0" ]; do sleep 0.1; done';
if (process.argv[2] === 'node') execFileSync('sh', ['-c', hold, ${JSON.stringify(folder)} + '/loading-' + process.pid]);`;

test(
  'players of every gateway play on while any node loads the published file',
  { skip: untilNight || whyNoLoopbackMachines },
  async (t) => {
    const { machines, start } = await loopbackWorld(t, hangingWorld(CORRECTED));
    const [one] = machines;
    for (const machine of machines) start(machine);
    const before = await until(one.world, isWhole);
    const urls = before.nodes.flatMap(({ playersAt }) => playersAt ?? []);
    const players = await Promise.all(urls.map((url) => speaker(t, [url, ...urls])));
    const signs = studioFolder(t);
    writeFileSync(join(one.project, 'world.ts'), hangingWorld(CORRECTED, blocking(signs)));
    let lastOutput: string | undefined;
    const publishing = (async () => {
      // The command waits a minute for each node, and this test may hold one for longer.
      for (;;) {
        const result = await one.run('publish', 'world.ts', '--no-simulation');
        const output = result.out + result.err;
        if (result.code !== 0 && output.includes("is loading, or doesn't answer") && !t.signal.aborted) continue;
        lastOutput = output;
        return result;
      }
    })();
    for (let turn = 1; turn <= before.nodes.length; turn++) {
      const sign = await waitUntil('a node loads', () => {
        assert.equal(lastOutput, undefined, `publish ended before turn ${turn}: ${lastOutput}`);
        return readdirSync(signs).find((name) => name.startsWith('loading-'));
      });
      for (const player of players) {
        assert.equal(await player('shared.say'), turn);
        assert.equal(typeof (await player('local.say')), 'number');
      }
      renameSync(join(signs, sign), join(signs, `done-${turn}`));
    }
    const { code, out, err } = await publishing;
    assert.equal(code, 0, out + err);
    assert.match(out, /nodes load it in turns/);
    const after = await until(one.world, isWhole);
    assert.deepEqual(
      after.nodes.map(({ pid }) => pid),
      before.nodes.map(({ pid }) => pid),
    );
    await Promise.all(machines.map((machine) => machine.stop()));
  },
);
