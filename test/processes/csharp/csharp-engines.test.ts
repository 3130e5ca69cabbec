// The C# client as engines build and run it: the WebGL build with its jslib in Chromium, the sample, and the manual's code.
//
// No engine runs here. `clients/csharp/tests/engines` stands in for their types. All tests share one real world.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import test, { after, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { type WebSocket, WebSocketServer } from 'ws';
import { UNITY_PACKAGE } from '../../../tools/unity-metas.ts';
import { openBrowser, withoutBrowser } from '../../support/browser.ts';
import { type CallJslib, JSLIB, jslibEntries, linkJslib } from '../../support/jslib.ts';
import { compileCSharp, CSHARP, librarySources, runMono, startMono, withoutMono } from '../../support/mono.ts';
import { type Ending, player, urlOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, folderOf, order, until, upSixNodes } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');
const ENGINES = join(CSHARP, 'tests/engines');
const UNITY = join(ENGINES, 'UnityEngine.cs');
const SAMPLE = join(UNITY_PACKAGE, 'Samples~/Walk');
const IN_UNITY = '-define:UNITY_5_3_OR_NEWER';
const IN_WEBGL = `${IN_UNITY};UNITY_WEBGL`;
const IMPORT = /\[DllImport\("__Internal"\)\]\s+private static extern (int|void) (\w+)\((.*)\);/g;
/** What the gateways of the small world have above its base port. Players stand in the region of `east`. */
const [WEST, EAST, SPARE] = [4, 5, 6];
const [OPENED, TEXT, BINARY, BROKEN] = [1, 2, 3, 1006];

const read = (path: string): string => readFileSync(path, 'utf8');
const bluemarble = (...words: string[]): Promise<unknown> =>
  promisify(execFile)(process.execPath, [...PROGRAM, ...words], { cwd: ROOT });

const endings: (() => void)[] = [];
const shared: Ending = { after: (end) => void endings.unshift(end) };
after(() => endings.forEach((end) => end()));

function lazily<Value>(make: () => Value): () => Value {
  let made: Value | undefined;
  return () => (made ??= make());
}

const sharedBrowser: () => Promise<Browser> = lazily(() => openBrowser(shared));
/** As the editor builds it. Scripts see only what is public. */
const unityLibrary = lazily(() =>
  compileCSharp(shared, 'BlueMarble.dll', [...librarySources(), UNITY], `${IN_WEBGL};UNITY_EDITOR`),
);
const sharedWorld = lazily(async () => {
  const { world, basePort } = await upSixNodes(shared);
  await until(
    world,
    (view) =>
      allUp(view) &&
      view.regions.every(({ isSought }) => !isSought) &&
      view.groups.every(({ leader }) => leader !== undefined),
  );
  // The sample doesn't wait for a world that is still starting.
  await player(shared, { name: 'first', ports: [basePort + WEST] });
  return { world, basePort };
});

/** A file that ends with the test. */
function scratch(t: Ending, name: string, content = ''): string {
  const file = join(dirname(folderOf(t)), name);
  writeFileSync(file, content);
  return file;
}

async function openJslib(t: TestContext, address?: string): Promise<{ page: Page; call: CallJslib }> {
  const page = await (await sharedBrowser()).newPage();
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(String(error)));
  t.after(async () => {
    await page.close();
    assert.deepEqual(errors, []);
  });
  if (address !== undefined) await page.goto(address);
  return { page, call: await linkJslib(page) };
}

/** Does what `BrowserSocket` does. */
async function openSocket(call: CallJslib, address: string) {
  const { result: number } = await call('BlueMarbleOpen', btoa(address), address.length);
  const next = async (): Promise<[tag: number, bytes: Buffer]> => {
    const { result: length } = await waitUntil('the socket has a message', async () => {
      const answer = await call('BlueMarbleNextLength', number);
      return answer.result >= 0 && answer;
    });
    const { result, bytes } = await call('BlueMarbleTake', number, Buffer.alloc(length).toString('base64'));
    return [result, Buffer.from(bytes, 'base64')];
  };
  const send = (kind: number, bytes: Buffer): Promise<unknown> =>
    call('BlueMarbleSend', number, kind, Buffer.concat([bytes, Buffer.from('rest')]).toString('base64'), bytes.length);
  return { number, next, send };
}

