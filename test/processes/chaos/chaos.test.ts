// Drills on real processes: one that must end well, and a world that is cut in two by its operator.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Story } from '../../../src/dashboard/story.ts';
import { systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import { type Client, connect } from '../../../src/client/index.ts';
import { HEALTHY } from '../../../src/host/faults/network.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { openWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import type { Traces } from '../../../src/chaos/leave-traces.ts';
import type { Verdict } from '../../../src/chaos/verdict.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { GATEWAYS, player, urlOf, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, ask, end, folderOf, order, until, up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const MAIN = fileURLToPath(new URL('../../../src/cli/main.ts', import.meta.url));
const PURSES = fileURLToPath(new URL('../../chaos/worlds/purses.ts', import.meta.url));
const [first = '', ...changed] = [1, 2, 3, 4].map((file) =>
  fileURLToPath(new URL(`../../chaos/worlds/market/${file}.ts`, import.meta.url)),
);
const FORGETFUL = fileURLToPath(new URL('../../chaos/worlds/forgetful-purse.ts', import.meta.url));
const BARE = fileURLToPath(new URL('../../sim/worlds/bare.ts', import.meta.url));

function leaderOf(view: WorldView): string | undefined {
  return view.groups.find(({ group }) => group === 'economy')?.leader;
}

async function owner(t: TestContext, port: number): Promise<Client> {
  const client = await player(t, { name: `player-at-${port}`, ports: [port] });
  valueOf(await client.call('holdings.open', null));
  return client;
}

/** The same player once more, who gives up soon. */
async function impatient(t: TestContext, { session }: Client, port: number): Promise<Client> {
  assert.ok(session !== undefined);
  const client = connect({ urls: [urlOf(port)], session, deadlineMs: 2_500, unavailableMs: 300 });
  t.after(() => client.close());
  await waitUntil('he is back', async () => (await client.call('holdings.mine', null)).kind === 'done');
  return client;
}

/** Runs `chaos` to its end, with all temporary files below `parent`. */
async function drilled(t: TestContext, parent: string, ...words: readonly string[]): Promise<Verdict & Traces> {
  const drill = spawn(process.execPath, [...process.execArgv, MAIN, 'fault', 'chaos', ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, TMPDIR: parent },
  });
  t.after(() => drill.kill('SIGKILL'));
  const [said, reported] = [text(drill.stdout), text(drill.stderr)];
  await once(drill, 'exit');
  assert.equal(drill.exitCode, 0, await reported);
  return JSON.parse((await said).trimEnd().split('\n').at(-1) ?? '') as Verdict & Traces;
}

const goldOf = async (client: Client): Promise<number> => valueOf(await client.call('holdings.mine', null)).gold;

test(
  'a minority is never told done, its late writes are refused, and healed it follows',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const world = up(t, folderOf(t), '--json', '--port', String(basePort));
    const view = await until(world, (now) => allUp(now) && leaderOf(now) !== undefined);
    const ports = { cutOff: basePort + GATEWAYS.eu, free: basePort + GATEWAYS.asia };
    const [there, free] = await Promise.all([owner(t, ports.cutOff), owner(t, ports.free)]);
    const cutOff = await impatient(t, there, ports.cutOff);
    const old = leaderOf(view);
    const sides = `${old},follower:economy,eu / rest`;
    const fault = { ...HEALTHY, cut: 'silent' } as const;
    await order(world, { kind: 'partition', sides, fault });
    // The old leader takes these into its log at best, and can commit none of them.
    const gifts = Array.from({ length: 10 }, () => cutOff.call('trade.give', { to: free.player, gold: 5, items: [] }));
    await until(world, (now) => leaderOf(now) !== old && leaderOf(now) !== undefined);
    const back = { to: cutOff.player, gold: 1, items: [] };
    for (let count = 0; count < 5; count++) valueOf(await free.call('trade.give', back));
    for (const { kind } of await Promise.all(gifts)) {
      assert.ok(kind === 'unavailable' || kind === 'uncertain', kind);
    }
    const shown = await ask(world, { kind: 'status' });
    assert.equal(shown?.kind === 'status' && shown.view.linkFaults.length, 1);
    // A node that starts during the partition is on its side of it again.
    await order(world, { kind: 'restart', nodes: ['eu'] });
    const read = await cutOff.call('holdings.mine', null);
    assert.notEqual(read.kind, 'done');
    await order(world, { kind: 'heal' });
    const healed = await until(world, ({ groups, linkFaults }) => {
      const lags = groups.flatMap(({ members }) => members.map(({ lag }) => lag));
      return linkFaults.length === 0 && lags.every((lag) => lag === 0);
    });
    assert.ok(leaderOf(healed) !== undefined);
    // Whatever the minority was asked never happened: all of it was in an old term, and nobody asks it anew.
    const again = await player(t, { name: `player-at-${ports.cutOff}`, ports: [ports.cutOff] });
    const [theirs, ours] = [await goldOf(again), await goldOf(free)];
    assert.equal(theirs - ours, 10);
    assert.equal(await end(world, 'SIGTERM'), 0);
  },
);

