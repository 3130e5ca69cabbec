// A running world gains characters. Staff then look at, export and erase an account by any of them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/client/index.ts';
import { compilePlayers, play } from '../../support/csharp-players.ts';
import { withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, until, up, upSharded, upSmall } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WITH = fileURLToPath(new URL('../../support/characters-world.ts', import.meta.url));
const WITHOUT = fileURLToPath(new URL('../../support/one-character-world.ts', import.meta.url));

test('a running world gains characters, and staff reach all of them', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSmall(t, '--world', WITHOUT, '--json');
  await until(world, allUp);
  const gateways = [4, 5, 6].map((node) => urlOf(basePort + node));
  const run = (...words: string[]) => runCommand([...words, '--data', world.folder]);
  const printed = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await run(...words);
    assert.equal(code, 0, err);
    return out;
  };
  const account = await connect(gateways).enter({ name: 'ann', password: 'correct horse' });
  t.after(() => account.session.close());
  await printed('publish', WITH);
  const { characters } = account.account;
  const me = await characters.play(await characters.create().orThrow()).orThrow();
  t.after(() => me.session.close());
  await me.names.claim({ name: 'Annika' }).orThrow();

  await t.test('the C# client plays a character', { skip: withoutMono }, async (own) => {
    const { tests } = await play(own, [await compilePlayers(own), 'characters', ...gateways]);
    assert.deepEqual([...tests.values()], [undefined]);
  });

  assert.match((await run('publish', WITHOUT)).err, /has characters, and .* lacks that option/);
  assert.match(
    await printed('player', 'who', 'Annika', '--why', 'a ticket'),
    /characters +#1, #2; #1 has the account's log-ins/,
  );
  assert.match(await printed('player', 'reset-password', 'Annika', '--why', 'a ticket'), /^1-/);
  const exported = JSON.parse(await printed('player', 'export', 'ann', '--why', 'a request'));
  assert.deepEqual(exported.characters, [1, 2]);
  assert.match(JSON.stringify(exported.rows), /Annika[^{]*"character":2/);

  const { staffCall } = JSON.parse(
    await printed('player', 'erase', 'ann', '--in', '0', '--why', 'a request', '--json'),
  );
  const key = await printed('access', 'staff', 'add', 'lena', '--role', 'lead');
  const lena = { BLUEMARBLE_STAFF_KEY: key, BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${basePort + 4}` };
  const confirmed = await runCommand(['access', 'confirm', String(staffCall), '--data', world.folder], lena);
  assert.equal(confirmed.code, 0, confirmed.err);
  await waitUntil(
    'the character has no name',
    async () => (await run('player', 'who', 'Annika', '--why', 'a check')).code === 2,
  );
  await waitUntil('the character is logged out', () => me.session.state === 'logged-out');
});

test(
  'characters on two shards keep their goods and their account through a backup',
  { skip: untilNight },
  async (t) => {
    const { world, basePort } = await upSharded(t, 2, '--world', WITH, '--json');
    await until(world, allUp);
    let { folder } = world;
    const run = (...words: string[]) => runCommand([...words, '--data', folder]);
    const printed = async (...words: string[]): Promise<string> => {
      const { code, out, err } = await run(...words);
      assert.equal(code, 0, err);
      return out;
    };
    const enter = async (name: string) => {
      const account = await connect([urlOf(basePort + 4)]).enter({ name, password: 'correct horse' });
      t.after(() => account.session.close());
      return account;
    };
    const playAs = async ({ account }: Awaited<ReturnType<typeof enter>>, player: number) => {
      const character = await account.characters.play({ player }).orThrow();
      t.after(() => character.session.close());
      return character;
    };
    const gift = (to: number) => ({ to, gold: 3, items: [] });

    // Consecutive numbers live in different shards.
    const ann = await enter('ann');
    for (let made = 0; made < 2; made++) await ann.account.characters.create().orThrow();
    const [second, third] = [await playAs(ann, 2), await playAs(ann, 3)];
    await second.trade.give(gift(3)).orThrow();
    await second.names.claim({ name: 'Annika' }).orThrow();
    await printed('backup', `${folder}-backup`);
    for (const each of [ann, second, third]) each.session.close();
    await end(world, 'SIGINT');

    folder = `${world.folder}-next`;
    await until(up(t, folder, '--json', '--replace', '--backup', `${world.folder}-backup`), allUp);
    const back = await enter('ann');
    const all = [back, await playAs(back, 2), await playAs(back, 3)];
    const golds = await Promise.all(all.map(async (each) => (await each.holdings.mine().orThrow()).gold));
    assert.deepEqual(golds, [10, 7, 13]);
    const ben = await enter('ben');
    await printed('player', 'hold', 'Annika', '--for', 'good', '--reason', 'a look');
    for (const each of all) {
      const isHeld = async (): Promise<boolean> => {
        const given = await each.trade.give({ ...gift(ben.session.player), gold: 1 });
        return given.kind === 'rejected' && String(given.reason) === 'goods-held';
      };
      await waitUntil("the character's shard knows the hold", isHeld);
    }
    const { rows } = JSON.parse(await printed('player', 'export', 'ann', '--why', 'a request')) as {
      readonly rows: readonly { readonly log: string; readonly of: string; readonly character: number }[];
    };
    const purses = rows.filter(({ of, log }) => of === 'balances' && log.startsWith('economy'));
    assert.deepEqual([...new Set(purses.map(({ character }) => character))], [1, 2, 3], JSON.stringify(rows));
    assert.equal(new Set(purses.map(({ log }) => log)).size, 1, 'the hub gathers all characters');

    const { staffCall } = JSON.parse(
      await printed('player', 'erase', 'ann', '--in', '0', '--why', 'a request', '--json'),
    );
    const key = await printed('access', 'staff', 'add', 'lena', '--role', 'lead');
    const lena = { BLUEMARBLE_STAFF_KEY: key, BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${basePort + 4}` };
    assert.equal((await runCommand(['access', 'confirm', String(staffCall), '--data', folder], lena)).code, 0);
    const nameOf = async () => (await ben.names.of({ player: 2 }).orThrow()).name;
    await waitUntil('the character has no name', async () => (await nameOf()) !== 'Annika');
    await waitUntil('all characters are logged out', () => all.every(({ session }) => session.state === 'logged-out'));
  },
);
