// Runs the installer of `bluemarble world ship` in a real shell. Scripts stand in for systemd, apt and npm.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'node:test';
import { installerScript } from '../../src/host/deploy/installer.ts';
import type { Project } from '../../src/host/deploy/project.ts';
import { folderOf } from '../support/real-world.ts';

const STAND_INS = {
  systemctl: 'echo 0',
  getent: 'echo',
  'dpkg-query': 'echo "Status: install ok installed"',
  install: 'for last; do :; done; mkdir -p "$last"',
  ...Object.fromEntries(['apt-get', 'npm', 'chown', 'setpriv', 'sync'].map((name) => [name, ':'])),
};

function write(file: string, text = ''): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o755 });
}

test('a ship that a stopped service refuses keeps the installed project and its page', (t) => {
  const root = folderOf(t);
  const releases = `${root}/srv/farm.releases`;
  const project = { name: 'farm', worldFile: 'world.ts', install: 'npm ci' } as Project;
  const script = installerScript(project, { domain: 'localhost', backup: 's3://backups/farm', proxy: 'caddy' })
    .replaceAll(/\/(?:var|srv|etc|run)\//g, `${root}$&`)
    .replace('export PATH=', `$&${root}/bin:`);
  for (const [name, text] of Object.entries(STAND_INS)) write(`${root}/bin/${name}`, `#!/bin/sh\n${text}`);
  for (const file of ['run/systemd/system/a', 'var/lib/farm/world.json', 'var/www/a']) write(`${root}/${file}`);
  for (const file of ['old/tried', 'old/project/a', 'old/page/a', 'new/project/a']) write(`${releases}/${file}`);
  write(`${releases}/new/deploy/install.sh`, script);
  symlinkSync(`${releases}/old/project`, `${root}/srv/farm`);
  symlinkSync(`${releases}/old/page`, `${root}/var/www/farm`);
  const { status, stderr } = spawnSync('sh', [`${releases}/new/deploy/install.sh`], { encoding: 'utf8', input: '' });
  assert.match(stderr, /service is stopped/);
  assert.deepEqual([status, readdirSync(releases)], [2, ['old']]);
});
