// Keys stay out of git and out of images.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openSqliteArchive } from '../../../src/adapters/archive/sqlite.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { makeCertificates } from '../../../src/host/machines/certs.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { writeText } from '../../../src/adapters/node/files/drill-files.ts';

const ROOT = join(import.meta.dirname, '../../..');
const needsGit = { skip: spawnSync('git', ['--version']).status !== 0 && 'there is no git here' };
const terminal = { print: () => undefined, note: () => undefined } as unknown as Terminal;

function repository(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-ignored-'));
  t.after(() => rmSync(folder, { recursive: true }));
  execFileSync('git', ['init', '--quiet'], { cwd: folder });
  return folder;
}

function addedByGit(cwd: string): readonly string[] {
  const words = ['ls-files', '--others', '--exclude-per-directory=.gitignore'];
  return execFileSync('git', words, { cwd, encoding: 'utf8' }).trim().split('\n');
}

for (const [out, added] of [
  ['secrets', ['my.json']],
  ['.', ['.gitignore', 'my.json']],
] as const) {
  test(
    `git adds no file that \`certs --out ${out}\` writes, in a project that ignores nothing`,
    needsGit,
    async (t) => {
      const folder = repository(t);
      const topologyFile = join(folder, 'my.json');
      writeFileSync(topologyFile, JSON.stringify(smallTopology({ basePort: 7400, gateways: 0 })));
      await makeCertificates(
        { topologyFile, out: join(folder, out), days: 10, renewsAll: false, isJson: false },
        terminal,
      );
      assert.deepEqual(addedByGit(folder), added);
    },
  );
}

test("the results of fault tests stay out of git, also beside a project's own files and rules", needsGit, (t) => {
  const project = repository(t);
  writeFileSync(join(project, '.gitignore'), 'node_modules/');
  writeFileSync(join(project, 'world.ts'), '');
  for (const out of ['.', 'results']) for (const seed of [1, 2]) writeText(join(project, out), `seed-${seed}.svg`, '');
  assert.deepEqual(addedByGit(project), ['.gitignore', 'world.ts']);
  assert.equal(readFileSync(join(project, '.gitignore'), 'utf8'), 'node_modules/\n/seed-*\n');
});

test("a world in a repository's own folder hides its data from git, and none of the user's files", needsGit, (t) => {
  for (const name of ['.editorconfig', '.gitignore']) {
    const [folder, topology] = [repository(t), smallTopology({ basePort: 7400, gateways: 0 })];
    writeFileSync(join(folder, name), '');
    saveWorld({ folder, topology, basePort: 7400 });
    for (const node of topology.nodes) writeText(join(folder, node.name), 'node.json', '');
    for (const later of ['world.key', 'world.ts']) writeText(folder, later, '');
    assert.deepEqual(new Set(addedByGit(folder)), new Set([name, '.gitignore', 'world.ts']));
  }
});

test("an archive beside a project's files stays out of git", needsGit, async (t) => {
  const project = repository(t);
  writeFileSync(join(project, 'world.ts'), '');
  const archive = openSqliteArchive(join(project, 'history.db'), 'earth');
  assert.equal((await archive.clear()).kind, 'done');
  assert.deepEqual(addedByGit(project), ['.gitignore', 'world.ts']);
  await archive.close();
});

for (const [git, docker, folders] of [
  ['.gitignore', '.dockerignore', ['keys', 'deploy/keys']],
  ['bin/new-game/gitignore', 'bin/new-game/.dockerignore', ['keys']],
] as const) {
  test(`${git} and ${docker} have the folders of keys that the manual creates`, needsGit, (t) => {
    const project = repository(t);
    cpSync(join(ROOT, git), join(project, '.gitignore'));
    for (const folder of folders) {
      mkdirSync(join(project, folder), { recursive: true });
      writeFileSync(join(project, folder, 'authority.crt'), '');
      assert.ok(readFileSync(join(ROOT, docker), 'utf8').split('\n').includes(folder), folder);
    }
    writeFileSync(join(project, 'world.key'), '');
    assert.deepEqual(addedByGit(project), ['.gitignore']);
  });
}
