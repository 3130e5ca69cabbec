// Exports and erasures reach the skipped events of stock features.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, world } from 'bluemarble';
import { decided } from '../../../src/wire/economy/orders.ts';
import { encodeEvent, openEvent } from '../../../src/wire/events/events.ts';
import { formOf } from '../../../src/wire/schema.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { EVENTS } from '../../../src/world/core/events.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { playerReported } from '../../../src/system/cases.ts';
import { editSkipped, skippedRowsOf } from '../../../src/world/personal/skipped-rows.ts';
import { markedStockEvent } from '../../../src/world/personal/stock-events.ts';
import { goodsBrought, goodsWanted } from '../../../src/world/shards/events.ts';
import { SkippedEvents } from '../../../src/world/core/skipped-events.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';
import { CAMP_OPTIONS, wares } from '../../support/camp-world.ts';
import { exported } from '../../support/personal-rows.ts';

/** Only a bug makes a stock feature skip an event, so these tests fill the list themselves. */
function keeping(body: Uint8Array, own: readonly Feature[] = []) {
  const skipped = new SkippedEvents(new UndoLog());
  skipped.keep({ event: openEvent(body).name, origin: 5, body });
  const keeper = { feature: { name: EVENTS } as Feature, state: { skipped } };
  const holders = [keeper, ...[...stockFeatures, ...own].map((each) => ({ feature: each, state: undefined }))];
  return {
    exportOf: (player: number) => exported(skippedRowsOf(holders, player)),
    /** Returns the event's bytes afterwards. */
    erase(player: number) {
      for (const { of, key, erased } of skippedRowsOf(holders, player))
        if (erased !== undefined) assert.ok(editSkipped(keeper, { of, key, ...erased }));
      assert.ok(skippedRowsOf(holders, player).every(({ erased }) => erased === undefined));
      return [...skipped.all][0]?.body;
    },
  };
}

const [REPORTED, REPORTER] = [7, 8];
const place = { region: 'eu', number: 3, subject: 'eu/3', seenIn: 'eu' };
const report = {
  ...place,
  player: REPORTED,
  by: REPORTER,
  why: 'insult',
  text: 'so rude',
  message: 'you fool',
} as const;
const reportWith = (changes: object): Uint8Array => encodeEvent(playerReported, { ...report, ...changes });

test('a skipped report loses the words of the erased player, and keeps those of the other one', () => {
  assert.deepEqual(keeping(reportWith({})).erase(REPORTER), reportWith({ text: '' }));
  assert.deepEqual(keeping(reportWith({})).erase(REPORTED), reportWith({ message: '' }));
});

test("a skipped report is exported for both players, and the reported one doesn't learn who sent it", () => {
  const { exportOf } = keeping(reportWith({}));
  assert.match(exportOf(REPORTER), /"by":8,"text":"so rude"/);
  assert.match(exportOf(REPORTED), /you fool/);
  assert.doesNotMatch(exportOf(REPORTED), /"by"|so rude/);
  assert.equal(exportOf(9), '[]');
});

test("a shard's skipped event loses the texts of the event that it carries, and keeps the goods", () => {
  const desk = feature('regional', { sent: event({ player: t.player, text: t.visibleText(40) }) });
  const own = world({ desk, box: feature('linearizable', {}).on(desk, 'sent', () => {}) });
  const sent = own.find(({ name }) => name === 'box')?.events?.[0]?.event ?? assert.fail();
  const waiting = (text: string) => ({
    player: 1,
    from: 5,
    gold: 9,
    items: [],
    event: encodeEvent(sent, { player: 1, text }),
  });
  const sums = { goldAtHome: 1, itemsAtHome: 0, goldBefore: 2, itemsBefore: 0 };
  for (const bodyWith of [
    (text: string) => encodeEvent(goodsWanted, { ...waiting(text), log: 2 }),
    (text: string) => encodeEvent(goodsBrought, { ...waiting(text), ...sums }),
  ]) {
    const log = keeping(bodyWith('my address'), own);
    assert.match(log.exportOf(1), /my address/);
    assert.deepEqual(log.erase(1), bodyWith('-'));
  }
});

test('each event that a stock log may skip names its player, and has no unknown text', () => {
  // Players write none of these texts.
  const known = ['kind', 'reason', 'region', 'channel', 'subject', 'seenIn'];
  const takers = stockFeatures
    .filter(({ promise }) => promise === 'linearizable' || promise === 'regional')
    .flatMap(({ events = [] }) => events)
    .filter(({ spoiled }) => spoiled === undefined);
  const unnamed = [];
  for (const { name, args, personal } of takers.map((taker) => markedStockEvent(taker.event))) {
    const [form, marks] = [formOf(args), JSON.stringify(personal?.marks)];
    if (!marks.includes('"kind":"player"')) unnamed.push(name);
    for (const [field, { kind }] of Object.entries(form.kind === 'object' ? form.fields : {}))
      if (kind === 'text') assert.ok(known.includes(field) || marks.includes(`"${field}":{`), `${name} ${field}`);
  }
  // Taking a piece only stores it. If the whole event fails, the log keeps that under its own name. A probe has only numbers.
  assert.deepEqual(unnamed, ['shards.widePiece', 'shards.returnDue', 'shards.probed', 'wilds.left']);
});

test("a skipped outcome of an order loses the erased player's texts, also if its rule is gone", () => {
  const forge = feature('regional', { wares }).reported('carved', { rune: t.visibleText(20), size: t.int }, () => {});
  const own = world({ forge }, CAMP_OPTIONS);
  const head = { by: { call: 'forge.carve', player: 7, session: 1, number: 1 }, isAwaited: false, bags: [] };
  const outcome = (name: string, values: object): Uint8Array =>
    encodeEvent(decided, { ...head, refusal: null, report: { feature: 'forge', name, note: JSON.stringify(values) } });
  const carved = outcome('carved', { rune: 'Ann', size: 2 });
  assert.deepEqual(keeping(carved, own).erase(8), carved);
  assert.deepEqual(keeping(carved, own).erase(7), outcome('carved', { rune: '-', size: 2 }));
  assert.deepEqual(keeping(outcome('gone', { rune: 'Ann' }), own).erase(7), outcome('gone', {}));
});
