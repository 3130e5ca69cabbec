// Staff name one log of a region, and reach the rows in another.
import assert from 'node:assert/strict';
import test from 'node:test';

import { SanctionsOutbox } from '../../../src/services/sanctions/sanctions-outbox.ts';
import { EDIT_ROWS, FIND_PERSONAL, type PersonalPage } from '../../../src/wire/personal.ts';
import { SANCTIONS_AT_ONCE } from '../../../src/wire/staff/sanction-calls.ts';
import { BossFight } from '../../support/boss-fight.ts';
import { EdgeWorld, GATEWAY, northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { untilNight } from '../../support/nightly.ts';
import { call, feature, t, table, takes, world as worldOf } from 'bluemarble';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import type { OutsideCall, StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import { plainSecrets } from '../../support/tiny-world.ts';

const [NORTH, SOUTH] = [300, -300].map((metres) => ({ ...northOfEdge(metres), up: 0 }));

test('an edit follows its row and runs once, and a search finds a player in a zone', { skip: untilNight }, async () => {
  const fight = await BossFight.begin(10_000);
  assert.equal(await fight.change(SPLIT), 'done');
  await fight.finished();
  const id = await fight.operate('raid.summon', { place: NORTH, health: 5 }, ZONE);
  const edit = (place: unknown, set: object | null, log: string, key: string): Promise<unknown> => {
    const was = { id, place, health: 5, turnsAt: null };
    const args = [{ of: 'raid.bosses', key: id, was, set }];
    return fight.world.operate(GATEWAY, { call: EDIT_ROWS, args, region: log, id: key });
  };
  assert.deepEqual(await edit(NORTH, { place: SOUTH }, ZONE, 'move'), { edited: 1 });
  assert.deepEqual(await edit(SOUTH, null, ZONE, 'delete'), { edited: 1 });
  assert.deepEqual(await edit(SOUTH, null, ZONE, 'delete'), { edited: 1 }, 'a repeat gets the first answer');
  assert.deepEqual(await edit(SOUTH, null, 'eu', 'again'), { edited: 0 });
  for (const { player, strikes } of fight.fighters) {
    const { rows } = (await fight.operate(FIND_PERSONAL, { player, from: null })) as PersonalPage;
    assert.ok(Number(rows.find(({ of }) => of === 'raid.fighters')?.row['strikes']) >= strikes);
  }
});

test('a new zone gets its first tile only once it has the newest sanction', async (t) => {
  const edge = await new EdgeWorld([]).start();
  const { world } = edge;
  for (let at = 0; at <= SANCTIONS_AT_ONCE; at++)
    await edge.operate('moderation.close', { call: `shop.buy${at}`, reason: 'A check.' });
  // The usual delivery lags behind, as it does with a long list.
  t.mock.method(SanctionsOutbox.prototype, 'next', () => []);
  assert.equal(await edge.change(SPLIT), 'done');
  await edge.finished();
  let audits: Loose[] = [];
  void Promise.all([...world.nodes.values()].map((node) => node.audit(true))).then((all) => (audits = all));
  await edge.until('all nodes have counted', () => audits.length > 0);
  const copies = audits.flatMap(({ groups }) => groups).filter(({ group }) => group === ZONE);
  assert.equal(Math.max(...copies.map(({ facts }) => facts['sanctions.row-counts'].list)), SANCTIONS_AT_ONCE + 1);
});

test('a confirmed call follows its row into a zone, and both people get its one answer', async () => {
  const yard = feature('regional', { posts: table({ id: t.id, place: t.place, coats: t.int.default(0) }) }).commandsBy(
    'operator',
    {
      raise: takes({ place: t.place }, ({ posts }, { place }) => posts.insert({ place }).id),
      paint: call({ takes: { id: t.int }, returns: t.int, needsSecond: true }, ({ posts }, { id }) => {
        return posts.update(id, { coats: (posts.get(id)?.coats ?? 0) + 1 }).coats;
      }),
    },
  );
  const edge = await new EdgeWorld(worldOf({ yard }, { stock: [] })).start();
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: 2 ** 42, calls: undefined });
  const ask = async (asked: Partial<OutsideCall>): Promise<StaffAnswer | undefined> => {
    let answer: StaffAnswer | undefined;
    const whole = { call: 'yard.paint', args: { id }, region: 'eu', why: 'a test', id: 'first', key, ...asked };
    void edge.world
      .node(GATEWAY)
      .call?.(whole)
      .then((found) => (answer = found));
    await edge.until('the call is answered', () => answer !== undefined);
    return answer;
  };
  const id = await edge.operate('yard.raise', { place: NORTH });
  const confirms = (await ask({ by: 'mia' }))?.staffCall ?? 0;
  assert.equal(await edge.change(SPLIT), 'done');
  await edge.finished();
  for (const asked of [{ by: 'tom', confirms }, { by: 'tom', confirms }, { by: 'mia' }])
    assert.partialDeepStrictEqual(await ask(asked), { kind: 'done', value: 1 });
  const second = await ask({ by: 'mia', id: 'second' });
  assert.equal(second?.kind, 'waiting');
  assert.partialDeepStrictEqual(await ask({ by: 'tom', confirms: second.staffCall ?? 0 }), { value: 2 });
});