test(
  'a drill that could show nothing is refused before the world starts, and leaves nothing',
  { skip: untilNight },
  async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
    t.after(() => rmSync(parent, { recursive: true, force: true }));
    const file = join(parent, 'file');
    writeFileSync(file, 'no folder');
    const past = join(parent, 'past');
    saveWorld(openWorld({ folder: past, basePort: undefined, entropy: systemEntropy }));
    for (const [words, sentence] of [
      [['--for', '1s', '--seed', '3', '--clients', '4'], /No fault has room in 1s/],
      [['--for', '2s', '--data', file], /file/],
      [['--for', '2s', '--out', join(file, 'out')], /choose another folder with --out/],
      [['--for', '1s', '--each', '--nemesis', 'kill,stop'], /kill: No fault has room[^]*stop: No fault/],
      [['--topology', 'small', '--nemesis', 'ring'], /None of the faults applies to this world/],
      [['--for', '2s', '--world', first, '--data', past], /has a past.* choose another folder with --data/],
      [['--for', '2s', '--grow', '--data', past], /has a past.* choose another folder with --data/],
      [['--for', '2s', '--world', file], /file can't be loaded/],
      [['--for', '2s', '--publish', first], /Name the file that the world begins with/],
    ] as const) {
      const drill = spawnSync(process.execPath, [...PROGRAM, 'fault', 'chaos', ...words], {
        encoding: 'utf8',
        cwd: parent,
        env: { ...process.env, TMPDIR: parent },
      });
      assert.equal(drill.status, 2, drill.stderr);
      assert.match(drill.stderr, sentence);
      assert.deepEqual(readdirSync(parent), ['file', 'past']);
    }
  },
);

test(
  'a long drill shows the first of its schedule, and stopped it tells what was drilled',
  { skip: untilNight },
  async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
    t.after(() => rmSync(parent, { recursive: true, force: true }));
    const out = join(parent, 'out');
    const port = String(await freeBasePort());
    const words = ['--for', '2h', '--seed', '3', '--clients', '4', '--out', out, '--port', port];
    const drill = spawn(process.execPath, [...process.execArgv, MAIN, 'fault', 'chaos', ...words], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, TMPDIR: parent },
    });
    t.after(() => drill.kill('SIGKILL'));
    let said = '';
    drill.stdout.setEncoding('utf8').on('data', (more: string) => {
      // The first fault comes once all players are in the world.
      const struck = /are coming[^]* s {2}fewer-voters/;
      if (!struck.test(said) && struck.test(said + more)) drill.kill('SIGINT');
      said += more;
    });
    const reported = text(drill.stderr);
    await once(drill, 'exit');
    assert.equal(drill.exitCode, 130, `${said}${await reported}`);
    assert.match(said, /stopped: .* of 2 h 00 min were drilled/);
    assert.match(said, new RegExp(`again: npm run .* --port ${port} --out ${out}\n`));
    const hidden = Number(/ and ([\d,]+) more: /.exec(said)?.[1]?.replaceAll(',', ''));
    const all = readFileSync(join(out, 'seed-3-schedule.txt'), 'utf8').trimEnd().split('\n');
    assert.equal(all.length - hidden, 100);
    assert.ok(said.includes(`${all[99]}\n`) && !said.includes(`${all[100]}\n`));
  },
);

