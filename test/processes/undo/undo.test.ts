// An exploit in a world of real processes, undone by a command that is killed in its middle, while a leader dies.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import { CAUSE, claim, ExploitedWorld, type Found, give, goldOf, MADE } from '../../support/exploited-world.ts';
import { valueOf } from '../../support/players.ts';
import { ask } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const CHEATS = 6;
const CLAIMS = 3;
const FIRST_GOLD = 1_000;

test('an exploit is undone once, though the command and a leader are killed in its middle', async (t) => {
  const world = await ExploitedWorld.open(t);
  const all = await world.enter('player', CHEATS + 2);
  const cheats = all.slice(0, CHEATS);
  const [helper, stranger] = all.slice(CHEATS) as [Client, Client];
  for (const cheat of cheats) await claim(cheat, CLAIMS);
  await give(cheats[0], helper, 9_000);
  await give(cheats[0], stranger, 100);
  // A guild's treasury washes nothing.
  valueOf(await helper.call('guilds.found', { name: 'Hoard' }));
  valueOf(await helper.call('guilds.deposit', { gold: 9_000 }));
  await waitUntil(
    'the guild has the gold',
    async () => (await helper.call('guilds.withdraw', { gold: 9_000 })).kind === 'done',
  );
  await waitUntil('the gold is back', async () => (await goldOf(helper)) === FIRST_GOLD + 9_000);

  // Nodes write the audit log within a second.
  const { plan, players } = await waitUntil('the audit log has all', async () => {
    const { code, out } = await world.run('world', 'undo', ...CAUSE, '--json').ran;
    const found = code === 0 && (JSON.parse(out) as Found);
    return (
      found &&
      found.made === CHEATS * CLAIMS * MADE &&
      found.players.some((each) => each.player === helper.player) &&
      found
    );
  });
  const number = String(plan);
  const verdicts = [...cheats.map((each) => [each.player, 'guilty']), [helper.player, 'perhaps']];
  assert.deepEqual(players.map((each) => [each.player, each.verdict]).sort(), verdicts.sort());
  assert.match(
    (await world.run('world', 'undo', number, '--do', '--why', 'ticket 9').ran).err,
    /1 possible helper must be judged first/,
  );
  await world.jsonOf(number, '--judge', 'others=guilty');
  assert.deepEqual(await world.jsonOf(number, '--hold', '12h'), { plan, held: CHEATS + 1, refused: [] });
  const hidden = await cheats[1]?.call('trade.give', { to: stranger.player, gold: 5_000, items: [] });
  assert.equal(hidden?.kind === 'rejected' && hidden.reason, 'goods-held');
  const { waitsFor } = await world.jsonOf<{ readonly waitsFor: number }>(number, '--do', '--why', 'ticket 9');
  assert.match((await world.run('access', 'confirm', `${waitsFor}`).ran).err, /same-person/);
  await world.confirm(waitsFor);

  const killed = world.run('world', 'undo', number, '--do');
  await waitUntil('somebody has lost something', async () =>
    (await Promise.all(cheats.map(goldOf))).some((gold) => gold < MADE),
  );
  killed.kill('SIGKILL');
  await ask(world.up, { kind: 'kill', nodes: ['leader:economy'] });
  await waitUntil(
    'the plan is carried out',
    async () => (await world.run('world', 'undo', number, '--do').ran).code === 0,
  );
  assert.deepEqual(await world.jsonOf(number, '--do'), {
    plan,
    gold: 0,
    items: 0,
    players: 0,
    waiting: [],
    failed: [],
  });

  const left = FIRST_GOLD + CLAIMS * (MADE + 50);
  const before = [left - 9_100, ...cheats.slice(1).map(() => left), FIRST_GOLD + 9_000, FIRST_GOLD + 100];
  const losses = all.map((each) => players.find((loss) => loss.player === each.player)?.gold ?? 0);
  assert.equal(losses.at(-1), 0);
  assert.deepEqual(
    await Promise.all(all.map(goldOf)),
    before.map((gold, place) => gold - (losses[place] ?? 0)),
  );

  // The plan was saved by one call, which begins with one of its players and names all others.
  const first = players[0]?.player;
  const { history } = JSON.parse((await world.run('player', 'export', `#${first}`).ran).out) as {
    readonly history: readonly { readonly staff?: { readonly call: string; readonly args: string } }[];
  };
  assert.ok(history.some(({ staff }) => staff?.call === 'undo.add'));
  const named = history.flatMap(({ staff }) =>
    [...(staff?.args ?? '').matchAll(/"player":(\d+)/g)].map(([, player]) => Number(player)),
  );
  assert.deepEqual(new Set(named), new Set([first]), 'an export says nothing of what others did and lost');

  const back = (why: string): ReturnType<ExploitedWorld['run']> =>
    world.run('world', 'undo', number, '--give-back', 'player-6', '--why', why);
  assert.equal((await back('they knew nothing').ran).code, 0);
  assert.match((await back('again').ran).err, /has lost nothing by this plan, or has it back/);
  assert.equal(await goldOf(helper), FIRST_GOLD + 9_000);
  assert.match((await world.run('world', 'audit', 'player', `${helper.player}`).ran).out, /undo\.take/);
});
