// Starts that change a world and end in the middle: the next one finds it changed, or as it was.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { claimWorld } from '../../../src/host/claim.ts';
import { keptFeatures } from '../../../src/host/core/kept-code.ts';
import { rememberedFile } from '../../../src/host/code/remembered-code.ts';
import { readWorldFile, type WorldFile } from '../../../src/host/core/world-file.ts';
import { findWorld, openWorld, saveWorld, type World } from '../../../src/host/core/world-folder.ts';
import { EndingDisk } from '../../support/ending-disk.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { studioFolder } from '../../support/studio-folder.ts';

/** Those of `names`, all at this version. */
function studioFile(version: number, names: readonly string[]): string {
  return `
    const feature = (name) => ({
      name, version: ${version}, promise: 'linearizable', needs: [], commands: {}, queries: {},
      migrate: { 1: (former) => former, 2: (former) => former },
      create: () => ({}), advance() {}, save() {}, *load() { return {}; },
    });
    export default ${JSON.stringify(names)}.map(feature);
  `;
}

interface Studio {
  readonly home: string;
  readonly files: readonly WorldFile[];
  /** The world as a start with these features has it. */
  open(folder: string, file: WorldFile | undefined): World;
  /** As `up` claims the folder; false where the process ended after so many steps. */
  start(world: World, steps: number): Promise<boolean>;
}

async function studio(t: TestContext): Promise<Studio> {
  const home = studioFolder(t);
  const basePort = await freeBasePort();
  const files: WorldFile[] = [];
  for (const [place, names] of [['sign'], ['sign', 'bell'], ['sign', 'bell', 'well']].entries()) {
    const path = join(home, `world-${place}.ts`);
    writeFileSync(path, studioFile(place + 1, names));
    files.push(await readWorldFile(path));
  }
  const entropy = { bytes: (count: number) => new Uint8Array(count) };
  const open = (folder: string, file: WorldFile | undefined): World => openWorld({ folder, file, basePort, entropy });
  const start = async (world: World, steps: number): Promise<boolean> => {
    const disk = new EndingDisk(steps);
    const prepare = async (): Promise<void> => disk.begin();
    try {
      const claim = await claimWorld(world, { clock: systemClock, answer: async () => undefined, prepare });
      await claim.release();
    } catch (cause) {
      if (!disk.hasEnded) throw cause;
    } finally {
      disk.mend();
    }
    return !disk.hasEnded;
  };
  return { home, files, open, start };
}

/** What nodes and later starts read; the code of the features is there. */
function writtenIn(folder: string): readonly unknown[] {
  const digest = findWorld(folder)?.own?.digest ?? '';
  assert.ok(keptFeatures(folder, digest).length > 0);
  return ['topology.json', 'world.json'].map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));
}

/**
 * Ends the start that brings these features to a world at each of its steps, and shows that whatever comes next
 * finds it whole. Returns a world that was left with one of its files changed.
 */
async function endEverywhere({ home, open, start }: Studio, begun: string, file: WorldFile): Promise<string> {
  let copies = 0;
  const started = (from: string, next: WorldFile | undefined): readonly unknown[] => {
    const folder = `${from}-${(copies += 1)}`;
    cpSync(from, folder, { recursive: true });
    saveWorld(open(folder, next));
    return writtenIn(folder);
  };
  const before = started(begun, await rememberedFile(findWorld(begun)));
  const after = started(begun, file);
  let half = '';
  for (let [steps, isMade] = [0, false]; ; steps++) {
    const left = join(home, `${file.features.length} features, ended after ${steps}`);
    cpSync(begun, left, { recursive: true });
    if (await start(open(left, file), steps)) return half;
    const [topology, world] = writtenIn(left);
    if (isDeepStrictEqual(topology, after[0]) && !isDeepStrictEqual(world, after[1])) half = left;
    const goesOn = started(left, await rememberedFile(findWorld(left)));
    isMade ||= isDeepStrictEqual(goesOn, after);
    assert.deepEqual(goesOn, isMade ? after : before, `${left}, then a start that names no file`);
    assert.deepEqual(started(left, file), after, `${left}, then the same start again`);
  }
}

test('a start that ends at any step of a change leaves a world that has changed, or is as it was', async (t) => {
  const all = await studio(t);
  const [first, second, third] = all.files;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  const world = join(all.home, 'world');
  saveWorld(all.open(world, first));
  const half = await endEverywhere(all, world, second);
  assert.ok(half !== '');
  await endEverywhere(all, half, third);
});

test('a first start that ends at any step is no hindrance to the next one', async (t) => {
  const { home, files, open, start } = await studio(t);
  for (let [steps, isWhole] = [0, false]; !isWhole; steps++) {
    const folder = join(home, `ended after ${steps}`);
    isWhole = await start(open(folder, files[0]), steps);
    assert.ok(await start(open(folder, files[0]), Infinity));
    writtenIn(folder);
  }
});
