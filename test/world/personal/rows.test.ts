import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { serviceQuery } from '../../../src/wire/calls/command.ts';
import { FIND_PERSONAL, findPersonal, type PersonalRow } from '../../../src/wire/personal.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { chat } from '../../../src/stock/chat.ts';
import { AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { personalRows } from '../../support/personal-rows.ts';
import { erase, played, texts } from '../../support/writing-players.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';

const rowsOf = (group: AskedGroup, player: number): readonly PersonalRow[] =>
  personalRows((query) => group.machine.query(query, group.index, group.timeMs), player);

const savedText = (group: AskedGroup): string => Buffer.from(group.machine.snapshot()).toString('latin1').toLowerCase();

test('an erasure blanks what the player wrote, and nothing of anybody else', async () => {
  const group = played();
  const before = savedText(group);
  const kept = (who: 'ada' | 'bob'): readonly string[] =>
    [...texts(who), `login-of-${who}`, `hash of ${who}`, `guild of ${who}`].filter((text) => before.includes(text));
  assert.ok(kept('ada').length > 9);
  assert.equal(await erase(group, 1), true);
  const after = savedText(group);
  assert.deepEqual(
    kept('ada').filter((text) => after.includes(text)),
    [],
  );
  assert.deepEqual(
    kept('bob').filter((text) => !after.includes(text)),
    [],
  );
  assert.ok(after.includes('reason for 1'), 'what is marked as kept stays');
  assert.equal(await erase(group, 1), true);
});

test('what players hold is the same after an erasure, and the books balance', async () => {
  const group = played();
  const audit = group.query(0, 'holdings.audit');
  await erase(group, 1);
  assert.deepEqual({ ...group.query(0, 'holdings.audit'), order: 0 }, { ...audit, order: 0 });
  assert.equal(reasonOf(group.ask(2, 'mail.take', { letter: 15 })), 'no-such-letter');
});

test('a copy that replays an erasure comes to the same state as one that was given it', async () => {
  const [group, other] = [played(), played()];
  const entries: Uint8Array[] = [];
  await eraseInLog(
    1,
    async (mode, body) => {
      if (mode === 'query') return group.machine.query(body, group.index, group.timeMs);
      entries.push(body);
      return group.apply(body);
    },
    stockFeatures,
  );
  other.restart();
  for (const entry of entries) other.apply(entry);
  assert.deepEqual(other.machine.snapshot(), group.machine.snapshot());
});

test('a log-in name is free for others once its player is erased, and nobody logs in as the player', async () => {
  const group = played();
  await erase(group, 1);
  assert.equal(reasonOf(group.query(0, 'accounts.readCredential', { name: 'login-of-ada' })), 'no-such-account');
  const again = group.serve('accounts.register', { name: 'login-of-ada', credential: new Uint8Array(3), nonce: 'new' });
  assert.equal(again.kind === 'done' && (again.value as { player: number }).player, 3);
});

test('players are shown all rows that name them, and not who reported them', () => {
  const rows = rowsOf(played(), 1);
  const tables = new Set(rows.map(({ of }) => of));
  for (const name of [
    'accounts',
    'guilds',
    'guild_members',
    'balances',
    'items',
    'mail',
    'diaries.entries',
    'diaries.signs',
    'diaries.talks',
    'diaries.bans',
  ]) {
    assert.ok(tables.has(name), name);
  }
  assert.deepEqual(rows.find(({ of }) => of === 'diaries.bans')?.row, { player: 1, reason: 'reason for 1' });
  assert.equal(
    rows.some(({ row }) => JSON.stringify(row).includes('hash of')),
    false,
  );
  assert.equal(JSON.stringify(rows).includes('nonce of'), false, 'whoever has it logs in as the player');
  assert.equal(rows.filter(({ of }) => of === 'diaries.entries').length, 2, 'also one about them');
});

test('a guild that an erased player has led goes on with another leader', async () => {
  const group = played();
  const guildOf = (player: number): unknown => {
    const answer = group.query(player, 'guilds.of', { player });
    return answer.kind === 'done' ? answer.value : undefined;
  };
  const { guild } = (guildOf(1) as { guild: { guild: number } }).guild;
  group.ask(1, 'guilds.invite', { player: 3 });
  assert.equal(reasonOf(group.ask(3, 'guilds.accept', { guild })), 'done');
  await erase(group, 1);
  const { guild: of, member } = guildOf(3) as {
    guild: { name: string; leader: { player: number } };
    member: { rank: string };
  };
  assert.deepEqual([of.name, of.leader.player, member.rank, guildOf(1)], ['Guild of ada', 3, 'leader', null]);
});

test('chat loses what an erased player said, and keeps the rest', async () => {
  const group = new AskedGroup([chat as Feature]);
  for (const player of [1, 2])
    assert.equal(reasonOf(group.ask(player, 'chat.say', { channel: 'region', text: `hello from ${player}` })), 'done');
  assert.equal(await erase(group, 1), true);
  const history = group.query(2, 'chat.history', { channel: 'region' });
  assert.deepEqual(history.kind === 'done' && (history.value as { text: string }[]).map(({ text }) => text), [
    '-',
    'hello from 2',
  ]);
});

test('however long rows are, no page is longer than links carry', () => {
  const walls = feature('linearizable', {
    posts: table({ post: t.id, by: t.player, text: t.text(9_000).personal }),
  }).commands({
    write({ posts, player }) {
      for (let post = 0; post < 20; post++) posts.insert({ by: player, text: '\u5b57'.repeat(9_000) });
    },
  });
  const group = new AskedGroup(world({ walls }));
  for (let times = 0; times < 3; times++) assert.equal(reasonOf(group.ask(1, 'walls.write')), 'done');
  const call = { name: FIND_PERSONAL, shape: findPersonal };
  const reply = group.machine.query(serviceQuery(call, { player: 1, from: null }), group.index, group.timeMs);
  assert.ok(reply.length < 1_000_000, `${reply.length} bytes`);
  assert.equal(rowsOf(group, 1).length, 60);
});
