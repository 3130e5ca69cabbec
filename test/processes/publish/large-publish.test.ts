// An operator's computer publishes 256 maps to a world on three machines.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { newestModules } from '../../../src/adapters/node/code/kept-module.ts';
import { namesIn } from '../../../src/adapters/node/files/process-files.ts';
import { loopbackWorld, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { until } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const SIDE = 140;
const NAMES = Array.from({ length: 256 }, (_, at) => `m${at}`);
const PUBLISH = ['publish', 'world.ts', '--no-simulation', '--no-tests', '--data', 'keys/operator'];

function source(names: readonly string[]): string {
  return `import { feature, tilemaps, world } from 'bluemarble';
${names.map((name) => `import ${name} from './${name}.tmx';`).join('\n')}
const maps = tilemaps({ m0: { rows: ['.'] }, ${names.join()} }, { start: 'm0', blocks: 'rocks', spawns: { m0: { x: 0, y: 0 } } });
export default world({ field: feature('regional', { maps }).queries({ look: () => 1 }) }, { stock: [] });`;
}

function mapWith(rocks: number): string {
  return `<map width="${SIDE}" height="${SIDE}" tilewidth="1" tileheight="1">
<objectgroup name="rocks"><object id="1" x="${20 - rocks}" y="5" width="${2 * rocks}" height="1"/></objectgroup></map>`;
}

test(
  'a killed publish of 5 MB goes on, and the next sends one map',
  { skip: untilNight || whyNoLoopbackMachines },
  async (t) => {
    const { operator, machines, start } = await loopbackWorld(t, source([]));
    for (const world of machines.map(start)) await until(world, isWhole);
    const save = (name: string, text: string): void => writeFileSync(join(operator.project, name), text);
    const publishedKb = async (): Promise<number> => {
      const { code, out, err } = await operator.run(...PUBLISH);
      assert.equal(code, 0, out + err);
      t.diagnostic(/Sent .*/.exec(err)?.[0] ?? err);
      return Number(/Sent (\d+) KB/.exec(err)?.[1]);
    };
    for (const name of NAMES.slice(1)) save(`${name}.tmx`, mapWith(9));
    save('world.ts', source(NAMES.slice(1)));

    const killed = spawn(process.execPath, [...PROGRAM, ...PUBLISH], { cwd: operator.project, stdio: 'ignore' });
    const ended = once(killed, 'exit');
    const hasPieces = (): boolean => namesIn(join(machines[0].data, 'code/sent.pieces.draft')).length > 0;
    await waitUntil('the first pieces arrive', () => hasPieces() || killed.exitCode !== null);
    killed.kill('SIGKILL');
    await ended;
    assert.ok((await publishedKb()) < 4_500);

    save('m7.tmx', mapWith(10));
    assert.ok((await publishedKb()) < 120);
    for (const { data } of machines) {
      const [newest = ''] = newestModules(join(data, 'code'));
      assert.deepEqual(
        ['7.tmx', '8.tmx'].map((name) => statSync(join(data, 'code', newest, name)).nlink),
        [1, 2],
      );
    }
  },
);
