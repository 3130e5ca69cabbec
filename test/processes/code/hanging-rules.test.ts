// Rules that hang or fill the heap in real nodes: the world skips them, and `publish` corrects them.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type bossWorld from '../../../examples/boss.ts';
import { connect } from '../../../src/client/index.ts';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import type { TroubleView } from '../../../src/wire/status/world-view.ts';
import {
  CORRECTED,
  FAULTY,
  firstShown,
  hangingWorld,
  POISON,
  type Speaker,
  speaker,
} from '../../support/hanging-world.ts';
import { loopbackWorld, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM, runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, promote, until, up, type Up, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';
import { holderOf } from '../../../src/adapters/node/files/data-folder.ts';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readHang } from '../../../src/adapters/node/processes/watchdog.ts';
import { freeBasePort } from '../../support/free-base-port.ts';

async function begin(t: TestContext, source: string): Promise<{ world: Up; file: string; ann: Speaker }> {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, source);
  const { world } = await upSixNodes(t, '--world', file);
  return { world, file, ann: await enter(t, world) };
}

async function enter(t: TestContext, world: Up): Promise<Speaker> {
  const { nodes } = await until(world, allUp);
  return speaker(t, nodes.flatMap(({ playersAt }) => playersAt ?? [])[0] ?? '');
}

/** Returns all that the command printed. */
async function run({ folder }: Up, words: readonly string[], expected: number = 0): Promise<string> {
  const { code, out, err } = await runCommand([...words, '--data', folder]);
  assert.equal(code, expected, `${words.join(' ')}: ${out}${err}`);
  return out + err;
}

/** A query's caller has an answer before the supervisor restarts the node that hangs. */
async function untilNobodyHangs(world: Up): Promise<void> {
  await until(world, (view) => allUp(view) && view.nodes.every(({ name }) => !readHang(join(world.folder, name))));
}

async function named(world: Up, trouble: RegExp): Promise<void> {
  await until(world, (view) => troublesOf(view).some((text) => trouble.test(text)));
}

/** Waits until a node has begun to hang. Its supervisor skips the rule a few seconds later. */
async function untilHanging({ folder }: Up, node: string): Promise<void> {
  await waitUntil(`${node} hangs`, () => (readHang(join(folder, node))?.forMs ?? 0) >= 1_000);
}

test("a command that hangs needs no operator, its player can't repeat it, and the corrected file is published", async (t) => {
  const { world, file, ann } = await begin(t, hangingWorld(FAULTY));
  const bob = await enter(t, world);
  assert.equal(await ann('shared.say'), 1);
  assert.match(await run(world, ['feature', 'skip', 'shared.say'], 1), /No node hangs in shared\.say/);
  assert.equal(await ann('shared.say', POISON), 'faulty-call');
  await named(world, /shared\.say \(entry \d+ of \w+, player \d+\) hung, so it fails for this player/);
  assert.deepEqual([await ann('shared.say'), await bob('shared.say')], ['faulty-call', 1]);
  assert.match(await run(world, ['feature', 'skip', 'shared.say']), /skipped already/);

  writeFileSync(file, hangingWorld(CORRECTED));
  await run(world, ['publish', file, '--no-simulation']);
  assert.equal(await ann('shared.say', POISON), 2);
  const backup = folderOf(t);
  await run(world, ['backup', backup]);
  await end(world, 'SIGTERM');
  const restored = up(t, folderOf(t), '--replace', '--backup', backup);
  assert.equal(await (await enter(t, restored))('shared.say'), 1);
  await end(restored, 'SIGTERM');
});

