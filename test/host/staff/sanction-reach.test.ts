// Staff commands claim only what they have reached, and read goods in whichever shard has them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { makeCall } from '../../../src/host/staff/calls.ts';
import { closeCalls, imposeOn, liftFrom } from '../../../src/host/staff/sanctions.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { UNREACHED_LOGS } from '../../../src/wire/staff/sanction-calls.ts';
import { type StaffCommand, StaffedWorld } from '../../support/staffed-world.ts';
import { draft, onPlan } from '../../support/undo-steps.ts';

const LONELY = nodeId(7);

/** The region `na-west` has one copy, so it's silent while that node is down. */
function withLonelyLog(topology: Topology): Topology {
  const regions = topology.regions.map((each) => (each.name === 'na-west' ? { ...each, copies: [LONELY] } : each));
  return { ...topology, regions };
}

function closing(isClosed: boolean): StaffCommand {
  return (...rest) => closeCalls({ calls: ['chest.open'], why: 'it pays too much', isClosed }, ...rest);
}

test('a sanction that a log has missed names that log, and arrives there without a repeat', async (t) => {
  const world = await StaffedWorld.open(t, undefined, 1, withLonelyLog);
  const { name: player, player: number } = await world.enter();
  const ban = { kind: 'ban', player, forMs: 60_000, reason: 'gold', note: '', report: undefined } as const;
  const mute = {
    call: 'moderation.mute',
    args: JSON.stringify({ player: number, reason: 'rude', forMs: '1h' }),
    id: undefined,
    why: 'a test',
  };
  const commands: readonly StaffCommand[] = [
    closing(true),
    closing(false),
    (...rest) => imposeOn({ ...ban, mayShorten: true }, ...rest),
    (...rest) => liftFrom({ kind: 'ban', player, why: 'a mistake' }, ...rest),
    (...rest) => makeCall(mute, ...rest),
  ];
  for (const command of commands) assert.partialDeepStrictEqual(await world.run(command), { code: 0, err: '' });

  await world.seed.stop(LONELY);
  for (const [place, command] of commands.entries()) {
    const { code, out, err } = await world.run(command);
    assert.equal(code, [1, 1, 0, 0, 1][place]);
    assert.match(err, /recorded, but hasn't reached na-west\. /);
    assert.match(out, /"incomplete":/);
  }
  const inWords = await world.run((options, ports) => closing(true)({ ...options, isJson: false }, ports));
  assert.equal(inWords.out, 'chest.open is partly closed.\n');

  for (const other of world.seed.nodes.keys()) world.seed.network.mend(LONELY, other);
  world.seed.start(LONELY);
  await world.seed.ready();
  assert.deepEqual(await world.valueOf(UNREACHED_LOGS, null), []);
});

test("the preview of an undo reads each player's gold in a world with shards", async (t) => {
  const world = await StaffedWorld.open(t, undefined, 3);
  const players = [await world.enter(), await world.enter(), await world.enter()];
  const from = world.moment();
  for (const player of players) await player.play('chest.open');
  const plan = await draft(world, { from, to: world.moment() });
  for (const each of players)
    await world.valueOf('holdings.take', { player: each.player, gold: (await world.goldOf(each)) - 30, items: [] });
  const rows = JSON.parse((await onPlan(world, plan, { kind: 'preview' })).out) as unknown;
  assert.partialDeepStrictEqual(
    rows,
    players.map(() => ({ has: 30, gold: 30 })),
  );
});
