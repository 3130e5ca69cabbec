// `publish` and `status` name the values that a change takes away, and the goods that it leaves locked.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, removed, t, table, world } from 'bluemarble';
import { lossLines } from '../../src/host/publish/change-trial.ts';
import { unnamedLosses } from '../../src/presets/changes/unnamed-losses.ts';
import type { LogTrial } from '../../src/host/code/log-trial.ts';
import { exportedFeatures } from '../../src/presets/exported-features.ts';
import { strandedGoods } from '../../src/host/status/removed-goods.ts';
import type { GroupAudit } from '../../src/wire/status/status.ts';

const NOTHING: LogTrial = { log: 'economy', entry: 1, features: [], waitMs: 0, lost: [], held: [], unrecorded: [] };
const HELD = [{ feature: 'auction', gold: 1_200, items: 1 }];

test('a deleted column is named once, with its rows in all regions', () => {
  const lost = [{ kind: 'column', name: 'camp.fires.heat', rows: 2 }] as const;
  const lines = lossLines(['eu', 'asia'].map((log) => ({ ...NOTHING, log, lost })));
  assert.equal(lines.length, 1);
  assert.match(lines.join(), /deletes the values of camp\.fires\.heat in 4 rows/);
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

function polls(parts: object, guarantee: 'convergent' | 'tunable' = 'convergent') {
  return exportedFeatures(world({ polls: feature(guarantee, parts as never) }));
}

test("a new file can't lack a table or column of the CRDT store, or change its type", () => {
  const votes = (columns: object) => ({ votes: table({ poll: t.int.key, ...columns }) });
  for (const guarantee of ['convergent', 'tunable'] as const) {
    const before = polls(votes({ yes: t.counter, no: t.counter, topic: t.text(9) }), guarantee);
    const refusal = (parts: object) => unnamedLosses([], before, { features: polls(parts, guarantee) });
    const rest = { no: t.counter, topic: t.text(20) };
    assert.match(
      refusal(votes({ ayes: t.counter.was('yes'), ...rest })) ?? '',
      /lacks polls\.votes\.yes\..*`yes: removed`$/,
    );
    assert.match(refusal({ ballots: votes(rest).votes }) ?? '', /^the file lacks polls\.votes\..*`votes: removed`$/);
    assert.match(refusal(votes({ ...rest, yes: t.int })) ?? '', /^polls\.votes\.yes gets another type/);
    assert.match(refusal(votes({ ...rest, yes: t.counter, topic: t.list(t.int, 2) })) ?? '', /topic gets another type/);
    assert.match(refusal(votes({ yes: removed, no: removed, topic: t.text(9) })) ?? '', /^polls\.votes gets/);
    assert.equal(refusal(votes({ yes: removed, ...rest, more: t.int })), undefined);
    assert.equal(refusal({ votes: removed }), undefined);
    assert.match(unnamedLosses([], before, { features: [] }) ?? '', /retired = \['polls'\]/);
    assert.equal(unnamedLosses([], before, { features: [], retired: ['polls'] }), undefined);
  }
});
