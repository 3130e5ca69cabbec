// A studio's own features on real processes: the guide's auction, and regional ones, asked by players.
//
// The manual's own text is what runs: a feature with tables, and an auction that writes its bytes itself, under both promises.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import type { Client, OwnCalls } from '../../../src/client/index.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { NodeAudit } from '../../../src/wire/status/status.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, ask, end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const LONDON = { lat: 515_074_000, lon: -1_278_000 };
const TOKYO = { lat: 356_800_000, lon: 1_396_900_000 };
const IMPORT = "import { auction } from './auction.ts';\n";
const MARKET = `${IMPORT}
import waves from './waves.ts';
import { gardenFeatures } from '${import.meta.resolve('../../support/garden-features.ts')}';
export default [auction, ...waves, { ...auction, name: 'market', promise: 'regional' }, ...gardenFeatures];
`;

/** A studio's folder with the package and the listings of the guide, whose lots outlast any machine. */
function studio(t: TestContext): string {
  const folder = studioFolder(t);
  const page = readFileSync(join(ROOT, 'docs/reference/feature-interface.md'), 'utf8');
  for (const name of ['waves.ts', 'wave.ts'])
    writeFileSync(join(folder, name), readFileSync(join(ROOT, 'examples', name)));
  for (const [, name = '', source = ''] of page.matchAll(/^```ts\n\/\/ ([a-z-]+\.ts)\n([^]*?)^```$/gm)) {
    writeFileSync(join(folder, name), source.replace('OPEN_MS = 3_000', 'OPEN_MS = 3_600_000'));
  }
  writeFileSync(join(folder, 'market.ts'), MARKET);
  return folder;
}

interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

function bluemarble(...words: string[]): Ran {
  const run = spawnSync(process.execPath, [...PROGRAM, ...words], { encoding: 'utf8' });
  return { code: run.status, out: run.stdout, err: run.stderr };
}

async function callsOf(file: string): Promise<OwnCalls> {
  const world = (await import(pathToFileURL(file).href)) as { readonly default: readonly Feature[] };
  return playerCalls(world.default);
}

/** What a node's copies count, by the feature and the group or region. */
async function audit(httpPort: number, group: string, call: string): Promise<unknown> {
  const response = await fetch(`http://127.0.0.1:${httpPort}/v1/audit?fresh`);
  const { groups } = (await response.json()) as NodeAudit;
  return groups.find((each) => each.group === group)?.facts[call];
}

/** What a page's own player is told, at this gateway. */
function runPlay(home: string, port: number, name = 'play.ts'): string {
  const file = join(home, name);
  writeFileSync(file, readFileSync(file, 'utf8').replace('7408', String(port)));
  const env = { ...process.env, BLUEMARBLE_URL: `ws://127.0.0.1:${port}` };
  const { stdout, stderr } = spawnSync(process.execPath, [...process.execArgv, file], { encoding: 'utf8', env });
  assert.equal(stderr, '');
  return stdout;
}

async function refused(world: Up, sentence: RegExp): Promise<void> {
  assert.equal((await once(world.process, 'exit'))[0], 2);
  assert.match(await world.err, sentence);
}