async function openServer(t: TestContext): Promise<{ address: string; accepted: () => Promise<WebSocket> }> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  t.after(() => server.close());
  const links: WebSocket[] = [];
  server.on('connection', (link) => links.push(link));
  await once(server, 'listening');
  return {
    address: urlOf((server.address() as AddressInfo).port),
    accepted: () => waitUntil('the browser connects', () => links.shift()),
  };
}

test('each DllImport has its function in the jslib, with as many parameters, and the jslib has no syntax of ES6', () => {
  const imports = librarySources()
    .flatMap((file) => [...read(file).matchAll(IMPORT)])
    .map(([, , name, parameters = '']) => [name, parameters.split(',').length]);
  const functions = Object.entries(jslibEntries()).flatMap(([name, value]) =>
    typeof value === 'function' ? [[name, value.length]] : [],
  );
  assert.deepEqual(imports, functions);
  assert.equal(librarySources().map(read).join('').split('[DllImport').length - 1, imports.length);
  assert.doesNotMatch(JSLIB.replace(/\/\/.*/g, ''), /=>|`|\.\.\.|\?[.?]|\b(?:let|const|class|async|of)\b|catch \{/);
});

test(
  "the WebGL build names no thread, timer or socket of .NET, and the editor's build no jslib",
  { skip: withoutMono },
  async (t) => {
    const namesIn = (file: string): readonly string[] => {
      const assembly = readFileSync(file, 'latin1');
      const names = [
        '__Internal',
        'ThreadStart',
        'System.Net.Sockets',
        'ThreadPool',
        'Timer',
        'TaskFactory',
        'Delay',
        'CancelAfter',
        'ContinueWith',
        'ConfigureAwait',
      ];
      return names.filter((name) => assembly.includes(`\0${name}\0`));
    };
    assert.deepEqual(namesIn(await compileCSharp(t, 'BlueMarble.dll', [...librarySources(), UNITY], IN_WEBGL)), [
      '__Internal',
    ]);
    assert.deepEqual(namesIn(await unityLibrary()), ['ThreadStart', 'System.Net.Sockets']);
  },
);

test(
  'the jslib passes text, bytes and close codes as they are, and a closed socket does nothing',
  { skip: withoutBrowser },
  async (t) => {
    const [{ call }, { address, accepted }] = await Promise.all([openJslib(t), openServer(t)]);
    const socket = await openSocket(call, address);
    const link = await accepted();
    link.on('message', (bytes, binary) => link.send(bytes, { binary }));
    assert.deepEqual(await socket.next(), [OPENED, Buffer.alloc(0)]);
    const messages = [
      [TEXT, Buffer.from('größe\0🐎')],
      [BINARY, Buffer.from([0, 255, 128])],
      [TEXT, Buffer.alloc(0)],
      [BINARY, Buffer.alloc(16_384, 7)],
    ] as const;
    for (const [kind, bytes] of messages) await socket.send(kind, bytes);
    for (const message of messages) assert.deepEqual(await socket.next(), message);
    link.close(4006, 'node-leaving');
    assert.deepEqual(await socket.next(), [4006, Buffer.from('node-leaving')]);
    for (let closes = 0; closes < 3; closes++) {
      await socket.send(TEXT, Buffer.from('late'));
      const answers = await Promise.all(
        ['NextLength', 'BufferedBytes', 'Close'].map((name) => call(`BlueMarble${name}`, socket.number)),
      );
      assert.deepEqual(
        answers.map(({ result }) => result),
        [-1, 0, 0],
      );
    }

    const closing = await openSocket(call, address);
    const closed = once(await accepted(), 'close');
    await closing.next();
    await call('BlueMarbleClose', closing.number);
    assert.equal((await closed)[0], 1000);
  },
);

test(
  'an address that is none, or that the page may not reach, ends as a closed socket with a reason',
  { skip: withoutBrowser },
  async (t) => {
    const [{ page, call }, { address }] = await Promise.all([openJslib(t), openServer(t)]);
    const [bad, why] = await (await openSocket(call, 'ws://')).next();
    assert.equal(bad, BROKEN);
    assert.match(String(why), /'ws:\/\/' is invalid/);
    await page.evaluate(
      `document.head.innerHTML = '<meta http-equiv="Content-Security-Policy" content="connect-src https:">'`,
    );
    assert.deepEqual(await (await openSocket(call, address)).next(), [
      BROKEN,
      Buffer.from("The browser couldn't connect. Its console says why."),
    ]);
  },
);

test(
  'a socket that nobody reads closes beyond 4 MiB, and keeps what came before',
  { skip: withoutBrowser },
  async (t) => {
    const [{ page, call }, { address, accepted }] = await Promise.all([openJslib(t), openServer(t)]);
    const { number } = await openSocket(call, address);
    const link = await accepted();
    const drain = `(() => { const tags = []; HEAPU8 = new Uint8Array(memory.buffer); for (let tag; (tag = linked.BlueMarbleTake(${number}, 0)); ) tags.push(tag); return tags; })()`;
    const flood = (count: number): void =>
      Array.from({ length: count }).forEach(() => link.send(Buffer.alloc(2 ** 20)));
    // What was read doesn't count.
    flood(3);
    await waitUntil('all has arrived', () =>
      page.evaluate<boolean>(`state.sockets[${number}].unreadBytes > 3 * 2 ** 20`),
    );
    assert.deepEqual(await page.evaluate(drain), [OPENED, BINARY, BINARY, BINARY]);
    flood(6);
    await once(link, 'close');
    assert.deepEqual(await page.evaluate(drain), [BINARY, BINARY, BINARY, BINARY, BROKEN]);
  },
);

test("the sample's types are those that a gateway describes", async () => {
  const words = ['--csharp', '--only', 'trade', '--namespace', 'WalkSample', '--out', join(SAMPLE, 'World.cs')];
  const checked = bluemarble('feature', 'types', urlOf((await sharedWorld()).basePort + WEST), ...words, '--check');
  await checked.catch(({ stderr }) =>
    assert.fail(`${stderr}\nRun: npx bluemarble feature types examples/auction.ts ${words.join(' ')}`),
  );
});

test('two games with the sample see each other, take a correction and trade', { skip: withoutMono }, async (t) => {
  const sources = [...globSync(join(SAMPLE, '*.cs')), join(ENGINES, 'PlayWalk.cs')];
  const program = await compileCSharp(t, 'walk.exe', sources, IN_UNITY, `-reference:${await unityLibrary()}`);
  copyFileSync(await unityLibrary(), join(dirname(program), 'BlueMarble.dll'));
  const shown = await runMono(program, urlOf((await sharedWorld()).basePort + WEST), String(PATIENCE_MS));
  assert.deepEqual(
    shown
      .replace(/Player \d+/, 'Player N')
      .trimEnd()
      .split('\n'),
    [
      'both see a capsule',
      "ann's capsule walks north",
      'ann is put back',
      'You have 995 gold left.',
      'Player N gave you 5 gold.',
      'no capsule is left',
    ],
  );
});

test(
  '"Unity in ten minutes" lists the sample as it is, in at most 60 lines, and its other code compiles',
  { skip: withoutMono },
  async (t) => {
    const page = read(join(ROOT, 'docs/build/unity.md'));
    const blocks = [...page.matchAll(/^```(?:csharp|cs|c#)\n([^]*?)^```$/gim)].map(([, code = '']) => code);
    const sample = read(join(SAMPLE, 'Walk.cs'));
    assert.ok(blocks.includes(sample), 'copy Walk.cs into the page');
    assert.ok(sample.trimEnd().split('\n').length <= 60);

    const types = scratch(t, 'World.cs');
    const command =
      /^npx bluemarble (feature types .*) --out \S+$/m.exec(page)?.[1] ?? assert.fail('the page generates no types');
    // The page's last step adds `wilds` to the example.
    const withWilds = command.replace('examples/auction.ts', 'test/support/auction-world.ts');
    await bluemarble(...withWilds.split(' '), '--out', types);
    // A block without its own `using` continues `Start` of a script that has entered.
    const files = blocks
      .filter((code) => code !== sample)
      .map((code, index) => {
        const script = `using BlueMarble; using Game; using UnityEngine;
      class Block${index} : MonoBehaviour { async void Start(Client client, World world) { await client.EnterAsync(); ${code} } }`;
        return scratch(t, `Block${index}.cs`, code.startsWith('using ') ? code : script);
      });
    assert.ok(files.length >= 5, `${files.length} blocks`);
    const grown = scratch(
      t,
      'Walk.cs',
      sample.replace('using UnityEngine;', 'using Game; $&').replaceAll('WalkSample.World', 'World'),
    );
    await compileCSharp(
      t,
      'page.dll',
      [types, grown, ...files, join(ENGINES, 'Godot.cs')],
      IN_UNITY,
      `-reference:${await unityLibrary()}`,
    );
  },
);

test(
  "Godot's build compiles every file of the folder, and needs no type of Unity",
  { skip: withoutMono },
  async (t) => {
    await compileCSharp(
      t,
      'game.dll',
      [...globSync(join(UNITY_PACKAGE, '**/*.cs')), join(ENGINES, 'Godot.cs')],
      '-define:GODOT',
    );
  },
);

// The last one, since it kills a gateway.
test(
  'the WebGL build plays through Chromium, and resumes after a hidden tab and a dead gateway',
  { skip: withoutMono || withoutBrowser },
  async (t) => {
    const bridged = (file: string) =>
      read(file)
        .replace('using System.Runtime.InteropServices;', '')
        .replace(IMPORT, (_all, type: string, name: string, parameters: string) => {
          return `private static ${type} ${name}(${parameters}) => Browser.Call("${name}", ${parameters.replace(/[\w[\]]+ (\w+)/g, '$1')});`;
        });
    const sources = [
      ...librarySources().map((file, at) =>
        read(file).includes('[DllImport') ? scratch(t, `Bridged${at}.cs`, bridged(file)) : file,
      ),
      UNITY,
      join(ENGINES, 'PlayWebGl.cs'),
    ];
    const program = await compileCSharp(t, 'webgl.exe', sources, IN_WEBGL);
    const { world, basePort } = await sharedWorld();
    // Only a page with an address has localStorage.
    const { page, call } = await openJslib(t, `http://127.0.0.1:${basePort + EAST}/healthz`);
    const annsGateway = async (): Promise<string | undefined> => {
      const urls = await page.evaluate<string[]>('Object.values(state.sockets).flatMap(({ web }) => web?.url ?? [])');
      return urls.map((url) => url.replace('?lists=1', '')).find((url) => url !== urlOf(basePort + EAST));
    };
    const shown: unknown[] = [];
    const steps: Readonly<Record<string, (arg: unknown) => unknown>> = {
      show: (line) => shown.push(line),
      kill: async () =>
        order(world, { kind: 'kill', nodes: [(await annsGateway()) === urlOf(basePort + SPARE) ? 'spare' : 'west'] }),
      // From now on any message is one too many. With the real limit, a hidden tab would take hours.
      hide: () => page.evaluate('limit = state.UNREAD_BYTES_MAX; state.UNREAD_BYTES_MAX = -1'),
      async return() {
        await waitUntil("ann's socket closes", async () => (await annsGateway()) === undefined);
        await page.evaluate('state.UNREAD_BYTES_MAX = limit');
      },
    };
    const game = startMono(
      t,
      program,
      String(PATIENCE_MS),
      ...[SPARE, WEST, EAST].map((gateway) => urlOf(basePort + gateway)),
    );
    const errors = text(game.stderr);
    const endsAtMs = performance.now() + PATIENCE_MS;
    for await (const line of createInterface(game.stdout)) {
      assert.ok(performance.now() < endsAtMs, `waited in vain after ${shown.join(', ')}`);
      const { name, args }: { name: string; args: (number | string)[] } = JSON.parse(line);
      await steps[name]?.(args[0]);
      game.stdin.write(`${JSON.stringify(name in steps ? {} : await call(name, ...args))}\n`);
    }
    assert.equal(await errors, '');
    assert.deepEqual(shown, [
      'another path: True',
      'forgotten: True',
      'text: bad-arguments, True',
      'binary: bob sees ann move',
      'hide: {"gold":995}',
      'kill: {"gold":990}',
      'close code: bob is replaced',
    ]);
    assert.deepEqual(await page.evaluate('state.sockets'), {});
  },
);
