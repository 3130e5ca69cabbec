// `bluemarble dev` as an author uses it: files are saved while a player is connected.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { checkTypes, SavedFiles } from '../../../src/adapters/node/code/studio-project.ts';
import { connect } from '../../../src/client/index.ts';
import { feature, t as type, table, world } from '../../../src/index.ts';
import { devProject } from '../../support/dev-project.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import type ownChat from '../../support/own-chat-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WAVES = readFileSync(new URL('../../../bin/new-game/waves.ts', import.meta.url), 'utf8');
const WORLD = readFileSync(new URL('../../../bin/new-game/world.ts', import.meta.url), 'utf8');

/** What the saved files come to, for the types of the calls alone. */
const waves = feature('linearizable', { counts: table({ player: type.player.key, count: type.int }) })
  .commands({ wave: ({ counts, player }) => counts.put({ player, count: 1 }) })
  .queries({ mine: ({ counts, player }) => counts.get(player)?.count ?? 0, best: ({ counts }) => counts.all() });
const _saved = world({ waves, claps: waves, cheers: waves });

async function developing(t: TestContext) {
  const project = await devProject(t, WORLD);
  project.save('waves.ts', WAVES);
  return project;
}

/** A slow machine may not answer the first time. */
async function entered(t: TestContext, address: string) {
  const entrance = connect<typeof _saved>(address);
  const me = await waitUntil('ann is in the world', () =>
    entrance.enter({ name: 'ann', password: 'long enough' }).catch(() => undefined),
  );
  t.after(() => me.session.close());
  return me;
}

/** A client hears of new calls over its connection, which may be slower than the output of `dev`. */
function waitForCall(query: () => PromiseLike<{ readonly kind: string }>): Promise<boolean> {
  return waitUntil('the client knows the new call', async () =>
    query().then(
      ({ kind }) => kind === 'done',
      () => false,
    ),
  );
}

/** Of a wave that is done: on a slow machine the world may not decide it in time at first. */
function countOf({ waves: { wave } }: Awaited<ReturnType<typeof entered>>): Promise<number> {
  return waitUntil('a wave counts', async () => {
    const outcome = await wave();
    assert.notEqual(outcome.kind, 'uncertain');
    return outcome.kind === 'done' && outcome.value.count;
  });
}

test('a saved data file is in force, and a bad cell leaves the previous data', { skip: untilNight }, async (t) => {
  const { save, run } = await developing(t);
  const rules = `import { dataTable, feature, t, world } from 'bluemarble';
import rows from './counts.csv';
const COUNTS = dataTable(rows, { count: t.int });
export default world({ waves: feature('linearizable', {}).commands({ wave: () => COUNTS.all()[0] }) }, { stock: [] });`;
  save('counts.csv', 'count\n5');
  save('world.ts', rules);
  const dev = run();
  const me = await entered(t, (await dev.next('ready')).address);
  assert.equal(await countOf(me), 5);
  save('counts.csv', 'count\nsix');
  assert.match((await dev.next('refused')).why, /counts\.csv, line 2, column A: count is "six"/);
  assert.equal(await countOf(me), 5);
  save('counts.csv', 'count\n7');
  await dev.next('saved');
  assert.equal(await countOf(me), 7);
  await dev.end();
});

test("a saved tileset changes a map's objects", { skip: untilNight }, async (t) => {
  const { save, run } = await developing(t);
  const rules = `import { feature, world } from 'bluemarble';
import map from './map.tmj';
const wave = () => map.objects[0]?.properties;
export default world({ waves: feature('linearizable', {}).commands({ wave }) }, { stock: [] });`;
  const layers = [
    { type: 'tilelayer', name: 'walls', data: [0] },
    { type: 'objectgroup', objects: [{ id: 1, gid: 1, x: 0, y: 8, width: 8, height: 8 }] },
  ];
  const tilesets = [{ firstgid: 1, source: 'things.tsj' }];
  const saveCount = (value: number): void =>
    save('things.tsj', JSON.stringify({ tiles: [{ id: 0, properties: [{ name: 'count', value }] }] }));
  save('map.tmj', JSON.stringify({ width: 1, height: 1, tilewidth: 8, tileheight: 8, layers, tilesets }));
  saveCount(5);
  save('world.ts', rules);
  const dev = run();
  const me = await entered(t, (await dev.next('ready')).address);
  assert.equal(await countOf(me), 5);
  saveCount(7);
  await dev.next('saved');
  assert.equal(await countOf(me), 7);
  await dev.end();
});