test("a region's command, a timer, a handler and a query that hang are skipped", { skip: untilNight }, async (t) => {
  const { world, file, ann } = await begin(t, hangingWorld(FAULTY));
  const bob = await enter(t, world);
  assert.equal(await ann('local.say', POISON), 'faulty-call');
  assert.equal(await bob('local.say'), 1);

  await ann('shared.later', POISON);
  await named(world, /shared\.alarms\.at \(entry.* fails for this row/);
  const eve = await enter(t, world);
  await eve('shared.later');
  await waitUntil("another row's timer runs", async () => (await eve('shared.count')) === 100);

  await ann('local.shout', POISON);
  await bob('local.shout');
  await waitUntil('the next event is handled', async () => (await bob('shared.count')) === 10);

  assert.equal(await ann('shared.count', POISON), 'faulty-call');
  assert.equal(await bob('shared.count'), 10);
  await untilNobodyHangs(world);

  writeFileSync(file, hangingWorld(CORRECTED));
  await run(world, ['publish', file, '--no-simulation']);
  await waitUntil('the timer has run once', async () => (await ann('shared.count', POISON)) === 100);
  await until(world, (view) => !troublesOf(view).some((text) => text.includes('hung, so it fails')));
  await end(world, 'SIGTERM');
});

test("a region's hanging query stops one copy, and the next gateway ends it", { skip: untilNight }, async (t) => {
  const { world, ann } = await begin(t, hangingWorld(FAULTY));
  const [first, second] = (await until(world, allUp)).nodes.filter(({ playersAt }) => playersAt !== undefined);
  const bob = await speaker(t, second?.playersAt ?? '');
  for (const player of [ann, bob]) assert.equal(await player('local.count'), 0);
  const poisoned = ann('local.count', POISON);
  await waitUntil('one copy hangs', () => (readHang(join(world.folder, first?.name ?? ''))?.forMs ?? 0) >= 1_000);
  assert.equal(await bob('local.count', POISON), 'faulty-call');
  const log = join(world.folder, second?.name ?? '', 'log.jsonl');
  await waitUntil('the limit has ended it', () => readFileSync(log, 'utf8').includes("count didn't finish"));
  assert.equal(await poisoned, 'faulty-call');
});

test("a hanging live query needs no operator, and costs no other player's", { skip: untilNight }, async (t) => {
  const { world } = await begin(t, hangingWorld(FAULTY));
  const [url = ''] = (await until(world, allUp)).nodes.flatMap(({ playersAt }) => playersAt ?? []);
  assert.equal(await firstShown(t, url, POISON), 'faulty-call');
  await untilNobodyHangs(world);
  assert.equal(await firstShown(t, url, 'a'), 0);
});

test('a call that fills the heap unnoticed needs no operator', { skip: untilNight }, async (t) => {
  const { NODE_OPTIONS = '' } = process.env;
  t.after(() => (process.env['NODE_OPTIONS'] = NODE_OPTIONS));
  process.env['NODE_OPTIONS'] = '--max-old-space-size=400';
  // The loader never sees the text of this function.
  const hoard = `word === 'a' || new Function('for (const all = []; ; ) all.push({ x: 0.5 })')()`;
  const { world, ann } = await begin(t, hangingWorld(hoard));
  assert.equal(await ann('shared.say', POISON), 'faulty-call');
  assert.equal(await (await enter(t, world))('shared.say'), 1);
  await end(world, 'SIGTERM');
});

test(
  'a start with the corrected file names the entry, and skip needs no running world',
  { skip: untilNight },
  async (t) => {
    const { world: first, file, ann } = await begin(t, hangingWorld(FAULTY));
    const { nodes } = await until(first, allUp);
    const poisoned = ann('shared.say', POISON);
    await untilHanging(first, 'global-1');
    await end(first, 'SIGKILL');
    await waitUntil('hanging nodes end without their supervisor', () =>
      nodes.every(({ name }) => holderOf(join(first.folder, name)) === undefined),
    );
    writeFileSync(file, hangingWorld(CORRECTED));
    assert.match(await run(first, ['up', '--trial-limit', '15s'], 2), /`bluemarble feature skip shared\.say`/);
    await run(first, ['feature', 'skip', 'shared.say']);
    const world = up(t, first.folder);
    assert.equal(await poisoned, 'faulty-call');
    assert.equal(await ann('shared.say', POISON), 1);
    await end(world, 'SIGTERM');
  },
);

test(
  "a creature's turn that hangs in a zone is off until the corrected file comes, also after a merge",
  { skip: untilNight },
  async (t) => {
    const source = readFileSync(join(import.meta.dirname, '../../../examples/boss.ts'), 'utf8');
    const { world, file } = await begin(
      t,
      source.replace('const foes', `const word = '${POISON}'; ${FAULTY}; const foes`),
    );
    const place = { lat: 488_570_000, lon: 23_520_000 };
    const boss = Number(
      /\d+/.exec(
        await run(world, ['feature', 'call', 'raid.summon', JSON.stringify({ place }), '--region', 'east']),
      )?.[0],
    );
    await run(world, ['region', 'zone', 'split', 'east', '--at', '48.857,2.352', '--km', '1', '--no-simulation']);
    const urls = (await until(world, allUp)).nodes.flatMap(({ playersAt }) => playersAt ?? []);
    const me = await connect<typeof bossWorld>(urls, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS }).enter();
    t.after(() => me.session.close());
    await me.position.enter(place).orThrow();
    await waitUntil('the fighter sees the boss', () => me.position.things.size > 0);
    const struck = me.raid.strike({ boss }).orThrow();
    const isSkipped = (text: string) => /raid\.bosses\.turnsAt \(entry \d+ of east-\d+\) hung, so it fails/.test(text);
    const skipped =
      troublesOf(await until(world, (view) => allUp(view) && troublesOf(view).some(isSkipped))).find(isSkipped) ?? '';
    assert.equal(await struck, 99);
    await run(world, ['region', 'zone', 'merge', /east-\d+/.exec(skipped)?.[0] ?? '']);
    const isOffInRegion = ({ about, text }: TroubleView) =>
      about.endsWith(' in east') && /the world skipped it/.test(text);
    const { troubles } = await until(world, (view) => view.troubles.some(isOffInRegion));
    assert.doesNotMatch(troubles.find(isOffInRegion)?.text ?? '', /bluemarble replay/);
    writeFileSync(file, source);
    await run(world, ['publish', file, '--no-simulation']);
    await waitUntil('the boss takes turns', async () => ((await me.raid.me().orThrow())?.burns ?? 0) > 0);
    await end(world, 'SIGTERM');
  },
);

