// Code that a studio shares with its bundled client loads in a world file, in its kept copy and in a test.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { keepModule, loadKept } from '../../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../../src/adapters/node/code/module-file.ts';
import { WITH_DATA_IMPORTS } from '../../../src/adapters/node/code/studio-project.ts';
import { importsIn } from '../../../src/adapters/node/code/syntax-tree.ts';
import { openGamePage } from '../../../src/adapters/node/http/game-page.ts';

const GAME = {
  'tsconfig.json': '{ "extends": "./base.json", /* a comment */ }',
  'base.json': '{ "compilerOptions": { "target": "ES2020", "paths": { "@/*": ["./shared/*"] } } }',
  'shared/index.ts': "export * from './dice.js';",
  'shared/hero.d.ts': 'export interface Hero { luck: number }',
  'shared/prices.json': '{ "die": 3 }',
  'shared/dice.ts': `import { Hero } from './hero';
export const enum Shape { Coin = 2, Cube = 6 }
export namespace Odds { export const fair = 50; }
export class Die {
  twice = this.sides * 2;
  constructor(public sides: Shape) {}
  roll(hero?: Hero): never { for (;;) throw new Error('it fell off the table'); }
}`,
  'world.ts': `import { Die, Shape } from './shared';
import { Odds } from '@/dice';
import prices from '@/prices.json';
export const die = new Die(Shape.Cube);
export default [die.sides, die.twice, Odds.fair, prices.die];`,
};
const THROWN_AT = /dice\.ts(\?\S+)?:7:45\)/;

function projectOf(t: TestContext, files: Record<string, string>): string {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'bluemarble-typescript-')));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
  }
  return home;
}

const load = (t: TestContext, files: Record<string, string>) => loadModule(join(projectOf(t, files), 'world.ts'), '');

test('a world file and its kept copy run shared code, and their stack traces name the written place', async (t) => {
  const [home, kept] = [projectOf(t, GAME), projectOf(t, {})];
  const found: string[] = [];
  const loaded = await loadModule(join(home, 'world.ts'), '', { found: (path) => found.push(path) });
  assert.ok(found.includes(join(home, 'base.json')), '`dev` watches the settings');
  keepModule(kept, loaded.digest, loaded);
  rmSync(home, { recursive: true });
  for (const exports of [loaded.exports, loadKept(kept, loaded.digest)]) {
    assert.deepEqual(exports['default'], [6, 12, 50, 3]);
    assert.throws(() => Object(exports['die']).roll(), { stack: THROWN_AT });
  }
});

const BOT = `--import=data:text/javascript,import{registerStudioImports as r}from'${import.meta.resolve('../../../src/adapters/node/code/studio-imports.ts')}';r()`;
for (const [who, flag] of [
  ['a test', WITH_DATA_IMPORTS],
  ['a bot', BOT],
] as const) {
  test(`${who} imports the same code, with the same stack traces`, (t) => {
    const cwd = projectOf(t, {
      ...GAME,
      'play.ts': "import all, { die } from './world'; console.log(String(all)); die.roll();",
    });
    const { stdout, stderr } = spawnSync(process.execPath, [flag, 'play.ts'], { cwd, encoding: 'utf8' });
    assert.equal(stdout, '6,12,50,3\n', stderr);
    assert.match(stderr, THROWN_AT);
  });
}

test('the digest of compiled code depends on no folder, line end or release', async (t) => {
  const windows = Object.entries(GAME).map(([name, text]) => [name, `\ufeff${text.replaceAll('\n', '\r\n')}`]);
  for (const files of [GAME, Object.fromEntries(windows)]) {
    const { digest, digests } = await load(t, files);
    assert.equal(digest.slice(0, 16), '25528c2d60394424');
    // A world of 0.4.0 knows the files by this one.
    assert.equal(digests.byLevel[1]?.slice(0, 16), '6bbac02513785eff');
  }
});

test('the digest of compiled code with a comment behind a statement stays as worlds have stored it', async (t) => {
  const { digest } = await load(t, {
    'world.ts': 'enum Shape { Coin }\nMath.abs(1); // why\nexport default Shape.Coin;',
  });
  assert.equal(digest.slice(0, 16), '25cbe9ceeff3a582');
});