test(
  'players ask a studio’s features over real links, and find them again after a restart',
  { skip: untilNight },
  async (t) => {
    const home = studio(t);
    const file = join(home, 'market.ts');
    const basePort = await freeBasePort();
    const { nodes } = seedTopology({ world: 'any', basePort });
    const portOf = (name: string): number => nodes.find((node) => node.name === name)?.httpPort ?? 0;
    const first = up(t, folderOf(t), '--world', file, '--port', String(basePort));
    await until(first, allUp);
    const played = runPlay(home, portOf('eu'));
    assert.match(played, /value: \{ lot: 1 \}.*title: 'a rope'.*reason: 'your-own'/s);
    assert.match(runPlay(home, portOf('eu'), 'wave.ts'), /count: 1 \}.*count: 2 \}/s);
    const calls = await callsOf(file);
    const bea = await player(t, { name: 'bea', ports: [portOf('eu')], calls });
    const bob = await player(t, { name: 'bob', ports: [portOf('asia')], calls });
    const { promise: outbid, resolve } = Promise.withResolvers<unknown>();
    bob.on('auction.outbid', resolve);
    const cid = await player(t, { name: 'cid', ports: [portOf('na-east')], calls });
    await soldAt(bea, bob, cid);
    assert.deepEqual(await outbid, { lot: 2, gold: 7 });
    valueOf(await bob.enter(TOKYO));
    const regional = [
      await bea.ask('market.open', { title: 'eggs' }, { region: 'eu', ack: 'all' }),
      await bob.ask('market.open', { title: 'tea' }, { region: 'asia' }),
      await bob.ask('market.open', { title: 'rice' }),
    ];
    assert.deepEqual(regional.map(valueOf), [{ lot: 1 }, { lot: 1 }, { lot: 2 }]);
    const misplaced = await bea.ask('auction.lots', null, { region: 'eu' });
    assert.ok(misplaced.kind === 'rejected' && misplaced.reason === 'bad-arguments', JSON.stringify(misplaced));

    await harvest(bea);
    assert.equal(await end(first, 'SIGTERM'), 0);
    const second = up(t, first.folder);
    await until(second, allUp);
    const two = { opened: 2, open: 2, sold: 0 };
    for (const [node, group, call] of [
      ['global-1', 'economy', 'auction.audit'],
      ['asia', 'asia', 'market.audit'],
    ] as const) {
      await waitUntil(`${node} counts two lots`, async () => {
        return isDeepStrictEqual(await audit(portOf(node), group, call), two);
      });
    }
    assert.equal(await end(second, 'SIGTERM'), 0);
    const back = bluemarble('region', 'restore', 'asia', '--to', '1', '--data', first.folder);
    assert.equal(back.code, 0, back.err);
  },
);

test(
  'a world that runs keeps the code of its features, whatever happens to the file, and commands need none',
  { skip: untilNight },
  async (t) => {
    const home = studio(t);
    const [file, moved, auction] = ['market.ts', 'moved.ts', 'auction.ts'].map((name) => join(home, name));
    assert.ok(file !== undefined && moved !== undefined && auction !== undefined);
    const first = up(t, folderOf(t), '--world', file, '--port', String(await freeBasePort()));
    await until(first, allUp);
    const source = readFileSync(auction, 'utf8');
    writeFileSync(auction, `${source}// edited\n`);
    await ask(first, { kind: 'restart', nodes: ['global-5'] });
    renameSync(file, moved);
    await ask(first, { kind: 'restart', nodes: ['global-4'] });
    await until(first, (view) => allUp(view) && troublesOf(view).length === 0);
    assert.equal(bluemarble('status', '--data', first.folder).code, 0);
    await end(first, 'SIGTERM');
    await refused(up(t, first.folder), /market\.ts does not exist: the world in .* put it back, or name it/);
    const back = bluemarble('region', 'restore', 'eu', '--to', '1', '--data', first.folder);
    assert.equal(back.code, 0, back.err);
    const other = up(t, first.folder, '--world', join(home, 'waves.ts'));
    await refused(other, /has the feature "\w+", and .*waves\.ts does not/);
    const starts = [
      [source, ['--world', moved]],
      [`${source}// edited\n`, []],
    ] as const;
    for (const [text, words] of starts) {
      writeFileSync(auction, text);
      const again = up(t, first.folder, ...words, '--for', '1s');
      assert.equal((await once(again.process, 'exit'))[0], 0, await again.err);
      assert.equal(/This world changes: your features run their changed code/.test(await again.err), text !== source);
    }
  },
);

/** What a region tells all who are there, and what a group tells one player when the event has come to it. */
async function harvest(player: Client): Promise<void> {
  const heard = (push: string): Promise<unknown> => new Promise((resolve) => player.on(push, resolve));
  const pushes = Promise.all([heard('garden.seen'), heard('chest.filled')]);
  assert.equal((await player.enter(LONDON)).kind, 'done');
  assert.equal(valueOf(await player.ask('garden.harvest')), 1);
  assert.deepEqual(await pushes, [{ player: player.player }, { count: 1 }]);
  assert.equal(valueOf(await player.ask('chest.count')), 1);
}

async function soldAt(seller: Client, low: Client, high: Client): Promise<void> {
  assert.deepEqual(valueOf(await seller.ask('auction.open', { title: 'a boat' })), { lot: 2 });
  assert.equal(valueOf(await low.ask('auction.bid', { lot: 2, gold: 5 })), null);
  assert.equal(valueOf(await high.ask('auction.bid', { lot: 2, gold: 7 })), null);
}