test('players, sessions and rows are there after a restart, and gone after a reset', async (t) => {
  const { save, run } = await developing(t);
  const first = run();
  const { address, folder, page } = await first.next('ready');
  const me = await entered(t, address);
  assert.equal(await countOf(me), 1);
  const question = { method: 'POST', body: JSON.stringify({ kind: 'rows', table: 'waves.counts' }) };
  const [site = '', key] = page.split('#');
  const shown = await fetch(`${site}v1/operate`, { ...question, headers: { authorization: `Bearer ${key}` } });
  assert.deepEqual(
    ((await shown.json()) as { outcome: { value: unknown } }).outcome.value,
    [{ player: 1, count: 1 }],
    'the page shows rows',
  );
  assert.equal((await fetch(`${site}v1/operate`, question)).status, 401, 'to nobody without the key');
  save('world.ts', WORLD.replace('world({ waves }', 'world({ waves, claps: waves }'));
  assert.equal((await first.next('saved')).players, 1, 'players stay while a feature comes');
  assert.equal(
    (
      await waitUntil('the new feature is there', () =>
        me.claps
          .wave()
          .orThrow()
          .catch(() => undefined),
      )
    ).count,
    1,
  );
  save('world.ts', WORLD.replace('world({ waves }', "world({ waves, cheers: waves.was('claps') }"));
  assert.equal((await first.next('saved')).players, 1, 'while it gets another name');
  await waitForCall(() => me.cheers.best());
  assert.equal((await me.cheers.wave().orThrow()).count, 2, 'and its rows stay, too');
  save('world.ts', WORLD);
  assert.equal((await first.next('saved')).players, 1, 'and while it goes');
  await assert.rejects(() => me.cheers.wave().orThrow());
  await first.end();
  save('waves.ts', WAVES.slice(0, WAVES.lastIndexOf('}')));
  const second = run();
  assert.match((await second.next('refused')).why, /waves\.ts:\d+/, 'a world that there is runs by its last file');
  assert.equal((await second.next('ready')).folder, folder);
  assert.equal(await countOf(me), 2, 'the session goes on');
  save('world.ts', WORLD.replace('world({ waves }', 'world({ waves, claps: waves }'));
  await second.next('refused');
  save('waves.ts', WAVES);
  await second.next('saved');
  save('world.ts', WORLD);
  assert.equal((await second.next('saved')).players, 1, 'a feature goes again with the file that ran last time');
  save('waves.ts', WAVES.replace('?? 0) + 1', '?? 0) + 10'));
  await second.next('saved');
  assert.equal(await countOf(me), 12, 'the next good file is taken');
  await second.end();
  // Else this client logs in again, too, and takes the place of the next one.
  me.session.close();
  const third = run('--reset');
  await third.next('ready');
  const again = await entered(t, address);
  assert.equal(await countOf(again), 10);
  await third.end();
});

test(
  'a saved file is in force while a player stays connected, and a broken one changes nothing',
  { skip: untilNight },
  async (t) => {
    const { save, run } = await developing(t);
    const { next, end } = run();
    const { address } = await next('ready');
    const me = await entered(t, address);
    const count = async (): Promise<number> => (await me.waves.wave().orThrow()).count;
    let best: readonly { readonly count: number }[] = [];
    me.waves.best.watch((rows) => (best = rows));
    assert.equal(await count(), 1);
    await waitUntil('the watched list shows the call', () => best[0]?.count === 1);

    const byTen = WAVES.replace('?? 0) + 1', '?? 0) + 10');
    save('waves.ts', byTen);
    assert.equal((await next('saved')).players, 1);
    assert.equal(await count(), 11, 'the new rule goes on with the row of the old one');
    await waitUntil('the list is still watched', () => best[0]?.count === 11);

    save('waves.ts', byTen.slice(0, byTen.length / 2));
    assert.match((await next('refused')).why, /waves\.ts:\d+/);
    assert.equal(await count(), 21);

    const withLevel = (level: string): string => byTen.replace('t.int.index', `t.int.index, level: ${level}`);
    save('waves.ts', withLevel('t.int'));
    assert.match(
      (await next('refused')).why,
      /^waves\.counts\.level is new, and the rows that are there have no value for it/,
    );
    assert.equal(await count(), 31, 'the former rule goes on');
    save('waves.ts', `${withLevel('t.int')}\n`);
    assert.match((await next('refused')).why, /level is new/, 'it is said again');
    save('world.ts', WORLD.replace('world({ waves }', 'world({ waves, claps: waves }'));
    assert.match((await next('refused')).why, /level is new/, 'also with a further feature');
    save('world.ts', WORLD);
    save('waves.ts', withLevel('t.int.default(1).index'));
    await next('saved');

    save(
      'waves.ts',
      byTen.replace('.queries({', '.queries({\n    mine: ({ counts, player }) => counts.get(player)?.count ?? 0,'),
    );
    assert.equal((await next('saved')).players, 1);
    await waitForCall(() => me.waves.mine());
    assert.equal(await me.waves.mine().orThrow(), 31, 'the player can make the new call over the same link');

    save('waves.ts', byTen.replace('count: t.int.index', 'total: t.int.default(0).index'));
    assert.match((await next('refused')).why, /^waves\.counts\.count has values, and the file lacks it/);
    assert.equal(await me.waves.mine().orThrow(), 31, 'a forgotten .was loses nothing');

    save('waves.ts', byTen.replace('({ counts, player }) => counts.put', '({ counts, player }) => counts.nothing.put'));
    await next('saved');
    await assert.rejects(() => count(), /threw an exception, and nothing was changed/);
    const { call, place = '' } = await next('threw');
    assert.equal(call, 'waves.wave');
    assert.match(place, /waves\.ts:\d+:\d+$/);

    save('waves.ts', byTen);
    await next('saved');
    save('world.ts', WORLD.replace('world({ waves }', 'world({ waves, claps: waves }'));
    await next('saved');
    await waitForCall(() => me.claps.best());
    assert.equal((await me.claps.wave().orThrow()).count, 10, 'a new feature is there');
    assert.equal(await count(), 41, 'and the rows of the others are, too');
    await waitUntil('the list is watched again', () => best[0]?.count === 41);

    await end();
  },
);

