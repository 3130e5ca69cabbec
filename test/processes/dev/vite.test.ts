// `bluemarble/vite` with real Vite and Vitest, which npm installs for this file.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import test, { after, type TestContext } from 'node:test';
import { fetchPackages } from '../../../bench/fetch-packages.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { CAMPS_FILE } from '../../support/dev-realms-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { GROUND, TestGltf } from '../../support/gltf.ts';
import { untilNight } from '../../support/nightly.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');
const PACKAGES = ['vite@8.4.6', 'vitest@5.1.2'];
const GATEWAY = 6;
const VITE = 95;
const WORLD = `
import { feature, t, table, world } from 'bluemarble';
import { BONUS } from './bonus';

const waves = feature('linearizable', { counts: table({ player: t.player.key, count: t.counter }) }).commands({
  wave: ({ counts, player }) => counts.add(player, { count: BONUS }),
  spin: () => { for (;;); },
  wait: () => void setTimeout(() => {}),
});
export default world({ waves }, { stock: [] });
`;
const PAGE = `
import { connect } from 'bluemarble/client';
const me = await connect().enter();
document.title = 'waved ' + (await me.waves.wave().orThrow()).count;
`;
const TRAVELLING_PAGE = `
import { connect } from 'bluemarble/client';
const names = (await connect().realms()).value.map(({ name }) => name);
const me = await connect().enter({ realm: 'us' });
const stays = [];
for (const next of ['asia', 'eu', undefined]) {
  stays.push(me.session.realm + ' ' + (await me.hero.train().orThrow()));
  if (next) await me.session.travel(next).orThrow();
}
document.title = names + ': ' + stays.join(', ');
`;
const TESTS = `
import { simulate } from 'bluemarble/test';
import { expect, test } from 'vitest';
import { DRAWN } from './bonus';
import items from './items.csv';
import keep from './keep.glb';
import keepUrl from './keep.glb?url';
import hero from './hero.gltf';
import town from './maps/town.tmj';
import world from './world';

test('loads', () => expect([items.kind, typeof town, import.meta.env.MODE]).toEqual(['csv', 'object', 'test']));
test('loads a level, and leaves assets to Vite', () => expect([keep.kind, keepUrl, hero]).toEqual(['level', '/keep.glb', '/hero.gltf']));
test('checks', async () => {
  const ann = await (await simulate(world)).player('ann');
  expect((await ann.waves.wave().orThrow()).count).toBe(41);
  await expect(ann.waves.spin()).rejects.toThrow(/steps/);
  await expect(ann.waves.wait()).rejects.toThrow(/setTimeout/);
  console.log('drawn', DRAWN);
});
test('fails', async () => {
  await (await simulate(world)).player('bob');
  throw new Error('on purpose');
});
`;
const NODE_TEST = "import './world.ts';\nimport { DRAWN } from './bonus.ts';\nconsole.log('drawn', DRAWN);";

let installed: string | undefined;
after(() => installed && rmSync(installed, { recursive: true, force: true }));

function project(t: TestContext) {
  installed ??= fetchPackages(PACKAGES);
  const folder = studioFolder(t);
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  for (const name of ['vite', 'vitest'])
    symlinkSync(join(installed, 'node_modules', name), join(folder, 'node_modules', name), 'junction');
  write('world.ts', WORLD);
  write('bonus.ts', 'export const BONUS = 41;\nexport const DRAWN = Math.random();');
  write('index.html', '<!doctype html><link rel="icon" href="data:,"><script type="module" src="/page.js"></script>');
  write('page.js', PAGE);
  const configure = (options: object, more: string = ''): void =>
    write(
      'vite.config.js',
      `import { bluemarble } from 'bluemarble/vite';\nexport default { plugins: [bluemarble(${JSON.stringify(options)})], ${more} };`,
    );
  const run = (script: string, words: readonly string[]) => {
    const env = { PATH: process.env['PATH'], HOME: process.env['HOME'], NO_COLOR: '1' };
    const child = spawn(process.execPath, [join(folder, 'node_modules', script), ...words], { cwd: folder, env });
    const self = { child, text: '', ended: once(child, 'close') };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (self.text += part));
    t.after(() => void child.kill());
    const says = (words: RegExp) => waitUntil(`it says ${words}`, () => words.test(self.text));
    return Object.assign(self, { says });
  };
  const vite = (...words: string[]) => run('vite/bin/vite.js', words);
  return { folder, write, configure, run, vite };
}

