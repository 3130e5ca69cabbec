// Which corrections of rows by hand a feature allows.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, world } from 'bluemarble';
import type { Correctable, Correction } from '../../../src/world/rows/corrections.ts';

const NOW_MS = 1_000;
const lots = { lot: t.id, seller: t.player, title: t.text(20), gold: t.int, endsAtMs: t.time };
const before = { lot: 1, seller: 12, title: 'a rope', gold: 5, endsAtMs: 2_000 };

function faultOf(made: object, set: Correction['set'], name = 'lots'): string | undefined {
  return (made as Correctable).editFault({ table: name, before, set, nowMs: NOW_MS });
}

test('rows of a feature that uses holdings are corrected only as its author says', () => {
  const [plain] = world({ auction: feature('linearizable', { lots: table(lots) }) });
  const [closed] = world({ auction: feature('linearizable', { holdings, lots: table(lots) }) });
  const [checked] = world({
    auction: feature('linearizable', {
      holdings,
      lots: table(lots).checkedBy((was, is) => (is?.gold === was.gold ? undefined : 'its gold is set aside')),
    }),
  });
  assert.ok(plain !== undefined && closed !== undefined && checked !== undefined);
  assert.equal(faultOf(plain, { title: 'a good rope' }), undefined);
  assert.match(faultOf(closed, { title: 'a good rope' }) ?? '', /may promise gold or items.*checkedBy/);
  assert.equal(faultOf(checked, { title: 'a good rope' }), undefined);
  assert.equal(faultOf(checked, { gold: 6 }), 'its gold is set aside');
  assert.equal(faultOf(checked, null), 'its gold is set aside');
});

test("a correction that its columns can't take has a sentence", () => {
  const [plain] = world({ auction: feature('linearizable', { lots: table(lots) }) });
  assert.ok(plain !== undefined);
  const faults = [{ lot: 2 }, { title: 7 }, { colour: 'red' }, { endsAtMs: NOW_MS }].map((set) => faultOf(plain, set));
  assert.deepEqual(
    faults.map((fault) => fault?.split(' ')[0]),
    ['lot', 'title', 'lots', 'endsAtMs'],
  );
  assert.equal(faultOf(plain, {}, 'bids'), 'there is no table bids');
  assert.equal(faultOf(plain, { endsAtMs: NOW_MS + 1 }), undefined);
});

test('a correction says the whole row as it was seen, and so whom it is about', () => {
  const [plain] = world({
    auction: feature('linearizable', {
      lots: table({ ...lots, bidders: t.list(t.object({ bidder: t.player, gold: t.int }), 10) }),
    }),
  });
  assert.ok(plain !== undefined);
  const { editFault, playersIn } = plain as unknown as Correctable;
  assert.match(editFault({ table: 'lots', before, set: null, nowMs: NOW_MS }) ?? '', /bidders is missing/);
  const row = {
    ...before,
    bidders: [
      { bidder: 3, gold: 5 },
      { bidder: 4, gold: 6 },
    ],
  };
  assert.equal(editFault({ table: 'lots', before: row, set: null, nowMs: NOW_MS }), undefined);
  assert.deepEqual(playersIn('lots', row), [12, 3, 4]);
  assert.deepEqual([playersIn('lots', { seller: 'ada', bidders: 7 }), playersIn('bids', row)], [[], []]);
});
