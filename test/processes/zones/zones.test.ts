// Today's and released clients fight a boss in a real world, while its tile moves and either primary is killed.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';

import type bossWorld from '../../../examples/boss.ts';
import * as today from '../../../src/client/index.ts';
import { PREVIOUS, sourcesOf } from '../../released/archive.ts';
import { northOfEdge } from '../../support/edge-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, order, until, up } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const FILE = join(import.meta.dirname, '../../../examples/boss.ts');
const ZONE = 'eu-105';
const HEALTH = 1_000_000;
const patient = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };

test('a boss fight goes on while its tile moves and either primary dies', { skip: untilNight }, async (t) => {
  const port = await freeBasePort();
  const world = up(t, folderOf(t), '--world', FILE, '--port', String(port));
  await until(world, allUp);
  const run = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await runCommand([...words, '--data', world.folder]);
    assert.equal(code, 0, err);
    return out;
  };
  const summoned = JSON.stringify({ place: northOfEdge(5), health: HEALTH });
  const boss = Number(/\d+/.exec(await run('feature', 'call', 'raid.summon', summoned, '--region', 'eu'))?.[0]);

  const released = (await import(join(sourcesOf(PREVIOUS), 'src/client/index.ts'))) as typeof today;
  // The clients know only the gateway of the region's primary, which is killed later.
  const fighters = await Promise.all(
    [15, 12, -15, -12].map(async (metres, at) => {
      const { connect } = at % 2 === 0 ? today : released;
      const who = { name: `fighter${at}`, password: 'long enough' };
      const me = await connect<typeof bossWorld>(urlOf(port + 8), patient).enter(who);
      t.after(() => me.session.close());
      await me.position.enter(northOfEdge(metres)).orThrow();
      await waitUntil('the fighter sees the boss', () => me.position.things.size > 0);
      return { me, strikes: 0, longestMs: 0 };
    }),
  );
  let isOver = false;
  const healths: number[] = [];
  const fights = fighters.map(async (fighter) => {
    while (!isOver) {
      const sinceMs = performance.now();
      healths.push(await fighter.me.raid.strike({ boss }).orThrow());
      fighter.strikes += 1;
      fighter.longestMs = Math.max(fighter.longestMs, performance.now() - sinceMs);
      await new Promise((next) => setTimeout(next, 20));
    }
  });
  const allStrike = async (after: string): Promise<void> => {
    const before = fighters.map(({ strikes }) => strikes);
    const struck = waitUntil('all strike on', () =>
      fighters.every(({ strikes }, at) => strikes > (before[at] ?? 0) + 20),
    );
    await Promise.race([struck, ...fights]);
    t.diagnostic(
      `${after}: the longest strike took ${Math.round(Math.max(...fighters.map((each) => each.longestMs)))} ms`,
    );
    for (const fighter of fighters) fighter.longestMs = 0;
  };
  const { lat, lon } = northOfEdge(300);
  const split = [
    'region',
    'zone',
    'split',
    'eu',
    '--at',
    `${(lat + 90_000) / 1e7},${lon / 1e7}`,
    '--km',
    '1',
    '--on',
    'eu-2',
  ];
  split.push('--no-simulation');
  const merge = ['region', 'zone', 'merge', ZONE];

  assert.match((await runCommand([...split, '--data', world.folder])).err, /node add NAME --kind region/);
  await run('node', 'add', 'eu-2', '--kind', 'region');
  await allStrike('node add');
  await run(...split);
  await until(world, ({ regions }) => regions.find(({ region }) => region === ZONE)?.players === 2);
  await allStrike('split');
  await run(...merge);
  await allStrike('merge');
  for (const [words, log] of [
    [split, 'eu'],
    [merge, ZONE],
    [split, ZONE],
    [merge, 'eu'],
  ] as const) {
    await run(...words, '--no-wait');
    const primary =
      (await until(world, ({ regions }) => regions.every((each) => each.primary))).regions.find(
        ({ region }) => region === log,
      )?.primary ?? '';
    await order(world, { kind: 'kill', nodes: [primary] });
    await allStrike(`${words[1]} without the primary of ${log}`);
    await run('node', 'restart', primary);
    await run(...words);
    await until(
      world,
      (view) => allUp(view) && view.regions.every(({ copies }) => copies.every((copy) => copy.isHealthy)),
    );
  }
  isOver = true;
  await Promise.all(fights);

  const expected = healths.map((_, at) => HEALTH - 1 - at);
  assert.deepEqual(
    healths.toSorted((one, other) => other - one),
    expected,
    'each strike took one point',
  );
  for (const { me, strikes } of fighters) assert.equal((await me.raid.me().orThrow())?.strikes, strikes);
  assert.equal(await end(world, 'SIGINT'), 0);
});
