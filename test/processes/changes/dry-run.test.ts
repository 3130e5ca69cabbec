// Changes of a world that is there and does not run: tried in a thread, told, or refused with nothing written.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { serveControl } from '../../../src/adapters/node/processes/control.ts';
import { systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { keepCode } from '../../../src/host/core/kept-code.ts';
import { publishFile } from '../../../src/host/publish/publish.ts';
import { dryRun } from '../../../src/host/up.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { openWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { markUpgraded } from '../../../src/host/core/world-format.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const FORMER = sign('version: 1');

/** A feature that has one text, with these parts. */
function sign(...parts: readonly string[]): string {
  return `
    import { done, nothing, object, query, text } from 'bluemarble/feature';
    const audit = query('operator', { args: nothing, value: text(0, 40), refusals: [] }, (state) => done(state.text));
    export const sign = {
      name: 'sign', promise: 'linearizable', needs: [], commands: {}, queries: { audit },
      create: () => ({ text: 'harbour' }), advance() {},
      save: (state, writer) => void writer.text(state.text),
      *load(reader) { return { text: reader.text(40) }; },
      ${parts.join(', ')}
    };
    export default [sign];
  `;
}

interface Home {
  readonly world: string;
  write(name: string, source: string): string;
}

/** A studio with a world that has run by the former file: its logs are empty still. */
async function homeOf(t: TestContext): Promise<Home> {
  const home = studioFolder(t);
  const write = (name: string, source: string): string => {
    writeFileSync(join(home, name), source);
    return join(home, name);
  };
  const world = join(home, 'world');
  const file = await readWorldFile(write('former.ts', FORMER));
  saveWorld(openWorld({ folder: world, file, basePort: undefined, entropy: systemEntropy }));
  return { world, write };
}

interface Shown {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

async function shown(run: (terminal: Terminal) => Promise<number>): Promise<Shown> {
  let [out, err] = ['', ''];
  const terminal = {
    isLive: false,
    columns: 80,
    rows: 24,
    print: (text: string) => void (out += text),
    note: (text: string) => void (err += text),
    paint: (_tone: string, text: string) => text,
    onStop: () => () => undefined,
  };
  const code = await run(terminal);
  return { code, out, err };
}

function tried(
  folder: string,
  worldFile: string | undefined,
  more: { readonly isJson?: boolean; readonly trialMs?: number } = {},
): Promise<Shown> {
  const options = {
    folder,
    worldFile,
    topologyFile: undefined,
    basePort: undefined,
    isJson: false,
    trialMs: undefined,
  };
  return shown((terminal) => dryRun({ ...options, ...more }, { terminal, clock: systemClock, entropy: systemEntropy }));
}

function filesIn(folder: string): readonly (readonly [string, string])[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .map(({ parentPath, name }) => [join(parentPath, name), readFileSync(join(parentPath, name), 'utf8')]);
}

test("a dry run says what would change, or why it can't, and writes nothing", async (t) => {
  const { world, write } = await homeOf(t);
  const before = filesIn(world);
  assert.deepEqual(await tried(world, undefined), {
    code: 0,
    out: 'The next start changes nothing.\n',
    err: '',
  });
  const better = write('better.ts', sign('version: 2', 'migrate: { 1: ({ text }) => ({ text: `${text}!` }) }'));
  const { code, out } = await tried(world, better);
  assert.equal(code, 0);
  assert.match(out, /"sign" goes from version 1 to 2\n[^]*economy, after entry 0: its calls wait for about \d+ ms/);
  assert.match(out, /sign: 8 B become 9 B\n.*before sign\.audit: "harbour"\n.*after +sign\.audit: "harbour!"\n/);
  const endless = write('endless.ts', sign('version: 2', 'migrate: { 1: () => { for (;;) {} } }'));
  const refused = await tried(world, endless, { trialMs: 500, isJson: true });
  assert.equal(refused.code, 2);
  assert.match(refused.err, /^This change isn't possible: .* more than 500ms .* allow more time with --trial-limit/);
  assert.match((JSON.parse(refused.out) as { readonly refusal: string }).refusal, /more than 500ms/);
  assert.deepEqual(filesIn(world), before);
});

test('a world whose kept code is gone says what to put back, and keeps it again where the file is as it was', async (t) => {
  const { world: folder, write } = await homeOf(t);
  const better = write('better.ts', sign('version: 2', 'migrate: { 1: (former) => former }'));
  rmSync(join(folder, 'code'), { recursive: true });
  await assert.rejects(tried(folder, better), /is not kept there, and its logs need it to change: put the former file/);
  const open = async (file: string): Promise<void> =>
    saveWorld(openWorld({ folder, basePort: undefined, entropy: systemEntropy, file: await readWorldFile(file) }));
  await open(write('former.ts', FORMER));
  await open(better);
  assert.match((await tried(folder, better)).out, /^The next start changes nothing/);
  rmSync(join(folder, 'code'), { recursive: true });
  await assert.rejects(tried(folder, better), /other code of "sign", .* is gone: put that folder back/);
});

test('a world of the first release, which kept no code, takes a file that lists its stock features and a new one', async (t) => {
  const { world: folder, write } = await homeOf(t);
  const { own, basePort } = JSON.parse(readFileSync(join(folder, 'world.json'), 'utf8')) as Record<string, unknown>;
  const topology = withOwnFeatures(
    seedTopology({ world: 'old' }),
    (await readWorldFile(write('a.ts', FORMER))).features,
  );
  writeFileSync(join(folder, 'world.json'), JSON.stringify({ format: 1, basePort, own, topology }));
  writeFileSync(join(folder, 'topology.json'), JSON.stringify(topology));
  rmSync(join(folder, 'code'), { recursive: true });
  const listing = (source: string): string =>
    `import { world } from 'bluemarble'; import { chat, crafting, locks } from 'bluemarble/stock';` +
    source.replace('[sign]', 'world({}, { stock: [chat, crafting, locks], newPlayers: {} }, sign)');
  await assert.rejects(tried(folder, write('plain.ts', FORMER)), /write `stock: \[chat, crafting\]`/);
  for (const [name, source] of [
    ['same.ts', listing(FORMER)],
    ['changed.ts', listing(FORMER.replace('harbour', 'lighthouse'))],
  ] as const) {
    const { code, out, err } = await tried(folder, write(name, source));
    assert.equal(code, 0, err);
    assert.match(out, /"locks" comes in/);
  }
  await assert.rejects(
    tried(folder, write('later.ts', listing(sign('version: 2', 'migrate: { 1: (former) => former }')))),
    /is not kept there/,
  );
});

test('a file takes a world back only if it was in force before, and says so first', async (t) => {
  const { world: folder, write } = await homeOf(t);
  const later = await readWorldFile(write('later.ts', FORMER.replace('[sign]', "[sign, { ...sign, name: 'flag' }]")));
  saveWorld(openWorld({ folder, file: later, basePort: undefined, entropy: systemEntropy }));
  const neverInForce = write('never.ts', FORMER.replace('harbour', 'bridge'));
  keepCode(folder, await readWorldFile(neverInForce));
  const server = await serveControl({ folder, inUse: '' }, async () => ({
    kind: 'status',
    apiLevel: 4,
    // No node has answered the last poll.
    isUpgraded: false,
    view: { nodes: [], groups: [], regions: [], troubles: [] },
  }));
  t.after(() => server.close());
  const published = (file: string): Promise<Shown> => {
    return shown((terminal) =>
      publishFile(
        { folder, file, isDryRun: true, isJson: false, trialMs: undefined },
        { terminal, clock: systemClock },
      ),
    );
  };
  await assert.rejects(published(neverInForce), /hasn't finished its upgrade/);
  markUpgraded(folder);
  await assert.rejects(published(neverInForce), /has the feature "flag", and .*never\.ts does not: put it back/);
  const { code, err } = await published(join(folder, '..', 'former.ts'));
  assert.equal(code, 0);
  assert.match(err, /Publishing it again takes later changes back:\n  "flag" is removed/);
});