const broken: readonly (readonly [name: string, source: string, sentence: RegExp])[] = [
  ['syntax', '\nexport default [ ;', /syntax\.ts can't be loaded: SyntaxError.*syntax\.ts:2\)$/],
  ['throws', "\nthrow new Error('no license');", /loaded: Error: no license \(file:.*throws\.ts:2:7\)$/],
  ['imports', "import './no-such-file.ts';", /can't be loaded: .*Cannot find module .*no-such-file\.ts/],
  ['nothing', 'export const features = [];', /must export a list of features by default/],
  ['number', 'export default 7;', /must export a list of features by default/],
  ['empty', 'export default [];', /the list of features is empty/],
  ['parts', `${IMPORT}export default [{ ...auction, save: 1 }];`, /number 1 lacks a function save/],
  ['call', `${IMPORT}export default [{ ...auction, queries: { all: {} } }];`, /a whole description of "all"/],
  ['twice', `${IMPORT}export default [auction, auction];`, /two features are named "auction"/],
  [
    'formerly',
    `${IMPORT}const a = { ...auction, formerly: 'sale' };\nexport default [a, { ...a, name: 'b' }];`,
    /two features were formerly "sale"/,
  ],
  [
    'both',
    `${IMPORT}export const retired = ['auction'];\nexport default [auction];`,
    /has "auction" in its list and in retired/,
  ],
  ['awaits', `${IMPORT}await Promise.resolve();\nexport default [auction];`, /awaits something on its top level/],
  ['stock', `${IMPORT}export default [{ ...auction, name: 'trade' }];`, /every world has the feature "trade"/],
];

test('a file that is no list of features is refused with what to change', async (t) => {
  const home = studio(t);
  const refusedAs = async (file: string, sentence: RegExp): Promise<void> => {
    await assert.rejects(readWorldFile(file), (error) => {
      assert.ok(error instanceof StartError, String(error));
      assert.match(error.message, sentence);
      return true;
    });
  };
  for (const [name, source, sentence] of broken) {
    const file = join(home, `${name}.ts`);
    writeFileSync(file, source);
    await refusedAs(file, sentence);
  }
  await refusedAs(home, /is a folder: name a module in it/);
  await refusedAs(join(home, 'no.ts'), /does not exist: name a module with features/);
});

test('a list that no world can be made of ends with exit code 2, and leaves nothing', (t) => {
  const home = studio(t);
  const [file, data] = [join(home, 'needy.ts'), join(home, 'world')];
  writeFileSync(file, `${IMPORT}export default [{ ...auction, needs: ['letters'] }];`);
  const { code, err } = bluemarble('up', '--world', file, '--data', data);
  assert.equal(code, 2);
  assert.match(err, /needy\.ts can't be run: "auction" needs "letters"/);
  assert.ok(!existsSync(data));
});

test('a node of a world with a studio’s features is not started without them', (t) => {
  const home = studio(t);
  const words = ['--topology', join(home, 'my.json'), '--name', 'global-1', '--data', join(home, 'global-1')];
  const printed = bluemarble('world', 'topology', '--world', join(home, 'market.ts'));
  assert.match(printed.out, /"features":\["holdings","trade",[^\]]*"auction","waves","chest"\]/);
  writeFileSync(join(home, 'my.json'), printed.out);
  const bare = bluemarble('node', ...words);
  assert.deepEqual([bare.code, existsSync(join(home, 'global-1'))], [2, false]);
  assert.match(bare.err, /has the feature "auction": name the file that has it with --world/);
  const fewer = bluemarble('node', ...words, '--world', join(home, 'my-world.ts'));
  assert.match(fewer.err, /has the feature "waves", and .*my-world\.ts does not: put it back/);
  writeFileSync(join(home, 'empty.ts'), "import { world } from 'bluemarble'; export default world({}, {});");
  writeFileSync(join(home, 'my.json'), bluemarble('world', 'topology', '--world', join(home, 'empty.ts')).out);
  const more = bluemarble('node', ...words, '--world', join(home, 'my-world.ts'));
  assert.match(more.err, /Feature "auction" is in no group: add it to one/);
});

test('the features that the reference shows can stand in a world', async (t) => {
  const folder = studioFolder(t);
  for (const page of ['store', 'sagas', 'stock-features']) {
    const text = readFileSync(join(ROOT, `docs/reference/${page}.md`), 'utf8');
    const [, name = '', source = ''] = /^```ts\n\/\/ ([a-z-]+\.ts)\n([^]*?)^```$/m.exec(text) ?? [];
    writeFileSync(join(folder, name), source);
    const { features } = await readWorldFile(join(folder, name));
    assert.ok(features.length > 0, page);
  }
});