test(
  'a stray rejection and a hanging query need no operator, and neither does an entry that hangs at a start',
  { skip: untilNight },
  async (t) => {
    const { world, ann } = await begin(t, hangingWorld(`word === 'stray' ? void Promise.reject(word) : ${FAULTY}`));
    assert.equal(await ann('shared.say', 'stray'), 1);
    const log = join(world.folder, 'global-1', 'log.jsonl');
    await waitUntil('the node reports it', () => readFileSync(log, 'utf8').includes('async-code-threw'));
    assert.equal(await ann('shared.count', POISON), 'faulty-call');
    assert.equal(await ann('shared.say'), 2);
    await untilNobodyHangs(world);
    await named(world, /shared\.count \(a query of \w+, player \d+\) hung, so it fails for this player/);
    assert.ok((await until(world, allUp)).nodes.every(({ selfExits }) => selfExits === 0));

    const poisoned = ann('shared.say', POISON);
    await untilHanging(world, 'global-1');
    await end(world, 'SIGTERM');
    const again = up(t, world.folder);
    assert.equal(await poisoned, 'faulty-call');
    await end(again, 'SIGTERM');
  },
);

test('dev restarts by itself after a hanging command or query, and keeps its data', async (t) => {
  const [file, folder, port] = [join(studioFolder(t), 'world.ts'), folderOf(t), await freeBasePort()];
  writeFileSync(file, hangingWorld(FAULTY));
  const launcher = JSON.stringify(join(import.meta.dirname, '../../../bin/new-node.cjs'));
  const launch = `require(${launcher}).runUntilItEnds(process.execPath, process.argv.slice(1), process.env)`;
  const words = [...PROGRAM, 'dev', file, '--reset', '--data', folder, '--port', String(port)];
  const child = spawn(process.execPath, ['-e', launch, ...words]);
  t.after(() => child.kill() && once(child, 'exit'));
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (text += String(part)));
  const url = await waitUntil('dev runs', () => /ws:\S+\d/.exec(text)?.[0]);
  const ann = await speaker(t, url);
  assert.equal(await ann('shared.say'), 1);
  assert.equal(await ann('shared.say', POISON), 'faulty-call');
  assert.match(text, /shared\.say doesn't return.*Skipped shared\.say/s);
  assert.equal(await ann('shared.count', POISON), 'faulty-call');
  writeFileSync(file, hangingWorld(CORRECTED));
  await waitUntil('the corrected file is in force', () => text.includes('is in force'));
  assert.deepEqual([await ann('shared.count', POISON), await ann('shared.say', POISON)], [1, 2]);
});

