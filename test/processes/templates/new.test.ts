// `bluemarble new` in a clone, and where it can't make a project: one sentence then says what to do.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';

for (const [what, words, sentence] of [
  [
    'a folder that has files',
    ['used'],
    /^\S+used exists and isn't empty\. Nothing was changed: name another folder\.\n$/,
  ],
  ['a file in place of a folder', ['used/file'], /file exists and isn't empty/],
  [
    'a name that npm refuses',
    ['My Game'],
    /^A project can't have the name "My Game"\. Take another one .*`bluemarble new my-game`\.\n$/,
  ],
  ['the name of the package itself', ['bluemarble'], /^A project can't have the name "bluemarble"/],
  [
    'a name in the registry',
    ['game', '--from', 'bluemarble@latest'],
    /^"bluemarble@latest" is neither an archive .* nor a git address\. Write --from /,
  ],
  ['an archive that is not there', ['game', '--from', './gone.tgz'], /^"\.\/gone\.tgz" is neither an archive/],
] as const) {
  test(`${what} is refused by a sentence`, (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'bm-new-'));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    mkdirSync(join(folder, 'used'));
    writeFileSync(join(folder, 'used/file'), 'mine');
    const { status, stderr } = spawnSync(process.execPath, [...PROGRAM, 'new', ...words], {
      cwd: folder,
      encoding: 'utf8',
    });
    assert.equal(status, 2, stderr);
    assert.match(stderr, sentence);
    assert.deepEqual(readdirSync(folder, { recursive: true }).sort(), ['used', join('used', 'file')]);
  });
}

test("a git address that can't be reached leaves a project that names it, and a sentence", (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-new-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const address = `git+${pathToFileURL(join(folder, 'gone.git')).href}`;
  const { status, stderr } = spawnSync(process.execPath, [...PROGRAM, 'new', 'game', '--from', address], {
    cwd: folder,
    encoding: 'utf8',
  });
  assert.equal(status, 2, stderr);
  assert.match(stderr, /The project is in \S+game, but its packages are not installed\. Run `npm install` there: /);
  const { dependencies } = JSON.parse(readFileSync(join(folder, 'game/package.json'), 'utf8'));
  assert.deepEqual(dependencies, { bluemarble: address });
});

test('in a clone, a new project gets the package as its sources are', { skip: untilNight }, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-new-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const { status, stderr } = spawnSync(process.execPath, [...PROGRAM, 'new', 'game'], {
    cwd: folder,
    encoding: 'utf8',
  });
  assert.equal(status, 0, stderr);
  assert.ok(existsSync(join(folder, 'game/node_modules/bluemarble/dist/index.d.ts')));
});
