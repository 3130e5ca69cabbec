// The simulator as a product: its command.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { Story } from '../../../src/dashboard/story.ts';
import { loadWorld, planOf } from '../../../src/cli/world-file.ts';
import { drawPlan } from '../../../src/sim/plan/faults.ts';
import { stockWorld } from '../../../src/sim/play/worlds.ts';
import { runPlan } from '../../../src/sim/run.ts';
import { untilNight } from '../../support/nightly.ts';
import { refusalOf } from '../../support/refused-words.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

const root: string = join(import.meta.dirname, '../../..');
const FORGETFUL: string = import.meta.resolve('../../sim/worlds/forgetful-feature.ts');
const HOARDS: string = import.meta.resolve('../../../src/sim/play/hoards.ts');
const AUTHORING: string = import.meta.resolve('../../../src/index.ts');

function sim(...words: readonly string[]): { code: number | null; out: string; err: string } {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--conditions=bm-source', join(root, 'src/cli/main.ts'), 'fault', 'sim', ...words],
    { encoding: 'utf8', cwd: root },
  );
  return { code: status, out: stdout, err: stderr };
}

/** What comes of it when Ctrl-C is pressed after so long. */
async function stopped(
  waitMs: number,
  ...words: readonly string[]
): Promise<{ readonly code: unknown; readonly out: string }> {
  const command = ['--conditions=bm-source', join(root, 'src/cli/main.ts'), 'fault', 'sim', ...words];
  const child = spawn(process.execPath, command, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'close');
  let out = '';
  child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  setTimeout(() => child.kill('SIGINT'), waitMs);
  const [code]: unknown[] = await ended;
  return { code, out };
}

function worldFile(folder: string, name: string, source: string): string {
  const file = join(folder, name);
  writeFileSync(file, source);
  return file;
}

