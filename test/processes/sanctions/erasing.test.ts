// Export and erasure of one player in a world of real processes, while the leaders die that have it done.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { PersonalRow } from '../../../src/wire/personal.ts';
import { mail } from '../../../src/stock/mail.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { type Ran, runCommand } from '../../support/program.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

interface Export {
  readonly player: number;
  readonly rows: readonly PersonalRow[];
  readonly history: readonly object[];
  readonly purposes: Readonly<Record<string, object>>;
}

const SAID = ['Zanzibar', 'the parrot is mine', 'dig under the palm', 'login-of-ann'];

test('a player gets all data, and is forgotten in every log, whoever dies meanwhile', async (t) => {
  const { world, basePort } = await upSixNodes(t);
  await until(world, allUp);
  const bluemarble = (...words: string[]): Promise<Ran> => runCommand([...words, '--data', world.folder]);
  const ports = [basePort + 5, basePort + 4];
  const calls = playerCalls([mail]);
  const ann = await player(t, { name: 'login-of-ann', ports, calls });
  const bob = await player(t, { name: 'bob', ports, calls });
  for (const client of [ann, bob]) {
    valueOf(await client.call('holdings.open', null));
    valueOf(await client.enter({ lat: 488_566_000, lon: 23_522_000 }));
  }
  valueOf(await ann.call('names.claim', { name: 'Zanzibar' }));
  valueOf(await ann.call('chat.say', { channel: 'region', text: 'the parrot is mine' }));
  const exported = async (who: string): Promise<Export> => {
    const ran = await bluemarble('player', 'export', who);
    assert.deepEqual([ran.code, ran.err], [0, '']);
    return JSON.parse(ran.out) as Export;
  };
  const { player: number } = await exported('bob');
  valueOf(await ann.ask('mail.send', { to: number, text: 'dig under the palm', gold: 5, items: [] }));
  const all = await exported('Zanzibar');
  for (const said of SAID) assert.ok(JSON.stringify(all.rows).includes(said), said);
  for (const { of } of all.rows) assert.ok(all.purposes[of], of);
  assert.equal(new Set(all.rows.map(({ of, key }) => `${of} ${String(key)}`)).size, all.rows.length, 'each row once');
  assert.ok(
    all.rows.some(({ of }) => of === 'roster'),
    'the store is asked, too',
  );
  assert.ok(JSON.stringify(all.history).includes('mail.send'));

  const beforeErasure = new Date().toISOString();
  const asked = JSON.parse(
    (await bluemarble('player', 'erase', 'Zanzibar', '--in', '0', '--why', 'asked on Monday', '--json')).out,
  ) as { readonly kind: string; readonly staffCall: number };
  assert.equal(asked.kind, 'waiting');
  const ole = (await bluemarble('access', 'service-key', 'ole', '--all')).out;
  const confirmed = await fetch(`http://127.0.0.1:${ports[0]}/v1/call/staff.confirm?confirms=${asked.staffCall}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${ole}` },
  });
  assert.equal(confirmed.status, 200, await confirmed.text());
  await order(world, { kind: 'kill', nodes: ['leader:auth'] });
  await order(world, { kind: 'kill', nodes: ['west'] });
  const { nodes } = await until(world, (view) => !allUp(view));
  await order(world, {
    kind: 'restart',
    nodes: nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => name),
  });
  await until(world, allUp);

  const isErased = async (): Promise<boolean> => {
    const { code, out } = await bluemarble('player', 'erasures', '--json');
    return code === 0 && (JSON.parse(out) as readonly { readonly state: string }[])[0]?.state === 'in old files';
  };
  await waitUntil('every log has forgotten the player', isErased);
  const list = join(world.folder, '..', 'erased.json');
  writeFileSync(list, (await bluemarble('player', 'erasures', '--json')).out);
  assert.match(
    (await bluemarble('player', 'erasures', '--repeat', list)).err,
    /^This needs a second person.* `bluemarble access confirm \d+`\.$/,
  );
  const left = await exported(String(all.player));
  for (const said of SAID)
    assert.equal(JSON.stringify(left.rows.filter(({ of }) => of !== 'chat')).includes(said), false, said);
  assert.equal((await ann.ask('holdings.mine')).kind === 'done', false, 'nobody plays on as the player');
  const history = valueOf(await bob.call('chat.history', { channel: 'region' }));
  assert.deepEqual(
    history.map((message) => message.text),
    ['-'],
  );
  assert.equal(valueOf(await bob.call('holdings.mine', null)).gold, 1_000);

  await t.test(
    'a restore brings the text back, and `erasures` says so until it is gone',
    { skip: untilNight },
    async () => {
      const restored = await bluemarble('region', 'restore', 'east', '--to', beforeErasure, '--force');
      assert.equal(restored.code, 0, restored.err);
      await until(world, allUp);
      await waitUntil('the region has forgotten the player again', isErased);
      assert.match((await bluemarble('feature', 'call', 'erased.upTo', '{}', '--region', 'east')).out, /"upTo": ?1/);
      assert.doesNotMatch(JSON.stringify((await exported(String(all.player))).rows), /the parrot is mine/);
    },
  );
});
