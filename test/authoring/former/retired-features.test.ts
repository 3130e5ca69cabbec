// Bytes that older code has left in a log are still read: those of removed features, and those of events.
//
// Release 0.4.0 has written `retired-logs.json`, with the code of `retired-game.ts`. `pawn` ran as code of 0.1.0, which
// kept no record of held goods, and left its counter and its timers under a former name. `vault` and `$goods` ran as code
// of 0.3.0. In each log Ann holds 300 gold, and Bob 20. The logs' revision was then set to 3.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, world } from 'bluemarble';
import { ByteReader } from '../../../src/base/bytes.ts';
import { atOnce } from '../../../src/base/slices.ts';
import { land } from '../../../src/demo/land.ts';
import { EDIT_ROWS, editRows } from '../../../src/wire/personal.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import { featureThatReads } from '../../../src/world/core/former-layouts.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { ChangingLog } from '../../support/changing-log.ts';
import { personalRows } from '../../support/personal-rows.ts';
import { mine, paid, pawnshop, teller, vault } from './retired-game.ts';
import stored from './retired-logs.json' with { type: 'json' };

const [ANN, BOB] = [1, 2];
const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'base64'));

function storedLog(name: 'pawn' | 'vault'): ChangingLog {
  const [first, ...later] =
    name === 'pawn' ? [world({ pawn: pawnshop(false) }), world({ pawn: pawnshop(true) })] : [world({ vault })];
  const log = new ChangingLog(first);
  log.failed = ({ cause }) => assert.fail(String(cause));
  log.resume(bytes(stored[name]), [...later, world({ teller })]);
  return log;
}

function rowsOf(log: ChangingLog, name: string, player: number) {
  return personalRows((query) => log.read(query), player).filter(({ of }) => of.includes(`${name}.`));
}

function erase(log: ChangingLog, name: string, player: number): void {
  const edits = rowsOf(log, name, player).flatMap(({ of, key, erased }) => (erased ? [{ of, key, ...erased }] : []));
  assert.deepEqual(log.serve(EDIT_ROWS, editRows, edits), { edited: 1 });
}

for (const name of ['pawn', 'vault'] as const) {
  test(`an export finds the rows of the removed ${name}, and an erasure blanks them for good`, () => {
    const log = storedLog(name);
    const notes = (): unknown[] => [ANN, BOB].flatMap((each) => rowsOf(log, name, each).map(({ row }) => row['note']));
    assert.deepEqual(notes(), ['ring', 'lamp']);
    erase(log, name, ANN);
    log.reload();
    assert.equal(notes().includes('ring'), false);
    assert.equal(notes().at(-1), 'lamp');
  });
}

test('a feature without a record returns with its rows, its numbers and its timers, and frees its goods', () => {
  const log = storedLog('pawn');
  assert.deepEqual(log.heldGoods(), []);
  erase(log, 'pawn', BOB);
  assert.equal(log.publish(world({ teller, pawn: pawnshop(true) })), undefined);
  assert.deepEqual((log.ask(ANN, 'pawn.all') as unknown[])[0], { id: 1, gold: 300, note: 'ring' });
  // Its timer has paid one gold already, and must not pay again.
  log.pass(1_000);
  assert.equal(log.ask(ANN, 'teller.gold'), 701);
  log.ask(ANN, 'pawn.free', { gold: 300 });
  assert.equal(log.ask(ANN, 'teller.gold'), 1_001);
  assert.equal(log.ask(ANN, 'pawn.hold', { gold: 5, note: '' }), 3);
});

test('an operator releases the goods of a removed feature with an owned table', () => {
  const log = storedLog('vault');
  assert.deepEqual(log.heldGoods(), [{ feature: 'vault', gold: 320, items: 0 }]);
  assert.deepEqual(log.release('vault'), { gold: 320, items: 0, isDone: true });
  assert.equal(log.ask(ANN, 'teller.gold'), 1_000);
});

test('a feature with an owned table returns with its rows and its record', () => {
  const log = storedLog('vault');
  assert.equal(log.publish(world({ teller, vault })), undefined);
  assert.deepEqual(log.ask(BOB, 'vault.mine'), { player: BOB, gold: 20, note: 'lamp' });
  log.ask(ANN, 'vault.free', { gold: 300 });
  log.publish(world({ teller }));
  assert.deepEqual(log.heldGoods(), [{ feature: 'vault', gold: 20, items: 0 }]);
});

test('a removed $goods without heirs is read, and a version that no release has saved is not', () => {
  const [file, { version }] = [world({ mine }), stored.goods];
  const goods = featureThatReads(file, { name: '$goods', version }) ?? assert.fail('no code reads it');
  const reader = new ByteReader(bytes(stored.goods.bytes));
  const state = atOnce(goods.load(reader, new Map(goods.needs.map((need) => [need, {}]))));
  reader.end();
  assert.deepEqual(
    goods.tables?.(state).flatMap((table) => [...table]),
    [{ bag: 7, reportedAt: 5 }],
  );
  assert.equal(featureThatReads(file, { name: '$goods', version: version + 1 }), undefined);
});

const eventOf = ({ events = [] }: Pick<Feature, 'events'>) => events[0]?.event.args ?? assert.fail('no handler');

test('a handler reads an event whose values travel by position', () => {
  const shop = feature('linearizable', { paid: event(paid) });
  const file = world({ shop, books: feature('linearizable', {}).on(shop, 'paid', () => {}) });
  const args = eventOf(file.find(({ name }) => name === 'books') ?? {});
  assert.deepEqual(decodeWith(args, bytes(stored.paid)), { gold: 300, note: 'ring', player: null });
});

test('a stock feature sends the same bytes as in release 0.4.0', () => {
  assert.deepEqual(encodeWith(eventOf(land as Feature), { claim: 3, owner: 4 }), bytes(stored.taxDue));
});