test('a faulty world of one’s own ends with exit code 1, a command, a story and a picture', () => {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-sim-'));
  try {
    const world = worldFile(
      folder,
      "a world's name.ts",
      `
      import features, { drawDeed } from '${FORGETFUL}';
      export { features as default, drawDeed };`,
    );
    const { code, out, err } = sim('--seeds', '1', '--from', '3', '--world', world, '--out', folder);
    assert.ok(err.includes(` --world '${world.replace("'", "'\\''")}'`), 'a shell reads it as one word');
    assert.equal(code, 1, err);
    assert.match(err, /npm run sim -- --seed 3 --world/);
    assert.match(out, /FAILED: 3\ndecided calls of your features: counter \d+\n$/);
    assert.match(err, /SMS: economy/);
    assert.match(err, /the smaller run below and in the picture \(faults: \d+ of \d+\) breaks SMS: /);
    assert.ok(existsSync(join(folder, 'seed-3.svg')));
    assert.equal(JSON.parse(readFileSync(join(folder, 'seed-3-plan.json'), 'utf8')).seed, 3);
    const story = Story.read(readFileSync(join(folder, 'seed-3-story.jsonl'), 'utf8'));
    assert.equal(story.at(story.toMs).look?.view.groups.find(({ group }) => group === 'economy')?.members.length, 5);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test("a world changes from one file to another, or is told why it can't", { skip: untilNight }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-sim-'));
  const vault = `import { hoard } from '${HOARDS}';
    const vault = hoard({ name: 'vault', promise: 'linearizable', version: 1, rule: 1 });\n`;
  try {
    const before = worldFile(
      folder,
      'before.ts',
      `${vault}
      export default [vault];
      export const drawDeed = () => ({ call: 'vault.put', args: null });`,
    );
    const today = worldFile(
      folder,
      'today.ts',
      `${vault}import counters, { drawDeed } from '${FORGETFUL}';
      export default [vault, ...counters];
      export { drawDeed };`,
    );
    const broken = sim('--seeds', '1', '--chaos', '3s', '--world', today, '--before', before, '--out', folder);
    assert.equal(broken.code, 1, broken.err);
    assert.match(broken.err, /SMS: economy/);
    assert.ok(broken.err.includes(`--seed 1 --world ${today} --before ${before} --chaos 3s`), broken.err);
    for (const [world, former, sentence] of [
      [before, before, /has the code of/],
      [before, today, /has the feature "counter", and .* does not: put it back/],
    ] as const) {
      const { code, err } = sim('--seeds', '1', '--world', world, '--before', former);
      assert.equal(code, 2, err);
      assert.match(err, sentence);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test('a story ends with what broke: of the parts of a run behind it nothing is told', async () => {
  const world = await loadWorld({ worldFile: fileURLToPath(FORGETFUL), beforeFile: undefined });
  const plan = drawPlan({ seed: 3, topology: world.topology });
  const marks: string[] = [];
  const { virtualMs } = await runPlan(plan, world, (_atMs, _lane, what) => marks.push(what));
  assert.ok(virtualMs < plan.chaosMs, 'it breaks while faults last');
  assert.ok(!marks.includes('all faults end'));
  assert.match(marks.at(-1) ?? '', /^SMS: /);
});

test('a world that would prove nothing ends with exit code 2, and a sentence', { skip: untilNight }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-sim-'));
  const forgetful = `import features from '${FORGETFUL}';\n`;
  const deeds = `export { drawDeed } from '${FORGETFUL}';\n`;
  type Faulty = readonly (readonly [name: string, source: string, sentence: RegExp])[];
  const unreadable: Faulty = [
    [
      'keyless',
      `import { t, table } from '${AUTHORING}';\ntable({ gold: t.int });`,
      /a table needs a key.*keyless\.ts:2/,
    ],
    ['throws', "throw new Error('no license');", /can't be loaded: Error: no license/],
    ['types', 'export default [{ name: 7, commands: 3, create: 1 }];', /number 1 lacks a name, a promise, .* \(docs/],
    ['nothing', 'export const drawDeed = () => 0;', /must export a list of features by default \(docs/],
    [
      'partial',
      `${forgetful}const [one] = features; export default [one, { ...one, load: 1 }];`,
      /number 2 lacks a function load/,
    ],
    [
      'silent',
      `${forgetful}export default features; export const drawDeed = 5;`,
      /exports a drawDeed or nextAction that isn't a function/,
    ],
    ['empty', `${deeds}export default [];`, /the list of features is empty/],
  ];
  const worlds: Faulty = [
    ['syntax', 'export default [ ;', /syntax\.ts can't be loaded: SyntaxError/],
    [
      'deed',
      `${forgetful}export default features; export const drawDeed = () => ({ call: 'x.y', args: 1 });`,
      /seed 1 can't be run: drawDeed drew "x\.y"/,
    ],
    [
      'unasked',
      `${forgetful}export default features;
      export const drawDeed = () => ({ call: 'holdings.mine', args: null });`,
      /NOT CALLED: counter/,
    ],
    [
      'exits',
      `${forgetful}${deeds}import { isMainThread } from 'node:worker_threads';
      if (!isMainThread) process.exit(7);
      export default features;`,
      /ended its thread by itself, with exit code 7/,
    ],
  ];
  try {
    for (const [name, source, sentence] of unreadable) {
      const file = worldFile(folder, `${name}.ts`, source);
      await assert.rejects(
        loadWorld({ worldFile: file, beforeFile: undefined }),
        ({ message }: Error) => sentence.test(message),
        name,
      );
    }
    for (const [name, source, sentence] of worlds) {
      const words = ['--seeds', '1', '--chaos', '3s', '--world', worldFile(folder, `${name}.ts`, source)];
      const { code, out, err } = sim(...words);
      assert.equal(code, 2, `${name}: ${err}`);
      assert.match(out + err, sentence);
    }
    const { code, err } = sim('--world', folder);
    assert.equal(code, 2, err);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test("options that contradict each other, and folders that can't be made, are refused", async () => {
  const file = join(root, 'package.json');
  for (const words of [
    ['--seed', '3', '--seeds', '4'],
    ['--seed', '3', '--from', '4'],
    ['--seed', '3', '--minutes', '4'],
    ['--seeds', '1', '--chaos', '2s'],
    ['--record'],
    ['--planted', '--seed', '3'],
    ['--planted', '--world', file],
    ['--planted', '--chaos', '3s'],
    ['--seeds', '1', '--before', file],
  ]) {
    assert.match(await refusalOf('fault', 'sim', ...words), /^error: /, words.join(' '));
  }
  for (const words of [
    ['--planted', 'no-such-fault'],
    ['--seeds', '1', '--out', join(file, 'pictures')],
  ]) {
    const { code, out, err } = sim(...words);
    assert.deepEqual([code, out], [2, ''], `${words.join(' ')}: ${err}`);
  }
});

test('Ctrl-C ends with exit code 130 once the seeds that were begun are judged', { skip: untilNight }, async () => {
  // Who is asked before he listens ends without a word: then with more patience.
  for (let waitMs = 2_000; waitMs < PATIENCE_MS; waitMs *= 2) {
    const { code, out } = await stopped(waitMs, '--seeds', '100000', '--chaos', '3s');
    if (out === '') continue;
    assert.equal(code, 130);
    assert.match(out, /^STOPPED before all 100000 seeds were run\n\d+ seeds in/m);
    return;
  }
  assert.fail('it says how far it came');
});

test('one seed is told in full, and wrong words are refused with exit code 2', async () => {
  const reported = sim('--seed', '2', '--chaos', '3s');
  assert.equal(reported.code, 0, reported.err);
  assert.match(reported.out, /^finished changes: [a-z-]+ \d+/m);
  assert.match(reported.err, /node \d {2}leads economy in term/);
  const { digest } = await runPlan(planOf({ seed: 2, chaosMs: 3_000 }, stockWorld), stockWorld);
  assert.ok(reported.err.includes(`digest ${digest}`), 'another process comes to the same');
  assert.equal(sim('--seeds', 'many').code, 2);
  const noWorld = sim('--world', 'no-such-file.ts');
  assert.equal(noWorld.code, 2);
  assert.match(noWorld.err, /does not exist/);
});

test("a node that is killed inside an async function doesn't end the simulator, but another rejection does", () => {
  const exitCodeAfter = (error: string): number | null => {
    const source = `
      import { ignoreKilledPromises } from '${import.meta.resolve('../../../src/cli/killed-promises.ts')}';
      import { Killed } from '${import.meta.resolve('../../../src/sim/machine/process.ts')}';
      ignoreKilledPromises();
      Promise.reject(new ${error}());`;
    return spawnSync(process.execPath, ['--input-type=module', '-e', source]).status;
  };
  assert.deepEqual([exitCodeAfter('Killed'), exitCodeAfter('TypeError')], [0, 1]);
});
