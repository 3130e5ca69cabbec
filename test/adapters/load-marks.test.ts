// A studio's modules get the same values each time that they load.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { tryKept } from '../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { studioFolder } from '../support/studio-folder.ts';

const LEVEL = 'export const options = { apiLevel: 4 };';
const DRAW = 'Math.floor(Math.random() * 1e6)';

function load(t: TestContext, files: Record<string, string>, formerLevel?: 2) {
  const folder = studioFolder(t);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return loadModule(join(folder, 'main.ts'), '', { formerLevel });
}

test("each module's numbers are fixed, whatever its folder, its edits and the order of imports", async (t) => {
  const imports = ["export { hills } from './hills.ts';", "export { rain } from './rain.cjs';"];
  for (const [edit, order] of [imports, imports.toReversed()].entries()) {
    const loaded = await load(t, {
      'main.ts': order.join('\n'),
      'hills.ts': `export const hills = ${DRAW} // edit ${edit}`,
      'wind.cjs': `${DRAW}`,
      'rain.cjs': `#!/usr/bin/env node\n/* rain */\n'use strict'\nif (${edit}) require('./wind.cjs')
        exports.rain = (function () { return this ?? ${DRAW} })()`,
    });
    // Stored worlds generate their land from these numbers, so never change them.
    for (const { hills, rain } of [loaded.exports, await tryKept(loaded)])
      assert.deepEqual([hills, rain], [384792, 926445]);
  }
});

test("a package's top level draws fixed numbers, except in former code that 0.4.0 didn't seal", async (t) => {
  const kindsAt = async (level: string, formerLevel?: 2) => {
    const files = {
      'main.ts': `import { draw } from 'ids'; export { id } from 'ids'; export const land = draw(); ${level}`,
      'node_modules/ids/package.json': '{ "name": "ids", "version": "1.0.0", "type": "module", "main": "index.js" }',
      'node_modules/ids/index.js': 'export const id = Math.random(); export const draw = () => Math.random();',
    };
    const [first, second] = [await load(t, files, formerLevel), await load(t, files, formerLevel)];
    const loads = [first.exports, second.exports, await tryKept(first)];
    return ['id', 'land'].map((name) => new Set(loads.map((each) => each[name])).size);
  };
  assert.deepEqual(await kindsAt(''), [1, 1]);
  assert.deepEqual(await kindsAt('', 2), [3, 1]);
  assert.deepEqual(await kindsAt(LEVEL, 2), [1, 1]);
});

test('the clock stands still during a load, and runs in functions that are called later', async (t) => {
  const clock = 'export const began = Date.now(); export const later = () => Date.now();';
  const sealed = await load(t, { 'main.ts': "export * from './clock.ts';", 'clock.ts': clock });
  for (const { began, later } of [sealed.exports, await tryKept(sealed)]) {
    assert.equal(began, 0);
    assert.notEqual((later as () => number)(), 0);
  }
  assert.notEqual((await load(t, { 'main.ts': `${clock} // Later: apiLevel: 4` }, 2)).exports['began'], 0);
});

test('a file that makes a secret while it loads is refused with its line, and the real clock returns', async (t) => {
  for (const call of ['crypto.randomUUID()', 'randomBytes(4)']) {
    const text = `import { randomBytes } from 'node:crypto';\nexport const seed = ${call};`;
    await assert.rejects(load(t, { 'main.ts': text }), /main.ts calls crypto\.random.*write a fixed value.*main.ts:2/);
    assert.notEqual(Date.now(), 0);
    assert.ok((await tryKept(await load(t, { 'main.ts': text }, 2)))['seed'], 'a stored world with it still opens');
  }
});
