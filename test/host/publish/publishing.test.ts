import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { type ChangeableWorld, OperationLock } from '../../../src/host/repair/changeable-world.ts';
import { keepCode, keptFeatures, keptFile } from '../../../src/host/core/kept-code.ts';
import { changeInPlace, publishCode } from '../../../src/host/publish/publishing.ts';
import { PUBLISH_STEPS, type PublishStep, takePublished } from '../../../src/host/core/kept-code.ts';
import type { NodeCondition, WorldView } from '../../../src/host/status/view.ts';
import { remembered, todaysStock } from '../../../src/host/core/kept-code.ts';
import { readWorldFile, type WorldFile } from '../../../src/host/core/world-file.ts';
import { findWorld, saveWorld, type World } from '../../../src/host/core/world-folder.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withShards } from '../../../src/services/topology/shards.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const RULES = (reply: string, more = ''): string => `
import { feature, t, table, takes, world } from 'bluemarble';
const notes = feature('linearizable', { notes: table({ id: t.id, text: t.text(40) }) })
  .commands({ write: takes({ text: t.text(40) }, ({ notes }, { text }) => notes.insert({ text: '${reply}' + text })) });
${more}
export default world({ notes${more === '' ? '' : ', others'} });`;

interface Stage {
  readonly world: World;
  read(name: string, source: string): Promise<WorldFile>;
}

async function stage(t: TestContext, source = RULES('a')): Promise<Stage> {
  const [studio, folder] = [studioFolder(t), mkdtempSync(join(tmpdir(), 'bm-published-'))];
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const read = (name: string, source: string): Promise<WorldFile> => {
    writeFileSync(join(studio, name), source);
    return readWorldFile(join(studio, name));
  };
  const first = await read('first.ts', source);
  keepCode(folder, first);
  const topology = withAllFeatures(seedTopology({ world: 'mine' }), first.features);
  return {
    read,
    world: { folder, basePort: 7400, topology, own: remembered(first), stock: todaysStock(first.features) },
  };
}

/** Its nodes answer each step with `answer`, and have these troubles afterwards. */
function running(
  world: World,
  o: { condition?: NodeCondition; answer?: string; trouble?: string; isBusy?: boolean; isLeaderless?: boolean } = {},
) {
  const { condition = 'up', answer = null, trouble } = o;
  const asked: string[] = [];
  const published: World[] = [];
  const nodeControl = (name: string) => ({
    facts: { name, condition, pid: 7 },
    ask(step: PublishStep) {
      if (step.step !== 'prepare') assert.equal(published.length, 1, 'it is written down first');
      asked.push(step.step);
      return o.isBusy === true ? new Promise(() => {}) : Promise.resolve(answer);
    },
  });
  const view = {
    groups: [{ group: 'economy', leader: o.isLeaderless === true ? undefined : 'global-1' }],
    nodes: world.topology.nodes.map(({ name }) => ({ name, condition })),
    troubles: trouble === undefined ? [] : [{ about: 'rules of economy', text: trouble }],
  };
  const changeable = {
    clock: systemClock,
    topology: () => world.topology,
    view: () => Promise.resolve(view as unknown as WorldView),
    home: {
      folder: world.folder,
      world: () => world,
      nodeControl,
      publish: (topology: World['topology'], code: Pick<World, 'own' | 'stock'>) =>
        void published.push({ ...world, ...code, topology }),
    },
    inHand: new OperationLock(),
    isEnding: () => false,
  } as unknown as ChangeableWorld;
  return { changeable, asked, published };
}

test('published code is written down once all nodes are prepared, and then these take one step after the other', async (t) => {
  const { read, world } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  keepCode(world.folder, second);
  const { asked, changeable, published } = running(world);
  assert.equal((await publishCode(changeable, second)).kind, 'in-force');
  assert.deepEqual(
    published.map(({ own }) => own?.digest),
    [second.digest],
  );
  const { length } = world.topology.nodes;
  assert.deepEqual(
    asked,
    ['prepare', ...PUBLISH_STEPS].flatMap((step) => Array.from({ length }, () => step)),
  );
  assert.equal(changeable.inHand.work, undefined);
});

const CAMP = (tables: string, more = ''): string => `
import { feature, t, table, world } from 'bluemarble';
const camp = feature('regional', { ${tables} });
const wells = feature('regional', { wells: table({ id: t.id, place: t.place.seen }) });
export default world({ camp${more} });`;
const TENTS = 'tents: table({ id: t.id, place: t.place.seen })';

