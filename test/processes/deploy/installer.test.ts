// Runs the installer of `bluemarble world ship` in a real shell. Scripts stand in for systemd, apt and npm.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test, { type TestContext } from 'node:test';
import { installerScript } from '../../../src/host/deploy/installer.ts';
import type { Project } from '../../../src/host/deploy/project.ts';
import { WRAPPER } from '../../../src/host/deploy/wrapper.ts';
import { folderOf } from '../../support/real-world.ts';

const STAND_INS = {
  systemctl: 'echo 0',
  getent: 'echo',
  'dpkg-query': 'echo "Status: install ok installed"',
  install: 'for last; do from=$to; to=$last; done; if [ "$1" = -d ]; then mkdir -p "$to"; else cp "$from" "$to"; fi',
  ...Object.fromEntries(['apt-get', 'npm', 'chown', 'setpriv', 'sync'].map((name) => [name, ':'])),
};

function write(file: string, text = ''): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o755 });
}

/** Makes a server that has a world, and an upload for it. */
function serverIn(t: TestContext) {
  const root = folderOf(t);
  const releases = `${root}/srv/farm.releases`;
  const project = { name: 'farm', worldFile: 'world.ts', install: 'npm ci' } as Project;
  const script = installerScript(project, { domain: 'localhost', backup: 's3://backups/farm', proxy: 'caddy' })
    .replaceAll(/\/(?:var|srv|etc|run|usr\/local)\//g, `${root}$&`)
    .replace('export PATH=', `$&${root}/bin:`);
  for (const [name, text] of Object.entries(STAND_INS)) write(`${root}/bin/${name}`, `#!/bin/sh\n${text}`);
  for (const file of ['run/systemd/system/a', 'var/lib/farm/world.json', 'var/www/a']) write(`${root}/${file}`);
  for (const file of ['old/tried', 'old/project/a', 'old/page/a', 'new/project/a']) write(`${releases}/${file}`);
  write(`${releases}/new/deploy/install.sh`, script);
  symlinkSync(`${releases}/old/project`, `${root}/srv/farm`);
  symlinkSync(`${releases}/old/page`, `${root}/var/www/farm`);
  const ship = () => spawnSync('sh', [`${releases}/new/deploy/install.sh`], { encoding: 'utf8', input: '' });
  return { root, releases, ship };
}

test('a ship that a stopped service refuses keeps the installed project and its page', (t) => {
  const { releases, ship } = serverIn(t);
  const { status, stderr } = ship();
  assert.match(stderr, /service is stopped/);
  assert.deepEqual([status, readdirSync(releases)], [2, ['old']]);
});

test('an empty disk restores the bucket only once the world backs up to it', (t) => {
  const { root, releases, ship } = serverIn(t);
  // The service runs, and needs no restart.
  write(`${root}/bin/readlink`, `#!/bin/sh\necho ${releases}/old/project ${releases}/new/project`);
  for (const name of ['diff', 'cmp', 'dpkg']) write(`${root}/bin/${name}`, '#!/bin/sh');
  symlinkSync(process.execPath, `${root}/bin/node`);
  for (const file of ['etc/farm.env', 'usr/local/bin/a', 'etc/caddy/Caddyfile']) write(`${root}/${file}`);
  const optionsAfter = (code: number): string => {
    write(`${releases}/new/deploy/${WRAPPER}`, `case $1 in status) echo {} ;; backup) exit ${code} ;; esac`);
    const { status, stderr } = ship();
    assert.equal(status, code, stderr);
    return readFileSync(`${root}/etc/farm.env`, 'utf8');
  };
  assert.equal(optionsAfter(1), 'UP_OPTIONS=--existing\n');
  assert.equal(optionsAfter(0), 'UP_OPTIONS=--backup s3://backups/farm\n');
});
