// A report from a player's game to the desk of the staff and back, in a world of real processes.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import type { Feature } from '../../../src/world/core/feature.ts';
import { cases, type FoundCase, type ShownCase } from '../../../src/system/cases.ts';
import { moderation } from '../../../src/system/moderation.ts';
import { reports } from '../../../src/stock/reports.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

function bluemarble(words: readonly string[], environment: Readonly<Record<string, string>> = {}): Promise<Ran> {
  return runCommand(words, environment);
}

test(
  'staff see a reported message in its chat, and close the report by the role that they have',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t);
    await until(world, allUp);
    const known = {
      ports: [basePort + 4],
      calls: playerCalls([reports as Feature, cases as Feature, moderation as Feature]),
    };
    const [ann, ben] = [await player(t, { name: 'ann', ...known }), await player(t, { name: 'ben', ...known })];
    const run = async (...words: string[]): Promise<string> => {
      const { code, out, err } = await bluemarble([...words, '--data', world.folder]);
      assert.equal(code, 0, err);
      return out;
    };
    assert.equal(await run('player', 'reports'), 'There are no open reports.');
    for (const said of ['good morning', 'you \u001b[2J fool']) {
      // A terminal would take the second one for an order.
      const outcome = await ben.call('chat.say', { channel: 'region', text: said });
      assert.equal(outcome.kind, said === 'good morning' ? 'done' : 'rejected');
    }
    const { region, number } = valueOf(await ben.call('chat.say', { channel: 'region', text: 'you fool' }));
    await order(world, { kind: 'kill', nodes: ['leader:auth'] });
    valueOf(await ann.ask('reports.message', { region, number, why: 'insult', text: 'Every day.' }));

    const found = await waitUntil('the report is on the list', async () => {
      const listed = JSON.parse(await run('player', 'reports', '--json')) as { readonly cases: readonly ShownCase[] };
      return listed.cases[0];
    });
    assert.deepEqual([found.player, found.message, found.reports], [ben.player, 'you fool', 1]);
    const shown = await run('player', 'reports', String(found.case));
    assert.match(shown, /^ {2}\S+ {2}player \d+: good morning\n> \S+ {2}player \d+: you fool$/m);
    assert.match(shown, /^Reported by player \d+ for insult: Every day\.$/m);

    // People have keys of their own, and may do what their role says.
    const keyOf = (name: string, role: string): Promise<string> => run('access', 'staff', 'add', name, '--role', role);
    const [mara, lena] = [await keyOf('mara', 'support'), await keyOf('lena', 'lead')];
    // They need no folder of the world, and here there is none.
    const by = (key: string, ...words: readonly string[]): Promise<Ran> =>
      waitUntil(`${words[0]} is decided`, async () => {
        const ran = await bluemarble([...words, '--data', join(world.folder, 'nothing')], {
          BLUEMARBLE_STAFF_KEY: key,
          BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${basePort + 5}`,
        });
        // As slow machines answer.
        return !/ has not happened| may have happened/.test(ran.err) && ran;
      });
    const close = ['player', 'reports', String(found.case), '--close', 'warned', '--acted'] as const;
    const refused = await by(mara, ...close);
    assert.deepEqual([refused.code, /cases\.get needs the role moderator/.test(refused.err)], [1, true], refused.err);
    assert.match((await by(mara, 'player', 'reports')).err, /needs the role moderator/);
    assert.match((await by(lena, 'player', 'reports')).out, /you fool/);
    await by(lena, ...close);
    const { case: closed } = JSON.parse(await run('player', 'reports', String(found.case), '--json')) as FoundCase;
    assert.deepEqual([closed.isOpen, closed.closedBy, closed.note], [false, 'lena', 'warned']);
    const mine = valueOf(await ann.ask('cases.mine', null)) as readonly { readonly isLookedAt: boolean }[];
    assert.deepEqual(
      mine.map(({ isLookedAt }) => isLookedAt),
      [true],
    );
    assert.match(await run('access', 'staff'), /^lena {2}lead {2}today 1 calls/m);

    // Who banned is whoever runs the tests, so somebody else decides.
    await run('player', 'ban', String(ben.player), '--for', '7d', '--reason', 'again');
    const talk = () => ben.call('chat.say', { channel: 'region', text: 'hello' });
    await waitUntil('the ban is known everywhere', async () => (await talk()).kind === 'rejected');
    const [ban] = valueOf(await ben.ask('moderation.mine', null)) as readonly {
      readonly number: number;
      readonly reason: string;
    }[];
    assert.equal(ban?.reason, 'again');
    valueOf(await ben.ask('moderation.appeal', { number: ban.number, text: 'It was my brother.' }));
    const { appeals } = JSON.parse(await run('player', 'appeals', '--json')) as {
      readonly appeals: readonly { readonly appeal: number; readonly text: string }[];
    };
    assert.deepEqual(
      appeals.map(({ text: said }) => said),
      ['It was my brother.'],
    );
    const accept = ['player', 'appeals', String(appeals[0]?.appeal), '--accept', 'We believe you.'] as const;
    assert.match((await bluemarble([...accept, '--data', world.folder])).err, /somebody else has to decide/);
    await by(lena, ...accept);
    await waitUntil('the ban is over everywhere', async () => (await talk()).kind === 'done');

    await run('access', 'staff', 'remove', 'lena');
    assert.match((await by(lena, 'player', 'reports')).err, /the key of lena was revoked or has ended/);

    const again = await bluemarble([...close, '--data', world.folder]);
    assert.deepEqual([again.code, /is closed already/.test(again.err)], [1, true], again.err);
  },
);
