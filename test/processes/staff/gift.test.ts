// A gift to everybody who was online, in a world of real processes: repeated, confirmed, taken and withdrawn.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { gifts, type SentGift } from '../../../src/system/gifts.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { fromBase64Url } from '../../../src/base/base64url.ts';
import { dayOf } from '../../../src/wire/accounts/attendance-calls.ts';
import { countPlayers } from '../../../src/wire/player-sets.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const GATEWAYS = [4, 5, 6];

type Run = (...words: string[]) => Promise<Ran>;

/** The world has ann and bob, who are players 1 and 2. */
async function refusesUnclearLists(bluemarble: Run, file: string): Promise<void> {
  writeFileSync(file, `\ufeffsep=;\r\n${'A long title '.repeat(7)}\r\n\r\nId;Name\r\n1;bob\r\n`, 'utf16le');
  const unclear = await bluemarble('player', 'gift', '--to', file, '--gold', '5', '--why', 'contest');
  assert.equal(unclear.code, 2);
  assert.match(unclear.err, /line 5, bob: isn't the player with the number "1".* --column/);
  const preview = await bluemarble('player', 'gift', '--to', file, '--column', 'name', '--preview');
  assert.match(preview.out, /for 1 player [^]*\(log-in bob\)\nNothing was sent\.$/, preview.err);
}

test(
  'players who were online get a gift once, whoever dies, after a second person has confirmed it',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSixNodes(t);
    await until(world, allUp);
    const bluemarble = (...words: string[]): Promise<Ran> => runCommand([...words, '--data', world.folder]);
    const ports = GATEWAYS.map((node) => basePort + node);
    const register = (name: string) => player(t, { name, ports, calls: playerCalls([gifts]) });
    const clients = [await register('ann'), await register('bob')] as const;
    for (const client of clients) valueOf(await client.ask('holdings.open'));

    const file = join(world.folder, '..', 'winners.csv');
    writeFileSync(file, '\ufeffrank;player\r\n1;ann\r\n2;Nobody\r\n3;99\r\n');
    const unknown = await bluemarble('player', 'gift', '--to', file, '--gold', '5', '--why', 'contest');
    assert.equal(unknown.code, 2);
    assert.match(
      unknown.err,
      /Nothing was sent[^]*Nobody: nobody is called that[^]*99: nobody is called that|Nothing was sent[^]*99: nobody[^]*Nobody: nobody/,
    );

    await refusesUnclearLists(bluemarble, file);

    const ole = (await bluemarble('access', 'service-key', 'ole', '--all')).out;
    const asOle = (call: string, args: object | null): Promise<Response> =>
      fetch(`http://127.0.0.1:${ports[0]}/v1/call/${call}`, {
        method: 'POST',
        headers: { authorization: `Bearer ${ole}` },
        body: JSON.stringify(args),
      });
    await waitUntil('gateways have reported both players', async () => {
      const { value } = (await (await asOle('attendance.on', { day: dayOf(Date.now()), from: 0 })).json()) as {
        readonly value?: { readonly parts: readonly { readonly part: number; readonly players: string }[] };
      };
      return value?.parts.reduce((sum, { players }) => sum + countPlayers(fromBase64Url(players)), 0) === 2;
    });
    const send = [
      'player',
      'gift',
      '--to',
      'online today',
      '--gold',
      '100',
      '--items',
      'crown',
      '--text',
      'Sorry for the restart.',
      '--why',
      'outage',
      '--json',
    ];
    const first = await bluemarble(...send);
    assert.equal(first.code, 0, first.err);
    const sent = JSON.parse(first.out) as {
      readonly gift: number;
      readonly players: number;
      readonly staffCall: number;
    };
    assert.equal(sent.players, 2);
    const { gift, staffCall } = sent;
    const toAll = ['player', 'gift', '--to', 'all', '--gold', '7', '--why', 'outage'];
    const began = await bluemarble(...toAll);
    assert.match(began.err, /for 2 players \(everybody\):[^]*log-in ann/);
    const [, allGift, allCall] = /^Gift (\d+)[^]*confirm (\d+)/.exec(began.out) ?? [];
    const cyd = await register('cyd');
    // As after a kill: the same command goes on with the same gift, though somebody has registered.
    assert.match(
      (await bluemarble(...toAll)).out,
      new RegExp(`^Gift ${allGift}: 7 gold for 2 players[^]*confirm ${allCall}\``),
    );
    assert.deepEqual(JSON.parse((await bluemarble(...send)).out), sent);
    for (const client of clients) assert.deepEqual(valueOf(await client.ask('gifts.mine')), []);
    assert.match((await bluemarble('access', 'confirm', String(staffCall))).err, /same-person/);
    const confirmed = await asOle(`staff.confirm?confirms=${staffCall}`, null);
    assert.equal(confirmed.status, 200, await confirmed.text());
    assert.match((await bluemarble(...send)).err, /It was sent before, so nothing was done now/);

    await order(world, { kind: 'kill', nodes: ['leader:economy'] });
    const [shown] = valueOf(await clients[0].ask('gifts.mine')) as readonly SentGift[];
    assert.deepEqual(
      [shown?.gift, shown?.gold, shown?.items, shown?.text],
      [gift, 100, ['crown'], 'Sorry for the restart.'],
    );
    assert.equal((valueOf(await clients[0].ask('gifts.take', { gift })) as HoldingsView).gold, 100);
    assert.equal((valueOf(await clients[0].ask('holdings.mine')) as HoldingsView).gold, 1_100);
    assert.match((await bluemarble('player', 'gift')).out, /100 gold, crown and a letter {2}taken by 1 of 2 players/);
    assert.equal((await bluemarble('player', 'gift', '--withdraw', String(gift), '--why', 'too much')).code, 0);
    const late = await clients[1].ask('gifts.take', { gift });
    assert.equal(late.kind === 'rejected' && late.reason, 'no-such-gift');

    assert.equal((await asOle(`staff.confirm?confirms=${allCall}`, null)).status, 200);
    assert.match((await bluemarble(...toAll)).err, /It was sent before, so nothing was done now/);
    const goldFor = async (client: Client): Promise<readonly number[]> =>
      (valueOf(await client.ask('gifts.mine')) as readonly SentGift[]).map(({ gold }) => gold);
    assert.deepEqual(await Promise.all([...clients, cyd].map(goldFor)), [[7], [7], []]);
  },
);
