// Tests what `bluemarble world ship` sends. A script stands in for ssh, and keeps its words and the upload.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { packagesFor } from '../../../src/adapters/gltf/level-packages.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { cube, GROUND, TestGltf } from '../../support/gltf.ts';
import { PROGRAM } from '../../support/program.ts';
import { folderOf } from '../../support/real-world.ts';

const BUCKET = 's3://backups/game?endpoint=http://127.0.0.1:1';
const KEY = { AWS_ACCESS_KEY_ID: 'made-up-key-id', AWS_SECRET_ACCESS_KEY: 'made-up "secret" $HOME' };
/** It refuses each release, so the command never asks for HTTPS. */
const SSH = `#!/bin/sh
cd "$(dirname "$0")" && echo "$@" >>words
case "$*" in *tar*) read -r line; echo "$line" | base64 -d >secrets; mkdir -p release; tar -xzf - -C release; exit 2 ;; esac
echo "$ON_SERVER"`;

function write(file: string, text = ''): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o755 });
}

function shippable(t: TestContext, domain = 'localhost', ...more: readonly string[]) {
  const [project, server] = [linkedProject(t, { '@aws-sdk/client-s3': '3' }), folderOf(t)];
  const { status, stderr } = deploy(project, 'server', '--domain', domain, '--backup', BUCKET, ...more);
  assert.equal(status, 0, stderr);
  write(join(server, 'ssh'), SSH);
  const own = Object.entries(process.env).filter(([name]) => !/^(?:AWS_|CI$|BLUEMARBLE_BACKUP_KEY)/.test(name));
  const ship = (variables: object, ...words: string[]) => {
    const env = {
      ...Object.fromEntries(own),
      PATH: `${server}:${process.env['PATH']}`,
      XDG_CONFIG_HOME: server,
      ...variables,
    };
    return spawnSync(process.execPath, [...PROGRAM, 'world', 'ship', ...words], {
      cwd: project,
      env,
      encoding: 'utf8',
    });
  };
  return { project, server, ship, got: (name: string) => readFileSync(join(server, name), 'utf8') };
}

test("an upload has the rules and the page, but no world or key, and no command line has the bucket's key", (t) => {
  const { project, server, ship, got } = shippable(t);
  const secret = [
    '.env',
    '.bluemarble/a',
    'old/world.key',
    'old/journal',
    'tls.pem',
    'page/.env',
    'page/a.key',
    'ignored',
  ];
  for (const name of secret) write(join(project, name), 'private');
  write(join(project, '.gitignore'), 'ignored\na.tgz\n');
  write(join(project, 'a.tgz'));
  write(join(project, 'page/key.json'), '{}');
  symlinkSync(join(project, '.env'), join(project, 'page/link.txt'));
  spawnSync('git', ['init', '-q'], { cwd: project });
  const { status, stderr } = ship(KEY, '--new', '--no-tests');
  assert.equal(status, 2, stderr);
  assert.match(stderr, /stay here: old, .*page\/link\.txt/);
  const release = join(server, 'release');
  const files = readdirSync(release, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => join(parentPath, name));
  assert.deepEqual(
    files.filter((file) => readFileSync(file, 'utf8') === 'private'),
    [],
  );
  for (const name of ['project/world.ts', 'project/a.tgz', 'page/key.json', 'page/bluemarble/client/index.js'])
    assert.ok(files.includes(join(release, name)), name);
  assert.ok(!existsSync(join(release, 'page/world.ts')));
  assert.doesNotMatch(got('release/page/main.ts'), /<typeof world>/);
  assert.equal(spawnSync('sh', ['-n', join(release, 'deploy/install.sh')]).status, 0);
  assert.match(got('words'), /root@localhost.*--new/);
  assert.doesNotMatch(got('words') + stderr, /made-up/);
  assert.match(got('secrets'), /^AWS_SECRET_ACCESS_KEY="made-up \\"secret\\" \\\$HOME"$/m);

  ship({ ...KEY, ON_SERVER: Object.keys(KEY).join('\n') }, '--no-tests');
  assert.equal(got('secrets'), '', 'the server keeps the key that it has');
});

test('a level, its buffer or a module that the upload would lack stops it, until Git has that file', (t) => {
  const { project, server, ship, got } = shippable(t);
  const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
  for (const name of packagesFor({ hasDraco: false, hasMeshopt: false, hasPng: false }))
    manifest.dependencies[name] = '*';
  write(join(project, 'package.json'), JSON.stringify(manifest));
  const level = new TestGltf(GROUND, cube('Wall', [0, 1, 0], [1, 2, 1]));
  write(join(project, 'art/keep.gltf'), level.text('keep.bin'));
  writeFileSync(join(project, 'art/keep.bin'), level.binary);
  write(join(project, 'art/prices.ts'), 'export default 5;');
  const imports = "import './art/keep.gltf';\nimport './art/prices.ts';\n";
  write(join(project, 'world.ts'), imports + readFileSync(join(project, 'world.ts'), 'utf8'));
  write(join(project, '.gitignore'), 'art\nnode_modules\n');
  spawnSync('git', ['init', '-q'], { cwd: project });
  const { stderr } = ship(KEY, '--new', '--no-tests');
  for (const name of ['keep.gltf', 'keep.bin', 'prices.ts'])
    assert.match(stderr, new RegExp(`your world needs .*art/${name}.*git add --force`));
  assert.ok(!existsSync(join(server, 'release')));
  spawnSync('git', ['add', '--force', 'art'], { cwd: project });
  ship(KEY, '--new', '--no-tests');
  assert.equal(got('release/project/art/prices.ts'), 'export default 5;');
});

