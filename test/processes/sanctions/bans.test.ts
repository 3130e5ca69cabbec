// Staff stop players in a world of real processes: at once and everywhere, also while parts of it are cut off or die.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../../src/client/index.ts';
import { HEALTHY } from '../../../src/host/faults/network.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { moderation } from '../../../src/system/moderation.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { player, valueOf } from '../../support/players.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

function bluemarble(...words: string[]): Promise<Ran> {
  return runCommand(words);
}

const reasonOf = (outcome: Outcome<unknown>): string => (outcome.kind === 'rejected' ? outcome.reason : outcome.kind);

test('a banned player is stopped in every log, also at a gateway that reaches no accounts, and is back after the ban', async (t) => {
  const { world, basePort } = await upSixNodes(t);
  await until(world, allUp);
  const calls = playerCalls([moderation as Feature]);
  const [ann, ben] = [
    await player(t, { name: 'ann', ports: [basePort + 4], calls }),
    await player(t, { name: 'ben', ports: [basePort + 5], calls }),
  ];
  for (const each of [ann, ben]) valueOf(await each.call('holdings.open', null));
  const run = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await bluemarble(...words, '--data', world.folder);
    assert.equal(code, 0, err);
    return out;
  };
  const give = async (): Promise<string> =>
    reasonOf(await ann.call('trade.give', { to: ben.player, gold: 1, items: [] }));
  const say = async (): Promise<string> => reasonOf(await ann.call('chat.say', { channel: 'region', text: 'hello' }));
  assert.deepEqual([await give(), await say()], ['done', 'done']);

  // The gateway of ann reaches the economy and its region, and nobody tells it of the ban but they.
  const leads = ({ groups }: WorldView, name: string): string | undefined =>
    groups.find(({ group }) => group === name)?.leader;
  const { groups } = await until(world, (view) => leads(view, 'economy') !== undefined);
  const other = groups[0]?.members.find(({ name }) => name !== leads({ groups } as WorldView, 'economy'))?.name ?? '';
  await order(world, { kind: 'transfer', group: 'auth', node: other }, (view) => leads(view, 'auth') === other);
  await order(world, { kind: 'partition', sides: `west / ${other}`, fault: { ...HEALTHY, cut: 'silent' } });
  assert.match(
    await run('player', 'ban', 'ann', '--for', '7d', '--reason', 'sold gold'),
    /^ann \(player 1\) is banned, until \d{4}-\d\d-\d\d \d\d:\d\d UTC: sold gold$/,
  );
  await waitUntil('ann can give nothing', async () => (await give()) === 'player-banned');
  await waitUntil('ann can say nothing', async () => (await say()) === 'player-banned');
  assert.equal(reasonOf(await ben.call('trade.give', { to: ann.player, gold: 1, items: [] })), 'done');
  await order(world, { kind: 'heal' });
  const mine = valueOf(await ann.ask('moderation.mine', null)) as readonly { readonly reason: string }[];
  assert.deepEqual(
    mine.map(({ reason }) => reason),
    ['sold gold'],
  );

  await order(world, { kind: 'kill', nodes: ['leader:auth'] });
  await run('player', 'unban', 'ann', '--why', 'a mistake');
  await waitUntil('ann plays again', async () => (await give()) === 'done' && (await say()) === 'done');
  assert.equal(await run('player', 'sanctions'), 'Nobody is banned, muted or held, and no call is closed.');
  assert.match(
    await run('player', 'hold', 'ann', '--for', 'good', '--reason', 'a look'),
    /^ann \(player 1\) is held: nothing leaves their holdings, for good: a look$/,
  );
  await waitUntil('ann gives nothing', async () => (await give()) === 'goods-held');
  assert.match(await run('player', 'sanctions'), /^hold {2}player 1, for good {2}by \S+: a look$/);
  await run('player', 'release', 'ann', '--why', 'looked');
  await waitUntil('ann gives again', async () => (await give()) === 'done');

  await run('feature', 'close', 'trade', '--why', 'gold out of nothing');
  await waitUntil('nobody trades', async () => (await give()) === 'call-closed');
  for (const [words, code, message] of [
    [['feature', 'close', 'account', '--why', 'no'], 1, /^account can't be closed/],
    [
      ['feature', 'close', 'trade.gift', '--why', 'no'],
      2,
      /no call "trade\.gift", so nothing was done\. .*trade\.give/,
    ],
    [['player', 'unban', 'ann', '--why', 'no'], 1, /^ann \(player 1\) isn't banned\.$/],
    [['player', 'ban', 'nobody', '--for', '1d', '--reason', 'no'], 2, /^Nobody is called "nobody"/],
    [['player', 'ban', 'ann', '--for', 'ever', '--reason', 'no'], 2, /such as 30m, 12h or 7d/],
  ] as const) {
    const said = await bluemarble(...words, '--data', world.folder);
    assert.deepEqual([said.code, message.test(said.err)], [code, true], said.err);
  }
  // As if the command had been stopped after the first of them, and run again.
  const again = await bluemarble('feature', 'open', 'mail.send', 'trade', '--why', 'fixed', '--data', world.folder);
  assert.deepEqual([again.code, again.out], [1, 'trade is open again.'], again.err);
  await waitUntil('all trade again', async () => (await give()) === 'done');

  // Her game still has the password in memory.
  await run('player', 'sign-out', 'ann', '--why', 'a stolen laptop');
  await waitUntil('ann is out', async () => (await give()) === 'not-logged-in');
  assert.equal(ann.state, 'logged-out');
});
