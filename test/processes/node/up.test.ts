// A whole world of real processes: started, traded in, killed at, stopped, started again.
//
// Slow by nature, so it is few tests with much in each. They wait for what must come, never for a time.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import test from 'node:test';
import { whyNotListen } from '../../../src/adapters/node/http/listen.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { untilNight } from '../../support/nightly.ts';
import { untilGone } from '../../support/processes.ts';
import { PROGRAM } from '../../support/program.ts';
import {
  allUp,
  end,
  order,
  pidsOf,
  reportOf,
  traded,
  until,
  up,
  upSixNodes,
  upSixNodesAt,
} from '../../support/real-world.ts';

test(
  'players trade through kills of leaders and followers, and every promise is kept',
  { skip: untilNight },
  async (t) => {
    const { world } = await upSixNodes(t, '--players', '8', '--json');
    const started = await until(world, traded(3));
    await order(world, { kind: 'kill', nodes: ['leader:economy'] });
    await until(world, traded((started.crowd?.trades ?? 0) + 3));
    await order(world, { kind: 'pause', nodes: ['follower:economy'] });
    await order(world, { kind: 'restart', nodes: ['all'] });
    const again = await until(world, allUp);
    await until(world, traded((again.crowd?.trades ?? 0) + 3));
    const second = up(t, world.folder);
    assert.equal((await once(second.process, 'exit'))[0], 2);
    assert.match(await second.err, /A world already runs in .*--data/);
    const code = await end(world, 'SIGTERM');
    const report = await reportOf(world);
    assert.deepEqual(
      report.invariants.filter(({ held }) => !held),
      [],
    );
    assert.equal(report.ok, true);
    assert.equal(code, 0);
    assert.ok(report.trades > 6);
    assert.deepEqual(report.gold?.counted, report.gold?.expected);
    for (const pid of [...pidsOf(started), ...pidsOf(again)]) await untilGone(pid);
  },
);

test('a killed supervisor leaves no process behind; its folder starts again, and `down` ends it', async (t) => {
  const { world: first } = await upSixNodes(t);
  const view = await until(first, allUp);
  await order(first, { kind: 'pause', nodes: ['west', 'global-3'] });
  await end(first, 'SIGKILL');
  for (const pid of pidsOf(view)) await untilGone(pid);
  const second = up(t, first.folder);
  const again = await until(second, allUp);
  assert.equal(again.world, view.world);
  const ended = once(second.process, 'exit');
  const down = spawn(process.execPath, [...PROGRAM, 'down', '--data', second.folder]);
  assert.deepEqual(await once(down, 'exit'), [0, null]);
  assert.deepEqual(await ended, [0, null]);
  for (const pid of pidsOf(again)) await untilGone(pid);
  const left = readdirSync(first.folder).filter((name) => /^control|^processes/.test(name));
  assert.deepEqual(left, []);
});

test(
  'a node that ends by itself breaks the report, one that somebody killed only comes back',
  { skip: untilNight },
  async (t) => {
    // By IPv6, where this machine has it: whatever asks a node then needs an address with brackets.
    const hasSix = (await whyNotListen('::1', 0)) === undefined;
    const { world } = await upSixNodesAt(t, hasSix ? '::1' : '127.0.0.1', '--json');
    const before = await until(world, allUp);
    const [first = 0, second = 0] = pidsOf(before);
    process.kill(first, 'SIGABRT');
    process.kill(second, 'SIGKILL');
    const isBack = (view: WorldView): boolean => {
      return allUp(view) && !pidsOf(view).includes(first) && !pidsOf(view).includes(second);
    };
    await until(world, isBack);
    assert.equal(await end(world, 'SIGTERM'), 1);
    const broken = (await reportOf(world)).invariants.filter(({ held }) => !held);
    assert.deepEqual(
      broken.map(({ name }) => name),
      ['no node ended by itself'],
    );
    assert.match(broken[0]?.detail ?? '', /^global-1 ended once \(SIGABRT.*\), global-2 was killed from outside once$/);
  },
);