test("the studio keeps the backup's key, which only a new or a replaced server gets", (t) => {
  const { server, ship, got } = shippable(t);
  const sentKey = () => /^BLUEMARBLE_BACKUP_KEY="(.*)"$/m.exec(got('secrets'))?.[1];
  assert.match(ship({ ...KEY, CI: 'true' }, '--new', '--no-tests').stderr, /CI job would lose the backup's key/);
  const { stdout, stderr } = ship(KEY, '--new', '--no-tests');
  const [, file = ''] = /saved it in (.*)/.exec(stderr) ?? assert.fail(stderr);
  const key = readFileSync(file, 'utf8').trim();
  assert.deepEqual([sentKey(), statSync(file).mode & 0o077], [key, 0]);
  assert.ok(!`${stdout}${stderr}${got('words')}`.includes(key));
  for (const words of [['--new'], []]) {
    rmSync(join(server, 'secrets'));
    ship(KEY, ...words, '--no-tests');
    assert.equal(sentKey(), key, 'an interrupted ship and a replaced server get the same key');
  }
  ship({ ...KEY, ON_SERVER: Object.keys(KEY).join('\n') }, '--no-tests');
  assert.equal(sentKey(), undefined, 'a server with a plain backup needs no restart');
  assert.match(ship({ ...KEY, BLUEMARBLE_BACKUP_KEY: key.slice(1) }, '--no-tests').stderr, /is mistyped/);
});

test('only a server that the domain points at may replace the world, unless the operator says so', async (t) => {
  const { server, ship, got } = shippable(t);
  const replaces = (more: object, ...words: string[]): boolean => {
    rmSync(join(server, 'words'), { force: true });
    ship({ ...KEY, ...more }, ...words, '--new', '--no-tests');
    return /install\.sh" .*--replace/.test(got('words'));
  };
  const ofDomain = (await lookup('localhost', { all: true })).map(({ address }) => address).join(' ');
  assert.deepEqual([replaces({}), replaces({}, 'root@127.0.0.2')], [true, false]);
  assert.equal(replaces({ ON_SERVER: ofDomain }, 'root@127.0.0.2'), true);
  assert.equal(replaces({}, 'root@127.0.0.2', '--replace'), true);
});

test('a missing key, a key in a file and a failing test each stop the upload', (t) => {
  const { project, server, ship } = shippable(t);
  assert.match(ship({}, '--no-tests').stderr, /needs AWS_ACCESS_KEY_ID/);
  write(join(project, 'notes.txt'), KEY.AWS_SECRET_ACCESS_KEY);
  assert.match(ship(KEY, '--no-tests').stderr, /notes\.txt has the value of AWS_SECRET_ACCESS_KEY/);
  const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
  write(join(project, 'package.json'), JSON.stringify({ ...manifest, scripts: { test: 'bluemarble test' } }));
  write(join(project, 'waves.test.ts'), "throw new Error('too generous');");
  assert.match(ship(KEY).stderr, /tests of your project fail/);
  assert.ok(!existsSync(join(server, 'release')));
});

test('a JSON file travels as one line, and other secrets of several lines are refused', (t) => {
  const { ship, got } = shippable(t);
  const send = (ACCOUNT: string) => ship({ ...KEY, ACCOUNT }, '--no-tests', '--secret', 'ACCOUNT');
  const account = { key: 'made\n  up', id: 1 };
  send(`${JSON.stringify(account, null, 2)}\n`.replaceAll('\n', '\r\n'));
  const [, quoted = ''] = /^ACCOUNT=(.*)$/m.exec(got('secrets')) ?? [];
  assert.deepEqual(JSON.parse(JSON.parse(quoted)), account);
  const { stderr } = send('hush\nhush');
  assert.match(stderr, /ACCOUNT has several lines, and isn't JSON/);
  assert.doesNotMatch(stderr, /hush/);
});

test("a domain that doesn't resolve is named before ssh runs", (t) => {
  // DNS has no room for such a name, so no server is asked.
  const { server, ship } = shippable(t, `${'a'.repeat(64)}.invalid`);
  const { status, stderr } = ship(KEY, '--new');
  assert.equal(status, 2);
  assert.match(stderr, /a\.invalid doesn't resolve/);
  assert.ok(!existsSync(join(server, 'words')));
});

test("so is the console's name", (t) => {
  const { server, ship } = shippable(t, 'localhost', '--console', `${'b'.repeat(64)}.invalid`);
  const { status, stderr } = ship(KEY, '--new');
  assert.equal(status, 2);
  assert.match(stderr, /b\.invalid doesn't resolve/);
  assert.ok(!existsSync(join(server, 'words')));
});

test('a server needs a bucket, and a page without the rules', (t) => {
  const project = linkedProject(t, { '@aws-sdk/client-s3': '3' });
  const refusal = (...words: string[]) => deploy(project, 'server', '--domain', 'localhost', ...words).stderr;
  assert.match(refusal(), /needs a bucket/);
  assert.match(refusal('--backup', BUCKET, '--page', '.'), /Everybody can read the page/);
  assert.ok(!existsSync(join(project, 'deploy')));
});
