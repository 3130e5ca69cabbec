// `bluemarble world load` in a studio's project, with real processes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { takenPort } from '../../../src/adapters/node/http/listen.ts';
import type { LoadReport } from '../../../src/host/load/load-report.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ROOT = join(import.meta.dirname, '../../..');
const MANUALS_BOT = /```ts\n(.*?)```/s.exec(readFileSync(join(ROOT, 'docs/scale/load.md'), 'utf8'))?.[1] ?? '';

/** Starts `load` in a new project that has these files. `ended` also checks that nothing is left of the world. */
async function load(t: TestContext, words: string, files: Readonly<Record<string, string>> = {}) {
  const cwd = studioFolder(t);
  cpSync(join(ROOT, 'bin/new-game'), cwd, { recursive: true });
  mkdirSync(join(cwd, 'bots'));
  for (const [name, text] of Object.entries({ 'bots/main.ts': MANUALS_BOT, ...files }))
    writeFileSync(join(cwd, name), text);
  const port = await freeBasePort();
  // These variables name another world, which `load` must ignore.
  const other = `127.0.0.1:${port + 98}`;
  const env = { ...process.env, BLUEMARBLE_URL: `ws://${other}`, BLUEMARBLE_STAFF_URL: `http://${other}` };
  const child = spawn(process.execPath, [...PROGRAM, 'world', 'load', '--port', String(port), ...words.split(' ')], {
    cwd,
    env,
  });
  t.after(() => child.kill());
  const said = { out: '', err: '' };
  child.stdout.on('data', (text) => (said.out += text));
  child.stderr.on('data', (text) => (said.err += text));
  const ended = once(child, 'close').then(async () => {
    assert.ok(!existsSync(/temporary world in (.*)/.exec(said.err)?.[1] ?? ''));
    assert.ok(!existsSync(join(cwd, '.bluemarble')));
    assert.ok(!existsSync(join(cwd, 'bots/ran')), "the bots' file also ran as a program");
    assert.equal(await takenPort('127.0.0.1', [port, port + 1]), undefined);
    return { code: child.exitCode, ...said };
  });
  return { child, said, ended };
}

test("load plays the manual's bot in steps, and names its calls and rules", async (t) => {
  const bots = `${MANUALS_BOT.replace('1_000', '100')} console.log('noise'); export const checkBots = () => 'All waved.';
    if (import.meta.main) process.getBuiltinModule('fs').writeFileSync(new URL('ran', import.meta.url), '');`;
  const { ended } = await load(t, '--players 2,4 --warm-up 1ms --for 2s --json', { 'bots/main.ts': bots });
  const { code, out, err } = await ended;
  assert.equal(code, 0, out + err);
  const report = JSON.parse(out) as LoadReport;
  const played = { calls: [{ call: 'waves.wave' }], rules: [{ rule: 'waves.wave' }] };
  assert.partialDeepStrictEqual(report, {
    ok: true,
    checked: 'All waved.',
    steps: [{ online: 2 }, { online: 4, ...played }],
  });
  const { processorMs, receivedBytes, sentBytes } = report.steps[1]?.perPlayerSecond ?? assert.fail();
  assert.ok(processorMs > 0 && receivedBytes > 0 && sentBytes > 0);
});

test('load refuses a plain program, falling steps and external services before it starts a world', async (t) => {
  const refusals = [
    ['--json', { 'bots/main.ts': 'console.log(1);' }, /doesn't export `startBot`/],
    ['--players 50,20', {}, /more players than the one before/],
    ['--topology real.json', { 'real.json': '{"engines":{"log":"etcd://127.0.0.1:1"}}' }, /may hold your real data/],
    ['--topology real.json', { 'real.json': '{"backup":{"to":"real","keepMs":60000}}' }, /Remove "backup"/],
  ] as const;
  for (const [words, files, sentence] of refusals) {
    const { code, err } = await (await load(t, words, files)).ended;
    assert.match(err, sentence);
    assert.doesNotMatch(err, /starting/);
    assert.equal(code, 2);
  }
});

test('Ctrl-C ends load with the finished steps', { skip: untilNight }, async (t) => {
  const bots = MANUALS_BOT.replace('const me', 'if (number === 2) await new Promise(() => {}); const me');
  const { child, said, ended } = await load(t, '--players 2,3 --warm-up 1ms --for 3s', { 'bots/main.ts': bots });
  await waitUntil('the second step begins', () => said.err.includes('3 players: logging in'));
  child.kill('SIGINT');
  const { code, out } = await ended;
  assert.match(out, /QUERIES with 2 players.*stopped before its end\.\n$/s);
  assert.equal(code, 130);
});

test('a bot that throws ends load at once, with its line', { skip: untilNight }, async (t) => {
  const bots = MANUALS_BOT.replace('me.waves.wave()', 'Promise.reject(new Error("no arms"))');
  const { code, out } = await (await load(t, '--players 1 --for 1h', { 'bots/main.ts': bots })).ended;
  assert.match(out, /no arms.*main\.ts:7/s);
  assert.equal(code, 1);
});

test("load says why a world doesn't start", { skip: untilNight }, async (t) => {
  const { code, err } = await (await load(t, '--json', { 'world.ts': 'throw new Error("no world today");' })).ended;
  assert.match(err, /didn't start.*no world today/s);
  assert.equal(code, 2);
});