test('the digest changes if two aliases swap their files', async (t) => {
  const digestWith = async (buy: string, sell: string) => {
    const loaded = await load(t, {
      'tsconfig.json': JSON.stringify({ compilerOptions: { paths: { buy: [buy], sell: [sell] } } }),
      'one.ts': 'export default 1;',
      'two.ts': 'export default 2;',
      'world.ts': "import buy from 'buy'; import sell from 'sell'; export default buy - sell;",
    });
    return loaded.digest;
  };
  assert.notEqual(await digestWith('./one', './two'), await digestWith('./two', './one'));
});

test('a file that Node.js runs is kept as written, even beside a damaged tsconfig.json', async (t) => {
  const text = "// import old from './gone';\nimport 'game/dice';\ndeclare enum Die { Cube }\nexport default 1;";
  const manifest = '{ "name": "game", "type": "module", "exports": { "./dice": "./dice.ts" } }';
  const { sources } = await load(t, {
    'world.ts': text,
    'dice.ts': '',
    'tsconfig.json': '{',
    'package.json': manifest,
  });
  assert.equal(new TextDecoder().decode(sources[0]?.text), text);
});

for (const [what, files, sentence] of [
  ['a missing file', { 'world.ts': "import './gone';" }, /Cannot find module .*gone/],
  ['a damaged tsconfig.json', { ...GAME, 'tsconfig.json': '{ "a' }, /tsconfig\.json of .* can't be read/],
  ['a damaged base of tsconfig.json', { ...GAME, 'base.json': '{ "a' }, /'@\/dice'.*check the paths/],
  ['a decorator', { 'world.ts': '@sealed\nclass A {}' }, /Call its function instead/],
  ['a decorator beside an enum', { 'world.ts': 'enum B {}\n@sealed class A {}' }, /Call its function instead/],
  [
    'a type that is exported as a value',
    { 'a.ts': 'export type A = 1;', 'world.ts': "export { A } from './a';" },
    /write \{ type A \}/,
  ],
] as const) {
  test(`${what} is refused with a sentence`, (t) => assert.rejects(load(t, files), sentence));
}

test("a game's page gets compiled modules, also by imports without an ending", async (t) => {
  const page = await openGamePage({ folder: projectOf(t, { ...GAME, 'index.html': '' }), port: 0, gateways: () => '' });
  t.after(() => page.close());
  assert.equal((await fetch(`${page.address}shared`)).url, `${page.address}shared/index.ts`);
  const imported = importsIn(await (await fetch(`${page.address}world.ts`)).text());
  assert.deepEqual(imported, ['/shared/index.ts', '/shared/dice.ts', '/shared/prices.json'], 'each has one address');
  const script = await (await fetch(`${page.address}shared/dice.js`)).text();
  assert.equal((await import(`data:text/javascript,${encodeURIComponent(script)}`)).Shape.Cube, 6);
});

for (const [compilerOptions, damage] of [
  [{ target: 'es2020' }, 7],
  [{ target: 'esnext', useDefineForClassFields: false }, 7],
  [{ target: 'es2020', useDefineForClassFields: true }, undefined],
  [{ target: 'es2022' }, undefined],
] as const) {
  test(`a field without a value follows ${JSON.stringify(compilerOptions)}, also in a file without an enum`, async (t) => {
    const sword = `class Weapon { constructor(stats: object) { Object.assign(this, stats); } }
class Sword extends Weapon { damage!: number; }
export default [new Sword({ damage: 7 }).damage];`;
    const { exports } = await load(t, { 'tsconfig.json': JSON.stringify({ compilerOptions }), 'world.ts': sword });
    assert.deepEqual(exports['default'], [damage]);
  });
}

for (const base of ['./gone.json', '@tsconfig/gone/tsconfig.json', ['./base.json', './gone']]) {
  test(`a tsconfig.json that extends the missing ${String(base)} is refused`, async (t) => {
    const files = { ...GAME, 'tsconfig.json': JSON.stringify({ extends: base }) };
    await assert.rejects(load(t, files), /extends ".*gone.*", which is missing/);
  });
}
