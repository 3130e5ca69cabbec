// `bluemarble feature types --csharp`: its files compile against the library with Mono, and work in a real world.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import test, { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { openTerminal } from '../../../src/adapters/node/terminal.ts';
import { type TypesOptions, writeTypes } from '../../../src/host/types/write-types.ts';
import { AWKWARD_TEXT, awkwardDescription } from '../../support/awkward-description.ts';
import { compileCSharp, CSHARP, librarySources, runMono, withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { type Ending, urlOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, folderOf, until, upSmall } from '../../support/real-world.ts';

const WORLD = fileURLToPath(import.meta.resolve('../../support/studio/typed-world.ts'));
const OWN_GAME = fileURLToPath(import.meta.resolve('../../support/studio/own-game.ts'));
const TERMINAL = openTerminal();
const SMALL = {
  format: 1,
  features: { shop: { guarantee: 'linearizable', calls: { buy: { kind: 'command', refusals: ['sold-out'] } } } },
};

const endings: (() => unknown)[] = [];
after(() => Promise.all(endings.map((end) => end())));
let library: Promise<string> | undefined;

/** Against the library's DLL, so that generated code can use only what is public. */
async function compiled(t: Ending, program: string, types: string): Promise<string> {
  library ??= compileCSharp(
    { after: (end) => void endings.push(end as () => unknown) },
    'BlueMarble.dll',
    librarySources(),
  );
  const dll = await library;
  const exe = await compileCSharp(
    t,
    'game.exe',
    [join(CSHARP, 'tests/types', program), types],
    `-r:${dll}`,
    `-doc:${types}.xml`,
  );
  copyFileSync(dll, join(dirname(exe), 'BlueMarble.dll'));
  return exe;
}

function bluemarble(cwd: string, ...words: string[]): Promise<{ code: unknown; out: string; err: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [...PROGRAM, 'feature', 'types', '--csharp', ...words], { cwd }, (error, out, err) =>
      resolve({ code: error?.code ?? 0, out, err }),
    );
  });
}

/** A studio's folder with this description in a file, and the command in this process. */
function studio(t: Ending, description: unknown = SMALL) {
  const folder = folderOf(t);
  mkdirSync(folder);
  const [path, file] = [join(folder, 'world.calls.json'), join(folder, 'World.cs')];
  writeFileSync(path, JSON.stringify(description));
  const types = async ({ namespace, ...o }: Partial<TypesOptions> & { namespace?: string } = {}) => {
    const said = { out: '', err: '' };
    const terminal = {
      ...TERMINAL,
      print: (text: string) => void (said.out += text),
      note: (text: string) => void (said.err += text),
    };
    const usual = {
      source: { given: path, path },
      folder: join(folder, '.bluemarble'),
      out: { file, folder, option: '--out', name: namespace },
      only: undefined,
      isCheck: false,
      isJson: false,
    };
    return { code: await writeTypes({ ...usual, ...o }, terminal), ...said };
  };
  return { folder, path, file, types };
}

const refusal = (message: RegExp) => (cause: unknown) => cause instanceof StartError && message.test(cause.message);

test(
  'a C# game trades, bids, watches and sees things through the types of a world file',
  { skip: withoutMono || untilNight },
  async (t) => {
    const { folder } = studio(t);
    const { world, basePort } = await upSmall(t, '--world', WORLD);
    const written = await bluemarble(folder, WORLD, '--out', 'Assets/Scripts/World.cs');
    assert.deepEqual([written.code, written.err], [0, '']);
    const game = await compiled(t, 'Play.cs', join(folder, 'Assets/Scripts/World.cs'));
    await until(world, allUp);
    assert.deepEqual((await runMono(game, urlOf(basePort + 4), '1')).trim().split('\n'), [
      'gave 5 None 5',
      'refused NotEnoughGold Other',
      'offer Accepted',
      'opened a rope True YourOwn',
      'watched 7',
      'shaken True',
      'planted Elm 1 True 0',
      'at sea AtSea',
      'counted oak',
      'felled True',
      'seen Sage 0',
      'heard hello',
    ]);

    const running = await bluemarble(folder, '--data', world.folder, '--only', 'trade,auction', '--json');
    assert.deepEqual([running.code, JSON.parse(running.out).features], [0, ['auction', 'trade']]);
    assert.match(running.err, /^Calls of auction return plain JSON.*\n.*`bluemarble feature describe`/);
    const checked = await bluemarble(folder, urlOf(basePort + 5), '--only', 'auction,trade', '--check');
    assert.deepEqual([checked.code, checked.out.endsWith('World.cs is up to date.\n')], [0, true]);
  },
);

test(
  'a C# game reads typed properties, trades a stack with its second character, and gets the refusal of a request',
  { skip: withoutMono || untilNight },
  async (t) => {
    const { folder, file } = studio(t);
    const { world, basePort } = await upSmall(t, '--world', OWN_GAME);
    const written = await bluemarble(folder, OWN_GAME, '--out', file);
    assert.deepEqual([written.code, written.err], [0, '']);
    const game = await compiled(t, 'OwnGame.cs', file);
    await until(world, allUp);
    assert.deepEqual((await runMono(game, urlOf(basePort + 4))).trim().split('\n'), [
      'second character True',
      'sword 3 True Dawn weapon 12',
      'without stacks StacksDiffer',
      'holds 130 gold, 25 gems',
      'holds 70 gold, 15 gems',
      'refused TooDear',
    ]);
  },
);

