// The twin test as studios and operators meet it: `test --twin`, and the commands that run it first.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { tryChange, tryDivision } from '../../../src/dev/division-trial.ts';
import type { TwinResult } from '../../../src/dev/twin-seeds.ts';
import { keepCode, remembered, todaysStock } from '../../../src/host/core/kept-code.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, folderOf, until, up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const LAND = readFileSync(join(import.meta.dirname, '../../sim/twin/land.ts'), 'utf8');
const STRICT = LAND.replace('stock: []', "stock: [], topology: 'small'");

function fileWith(t: TestContext, source: string): string {
  const file = join(studioFolder(t), 'land.ts');
  writeFileSync(file, source);
  return file;
}

test('`test --twin` ends with 1 at a difference, with 0 without any, and with 2 for wrong usage', async (t) => {
  const file = fileWith(t, `${STRICT}\nconsole.log('loaded');`);
  const twin = (...words: string[]) =>
    runCommand(['test', '--twin', '--world', file, '--seeds', '1', '--calls', '30', ...words]);
  const divided = await twin('--from', '5', '--json');
  const { difference } = JSON.parse(divided.out) as TwinResult;
  assert.deepEqual([divided.code, difference?.seed, difference?.rule.split('.')[0]], [1, 5, 'land']);
  const whole = await twin('--zones', '0');
  assert.match(`${whole.code} ${whole.out}`, /^0 Rule.*No difference in 1 seed\./s);
  assert.equal((await twin('--world', `${file}.missing`)).code, 2);
  assert.equal((await runCommand(['test', '--seeds', '3'])).code, 2);
});

test('a difference refuses the division', { skip: untilNight }, async (t) => {
  const own = await readWorldFile(fileWith(t, STRICT));
  const verdict = await tryDivision({ folder: folderOf(t), own, hasShards: false, hasZones: true }, { note() {} });
  assert.match(`${verdict?.isRefused} ${verdict?.text}`, /^true .*across-zones.*--accept "land\./s);
});

test("no twin test runs for a realm that the world's code doesn't allow", async (t) => {
  const [file, folder] = [await readWorldFile(fileWith(t, STRICT)), folderOf(t)];
  const topology = withAllFeatures(firstTopology({ world: 'test' }, file.features), file.features);
  keepCode(folder, file);
  saveWorld({ folder, basePort: 7400, topology, own: remembered(file), stock: todaysStock(file.features) });
  const change = { kind: 'add-realm', name: 'asia', nodes: [], playersMax: null } as const;
  assert.equal(await tryChange(folder, change, { note: assert.fail }), undefined);
});

test(
  'a real world takes a split and a publish only if the operator accepts the rules that differ',
  { skip: untilNight },
  async (t) => {
    const file = fileWith(t, STRICT);
    const world = up(t, folderOf(t), '--world', file, '--port', String(await freeBasePort()));
    const run = async (line: string): Promise<string> => {
      const { code, out, err } = await runCommand([...line.split(' '), '--data', world.folder]);
      return `${code} ${out} ${err}`;
    };
    const accept = '--accept land.build,land.compare';
    await until(world, allUp);
    assert.match(await run('node add eu-2 --kind region'), /^0/);
    assert.match(
      await run('region zone split eu --at 49,2 --km 1 --json'),
      /^1 .*"refused".*twin test found a difference/s,
    );
    assert.match(await run(`region zone split eu --at 49,2 --km 1 ${accept}`), /^0 .*apart from land\./s);
    writeFileSync(file, STRICT.replace('ore: 10', 'ore: 11'));
    assert.match(await run(`publish ${file} --no-tests`), /^[12] .*Nothing was published\. The twin test/s);
    assert.match(await run(`publish ${file} --no-tests ${accept}`), /^0 .*apart from land\./s);
  },
);
