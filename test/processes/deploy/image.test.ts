// Follows a new project's Dockerfile without Docker: it copies, installs and starts as the file says, and as its user.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, matchesGlob, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import type waving from '../../../examples/world.ts';
import { connect } from '../../../src/client/index.ts';
import { letServersIn } from '../../support/engines.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { allowFounding } from '../../support/new-service.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until } from '../../support/real-world.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

const skip = untilNight || (process.getuid?.() !== 0 && 'only root can run a world as another user');

test("an image has the game's packages and no secret, and plays and publishes without root", { skip }, async (t) => {
  const project = folderOf(t);
  const root = dirname(project);
  const [game, data] = [join(root, 'game'), join(root, 'data')];
  letServersIn(root);
  mkdirSync(join(root, 'bin'));
  cpSync(process.execPath, join(root, 'bin/node'));
  const { NODE_TEST_CONTEXT: _, NODE_COMPILE_CACHE: __, ...inherited } = process.env;
  const own = Object.entries(inherited).filter(([name]) => !name.startsWith('npm_'));
  // Each user may write to a container's /tmp.
  const TMPDIR = mkdtempSync(join(root, 't'));
  chmodSync(TMPDIR, 0o1777);
  const PATH = `${game}/node_modules/.bin:${root}/bin:${process.env['PATH']}`;
  const env = { ...Object.fromEntries(own), PATH, TMPDIR };
  const shell = (cwd: string, command: string, user = {}) => execFileSync('sh', ['-c', command], { cwd, env, ...user });
  const made = await runCommand(['new', project]);
  assert.equal(made.code, 0, made.err);
  writeFileSync(join(project, '.env'), 'SECRET=hush');
  shell(project, 'npm install --prefer-offline jose && npx bluemarble world deploy docker');

  const linesOf = (name: string) => readFileSync(join(project, 'deploy', name), 'utf8').split('\n');
  const ignored = linesOf('Dockerfile.dockerignore');
  const lines = linesOf('Dockerfile').map((line) => line.replaceAll('/data', data));
  const after = (verb: string) => lines.flatMap((line) => (line.startsWith(verb) ? line.slice(verb.length + 1) : []));
  const filter = (file: string) =>
    file === project || !ignored.some((each) => matchesGlob(relative(project, file), each));
  cpSync(project, game, { recursive: true, filter });
  for (const command of after('RUN')) shell(game, command);
  const found = ['.env', 'node_modules/jose', 'node_modules/typescript'].filter((name) => existsSync(join(game, name)));
  assert.deepEqual(found, ['node_modules/jose']);

  const port = await freeBasePort();
  const [uid = 0, gid = 0] = after('USER').join().split(':').map(Number);
  const [program, ...words] = [...after('ENTRYPOINT'), ...after('CMD')].flatMap((json) => JSON.parse(json));
  const ports = ['--port', `${port}`, '--players-port', `${port + 80}`];
  allowFounding(data);
  const child = spawn(program, [...words, ...ports], { cwd: game, env, uid, gid, stdio: ['ignore', 'pipe', 'pipe'] });
  t.after(() => child.kill('SIGKILL'));
  const world = { process: child, folder: data, out: text(child.stdout), err: text(child.stderr) };
  await until(world, allUp);
  assert.notEqual(statSync(join(data, 'world.key')).uid, 0);
  const urls = [`ws://127.0.0.1:${port + 80}/v1/ws`];
  const entrance = connect<typeof waving>(urls, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
  const me = await entrance.enter({ name: 'ann', password: 'long enough' });
  t.after(() => me.session.close());
  await me.waves.wave().orThrow();

  const file = join(game, 'waves.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('best:', 'season: () => 2, best:'));
  shell(game, `bluemarble publish world.ts --data ${data}`, { uid, gid });
  assert.match(await (await fetch(`http://127.0.0.1:${port + 80}/v1/calls`)).text(), /"season"/);
  assert.equal((await me.waves.wave().orThrow()).count, 2);
  assert.equal(await end(world, 'SIGTERM'), 0, await world.err);
});
