// Nothing of a machine reaches a rule, and `bluemarble test` finds what no guard can follow.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { PROGRAM } from '../../support/program.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const HEAD = "import { feature, layer, t, table, tilemaps, world } from 'bluemarble';";
const ABROAD = { TZ: 'Asia/Kathmandu', LC_ALL: 'sv_SE.UTF-8', SHOP_KEY: '5' };

function project(t: TestContext, files: Record<string, string>) {
  const cwd = studioFolder(t);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  return (...words: string[]) => {
    const ran = spawnSync(process.execPath, [...PROGRAM, ...words], {
      cwd,
      env: { ...env, ...ABROAD },
      encoding: 'utf8',
    });
    return { code: ran.status, text: ran.stdout + ran.stderr };
  };
}

function shop(top: string, rule: string): Record<string, string> {
  return {
    'world.ts': `${HEAD}
      ${top}
      const shop = feature('linearizable', { sales: table({ id: t.id, gold: t.int }) }).commands({ buy: ${rule} });
      export default world({ shop }, { stock: [], topology: 'small' });`,
  };
}

test("tests and servers see the same land, and a package's copies of built-in functions are guarded", (t) => {
  const run = project(t, {
    'node_modules/dice/index.js': `'use strict';
      const [{ random }, { now }, { env }] = [Math, Date, process];
      exports.began = now();
      exports.look = () => [random(), now(), env.SHOP_KEY ?? null];`,
    'land.ts': `export const row = '.' + Array.from({ length: 40 }, () => (Math.random() < 0.5 ? '#' : '.')).join('');`,
    'helper.ts': 'export const helper = [Math.random(), Date.now(), crypto.randomUUID()];',
    'world.ts': `${HEAD}
      import { began, look } from 'dice';
      import { row } from './land.ts';
      export const secret = process.env.SHOP_KEY;
      const maps = tilemaps({ isle: { rows: [row], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } }, { start: 'isle' });
      const ground = layer({ ore: t.flag }, { generate: () => ({ ore: Math.random() < 0.5 }) });
      const inn = feature('linearizable', { talks: table({ id: t.id }) }).commands({
        talk: ({ now }) => [began, look()[1] - now, look()[2], (1234.5).toLocaleString(), 'ä'.localeCompare('z'),
          new Intl.NumberFormat('zz').format(0.5), new Date(0).toLocaleDateString(), look()[0]],
      });
      export default world({ inn, isle: feature('regional', { maps, ground }) }, { stock: [], topology: 'small' });`,
    'land.test.ts': `import assert from 'node:assert/strict';
      import { test } from 'node:test';
      import { simulate } from 'bluemarble/test';
      import { helper } from './helper.ts';
      import { row } from './land.ts';
      import world, { secret } from './world.ts';
      test('land', async () => {
        console.log(row);
        const ann = await (await simulate(world)).player('ann');
        assert.deepEqual((await ann.inn.talk().orThrow()).slice(0, -1), [0, 0, null, '1,234.5', -1, '0.5', '1/1/1970']);
        assert.deepEqual([secret, helper[1] > 0, Date.now() > 0, 'ä'.localeCompare('z')], ['5', true, true, 1]);
      });`,
  });
  const { code, text } = run('test');
  assert.equal(code, 0, text);
  assert.doesNotMatch(text, /two processes/i);
  const [land = 'no land'] = /(?<=\.)[.#]{40}/.exec(text) ?? [];
  assert.ok(run('feature', 'maps').text.includes(land), land);
});

test('a secret in a row keeps a world from starting, though no answer shows it', (t) => {
  const files = shop('const gold = Number(process.env.SHOP_KEY);', '({ sales }) => void sales.insert({ gold })');
  const { code, text } = project(t, files)('up', '--world', 'world.ts', '--dry-run');
  assert.match(text, /disagree about the checksum of the rows in economy.*reads SHOP_KEY from the environment/s);
  assert.notEqual(code, 0);
});

test('a setting from the environment is refused, though no play would guess its value', (t) => {
  const run = project(t, shop('const { MODE, STEAM_KEY } = process.env;', "() => (MODE === 'hard' ? 9 : 1)"));
  for (const { code, text } of [run('test'), run('up', '--world', 'world.ts', '--dry-run')]) {
    assert.match(text, /reads MODE from the environment while it loads/);
    assert.notEqual(code, 0);
  }
});

test("a number that a rule leaves in a module's variable is found", (t) => {
  const { code, text } = project(t, shop('let luck;', '() => (luck ??= Math.random())'))('test');
  assert.match(text, /disagree about the answer of shop.buy/);
  assert.notEqual(code, 0);
});