const onMachines = { skip: whyNoLoopbackMachines || untilNight };

test(
  'a copy that finished the call prevents a skip, and never serves after one that it missed',
  onMachines,
  async (t) => {
    const source = hangingWorld(`isLucky || ${FAULTY}`, "const isLucky = process.argv.includes('global-3');");
    const { machines, start } = await loopbackWorld(t, source);
    const [one, two, three] = machines;
    for (const machine of machines) start(machine);
    await until(one.world, isWhole);
    const [ann, bob] = [await enter(t, one.world), await enter(t, one.world)];
    await waitUntil('the lucky node leads', async () => {
      const { groups } = await until(one.world, allUp);
      const others = groups.filter(({ leader }) => leader !== 'global-3');
      for (const { group } of others) await one.run('node', 'transfer', group, 'global-3');
      return others.length === 0;
    });
    assert.equal(await ann('shared.say', POISON), 1);
    await named(three.world, /global-1, global-2: shared\.say/);
    assert.match(
      await run(one.world, ['feature', 'skip', 'shared.say', '--accept-loss'], 1),
      /global-3 finished shared\.say/,
    );

    await three.stop();
    assert.match(
      await run(one.world, ['feature', 'skip', 'shared.say'], 1),
      /global-3 can't be reached.*--accept-loss/,
    );
    await run(two.world, ['feature', 'skip', 'shared.say', '--accept-loss']);
    assert.equal(await bob('shared.say'), 1);

    start(three);
    await named(one.world, /global-3 has finished shared\.say.*`bluemarble node replace global-3`/);
    await run(one.world, ['node', 'replace', 'global-3']);
    await until(one.world, isWhole);
    assert.equal(await bob('shared.say'), 2);
    await Promise.all(machines.map((machine) => machine.stop()));
  },
);

test("a region's copy that finished a call and missed its skip starts empty", onMachines, async (t) => {
  const source = hangingWorld(`isLucky || ${FAULTY}`, "const isLucky = process.argv.includes('spare');");
  const { machines, start } = await loopbackWorld(t, source);
  const [one, , three] = machines;
  for (const machine of machines) start(machine);
  await until(one.world, isWhole);
  const [ann, bob] = [await enter(t, one.world), await enter(t, one.world)];
  await promote(one.world, 'east', 'spare');
  const poisoned = ann('local.say', POISON);
  await named(one.world, /west, east: local\.say/);
  assert.match(await run(one.world, ['feature', 'skip', 'local.say'], 1), /spare finished local\.say/);
  await three.stop();
  await run(one.world, ['feature', 'skip', 'local.say', '--accept-loss']);
  await poisoned;
  assert.equal(await bob('local.say'), 1);

  start(three);
  await until(one.world, isWhole);
  await promote(one.world, 'east', 'spare');
  assert.equal(await bob('local.say'), 2);
  await Promise.all(machines.map((machine) => machine.stop()));
});
