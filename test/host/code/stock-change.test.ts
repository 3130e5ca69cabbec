// The plan of a world whose file chooses other stock features, and the sentences that refuse such a file.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { keepCode, keptFeatures, remembered, studioCode, todaysStock } from '../../../src/host/core/kept-code.ts';
import { newPlayersLines } from '../../../src/host/code/new-players.ts';
import { retiredNotes } from '../../../src/host/code/retired-notes.ts';
import { changeInPlace } from '../../../src/host/publish/publishing.ts';
import { planChange, type FormerWorld, type NamedFeatures } from '../../../src/host/core/world-change.ts';
import { proveKept, readWorldFile, type WorldFile } from '../../../src/host/core/world-file.ts';
import { findWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { feature, t as type, table, world, type WorldOptions } from '../../../src/index.ts';
import { retiredFaults, withoutRetiredStock } from '../../../src/presets/changes/retired-stock.ts';
import { planFeatureChange } from '../../../src/presets/changes/feature-change.ts';
import { exportedFeatures } from '../../../src/presets/exported-features.ts';
import { listableFeatures, worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { setupOf } from '../../../src/world/core/world-setup.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const ALL = listableFeatures.map(({ name }) => name);
const rows = { rows: table({ id: type.id, text: type.text(20) }) };
const shop = feature('linearizable', rows);
let files = 0;

function fileOf(names: readonly string[], retired: readonly string[] = [], own = {}): NamedFeatures {
  const stock = listableFeatures.filter(({ name }) => names.includes(name));
  return {
    file: 'world.ts',
    features: world(own, { stock, newPlayers: {} }),
    retired,
    digest: `digest-${(files += 1)}`,
  };
}

/** Returns stored code without options, as the host loads it. */
function formerFile(own: Parameters<typeof world>[0], retired: readonly string[] = []): NamedFeatures {
  const features = withoutRetiredStock({ features: exportedFeatures(world(own), true), retired });
  return { file: 'world.ts', features, retired, digest: `digest-${(files += 1)}` };
}

function founded(file?: NamedFeatures): FormerWorld {
  const topology = withAllFeatures(seedTopology({ world: 'mine' }), file?.features ?? []);
  return { folder: '/world', topology, own: file && remembered(file), stock: todaysStock(file?.features) };
}

function changed(former: FormerWorld, file: NamedFeatures): FormerWorld {
  const { topology } = planChange(former, file);
  assert.deepEqual(validateTopology(topology, worldFeatures(file.features)), []);
  return { ...former, topology, own: remembered(file), stock: todaysStock(file.features) };
}

const featuresOf = ({ topology }: FormerWorld): readonly string[] =>
  [...topology.groups, ...topology.regions].flatMap(({ features }) => features);

function read(t: TestContext, lines: string): Promise<WorldFile> {
  const file = join(studioFolder(t), 'world.ts');
  const imports =
    "import { feature, t, table, world, type WorldOptions } from 'bluemarble';\nimport { chat } from 'bluemarble/stock';";
  writeFileSync(file, `${imports}\nconst shop = feature('linearizable', { rows: table({ id: t.id }) });\n${lines}\n`);
  return readWorldFile(file);
}

const retiring = (...names: readonly string[]): string =>
  `export default world({ shop });\nexport const retired = ${JSON.stringify(names)};`;

test('a refusal names every missing feature, with the lines that keep or remove them', () => {
  const former = founded(fileOf(['chat', 'friends', 'land', 'mail'], [], { shop: feature('linearizable', rows) }));
  assert.throws(
    () => planChange(former, fileOf(['chat'], ['mail'])),
    ({ message }: Error) => {
      assert.match(message, /has the feature "shop"/);
      assert.match(message, /has the stock features "friends", "land", and world\.ts does not/);
      assert.match(message, /To keep them, write `stock: \[chat, friends, land\]`/);
      assert.match(message, /To remove them, write `export const retired = \['mail', 'shop', 'friends', 'land'\]`/);
      return true;
    },
  );
});

test('a retired stock feature leaves with its helpers, and the same file then changes nothing', () => {
  const file = fileOf(['chat'], ['friends', 'land', 'mail']);
  const former = founded(fileOf(['chat', 'friends', 'land', 'mail']));
  assert.deepEqual(
    planChange(former, file).lines.map((line) => line.split(',')[0]),
    ['"friends" is removed', '"land" is removed', '"mail" is removed', 'your features run their changed code'],
  );
  const next = changed(former, file);
  assert.deepEqual(
    featuresOf(next).filter((name) => /land|mail/.test(name)),
    [],
  );
  assert.deepEqual(planChange(next, file), { topology: next.topology, lines: [], logs: [] });
});

test('each stock feature can leave a world and return to its log', () => {
  const former = founded();
  const back = changed(changed(former, fileOf([], ALL)), fileOf(ALL));
  assert.deepEqual(
    featuresOf(back)
      .filter((name) => name !== '$setup')
      .toSorted(),
    featuresOf(former).toSorted(),
  );
  assert.equal(back.topology.removed, undefined);
});

test('a world without options that lists all its stock features loses and gains none, and hears that gifts end', () => {
  assert.deepEqual(planChange(founded(), fileOf(ALL)).lines, [
    'the rules of "wilds" change',
    "the file's options apply",
    "players can no longer give goods. To keep that, write `trade: 'gifts'`",
  ]);
});

test('publishing the previous file removes the stock features that came since', () => {
  const first = fileOf(['chat']);
  const later = changed(founded(first), fileOf(['chat', 'friends', 'mail']));
  assert.throws(() => changeInPlace(later, first, false), /retired = \['friends', 'mail'\]/);
  assert.equal(changeInPlace(later, first, true).lines.filter((line) => line.includes('is removed')).length, 2);
});

test("a studio's feature can't take the name of a stock feature that the world has or had", () => {
  for (const [name, guarantee] of [
    ['chat', 'regional'],
    ['friends', 'convergent'],
  ] as const) {
    const own = { [name]: feature(guarantee, { rows: table({ player: type.player.key, text: type.text(20) }) }) };
    const has = founded(fileOf([name]));
    for (const former of [has, changed(has, fileOf([], [name]))]) {
      assert.throws(
        () => planChange(former, fileOf([], [], own)),
        /keeps the data of the stock feature .* another name/,
      );
    }
    const mine = fileOf([], [], own);
    assert.deepEqual(planChange(changed(founded(fileOf([])), mine), mine).lines, []);
  }
  const talk = feature('regional', rows).was('chat');
  assert.throws(() => planChange(founded(fileOf(['chat'])), fileOf([], ['chat'], { talk })), /without \.was\('chat'\)/);
});

test("a stock feature can't take the name of a studio's feature", () => {
  for (const [name, guarantee] of [
    ['chat', 'regional'],
    ['friends', 'convergent'],
  ] as const) {
    const own = { [name]: feature(guarantee, { rows: table({ player: type.player.key, text: type.text(20) }) }) };
    assert.throws(() => planChange(founded(fileOf([], [], own)), fileOf([name])), /keeps the data of your feature/);
  }
});

test('a stock feature returns to the group that an operator gave it, where its data is', () => {
  const former = founded(fileOf(['locks']));
  const groups = former.topology.groups.map((group) => ({
    ...group,
    features: [...group.features.filter((name) => name !== 'locks'), ...(group.name === 'guild' ? ['locks'] : [])],
  }));
  const removed = changed({ ...former, topology: { ...former.topology, groups } }, fileOf([], ['locks']));
  const { topology } = changed(removed, fileOf(['locks']));
  assert.equal(topology.groups.find(({ features }) => features.includes('locks'))?.name, 'guild');
});

test("a file that drops its options gets no stock features, and can't lose one silently", () => {
  const plain = { file: 'world.ts', features: exportedFeatures(world({ shop })), digest: 'plain' };
  assert.throws(() => planChange(founded(fileOf(['chat'])), plain), /To keep it, write `stock: \[chat\]`/);
  assert.deepEqual(planChange(founded(fileOf([])), plain).lines, [
    '"shop" comes in',
    'your features run their changed code',
  ]);
});

test('a world with the frozen list refuses a changed file until it names the stock features and the welcome', () => {
  const fileWith = (options?: WorldOptions): NamedFeatures => ({
    file: 'world.ts',
    features: exportedFeatures(world({ shop }, options)),
    digest: 'changed',
  });
  const stockLine = `write \`stock: [${ALL.join(', ')}]\``;
  const welcomeLine = "write `newPlayers: { gold: 1000, items: ['lantern', 'compass', 'rope'] }`";
  const newPlayers = { gold: 1_000, items: ['lantern', 'compass', 'rope'] };
  for (const former of [founded(), founded(formerFile({ shop }))]) {
    const printed = (options?: WorldOptions): readonly boolean[] => {
      const refusal = planFeatureChange(former, fileWith(options));
      return [stockLine, welcomeLine].map((line) => typeof refusal === 'string' && refusal.includes(line));
    };
    assert.deepEqual(printed(), [true, true]);
    assert.deepEqual(printed({ stock: listableFeatures }), [false, true]);
    assert.deepEqual(printed({ newPlayers }), [true, false]);
    assert.throws(() => planChange(former, fileWith()), /write `trade: 'gifts'`/);
    for (const named of [newPlayers, {}]) changed(former, fileWith({ stock: listableFeatures, newPlayers: named }));
  }
  const unchanged = formerFile({ shop });
  assert.deepEqual(planChange(founded(unchanged), unchanged).lines, []);
});

test('old entries find the log of a removed feature that came by an upgrade', () => {
  const first = { folder: '/world', topology: seedTopology({ world: 'first' }) };
  const upgraded = { ...first, topology: planChange(first, undefined).topology, stock: todaysStock() };
  const { topology } = changed(upgraded, fileOf([], ALL));
  assert.equal(surroundingsOf(topology, 1).homeOf('succession'), 3);
});

test("a world's folder remembers the chosen and the removed stock features", (t) => {
  const folder = join(studioFolder(t), 'node_modules');
  const next = changed(founded(fileOf(['chat', 'friends', 'land'])), fileOf(['friends'], ['chat', 'land']));
  saveWorld({ ...next, folder, basePort: 7_400 });
  const found = findWorld(folder);
  assert.deepEqual([found?.own?.stock, found?.topology.removed], [['friends'], next.topology.removed]);
});

test('former code without options retires stock features, and keeps the others and its welcome', () => {
  const file = formerFile({ shop }, ['land', 'friends']);
  const stock = listableFeatures.filter(({ name }) => !['land', 'friends'].includes(name));
  assert.deepEqual(setupOf(file.features), {
    stock: stock.map(({ name }) => name),
    newPlayers: { gold: 1_000, items: ['lantern', 'compass', 'rope'] },
  });
  const stored = { ...changed(founded(), file), keptFeatures: () => file.features };
  assert.ok(!featuresOf(stored).includes('land'));
  const next = { ...file, features: world({ shop }, { stock }), digest: 'next' };
  assert.throws(() => planChange(stored, next), /write `newPlayers: /);
});

test('the kept copy of a file has its options, and finds the stock features that it retires', async (t) => {
  const file = await read(t, retiring('land', 'friends'));
  assert.deepEqual(setupOf(file.features)?.stock, []);
  await proveKept(file);
  const folder = studioFolder(t);
  keepCode(folder, file);
  assert.deepEqual(setupOf(keptFeatures(folder, file.digest)), setupOf(file.features));
  // Exports and erasures read the CRDT store's removed rows with this code.
  assert.deepEqual(
    Array.from(studioCode(folder, file.digest).named?.('friends') ?? [], ({ stockName }) => stockName),
    ['friends'],
  );
});

test('a feature that the world needs stays, and the file is told what to write', async (t) => {
  const refusals = [
    [retiring('holdings'), /every world needs the system feature "holdings": take it out of retired/],
    [retiring('gifts'), /every world needs the system feature "gifts": take it out of retired/],
    ["export default world({}, { stock: [chat] });\nexport const retired = ['chat'];", /in stock and in retired/],
  ] as const;
  for (const [lines, sentence] of refusals) await assert.rejects(read(t, lines), sentence);
  const faultsOf = (features: readonly Feature[], name: string): string =>
    retiredFaults({ features, retired: [name] }).join();
  assert.match(faultsOf(world({ shop }), 'chat'), /"reports" needs "chat": retire 'reports' too, or keep "chat"/);
  assert.match(
    faultsOf(fileOf(['land']).features, 'land-staff'),
    /a part of the stock feature "land": retire 'land' instead/,
  );
});

test('former code without options is refused if it retires a part that the stored world needs', () => {
  const refusals = [
    ['gifts', /every world needs the system feature "gifts": take it out of retired/],
    ['land-staff', /"land-staff" is a part of the stock feature "land": retire 'land' instead/],
    ['guilds', /To remove it, write `export const retired = \['guilds', 'roster'\]`/],
  ] as const;
  for (const [name, sentence] of refusals)
    assert.throws(() => planChange(founded(), formerFile({ shop }, [name])), sentence);
});

test('former code without options retires its own feature that replaced a system or stock feature', () => {
  for (const name of ['gifts', 'guilds']) {
    const former = founded(formerFile({ shop, [name]: feature('linearizable', rows) }));
    const later = changed(changed(former, formerFile({ shop }, [name])), formerFile({ shop }, [name]));
    const [before, after] = [former, later].map((each) => featuresOf(each).filter((one) => one !== '$setup'));
    assert.deepEqual(after?.toSorted(), before?.filter((each) => each !== name).toSorted());
  }
});

test("a world with its own feature under a system name can't choose its stock features", () => {
  const former = founded(formerFile({ gifts: shop }));
  assert.throws(() => planChange(former, fileOf(ALL)), /keeps the data of your feature "gifts".*previous code/);
});

test("a stock feature can't take the name of a convergent feature that the studio dropped earlier", async (t) => {
  const own = "const friends = feature('convergent', { rows: table({ player: t.player.key, text: t.text(20) }) });";
  const first = await read(t, `${own}\nexport default world({ friends }, { stock: [] });`);
  const folder = studioFolder(t);
  keepCode(folder, first);
  const dropped = changed({ ...founded(first), folder }, fileOf([]));
  assert.throws(() => changeInPlace(dropped, fileOf(['friends']), false), /keeps the data of your feature "friends"/);
  assert.ok(changeInPlace(dropped, fileOf(['avatars']), false).lines.includes('"avatars" comes in'));
});

test('a misspelled name in retired gets a warning that says what to write', () => {
  const typo = formerFile({ shop }, ['lnad']);
  for (const former of [founded(), undefined]) {
    assert.match(retiredNotes(former, typo).join(), /^"lnad" in retired removes nothing.*write 'land' there\.$/);
  }
  assert.match(retiredNotes(founded(fileOf(['land'])), fileOf([], ['lnad'])).join(), /write 'land' there/);
  const former = founded(fileOf([], [], { shop: feature('linearizable', rows) }));
  assert.match(retiredNotes(former, fileOf([], ['Shops'])).join(), /write 'shop' there/);
  assert.match(retiredNotes(former, fileOf([], ['bazaar'])).join(), /Check its spelling/);
  assert.deepEqual(retiredNotes(former, fileOf([], ['shop', 'mail'])), []);
});

test('a name that was retired long ago gets no warning, also in a new world of the same file', async (t) => {
  const [first, plain, later] = [
    await read(t, 'export default world({ shop, bazaar: feature("linearizable", { rows: table({ id: t.id }) }) });'),
    await read(t, retiring()),
    await read(t, retiring('bazaar')),
  ];
  assert.deepEqual(retiredNotes(undefined, later), []);
  for (const kept of [[later], [first, plain]]) {
    const folder = studioFolder(t);
    for (const file of kept) keepCode(folder, file);
    assert.deepEqual(retiredNotes({ ...founded(kept.at(-1)), folder }, later), []);
  }
});

test('a change of the goods for new players is described, also if the file only gains options', () => {
  const giving = (gold: number) => world({}, { stock: [], newPlayers: { gold, items: ['sword'] } });
  assert.deepEqual(newPlayersLines(giving(5), giving(5)), []);
  assert.deepEqual(newPlayersLines(giving(5), giving(7)), [
    'new players get 7 gold and "sword", instead of 5 gold and "sword"',
  ]);
  assert.deepEqual(newPlayersLines([], world({}, { stock: [] })), [
    'new players get 0 gold and no items, instead of 1,000 gold and "lantern", "compass", "rope"',
  ]);
});