test('a drill that is stopped while its players come gives no verdict', { skip: untilNight }, async (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  const words = ['--out', join(parent, 'out'), '--port', String(await freeBasePort())];
  const drill = spawn(process.execPath, [...process.execArgv, MAIN, 'fault', 'chaos', ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, TMPDIR: parent },
  });
  t.after(() => drill.kill('SIGKILL'));
  let said = '';
  drill.stdout.setEncoding('utf8').on('data', (more: string) => {
    if (!said.includes('are coming') && (said + more).includes('are coming')) drill.kill('SIGINT');
    said += more;
  });
  await once(drill, 'close');
  assert.equal(drill.exitCode, 130, said);
  assert.match(said, /stopped: 0\.0 s of /);
  assert.doesNotMatch(said, /VIOLATED/);
});

test(
  'a drill strikes, heals, judges a studio’s features too, and leaves only what it names',
  { skip: untilNight },
  async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
    t.after(() => rmSync(parent, { recursive: true, force: true }));
    const out = join(parent, 'out');
    const words = ['--for', '6s', '--seed', '3', '--clients', '6', '--shards', '2', '--out', out, '--json'];
    const nemeses = ['--nemesis', 'kill,isolate,one-way,torn-write', '--world', PURSES];
    const verdict = await drilled(t, parent, ...words, ...nemeses);
    assert.equal(verdict.verdict, 'ok');
    assert.ok(verdict.struck.length > 0);
    const asked = verdict.checks.find(({ name }) => name === 'your features were asked');
    assert.match(asked?.sentences.join() ?? '', /purse [1-9]\d* decided calls,jar [1-9]\d* decided calls/);
    const judged = verdict.files
      .filter((path) => /-(?:regions|own|store)\.jsonl$/.test(path))
      .map((path) => {
        const verify = [...PROGRAM, 'fault', 'verify', path];
        const { status, stdout } = spawnSync(process.execPath, verify, { encoding: 'utf8' });
        assert.equal(status, 0, `${path}: ${stdout}`);
        return stdout;
      });
    assert.match(judged.join(), /model regional: [1-9]\d+ operations of 9 processes/);
    assert.match(judged.join(), /held +each answer is the one that the log has .*\n +[1-9]\d+ answers/);
    assert.match(judged.join(), /held +no answer misses what enough copies had before\n +[1-9]\d* answers/);
    assert.ok(verdict.files.every((path) => existsSync(path)));
    assert.match(readFileSync(verdict.picture, 'utf8'), /<\/svg>/);
    const story = Story.read(readFileSync(verdict.story, 'utf8'));
    assert.ok(story.at(story.toMs).crowd.count > 0, 'its players are seen');
    assert.deepEqual(readdirSync(parent), ['out']);
  },
);

