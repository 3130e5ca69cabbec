// One real world of 0.4.0 on three machines is backed up, upgraded, grown and split, while two players play.
//
// The former release is real, with its own `up`: `test/released/nodes/` has its sources. Each reply must count exactly
// one more than the last, so a lost or doubled command shows at once.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Clients from '../../../src/client/index.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { packageOf, PREVIOUS } from '../../released/archive.ts';
import { northOfEdge } from '../../support/edge-world.ts';
import type lifeWorld from '../../support/life-world.ts';
import { type Computer, loopbackWorld, NODES, TODAY, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import type { Ending } from '../../support/players.ts';
import { until } from '../../support/real-world.ts';
import { assertNoNodeFailed, assertSameStates } from '../../support/two-releases.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';
import { backUpAllNodes } from '../../support/whole-backup.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const SOURCE = readFileSync(join(import.meta.dirname, '../../support/life-world.ts'), 'utf8');
const ROUND_EVERY_MS = 100;
const GOLD = 1_000;

const isWell = (view: WorldView): boolean => isWhole(view) && view.troubles.length === 0 && !view.unfinished?.length;
const onlyWaits = (view: WorldView): boolean =>
  isWhole(view) && view.troubles.every(({ text }) => text.includes('upgrade in progress'));

/** Runs a command that must succeed. A new copy that still replays its log holds up changes of the topology. */
async function done(computer: Computer, ...words: string[]): Promise<void> {
  await waitUntil(`all copies have their rules for ${words.join(' ')}`, async () => {
    const { code, out, err } = await computer.run(...words);
    if (/Nothing was changed, because an upgrade or a publish/.test(out + err)) return false;
    assert.equal(code, 0, `${words.join(' ')}: ${out}${err}`);
    return true;
  });
}

/** Players keep the released client. */
async function enter(t: Ending, urls: readonly string[], name: string, metres: number) {
  const { connect } = (await import(join(packageOf(PREVIOUS), 'dist/client/index.js'))) as typeof Clients;
  const patient = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
  const me = await connect<typeof lifeWorld>(urls, patient).enter({ name, password: 'long enough' });
  t.after(() => me.session.close());
  await me.position.enter(northOfEdge(metres)).orThrow();
  return me;
}

/** Two players on both sides of a tile's edge collect wages in the economy, and dig in their region. */
async function play(t: Ending, urls: readonly string[]) {
  const players = [await enter(t, urls, 'ann', 15), await enter(t, urls, 'bob', -15)];
  const state = { rounds: 0, isOver: false };
  t.after(() => (state.isOver = true));
  const playing = (async () => {
    for (; !state.isOver; state.rounds += 1) {
      for (const me of players) {
        assert.equal(await me.wages.collect().orThrow(), state.rounds + 1);
        assert.equal(await me.mine.dig().orThrow(), state.rounds + 1);
      }
      await sleep(ROUND_EVERY_MS);
    }
  })();
  return {
    /** Waits for three more rounds, and returns how many were played. */
    async goOn(after: string): Promise<number> {
      const { rounds } = state;
      await Promise.race([playing, waitUntil(`players play after ${after}`, () => state.rounds > rounds + 2)]);
      return state.rounds;
    },
    async end(): Promise<void> {
      state.isOver = true;
      await playing;
      for (const me of players) {
        assert.equal((await me.holdings.mine().orThrow()).gold, GOLD + state.rounds);
        me.session.close();
      }
    },
  };
}

test(
  'a world of 0.4.0 loses nothing in a backup, an upgrade, growth and a split',
  { skip: whyNoLoopbackMachines },
  async (t) => {
    const former = packageOf(PREVIOUS);
    const { operator, machines, start, another, urls, operatorPort, nodes } = await loopbackWorld(t, SOURCE, former);
    const [first, second, third] = machines;
    for (const world of machines.map(start)) await until(world, isWell);
    const players = await play(t, urls);
    const change = async (machine: Computer, release: string, isReady: typeof isWell): Promise<void> => {
      await assertNoNodeFailed(machine.world);
      await machine.stop();
      machine.install(release);
      await until(start(machine), isReady);
      await players.goOn(`machine ${machines.indexOf(machine) + 1} got ${release}`);
    };

    const backup = join(operator.project, 'backup');
    const roundsBefore = await players.goOn('the start');
    await backUpAllNodes(first, backup);
    const roundsAfter = await players.goOn('the backup');

    await change(first, TODAY, onlyWaits);
    await change(second, TODAY, onlyWaits);
    // New leaders write entries and new nodes write checkpoints, which the former release must read.
    for (const group of ['auth', 'economy', 'guild', 'world']) {
      await waitUntil(`global-1 leads ${group}`, async () => {
        const { out, err } = await first.run('node', 'transfer', group, 'global-1');
        return `${out}${err}`.includes(`global-1 leads ${group}`);
      });
    }
    await players.goOn('new nodes took the lead');
    await waitUntil('all copies have saved', async () => (await first.run('region', 'checkpoint')).code === 0);
    await change(first, former, onlyWaits);
    await change(first, TODAY, onlyWaits);
    const changed = join(first.project, 'changed.ts');
    writeFileSync(changed, SOURCE.replace('apiLevel: 4,', ''));
    assert.match((await first.run('publish', changed)).err, /hasn't finished its upgrade/);
    await change(third, TODAY, isWell);
    await done(first, 'publish', changed);
    await players.goOn('the publish');

    operator.install(TODAY);
    const fourth = another();
    fourth.install(TODAY);
    await done(operator, 'world', 'certs', '--topology', 'my.json', '--add', 'global-4@127.0.0.4,north@127.0.0.4');
    cpSync(join(operator.project, 'keys', '127.0.0.4'), fourth.data, { recursive: true });
    fourth.up('--join', `127.0.0.1:${operatorPort}`);
    await done(first, 'node', 'add', 'global-4', '--kind', 'global', '--host', '127.0.0.4', '--join', 'economy');
    await done(first, 'node', 'add', 'north', '--kind', 'region', '--host', '127.0.0.4');
    await done(first, 'shard', 'add', 'economy-2');
    await players.goOn('the growth');

    const { lat, lon } = northOfEdge(1_300);
    await done(
      first,
      'region',
      'zone',
      'split',
      'east',
      '--at',
      `${lat / 1e7},${lon / 1e7}`,
      '--km',
      '1',
      '--on',
      'north',
    );
    await until(first.world, ({ regions }) => regions.some((zone) => zone.primary === 'north' && zone.players === 1));
    await players.goOn('the split');
    await until(first.world, isWell);
    await players.end();
    await assertSameStates(nodes);
    for (const { world } of machines) await assertNoNodeFailed(world);

    // Today's release starts from the former release's backup.
    await Promise.all([...machines, fourth].map((machine) => machine.stop()));
    for (const [place, { data }] of machines.entries()) {
      renameSync(data, `${data}.old`);
      cpSync(join(operator.project, 'keys', `127.0.0.${place + 1}`), data, { recursive: true });
    }
    const restored = machines.map((machine, place) =>
      machine.up('--replace', '--backup', backup, '--only', NODES[place] ?? ''),
    );
    for (const world of restored) await until(world, isWhole);
    const ann = await enter(t, urls, 'ann', 15);
    const [wages, digs] = [await ann.wages.collect().orThrow(), await ann.mine.dig().orThrow()];
    for (const count of [wages, digs]) assert.ok(count > roundsBefore && count <= roundsAfter, `${count} rounds`);
    assert.equal((await ann.holdings.mine().orThrow()).gold, GOLD + wages);
    await Promise.all(machines.map((machine) => machine.stop()));
  },
);
