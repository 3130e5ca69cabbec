// `publish` and `status` name the values that a change takes away, and the goods that it leaves locked.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { lossLines } from '../../src/host/publish/change-trial.ts';
import { hiddenValueLines } from '../../src/host/code/hidden-values.ts';
import type { LogTrial } from '../../src/host/code/log-trial.ts';
import { strandedGoods } from '../../src/host/status/removed-goods.ts';
import type { GroupAudit } from '../../src/wire/status/status.ts';

const NOTHING: LogTrial = { log: 'economy', entry: 1, features: [], waitMs: 0, lost: [], held: [], unrecorded: [] };
const HELD = [{ feature: 'auction', gold: 1_200, items: 1 }];

test('a deleted column is named once, with its rows in all regions', () => {
  const lost = [{ kind: 'column', name: 'camp.fires.heat', rows: 2 }] as const;
  const lines = lossLines(['eu', 'asia'].map((log) => ({ ...NOTHING, log, lost })));
  assert.equal(lines.length, 1);
  assert.match(lines.join(), /deletes the values of camp\.fires\.heat in 4 rows.*\.was\('heat'\)/);
});

test('a removed feature is named with its goods, or with the lack of a record', () => {
  const [held, unrecorded] = lossLines([{ ...NOTHING, held: HELD, unrecorded: ['pawn'] }]);
  assert.match(
    held ?? '',
    /^"auction" still holds 1,200 gold and 1 item in economy.*\$release-goods.*--region economy/,
  );
  assert.match(unrecorded ?? '', /^"pawn" may still hold gold or items/);
});

test('status names held goods until the farthest copy has released them', () => {
  const copy = (applied: number, facts: object): GroupAudit => {
    return { group: 'economy', applied, epoch: undefined, stateHash: 0, facts: { 'holdings.audit': {}, ...facts } };
  };
  const holding = copy(5, { '$held-goods': HELD });
  assert.match(strandedGoods([copy(4, {}), holding])[0]?.text ?? '', /"auction" holds 1,200 gold and 1 item/);
  assert.deepEqual(strandedGoods([holding, copy(6, {})]), []);
});

test('a renamed column of a convergent feature is named, since its values stay behind', () => {
  const before = world({ polls: feature('convergent', { votes: table({ poll: t.int.key, yes: t.counter }) }) });
  const after = world({
    polls: feature('convergent', { votes: table({ poll: t.int.key, ayes: t.counter.was('yes') }) }),
  });
  assert.match(hiddenValueLines(before, after).join(), /^This change hides the values of polls\.votes\.yes\./);
  assert.deepEqual(hiddenValueLines(before, before), []);
});