test('a world without stock features or goods is drilled through its own features', { skip: untilNight }, async (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  const words = ['--for', '8s', '--seed', '3', '--clients', '3', '--out', join(parent, 'out'), '--json'];
  const verdict = await drilled(t, parent, ...words, '--nemesis', 'kill,kill-primary', '--world', BARE);
  const asked = verdict.checks.find(({ name }) => name === 'your features were asked');
  assert.match(asked?.sentences.join() ?? '', /^clicks [1-9].*,steps [1-9].*,likes [1-9]\d* decided calls$/);
  assert.deepEqual(Object.keys(verdict.histories), ['gold', 'items', 'names', 'regions', 'world', 'own', 'store']);
  assert.equal(verdict.notChecked.length, 6);
  const gold = readFileSync(verdict.files.find((path) => path.endsWith('-gold.jsonl')) ?? '', 'utf8');
  assert.match(gold, /"f":"transfer".*"type":"ok","value":\{"left":[1-9]/, 'traders had gold to give');
});

test('features that only a published file has are recorded and checked', { skip: untilNight }, async (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  const words = ['--for', '20s', '--seed', '3', '--clients', '2', '--out', join(parent, 'out'), '--json'];
  const empty = join(import.meta.dirname, '../../chaos/worlds/empty.ts');
  const verdict = await drilled(t, parent, ...words, '--nemesis', 'kill', '--world', empty, '--publish', BARE);
  const asked = verdict.checks.find(({ name }) => name === 'your features were asked');
  assert.match(asked?.sentences.join() ?? '', /^clicks [1-9].*,steps [1-9].*,likes [1-9]\d* decided calls$/);
  const history = (book: string): string =>
    readFileSync(verdict.files.find((path) => path.endsWith(`-${book}.jsonl`)) ?? '', 'utf8');
  assert.match(history('own'), /"f":"clicks.click","key":"economy"/);
  assert.match(history('own'), /"f":"applied","key":"economy"/);
  assert.match(history('store'), /"f":"likes.like"/);
});

test(
  'players notice nothing while changed files are published and whoever leads is killed',
  { skip: untilNight },
  async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
    t.after(() => rmSync(parent, { recursive: true, force: true }));
    const words = [
      '--for',
      '20s',
      '--seed',
      '3',
      '--clients',
      '2',
      '--players',
      '20',
      '--out',
      join(parent, 'out'),
      '--json',
    ];
    const files = ['--world', first, '--publish', [...changed, first].join(), '--times', '5'];
    const { publishes } = await drilled(t, parent, ...words, '--nemesis', 'kill', ...files);
    assert.deepEqual(
      publishes.map(({ refusal }) => refusal ?? 'in force'),
      Array.from({ length: 5 }, () => 'in force'),
    );
    assert.ok(publishes.some(({ killed }) => killed.length > 0));
  },
);

test(
  'ten players fight on while the primary of their region is killed every ten seconds',
  { skip: untilNight },
  async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
    t.after(() => rmSync(parent, { recursive: true, force: true }));
    const words = ['--fight', '--for', '45s', '--seed', '3', '--clients', '2', '--out', join(parent, 'out'), '--json'];
    const { checks, struck } = await drilled(t, parent, ...words);
    assert.deepEqual([...new Set(struck.map(({ nemesis }) => nemesis))], ['kill-primary']);
    assert.match(
      checks.find(({ name }) => name === 'fighters struck bears')?.sentences.join() ?? '',
      /^[1-9]\d* blows/,
    );
  },
);

test(
  'what a studio’s feature forgets when it is saved is broken, named by its place',
  { skip: untilNight },
  async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'bm-drill-'));
    t.after(() => rmSync(parent, { recursive: true, force: true }));
    const words = ['--for', '3s', '--seed', '3', '--clients', '2', '--out', join(parent, 'out')];
    const drill = spawn(
      process.execPath,
      [...process.execArgv, MAIN, 'fault', 'chaos', ...words, '--nemesis', 'kill', '--world', FORGETFUL],
      { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, TMPDIR: parent } },
    );
    t.after(() => drill.kill('SIGKILL'));
    const [said, reported] = [text(drill.stdout), text(drill.stderr)];
    await once(drill, 'exit');
    assert.equal(drill.exitCode, 1, `${await said}${await reported}`);
    assert.match(await said, /BROKEN +your features forget nothing when they are saved and loaded\n/);
    assert.match(await said, /economy at \d+: purse\.add \{"amount":\d\} of player \d+ -> \{.*\}; /);
    assert.match(await said, /saved after \d+ it is \{"sum":\d+,"adds":1\}\n/);
    assert.match(await said, /VIOLATED: what was promised was not kept/);
  },
);