async function isOpen(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

test(
  'Vite runs the world through errors and restarts, until it is killed',
  { skip: untilNight || withoutBrowser },
  async (t) => {
    const { write, configure, vite: start } = project(t);
    const port = await freeBasePort();
    const origin = `http://127.0.0.1:${port + VITE}`;
    configure({ port });
    write('world.ts', `${WORLD}\nthrow new Error('a first mistake');`);
    const vite = start('--port', String(port + VITE), '--host', '127.0.0.1');
    await vite.says(/a first mistake[^]*Your world isn't running/);
    write('world.ts', WORLD);
    await vite.says(/Your world runs at/);
    const { page } = await openWindow(await openBrowser(t), origin);
    await page.waitForFunction('document.title === "waved 41"');

    write('world.ts', `${WORLD}\nthrow new Error('a second mistake');`);
    await vite.says(/changed nothing.*a second mistake/);
    write('world.ts', WORLD);
    for (const secret of ['.bluemarble-dev/world.json', '.npmrc']) {
      if (secret === '.npmrc') write(secret, '');
      assert.equal((await fetch(`${origin}/${secret}`)).status, 403, secret);
    }

    configure({ port, args: [] });
    await vite.says(/server restarted/);
    assert.ok(await isOpen(port + GATEWAY));
    assert.equal(vite.text.match(/Your world runs at/g)?.length, 1);
    configure({ port: port + 20 });
    await vite.says(new RegExp(`Your world runs at ws://127.0.0.1:${port + 20 + GATEWAY}`));
    assert.equal(await isOpen(port + GATEWAY), false);

    vite.child.kill('SIGKILL');
    await waitUntil('the world has stopped', async () => !(await isOpen(port + 20 + GATEWAY)));
  },
);

test("the page gets the world's address, which a stop of Vite frees", { skip: untilNight }, async (t) => {
  const { folder, write, configure, vite: start } = project(t);
  const port = await freeBasePort();
  configure({ port, data: 'saves [1]' });
  const vite = start('--port', String(port + VITE));
  await vite.says(/Local:/);
  const html = await (await fetch(`http://localhost:${port + VITE}/`)).text();
  assert.ok(html.includes(`globalThis.BLUEMARBLE_URL = "ws://127.0.0.1:${port + GATEWAY}"`), html);
  write('saves [1]/key.txt', 'secret');
  assert.equal((await fetch(`http://localhost:${port + VITE}/saves [1]/key.txt`)).status, 403);
  vite.child.kill('SIGTERM');
  await vite.ended;
  assert.equal(await isOpen(port + GATEWAY), false);

  write('.env.production', 'BLUEMARBLE_URL=wss://play.example.com/game/');
  assert.deepEqual(await start('build', '--assetsDir', '.').ended, [0, null]);
  const [, script = ''] = /src="\/(.+?)"/.exec(readFileSync(join(folder, 'dist/index.html'), 'utf8')) ?? [];
  assert.match(readFileSync(join(folder, 'dist', script), 'utf8'), /wss:\/\/play\.example\.com\/game\//);
});

test(
  'a page whose HTML bypasses Vite gets the address too, also after a failed start',
  { skip: untilNight },
  async (t) => {
    const { write, configure, vite: start } = project(t);
    const port = await freeBasePort();
    const origin = `http://127.0.0.1:${port + VITE}`;
    configure({ port });
    write('world.ts', `${WORLD}\nthrow new Error('a mistake');`);
    const vite = start('--port', String(port + VITE), '--host', '127.0.0.1');
    await vite.says(/Local:/);
    const read = async (path: string): Promise<string> => (await fetch(origin + path)).text();
    const [, imported = ''] = /^import "(.+?)"/m.exec(await read('/@vite/client')) ?? [];
    assert.doesNotMatch(await read(imported), /BLUEMARBLE_URL/);
    write('world.ts', WORLD);
    await waitUntil('the address arrives', async () =>
      (await read(imported)).includes('BLUEMARBLE_URL ??= "/bluemarble/"'),
    );
  },
);

test('with --host, a page that dials before the world runs waits for it', { skip: untilNight }, async (t) => {
  const { configure, vite: start } = project(t);
  const port = await freeBasePort();
  configure({ port });
  await start('--port', String(port + VITE), '--host', '127.0.0.1').says(/Local:/);
  const socket = new WebSocket(`ws://127.0.0.1:${port + VITE}/bluemarble/v1/ws`);
  const [{ type }] = await Promise.race([once(socket, 'open'), once(socket, 'error')]);
  socket.close();
  assert.equal(type, 'open');
});

test(
  'with --host, a page enters another realm and travels through Vite',
  { skip: untilNight || withoutBrowser },
  async (t) => {
    const { write, configure, vite: start } = project(t);
    const port = await freeBasePort();
    write('world.ts', CAMPS_FILE);
    write('page.js', TRAVELLING_PAGE);
    configure({ port, args: ['--realms', 'eu,asia,us'] });
    await start('--port', String(port + VITE), '--host', '127.0.0.1').says(/Its realms: eu, asia, us/);
    const { page } = await openWindow(await openBrowser(t), `http://127.0.0.1:${port + VITE}`);
    await page.waitForFunction('document.title !== ""');
    assert.equal(await page.title(), 'eu,asia,us: us 1, asia 2, eu 3');
  },
);

test('Vitest loads maps and sheets, and checks rules as `bluemarble test` does', { skip: untilNight }, async (t) => {
  const { folder, write, configure, run } = project(t);
  configure({}, "assetsInclude: ['**/*.gltf']");
  writeFileSync(join(folder, 'keep.glb'), new TestGltf(GROUND).glb());
  write('hero.gltf', ' '.repeat(5_000));
  cpSync(join(ROOT, 'examples/quest/maps'), join(folder, 'maps'), { recursive: true });
  write('items.csv', 'kind,price\nsword,5\n');
  write('game.spec.ts', TESTS);
  const vitest = run('vitest/vitest.mjs', ['--watch']);
  await vitest.says(/Duration/);
  assert.match(vitest.text, /Tests +1 failed \| 3 passed/);
  assert.match(vitest.text, /on purpose[^]*bob +enters/);
  const [drawn = 'nothing'] = /drawn [\d.]+/.exec(vitest.text) ?? [];
  write('bonus.ts', 'export const BONUS = 42;\nexport const DRAWN = Math.random();');
  await vitest.says(/2 failed \| 2 passed/);
  vitest.child.kill();

  write('draw.test.ts', NODE_TEST);
  const ours = run('bluemarble/bin/bluemarble.js', ['test', 'draw.test.ts']);
  await ours.ended;
  assert.ok(ours.text.includes(drawn), `${drawn} in ${ours.text}`);
});