test(
  'awkward names compile, texts stay text, and values of older and newer worlds are read without an exception',
  { skip: withoutMono },
  async (t) => {
    const { file, types } = studio(t, awkwardDescription);
    assert.match((await types()).err, /leaves out forms\.stream, future,/);
    const lines = (await runMono(await compiled(t, 'Read.cs', file))).trim().split('\n');
    const empty = { count: 0, title: '', mood: '', tags: [], inner: { deep: [] }, byName: {}, later: null };
    const newer = {
      ...empty,
      count: 2,
      title: 'a',
      tags: ['x', ''],
      maybe: 4,
      at: { lat: 1, lon: 2 },
      inner: { deep: [[1.5]] },
      byName: { a: 'calm' },
      shape: { kind: 'circle', radius: 3 },
      later: [1],
    };
    assert.deepEqual(
      lines.slice(0, -1).map((line) => JSON.parse(line)),
      [empty, empty, empty, newer, empty],
    );
    const columns = Object.keys(awkwardDescription.features.class.tables.plain.columns).length;
    assert.equal(
      lines.at(-1),
      `${columns} ${AWKWARD_TEXT.split('')
        .map((unit) => unit.charCodeAt(0))
        .join()}`,
    );
  },
);

test('--check fails for a missing or outdated file and writes nothing, but takes a file that Windows has saved', async (t) => {
  const { folder, file, types } = studio(t);
  assert.deepEqual([(await types({ isCheck: true })).code, existsSync(file)], [1, false]);
  await types();
  writeFileSync(file, `\ufeff${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`);
  const { ino } = statSync(file);
  assert.deepEqual([(await types({ isCheck: true })).code, (await types()).code], [0, 0]);
  const outdated = await types({ isCheck: true, isJson: true, namespace: 'Studio.Game' });
  assert.deepEqual([outdated.code, JSON.parse(outdated.out).state], [1, 'outdated']);
  assert.deepEqual([statSync(file).ino, readdirSync(folder).sort()], [ino, ['World.cs', 'world.calls.json']]);
});

test('a description with a byte order mark, CRLF or UTF-16 gives the same file', async (t) => {
  const { path, types } = studio(t);
  await types();
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync(path, `\ufeff${JSON.stringify(SMALL, null, 2).replaceAll('\n', '\r\n')}`, encoding);
    assert.equal((await types({ isCheck: true })).code, 0);
  }
});

test('a file of 0.4.0 stays up to date although it names a former spelling, and is replaced after a change', async (t) => {
  const { file, types } = studio(t);
  await types();
  const today = readFileSync(file, 'utf8');
  writeFileSync(file, today.replace('bluemarble feature types', 'bluemarble types'));
  assert.notEqual(readFileSync(file, 'utf8'), today);
  assert.equal((await types({ isCheck: true })).code, 0);
  assert.equal((await types({ namespace: 'Studio.Game' })).code, 0);
  assert.match(readFileSync(file, 'utf8'), /bluemarble feature types[^]*Studio\.Game/);
});

test("a studio's own World.cs is never replaced", async (t) => {
  const { file, types } = studio(t);
  writeFileSync(file, 'class World {}');
  await assert.rejects(types(), refusal(/wasn't written by this command.*--out/));
  assert.equal(readFileSync(file, 'utf8'), 'class World {}');
});

test("a source that can't be used is refused with its cause and what helps", async (t) => {
  const { path, file, types } = studio(t);
  await assert.rejects(types({ only: ['shop', 'shpo'] }), refusal(/no types for shpo\..*choose from: shop\./));
  await assert.rejects(
    types({ source: { given: 'localhost:7406', path: `${path}.no` } }),
    refusal(/no file .* write its address as ws:/),
  );
  await assert.rejects(
    types({ source: { given: 'ftp://localhost', path } }),
    refusal(/isn't the address of a gateway/),
  );
  const texts = new Map([
    ['{"format":1,', /can't be read as JSON .*`bluemarble feature describe`/],
    ['{"name":"game"}', /isn't the description of a world/],
    ['{"format":2,"features":[]}', /has format 2, but this release reads only format 1/],
  ]);
  for (const [text, message] of texts) {
    writeFileSync(path, text);
    await assert.rejects(types(), refusal(message));
  }
  assert.equal(existsSync(file), false);
});

test('without a world that answers, the command fails and says where it asked', async (t) => {
  const { path, types } = studio(t);
  const none = await types({ source: undefined });
  assert.deepEqual([none.code, none.out], [1, '']);
  assert.match(none.err, /^No world runs in .*\n.*`bluemarble feature types --csharp world.ts`/);

  const server = createServer(({ url }, response) =>
    response.writeHead(url === '/v1/calls' ? 200 : 404).end('<html>'),
  ).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const faultAt = async (given: string) => (await types({ source: { given, path } })).err.split('\n')[0];
  assert.equal(await faultAt(`ws://${host}`), `http://${host}/v1/calls sends no JSON.`);
  assert.equal(await faultAt(`ws://${host}/game/v1/ws`), `http://${host}/game/v1/calls answers with status 404.`);
  assert.match((await faultAt(`wss://${host}`)) ?? '', /^https:.* can't be reached \(\w+\)\.$/);
});
