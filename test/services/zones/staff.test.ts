// Staff name one log of a region, and reach the rows in another.
import assert from 'node:assert/strict';
import test from 'node:test';

import { EDIT_ROWS, FIND_PERSONAL, type PersonalPage } from '../../../src/wire/personal.ts';
import { BossFight } from '../../support/boss-fight.ts';
import { GATEWAY, northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';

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
