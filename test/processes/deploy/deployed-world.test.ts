// The files of `bluemarble world deploy` keep a publish through a restart, and never run a world as root.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { allowFounding } from '../../support/new-service.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';

test('a container that restarts with its old image keeps the published features', { skip: untilNight }, async (t) => {
  const [old, next, folder] = [linkedProject(t), linkedProject(t), folderOf(t)];
  assert.equal(deploy(old, 'docker', '--topology', 'small').status, 0);
  const [, json = ''] = /^CMD (.+)/m.exec(readFileSync(`${old}/deploy/Dockerfile`, 'utf8')) ?? [];
  const port = await freeBasePort();
  const own = ['--world', `${old}/world.ts`, '--data', folder, '--port', `${port}`, '--players-port', `${port + 80}`];
  const words = [...JSON.parse(json).slice(1), ...own];
  const first = up(t, allowFounding(folder), ...words);
  await until(first, allUp);
  const source = readFileSync(`${old}/waves.ts`, 'utf8');
  writeFileSync(`${next}/waves.ts`, source.replace('best:', 'season: () => 2, best:'));
  const ran = await runCommand(['publish', `${next}/world.ts`, '--no-tests', '--no-simulation', '--data', folder]);
  assert.equal(ran.code, 0, ran.err);
  const published = findWorld(folder)?.own?.digest;
  await end(first, 'SIGTERM');

  const second = up(t, folder, ...words);
  await until(second, allUp);
  await end(second, 'SIGTERM');
  assert.equal(findWorld(folder)?.own?.digest, published);
});

test('a project called root gets another user, and learns which secrets its effects need', (t) => {
  const project = linkedProject(t);
  writeFileSync(
    `${project}/package.json`,
    JSON.stringify({ name: 'root', type: 'module', dependencies: { bluemarble: '*' } }),
  );
  cpSync(new URL('../../../examples/herald.ts', import.meta.url), `${project}/herald.ts`);
  const imports = "import { world } from 'bluemarble'; import { herald } from './herald.ts';";
  writeFileSync(`${project}/world.ts`, `${imports} export default world({ herald }, { stock: [] });`);
  const { stdout, stderr } = deploy(project, 'systemd');
  assert.match(stdout, /Your game needs [A-Z_]+ in/, stderr);
  assert.match(readFileSync(`${project}/deploy/game.service`, 'utf8'), /^User=game$/m);
});
