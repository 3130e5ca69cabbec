// What a start plans. A machine among several uses the published features, whatever its own file says.
import assert from 'node:assert/strict';
import { cpSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { systemEntropy } from '../../src/adapters/node/keys/secrets.ts';
import { openTerminal } from '../../src/adapters/node/terminal.ts';
import { StartError } from '../../src/adapters/node/start-error.ts';
import { sharedFile } from '../../src/host/code/shared-code.ts';
import { type AskOthers, knownWorld } from '../../src/host/joining/joining.ts';
import type { MachineReport } from '../../src/host/machines/machine-questions.ts';
import { keepCode } from '../../src/host/core/kept-code.ts';
import { readOwnTopology } from '../../src/host/core/topology-file.ts';
import { publishedAfter } from '../../src/host/core/kept-code.ts';
import { type PlannedWorld, planUp, runUp } from '../../src/host/up.ts';
import { remembered, todaysStock } from '../../src/host/core/kept-code.ts';
import { readWorldFile, type WorldFile } from '../../src/host/core/world-file.ts';
import { saveWorld, withFolder } from '../../src/host/core/world-folder.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import { smallTopology } from '../support/small-topology.ts';
import { REVISION } from '../../src/world/core/revision.ts';
import { studioFolder } from '../support/studio-folder.ts';

const OTHER = '10.0.0.2';
const HERE = ['global-1', 'west'];

const rules = (reply: string): string => `
import { feature, t, table, takes, world } from 'bluemarble';
const notes = feature('linearizable', { notes: table({ id: t.id, text: t.text(40) }) })
  .commands({ write: takes({ text: t.text(40) }, ({ notes }, { text }) => notes.insert({ text: '${reply}' + text })) });
export default world({ notes });`;

interface Stage {
  /** Of this machine; there is no world in it yet. */
  readonly folder: string;
  readonly topologyFile: string;
  readonly topology: Topology;
  /** What the world began with, and what was published then. */
  readonly first: WorldFile;
  readonly second: WorldFile;
  read(name: string, source: string): Promise<WorldFile>;
  /** The other machine's answer. A test may change or delete it. */
  readonly heard: Map<string, MachineReport>;
  /** Gives this machine a world that began with the file. */
  begin(file: WorldFile): void;
  start(worldFile?: string, isService?: boolean): Promise<PlannedWorld>;
}

/** Another machine runs by what was published. Its code has been fetched from there, as `apart.ts` does. */
async function stage(t: TestContext): Promise<Stage> {
  const [studio, folder] = [studioFolder(t), mkdtempSync(join(tmpdir(), 'bm-start-'))];
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const read = (name: string, source: string): Promise<WorldFile> => {
    writeFileSync(join(studio, name), source);
    return readWorldFile(join(studio, name));
  };
  const [first, second] = [await read('first.ts', rules('a')), await read('second.ts', rules('b'))];
  const small = smallTopology({ basePort: 7_400, gateways: 0 });
  const placed = {
    ...small,
    nodes: small.nodes.map((node) => ({ ...node, host: HERE.includes(node.name) ? '10.0.0.1' : OTHER })),
  };
  const topologyFile = join(studio, 'my.json');
  writeFileSync(topologyFile, JSON.stringify(placed));
  const { topology } = readOwnTopology(topologyFile, first.features, HERE);
  const published = publishedAfter(undefined, remembered(second), remembered(first));
  const report = {
    kind: 'machine',
    keyMark: '',
    engineRevision: REVISION,
    nodes: [],
    topology,
    own: published.own,
    stock: todaysStock(),
    published,
  } as const;
  keepCode(folder, second);
  const heard = new Map<string, MachineReport>([[OTHER, report]]);
  const ask: AskOthers = async (known) => knownWorld({ folder, keyMark: '', ...known, heard });
  const begin = (file: WorldFile): void =>
    saveWorld({ folder, basePort: 7_400, topology, own: remembered(file), file, stock: todaysStock(), here: HERE });
  const start = (worldFile?: string, isService?: boolean): Promise<PlannedWorld> =>
    planUp({ folder, topologyFile, worldFile, basePort: undefined, only: HERE, isService }, systemEntropy, ask);
  return { folder, topologyFile, topology, first, second, read, heard, begin, start };
}

/** Nobody has published yet, and the other machine runs the first file. */
async function unpublished(t: TestContext): Promise<Stage> {
  const staged = await stage(t);
  const { folder, first, heard } = staged;
  const { published: _, ...report } = heard.get(OTHER) ?? assert.fail();
  heard.set(OTHER, { ...report, own: remembered(first) });
  keepCode(folder, first);
  return staged;
}

test("a new machine in a replaced one's place goes by what was published, with an old file and without any", async (t) => {
  const { first, second, start } = await stage(t);
  const old = await start(first.file);
  assert.deepEqual([old.world.own?.digest, old.changes, old.passedOver], [second.digest, [], first.file]);
  assert.doesNotMatch(old.notes.join(), /other code/);
  const without = await start();
  assert.deepEqual([without.world.own?.digest, without.passedOver], [second.digest, undefined]);
});

test('a machine that was down does not read its own file, which may be half written', async (t) => {
  const { first, folder, second, start, topology } = await stage(t);
  keepCode(folder, first);
  saveWorld({ folder, basePort: 7_400, topology, own: remembered(first), stock: todaysStock(), here: HERE });
  writeFileSync(first.file, 'export default wor');
  const { changes, world } = await start();
  assert.deepEqual([world.own?.digest, world.published?.number, changes], [second.digest, 1, []]);
});

test('a new machine ignores a file that the world never had, before and after the first publish', async (t) => {
  for (const { heard, read, start } of [await unpublished(t), await stage(t)]) {
    const third = await read('third.ts', rules('c'));
    const { changes, notes, passedOver, world } = await start(third.file);
    assert.deepEqual([world.own?.digest, changes, passedOver], [heard.get(OTHER)?.own?.digest, [], third.file]);
    assert.doesNotMatch(notes.join(), /other code/);
  }
});

test('a restart ignores an edited, broken or missing file, named or not, also while no machine answers', async (t) => {
  const { begin, first, heard, start } = await unpublished(t);
  begin(first);
  assert.equal((await start(first.file)).passedOver, undefined);
  const edits = [rules('c'), 'export default wor'].map((text) => () => writeFileSync(first.file, text));
  for (const answers of [() => {}, () => heard.clear()]) {
    answers();
    for (const edit of [...edits, () => rmSync(first.file)]) {
      edit();
      for (const named of [undefined, first.file]) {
        const { changes, passedOver, world } = await start(named);
        assert.deepEqual([world.own?.digest, changes, passedOver], [first.digest, [], named]);
      }
    }
  }
});

test('a machine that began with a wrong file is warned, and takes the file that the others run', async (t) => {
  const { begin, first, second, start } = await unpublished(t);
  begin(second);
  assert.match((await start()).notes.join(), /another machine runs other code than .*second.ts/);
  assert.equal((await start(first.file)).world.own?.digest, first.digest);
});

test("a machine that has missed a publish doesn't bring an old file back", async (t) => {
  const { folder, first, second, start, topology } = await unpublished(t);
  const published = publishedAfter(undefined, remembered(second), remembered(first));
  saveWorld({ folder, basePort: 7_400, topology, own: published.own, published, stock: todaysStock(), here: HERE });
  assert.equal((await start(first.file)).world.own?.digest, second.digest);
});

test("a file replaces code that doesn't load, but only while no other machine runs that code", async (t) => {
  const { folder, first, second, topology } = await unpublished(t);
  const own = { ...remembered(first), digest: 'f'.repeat(first.digest.length) };
  cpSync(join(folder, 'code', first.digest), join(folder, 'code', own.digest), { recursive: true });
  for (const file of globSync(join(folder, 'code', own.digest, '0.*'))) writeFileSync(file, 'export default wor');
  assert.equal(await sharedFile({ folder, topology, own }, second), second);
  await assert.rejects(sharedFile({ folder, topology, own, others: [{ own }] }, second), StartError);
});

test('a new machine under a service runs the code of the others, and not its own file', async (t) => {
  const { read, second, start } = await stage(t);
  const { changes, world } = await start((await read('third.ts', rules('c'))).file, true);
  assert.deepEqual([world.own?.digest, changes], [second.digest, []]);
});

test('a start on one machine keeps the list of missed publishes, unless it brings other code', async (t) => {
  const { first, folder, read, second } = await stage(t);
  const options = { folder, topologyFile: undefined, basePort: undefined, topologyName: 'small' } as const;
  const start = async ({ file }: WorldFile) =>
    (await planUp({ ...options, worldFile: file }, systemEntropy, () => assert.fail('no other machine'))).world;
  const world = await start(second);
  const missed = [{ digest: first.digest, by: [1], logs: [] }];
  saveWorld({ ...world, published: { ...publishedAfter(undefined, remembered(second), remembered(first)), missed } });
  assert.deepEqual((await start(second)).published?.missed, missed);
  assert.equal((await start(await read('third.ts', rules('c')))).published?.missed, undefined);
});

test('a service creates a world from its file, and then ignores a changed, broken or missing one', async (t) => {
  const { first, folder, read } = await stage(t);
  const options = { folder, topologyFile: undefined, basePort: undefined, topologyName: 'small' } as const;
  const start = (worldFile: string, isService: boolean = true): Promise<PlannedWorld> =>
    planUp({ ...options, worldFile, isService }, systemEntropy, () => assert.fail('no other machine'));
  saveWorld((await start(first.file)).world);
  const third = await read('third.ts', rules('c'));
  writeFileSync(first.file, 'export default wor');
  for (const file of [third.file, first.file, join(folder, 'missing.ts')]) {
    const { changes, notes, world } = await start(file);
    assert.deepEqual([world.own?.digest, changes, notes], [first.digest, [], []]);
  }
  assert.equal((await start(third.file, false)).world.own?.digest, third.digest);
  rmSync(join(folder, 'code'), { recursive: true });
  await assert.rejects(start(third.file), /lacks the code.*without --service/);
});

test("a start without --port serves the game's page beside the port that the world remembers", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-start-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const settings = {
    folder,
    topologyFile: undefined,
    worldFile: undefined,
    only: undefined,
    basePort: undefined,
    shards: undefined,
    engines: undefined,
  };
  const { world } = await planUp({ ...settings, basePort: 8_400 }, systemEntropy, () =>
    assert.fail('no other machine'),
  );
  saveWorld(withFolder(world));
  // A page that fails ends the start before any node runs.
  const servePage = (basePort: number | undefined) => Promise.reject(new Error(`beside ${basePort}`));
  const options = {
    ...settings,
    servePage,
    players: 0,
    seed: 1,
    isWan: false,
    isJson: false,
    forMs: undefined,
    trialMs: undefined,
  };
  const ports = { terminal: openTerminal(), clock: systemClock, entropy: systemEntropy, script: '' };
  await assert.rejects(runUp(options, ports), /beside 8400/);
});