function bluemarble(cwd: string, ...words: readonly string[]): Promise<{ code: unknown; said: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [...PROGRAM, ...words], { cwd }, (error, out, err) =>
      resolve({ code: error?.code ?? 0, said: out + err }),
    );
  });
}

test("commands in the project's folder or a subfolder find a running dev, and say what it can't do", async (t) => {
  const { folder, run } = await developing(t);
  const { next } = run();
  await countOf(await entered(t, (await next('ready')).address));
  const subfolder = join(folder, 'page', 'parts');
  mkdirSync(subfolder, { recursive: true });
  assert.match((await bluemarble(subfolder, 'player', 'who', 'ann')).said, /player 1/i);
  writeFileSync(join(subfolder, 'package.json'), '{}');
  assert.match((await bluemarble(subfolder, 'down')).said, /^No world runs in /, 'another package is another project');
  rmSync(join(subfolder, 'package.json'));
  mkdirSync(join(folder, 'page', '.bluemarble'));
  assert.match((await bluemarble(subfolder, 'down')).said, /^No world runs in /, 'a nearer project hides this one');
  symlinkSync(join(folder, '.bluemarble-dev'), join(folder, '.bluemarble'));
  const inDoubt = await bluemarble(folder, 'player', 'mute', 'ann', '--for', '1h', '--reason', 'a test');
  assert.match(inDoubt.said, /nothing was done\. Add --data \.bluemarble-dev or --data \.bluemarble\./);
  rmSync(join(folder, '.bluemarble'));
  const expectations: readonly (readonly [words: string, code: number, said: RegExp])[] = [
    ['player who ann', 0, /player 1/i],
    ['shard list', 0, /economy/],
    ['feature types --csharp', 0, /^Wrote .*\nIt needs the C# client\..*clients.csharp.bluemarble\n/],
    ['fault kill leader:economy', 1, /^`bluemarble dev` runs the world in one process/],
    ['publish world.ts', 2, /^`publish` doesn't work with `bluemarble dev`.*Save your file instead/],
    ['status --data .bluemarble', 1, /^No world runs in /],
    ['down', 0, /\.bluemarble-dev has stopped/],
  ];
  for (const [words, code, said] of expectations) {
    const result = await bluemarble(folder, ...words.split(' '));
    assert.match(result.said, said);
    assert.equal(result.code, code, words);
  }
});

test('a world with its own chat offers only what it lists, and its players start with what the last save says', async (t) => {
  const { folder, save, run } = await developing(t);
  const source = readFileSync(new URL('../../support/own-chat-world.ts', import.meta.url), 'utf8');
  save('world.ts', source);
  const { next, end } = run();
  const entrance = connect<typeof ownChat>((await next('ready')).address);
  const enter = async (name: string) => {
    const entering = () => entrance.enter({ name, password: 'long enough' }).catch(() => undefined);
    const player = await waitUntil(`${name} is in the world`, entering);
    t.after(() => player.session.close());
    return player;
  };
  const ann = await enter('ann');
  const heard: string[] = [];
  ann.chat.said.on(({ words }) => heard.push(words));
  assert.deepEqual(await ann.chat.say({ words: 'hello' }).orThrow(), { line: 1, words: 'hello' });
  await waitUntil('the push arrives', () => heard.includes('hello'));
  assert.deepEqual(await ann.chat.history().orThrow(), [{ line: 1, words: 'hello' }]);

  save('world.ts', source.replace('gold: 25', 'gold: 3'));
  await next('saved');
  const held = await Promise.all([ann, await enter('bob')].map(({ holdings }) => holdings.mine().orThrow()));
  assert.deepEqual(
    held.map(({ gold, items }) => [gold, ...items.map(({ kind }) => kind)].join()),
    ['25,sword', '3,sword'],
  );

  await bluemarble(folder, 'feature', 'types', '--csharp');
  const generated = readFileSync(join(folder, 'World.cs'), 'utf8').matchAll(/The feature (\w+)\./g);
  assert.equal(
    [...new Set(Array.from(generated, ([, name]) => name))].join(' '),
    'cases chat erasures gifts holdings mail moderation names shards spawns trade undo',
  );
  await end();
});

test('a type check that nobody waits for ends, whatever signals its compiler blocks', async (t) => {
  const folder = studioFolder(t);
  const started = join(folder, 'started');
  mkdirSync(join(folder, 'node_modules/typescript/bin'), { recursive: true });
  const stubborn = `process.on('SIGTERM', () => {}); require('fs').writeFileSync(${JSON.stringify(started)}, ''); setInterval(() => {}, 1e3);`;
  writeFileSync(join(folder, 'node_modules/typescript/package.json'), '{}');
  writeFileSync(join(folder, 'node_modules/typescript/bin/tsc'), stubborn);
  writeFileSync(join(folder, 'tsconfig.json'), '{}');
  const types = checkTypes(join(folder, 'world.ts'));
  await waitUntil('the compiler runs', () => existsSync(started));
  types.stop();
  assert.deepEqual(await types.errors, []);
});

test('files count as saved when they are written, replaced, made or removed', (t) => {
  const folder = studioFolder(t);
  const [one, two] = ['one.ts', 'two.ts'].map((name) => join(folder, name)) as [string, string];
  writeFileSync(one, '1');
  const files = new SavedFiles();
  files.add(one);
  files.add(two);
  assert.equal(files.look(), undefined);
  writeFileSync(one, 'longer');
  assert.equal(files.look(), one);
  assert.equal(files.look(), undefined);
  writeFileSync(two, 'made');
  assert.equal(files.look(), two);
  renameSync(two, one);
  assert.ok([one, two].includes(files.look() ?? ''));
  assert.equal(files.look(), undefined, 'one look sees all that was saved');
});

test("a file's folder counts until it's dropped, and the folders above it never count", (t) => {
  const parent = studioFolder(t);
  const folder = join(parent, 'game');
  mkdirSync(folder);
  const files = new SavedFiles();
  files.add(join(folder, 'world.ts'));
  files.addFolders();
  files.addFolders();
  utimesSync(parent, 1, 1);
  assert.equal(files.look(), undefined);
  utimesSync(folder, 1, 1);
  assert.equal(files.look(), folder);
  files.dropFolders();
  utimesSync(folder, 2, 2);
  assert.equal(files.look(), undefined);
});

test(
  'dev notices the save that fixes a data file, and replays old calls with the old data',
  { skip: untilNight },
  async (t) => {
    const { save, run } = await developing(t);
    const step =
      "import { readFileSync } from 'node:fs';\nconst STEP = JSON.parse(readFileSync(new URL('step.txt', import.meta.url), 'utf8'));\n";
    save('step.txt', '1');
    save('waves.ts', step + WAVES.replace('?? 0) + 1', '?? 0) + STEP'));
    const first = run();
    const me = await entered(t, (await first.next('ready')).address);
    save('step.txt', 'ten');
    await first.next('refused');
    assert.equal(await countOf(me), 1, 'the previous rules go on');
    save('step.txt', '1');
    await first.next('saved');
    save('step.txt', '10');
    await first.next('saved');
    assert.equal(await countOf(me), 11);
    await first.end();
    save('waves.ts', WAVES);
    save('step.txt', '');
    const second = run();
    await second.next('saved');
    assert.equal(await countOf(me), 12);
    await second.end();
  },
);
