// The command line as people and scripts meet it: help, mistakes, and what must be changed first.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { commandAt, spellingOf } from '../../../src/cli/command-tree.ts';
import { makeProgram } from '../../../src/cli/commands.ts';
import { openWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { parseTopology, seedTopology } from '../../../src/services/topology/topology.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { FORMER_SPELLINGS } from '../../support/former-spellings.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { PROGRAM } from '../../support/program.ts';
import { refusalOf } from '../../support/refused-words.ts';
import { smallTopology } from '../../support/small-topology.ts';

const MAIN = fileURLToPath(new URL('../../../src/cli/main.ts', import.meta.url));
const DATA_FOLDER: string = new URL('../../../src/adapters/node/files/data-folder.ts', import.meta.url).href;
const OWN_WORLD = fileURLToPath(new URL('../../support/lobby-world.ts', import.meta.url));

function run(...words: string[]): { code: number | null; out: string; err: string } {
  const env = { ...process.env, NO_COLOR: '1' };
  const done = spawnSync(process.execPath, [...PROGRAM, ...words], {
    encoding: 'utf8',
    env,
  });
  return { code: done.status, out: done.stdout, err: done.stderr };
}

function freshFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-cli-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Refused before anything runs: one sentence on standard error, nothing on standard output. */
function assertRefused(done: ReturnType<typeof run>, sentence: RegExp): void {
  assert.equal(done.code, 2, done.err);
  assert.equal(done.out, '');
  assert.match(done.err, sentence);
  assert.equal(done.err.trimEnd().split('\n').length, 1, done.err);
}

/** What the overview says of each command. */
function summaries(): readonly { readonly command: string; readonly summary: string }[] {
  // Each group of commands begins with its name; the options come first, the examples after the last group.
  const [, ...parts] = run('--help').out.split(/\n\n(?=[A-Z][^\n]*:\n)/);
  const lines = parts
    .filter((part) => !part.startsWith('Options:'))
    .flatMap((part) => (part.split('\n\n')[0] ?? '').split('\n').slice(1));
  return lines.map((line) => {
    const [, command = '', summary = ''] = /^ {2}(\S+)(?: \S+)* {2,}(\S.*)$/.exec(line) ?? assert.fail(line);
    return { command, summary };
  });
}

test('every command has a help with examples', () => {
  const program = makeProgram(MAIN);
  const helpOf = (command: Command): string => {
    let out = '';
    command.configureOutput({ writeOut: (text) => (out += text) }).outputHelp();
    return out;
  };
  const grouped = [...FORMER_SPELLINGS.values()].map((words) => commandAt(program, words.split(' ')).command);
  for (const command of [...program.commands, ...grouped]) {
    const out = helpOf(command);
    assert.match(out, new RegExp(`Examples?:\\n(?:  bluemarble .*\\n)*  bluemarble ${spellingOf(command)}`));
    assert.match(out, /Exit codes: 0 /, spellingOf(command));
  }
});

test('a program of a studio runs as if Node had started it, with its own words and exit code', (t) => {
  const file = join(freshFolder(t), 'play.ts');
  writeFileSync(
    file,
    'console.log(import.meta.main, ...process.argv.slice(1));\nprocess.exitCode = 7 satisfies number;\n',
  );
  assert.deepEqual(run('run', file, 'a', '--help'), { code: 7, out: `true ${file} a --help\n`, err: '' });
  assertRefused(run('run', `${file}x`), /^There is no file .*play\.tsx\.$/m);
});

test('a program finds the world of the folder that it is run for', (t) => {
  const folder = freshFolder(t);
  const file = join(folder, 'play.ts');
  writeFileSync(file, 'console.log(process.env.BLUEMARBLE_URL);\n');
  writeFileSync(join(folder, 'topology.json'), JSON.stringify(seedTopology({ world: 'w', basePort: 8400 })));
  const urls = [8406, 8407, 8408, 8409].map((port) => `ws://127.0.0.1:${port}/v1/ws`);
  assert.deepEqual(run('run', '--data', folder, file), { code: 0, out: `${urls.join()}\n`, err: '' });
  writeFileSync(join(folder, 'topology.json'), '{}');
  const err = `${folder} holds no world, so connect() tries the default ports. Check --data.\n`;
  assert.deepEqual(run('run', '--data', folder, file), { code: 0, out: '\n', err });
});

test('the overview has one line for each command, all in one style', () => {
  for (const { command, summary } of summaries()) assert.match(summary, /^[a-z].*[^.]$/, command);
});

test('the overview lists what people and service managers use', () => {
  const { code, out } = run('--help');
  assert.equal(code, 0);
  assert.match(out, /\n {2}status /);
  assert.match(out, /\n {2}node /);
  assert.doesNotMatch(run('node', '--help').out, /--tap/);
});

test('the version is printed alone', () => {
  const { code, out } = run('--version');
  assert.equal(code, 0);
  assert.match(out, /^\d+\.\d+\.\d+\S*\n$/);
});

/** Through a shell, where `$0 "$@"` is the command. */
function runIn(script: string, ...words: string[]): ReturnType<typeof run> {
  const all = ['-c', script, process.execPath, ...PROGRAM, ...words];
  const { status, stdout, stderr } = spawnSync('sh', all, { encoding: 'utf8' });
  return { code: status, out: stdout, err: stderr };
}

test('a reader who has seen enough is no fault: help, version and topology piped into head', () => {
  for (const words of [['--help'], ['--version'], ['world', 'topology'], ['up', '--help']]) {
    assert.deepEqual(runIn('"$0" "$@" | true', ...words), { code: 0, out: '', err: '' }, words.join(' '));
  }
});

test('a topology that is cut short by a full disk is not called done', (t) => {
  const file = join(freshFolder(t), 'my.json');
  const { code, err } = runIn(`ulimit -f 2; exec "$0" "$@" > '${file}'`, 'world', 'topology');
  assert.equal(code, 1);
  assert.match(err, /not whole/);
});

test('an unknown command is a wrong usage, and the nearest one is suggested', () => {
  const { code, err } = run('statsu');
  assert.equal(code, 2);
  assert.match(err, /Did you mean status\?/);
});

test('options without a command are those of up', () => {
  const { code, err } = run('--for', '3 fortnights');
  assert.equal(code, 2);
  assert.match(err, /--for.*500ms, 30s, 5m or 2h/);
});

test('values that no option takes are wrong usage, with what would be right', async () => {
  for (const wrong of ['--players=-1', '--players=1.5', '--port=80', '--seed=x']) {
    assert.match(await refusalOf('up', wrong), /whole number from \d+ to \d+/);
  }
  assert.equal(run('fault', 'kill').code, 2);
  const { code, err } = run('node', 'replace', 'eu', '--host', '10.0.0.8/24');
  assert.equal(code, 2);
  assert.match(err, /It is a network: write the address alone, as in 10\.0\.0\.8\./);
});

test('faults on links that contradict each other, or are none, are wrong usage', async () => {
  for (const [words, sentence] of [
    [['--jitter', '20ms'], /--jitter goes with --delay/],
    [['--reset', '--delay', '20ms'], /--reset.*--delay/],
    [['--reset', '--loss', '5'], /--reset.*--loss/],
    [['--loss', '0'], /from 0\.1 to 100/],
    [['--loss', '0.05'], /with one decimal place at most/],
    [['--loss', '100.1'], /from 0\.1 to 100/],
  ] as const) {
    assert.match(await refusalOf('fault', 'partition', 'eu / rest', ...words), sentence);
  }
});

test('defaults are shown as they are written', () => {
  const { out } = run('fault', 'chaos', '--help');
  assert.match(out, /\(default: 60s\)/);
  assert.equal(out.split('lossy-links').length, 2, 'each nemesis is named once');
});

test('commands for a running world say so where there is none', (t) => {
  const folder = freshFolder(t);
  for (const words of [['status'], ['fault', 'kill', 'eu'], ['world', 'players']]) {
    const { code, out, err } = run(...words, '--data', folder);
    assert.equal(code, 1);
    assert.equal(out, '');
    assert.match(err, /^No world runs in .*bluemarble up/);
  }
  assert.equal(run('down', '--data', folder).code, 0);
});

test('nodes that nobody supervises are named by the next start, and ended by down', async (t) => {
  const folder = freshFolder(t);
  const basePort = await freeBasePort();
  const topology = withAllFeatures(smallTopology({ basePort, gateways: 0 }), []);
  saveWorld({ folder, basePort, topology });
  const claim = { folder: join(folder, 'global-1'), world: topology.world, node: 1 };
  const code = `import { claimDataFolder } from '${DATA_FOLDER}';
    claimDataFolder(${JSON.stringify(claim)});
    setInterval(() => {}, 1000);
    console.log('claimed');`;
  const node = spawn(process.execPath, ['--input-type=module', '-e', code]);
  t.after(() => node.kill('SIGKILL'));
  await once(node.stdout, 'data');
  const again = run('up', '--data', folder);
  assertRefused(again, /still run \(global-1\): stop them with `bluemarble down --data \S+`/);
  node.kill('SIGSTOP');
  const ended = once(node, 'exit');
  assert.match(run('down', '--data', folder).out, /has stopped/);
  assert.deepEqual(await ended, [null, 'SIGTERM']);
});

test('a folder that holds something else is refused and left as it was', (t) => {
  const folder = freshFolder(t);
  writeFileSync(join(folder, 'letter.txt'), 'dear');
  assertRefused(run('up', '--data', folder), /holds "letter.txt" and no world: .*--data/);
  assert.deepEqual(readdirSync(folder), ['letter.txt']);
});

test('a new volume is a folder for a world, whatever its file system keeps there', (t) => {
  const folder = freshFolder(t);
  // Only root can look into it.
  mkdirSync(join(folder, 'lost+found'), { mode: 0 });
  const entropy = { bytes: (count: number) => new Uint8Array(count) };
  assert.equal(openWorld({ folder, basePort: undefined, entropy }).folder, folder);
});

test("a folder that can't be one, or not be written, is refused", (t) => {
  const file = join(freshFolder(t), 'file');
  writeFileSync(file, '');
  assertRefused(run('up', '--data', file), /--data/);
  assertRefused(run('up', '--data', join(file, 'inside')), /--data/);
});

test(
  'a world that finds no room on its disk says so and ends',
  { skip: !existsSync('/dev/full') && 'no /dev/full here' },
  async (t) => {
    const port = String(await freeBasePort());
    for (const name of ['control.json', 'world.json']) {
      const folder = freshFolder(t);
      symlinkSync('/dev/full', join(folder, `${name}.tmp`));
      assertRefused(
        run('up', '--data', folder, '--port', port),
        new RegExp(`${name} can't be written \\(ENOSPC\\): make room`),
      );
    }
  },
);

test('worlds that are damaged, or of a newer version, are refused', (t) => {
  const folder = freshFolder(t);
  const worlds: readonly (readonly [string, RegExp])[] = [
    ['{"format":99}', /has format 99 .*newer BlueMarble/],
    ['{"format":1,"basePort":7400,"topology":{}}', /is damaged: topology\.world/],
    ['{"form', /can't be read/],
    ['[]', /not one of ours/],
  ];
  for (const [text, sentence] of worlds) {
    writeFileSync(join(folder, 'world.json'), text);
    assertRefused(run('up', '--data', folder), sentence);
    assert.deepEqual(readdirSync(folder), ['world.json']);
  }
});

test('a port in use is named, with the option that moves the world', async (t) => {
  const folder = join(freshFolder(t), 'world');
  const base = await freeBasePort();
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(base + 51, '127.0.0.1', resolve));
  t.after(() => server.close());
  const done = run('up', '--data', folder, '--port', String(base));
  assertRefused(done, new RegExp(`Port ${base + 51} is in use: .*--port`));
  mkdirSync(folder, { recursive: true });
  assert.deepEqual(readdirSync(folder), []);
});

test('a topology file that makes no world on this machine is refused, and nothing is left', async (t) => {
  const folder = freshFolder(t);
  const file = join(folder, 'my.json');
  const data = join(folder, 'world');
  const start = (topology?: object): ReturnType<typeof run> => {
    if (topology !== undefined) writeFileSync(file, JSON.stringify(topology));
    return run('up', '--topology', file, '--data', data);
  };
  assertRefused(start(), /There is no topology file .*my\.json: name another one/);
  writeFileSync(file, '{');
  assertRefused(start(), /my\.json can't be read as JSON/);
  const small = smallTopology({ basePort: await freeBasePort(), gateways: 0 });
  assertRefused(start({ ...small, extra: 1 }), /topology has the unknown field "extra"/);
  assertRefused(start({ ...small, regions: [] }), /doesn't describe a world that can run: There are no regions/);
  const nodes = small.nodes.map((node) => ({ ...node, host: '10.0.0.5' }));
  assertRefused(start({ ...small, nodes }), /global-1 has the host 10\.0\.0\.5 .*write 127\.0\.0\.1/);
  assert.deepEqual(readdirSync(folder), ['my.json']);
});

test('files are read as editors and shells save them, on Windows too', (t) => {
  const folder = freshFolder(t);
  const { out } = run('world', 'topology', '--port', '9100');
  const commented = out.replace('{', '{ // mine\n').replace('],\n  "groups"', ',],\n  "groups"');
  const text = commented.replaceAll('\n', '\r\n');
  const little = Buffer.from(`\ufeff${text}`, 'utf16le');
  const files = { 'marked.json': `\ufeff${text}`, 'little.json': little, 'big.json': Buffer.from(little).swap16() };
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(folder, name), content);
    const { code, err } = run('world', 'topology', '--check', join(folder, name));
    assert.deepEqual([code, err], [0, ''], name);
  }
  const world = join(folder, 'world.ts');
  writeFileSync(world, Buffer.from(`\ufeffexport { default } from '${OWN_WORLD}';`, 'utf16le'));
  assert.equal(run('world', 'topology', '--world', world).code, 0);
});

test('all that is wrong with a topology file is said at once', (t) => {
  const file = join(freshFolder(t), 'my.json');
  const { out } = run('world', 'topology');
  const wrong = out.replace('"kind":"global"', '"kind":"globl"').replace('"members":[1,2,3]', '"member":[1,2,3]');
  writeFileSync(file, wrong);
  const { code, err } = run('world', 'topology', '--check', file);
  assert.equal(code, 2);
  assert.match(err, /nodes\[0\]\.kind must be one of[^]*groups\[0\] has the unknown field "member"[^]*members/);
  writeFileSync(file, out.replace('"world": ', '"world" '));
  assertRefused(run('world', 'topology', '--check', file), /line 2, column 11: JSON needs a colon here/);
});

test('the topology that is printed to start from can be read again', () => {
  const { code, out } = run('world', 'topology');
  assert.equal(code, 0);
  assert.deepEqual(validateTopology(parseTopology(JSON.parse(out)), stockFeatures), []);
});