test('code that would strand the rows of a zone is refused before any node hears of it', async (t) => {
  const { read, world: plain } = await stage(t);
  const first = await read('camp.ts', CAMP(`${TENTS}, hats: table({ player: t.player.key })`));
  keepCode(plain.folder, first);
  const seed = withAllFeatures(seedTopology({ world: 'mine' }), first.features);
  const eu = seed.regions.find(({ name }) => name === 'eu') ?? assert.fail();
  let files = 0;
  const publish = async (source: string, zone: object = {}, trouble?: string): Promise<string> => {
    const regions = [...seed.regions, { ...eu, number: 105, name: 'eu-105', zoneOf: eu.number, ...zone }];
    const next = await read(`next-${++files}.ts`, source);
    keepCode(plain.folder, next);
    const world = { ...plain, own: remembered(first), topology: { ...seed, regions } };
    const { changeable, asked } = running(world, trouble === undefined ? {} : { trouble });
    const { text } = await publishCode(changeable, next);
    return asked.length === 0 ? text : 'given to the nodes';
  };
  const unzoned = CAMP('tents: table({ id: t.id, size: t.int })');
  const unzonable = CAMP(`${TENTS}, prices: table({ name: t.int.key })`);
  assert.match(await publish(unzoned), /^Not published: eu has zones, and "camp" can't be removed.*Merge/);
  assert.match(await publish(CAMP(TENTS.replace('tents', 'huts'))), /camp\.tents can't be removed, renamed/);
  assert.match(await publish(unzonable, { isSpare: true }), /camp\.prices names no partition/);
  assert.equal(await publish(unzoned, { isSpare: true }), 'given to the nodes');
  assert.equal(await publish(unzoned, {}, 'the new rules were refused'), 'given to the nodes', 'it is the way back');
  assert.equal(await publish(CAMP(TENTS)), 'given to the nodes', 'the trial has found hats empty');
  assert.equal(await publish(CAMP(TENTS, ', wells')), 'given to the nodes');
});

test('nothing is published while a node starts with the former code, other work is in hand, or the code is not there', async (t) => {
  const { read, world } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  const absent = running(world);
  assert.match((await publishCode(absent.changeable, second)).text, /has no code/);
  keepCode(world.folder, second);
  const starting = running(world, { condition: 'starting' });
  assert.equal((await publishCode(starting.changeable, second)).kind, 'later');
  const busy = running(world);
  busy.changeable.inHand.take('global-2 is replaced');
  assert.match((await publishCode(busy.changeable, second)).text, /global-2 is replaced/);
  assert.deepEqual(
    [absent, starting, busy].flatMap(({ published }) => published),
    [],
  );
});

test('a change is not published over features that came while it was tried', async (t) => {
  const { read, world } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  keepCode(world.folder, second);
  const { changeable, published } = running(world);
  const { kind, text } = await publishCode(changeable, { ...second, over: 'the code before' });
  assert.deepEqual([kind, published], ['refused', []]);
  assert.match(text, /got other features while this change was tried/);
  assert.equal((await publishCode(changeable, { ...second, over: world.own?.digest })).kind, 'in-force');
});

test('a publish begins again if the world gains a realm or a shard while its nodes prepare', async (t) => {
  const { read, world } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  keepCode(world.folder, second);
  const { changeable, published, asked } = running(world);
  const [before, grown] = [world.topology, withShards(world.topology, 2, worldFeatures(second.features))];
  Object.defineProperty(world, 'topology', { get: () => (asked.length === 0 ? before : grown) });
  assert.deepEqual([(await publishCode(changeable, second)).kind, published.length], ['later', 0]);
  assert.equal((await publishCode(changeable, second)).kind, 'in-force');
});

test('a world knows all code that was in force, also in a backup and on a machine that was away', async (t) => {
  const { read, world } = await stage(t);
  const [first = '', own] = [world.own?.digest, remembered(await read('second.ts', RULES('b')))];
  for (const more of [{ inForce: [first] }, { published: { number: 2, own, former: [first] } }]) {
    const folder = mkdtempSync(join(world.folder, 'another-'));
    saveWorld({ ...world, ...more, folder, own });
    assert.deepEqual(findWorld(folder)?.inForce, [first, own.digest]);
  }
});

test('while a copy builds what the new rules need, nothing is written down and no player waits', async (t) => {
  const { read, world } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  keepCode(world.folder, second);
  const { asked, changeable, published } = running(world, { isBusy: true });
  const { kind, text } = await publishCode(changeable, second);
  assert.equal(kind, 'later');
  assert.match(text, /^Not in force yet, since nodes still prepare for the new rules: global-1/);
  assert.deepEqual([new Set(asked), published], [new Set(['prepare']), []]);
});

test('a log or node that refuses the code is named, with its reason', async (t) => {
  const { read, world } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  keepCode(world.folder, second);
  const trouble =
    'economy: the new rules were refused, and the old ones still apply. Calls that need the new ones fail: a row does not fit';
  const log = await publishCode(running(world, { trouble }).changeable, second);
  assert.deepEqual(log, { kind: 'refused', text: trouble });
  const node = await publishCode(running(world, { answer: 'its disk is gone' }).changeable, second);
  assert.match(node.text, /^global-1 can't take the file: its disk is gone$/m);
});

test('a publish that waits for a log without a leader says that the log will take the file, and what helps', async (t) => {
  const { read, world } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  keepCode(world.folder, second);
  const { changeable, published } = running(world, { isLeaderless: true });
  const { kind, text } = await publishCode(changeable, second);
  assert.deepEqual([kind, published.length], ['later', 1]);
  assert.match(text, /^nobody leads economy, so it takes the published file once .*`bluemarble status`/);
});

test('gateways keep their calls while a log refuses to remove a stock feature', async (t) => {
  const listing = RULES('a').replace('notes });', 'notes }, { stock: [auctions] });');
  const { read, world } = await stage(t, `import { auctions } from 'bluemarble/stock';${listing}`);
  const second = await read('second.ts', `${RULES('a')}\nexport const retired = ['auctions'];`);
  keepCode(world.folder, second);
  const { topology } = changeInPlace(world, second, false);
  const recorded = { ...world, topology, own: remembered(second), inForce: [world.own?.digest ?? '', second.digest] };
  const trouble =
    'economy: the new rules were refused, and the old ones still apply. Calls that need the new ones fail: ' +
    `"auctions" can't be removed while it holds the goods of 1 lot`;
  const refusing = running(recorded, { trouble });
  assert.deepEqual(await publishCode(refusing.changeable, second), { kind: 'refused', text: trouble });
  assert.equal(refusing.asked.at(-1), 'decide');
  const accepting = running(recorded);
  assert.equal((await publishCode(accepting.changeable, second)).kind, 'in-force');
  assert.equal(accepting.asked.at(-1), 'call');
});

test('a running world takes features that come, go or get another name, and the former file again', async (t) => {
  const { read, world } = await stage(t);
  const others =
    "const others = feature('linearizable', { rows: table({ id: t.id }) }).queries({ all: ({ rows }) => rows.all() });";
  const named = (file: WorldFile) => {
    const { lines, topology } = changeInPlace(world, file, false);
    return { lines, economy: topology.groups.find(({ name }) => name === 'economy')?.features.slice(-2) };
  };
  const further = await read('further.ts', RULES('a', others));
  assert.deepEqual(named(further).economy, ['notes', 'others']);
  assert.match(named(further).lines[0] ?? '', /"others" comes in/);
  const renamed = await read('renamed.ts', RULES('a').replace('world({ notes', "world({ letters: notes.was('notes')"));
  assert.deepEqual(named(renamed).economy?.at(-1), 'letters');
  const first = await read('first.ts', RULES('a'));
  for (const file of [further, renamed]) {
    keepCode(world.folder, file);
    const { topology } = changeInPlace(world, file, false);
    const back = changeInPlace({ ...world, topology, own: remembered(file) }, first, true);
    assert.deepEqual(
      back.topology.groups.map(({ features }) => features),
      world.topology.groups.map(({ features }) => features),
    );
  }
  const { topology } = changeInPlace(world, further, false);
  const without = await read('without.ts', RULES('c'));
  assert.throws(
    () => changeInPlace({ ...world, topology, own: remembered(further) }, without, false),
    /put it back .* or take it out with `export const retired = \['others'\]`/,
  );
});

test('kept code is read as its file was, also where a feature states its guarantee and what it was renamed from', async (t) => {
  const {
    read,
    world: { folder },
  } = await stage(t);
  const usual =
    "const { promise: guarantee, ...rest } = $1.at(-1);\nexport default [{ ...rest, guarantee, renamedFrom: 'pages' }];";
  const file = await read('usual-words.ts', RULES('a').replace(/export default (.*);/, usual));
  keepCode(folder, file);
  for (const features of [file.features, keptFeatures(folder, file.digest), keptFile(folder, file).features]) {
    assert.deepEqual(
      features.map(({ name, promise, formerly }) => [name, promise, formerly]),
      [
        ['notes', 'linearizable', 'pages'],
        ['$setup', 'linearizable', undefined],
      ],
    );
  }
});

test("a node decides by published code, also by the former one again, and says why it can't", async (t) => {
  const {
    read,
    world: { folder, topology, own },
  } = await stage(t);
  const second = await read('second.ts', RULES('b'));
  const live = new LiveFeatures(worldFeatures(second.features), 'started with');
  const log = topology.groups.find(({ features }) => features.includes('notes')) ?? assert.fail('no log has it');
  const codeNow = (): unknown => live.wanted(log).find(({ name }) => name === 'notes')?.code;
  let changes = 0;
  live.watch(() => (changes += 1));
  const done: string[] = [];
  const node = {
    prepare: async () => void done.push('prepare'),
    hold: async () => void done.push('hold'),
    become: () => void done.push('become'),
  };
  const take = (step: PublishStep['step'], digest: string) =>
    takePublished({ kind: 'publish', step, digest, logs: [] }, { folder, live, node });
  assert.match((await take('decide', second.digest)) ?? '', /is not in/);
  assert.deepEqual([codeNow(), changes], ['started with', 0]);
  keepCode(folder, second);
  for (const digest of [second.digest, own?.digest ?? '']) {
    for (const step of PUBLISH_STEPS) assert.equal(await take(step, digest), undefined);
    assert.equal(codeNow(), digest);
  }
  const steps = ['prepare', 'hold', 'become'];
  assert.deepEqual([done, changes], [[...steps, ...steps], 2]);
});
