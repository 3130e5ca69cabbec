// An undo follows an exploit through the real audit log, and leaves land and used items alone.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { holdings } from '../../../src/system/holdings.ts';
import { holdingsStaff } from '../../../src/system/holdings-staff.ts';
import { land } from '../../../src/demo/land.ts';
import { undo } from '../../../src/system/undo.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { Taint } from '../../../src/system/taint/taint.ts';
import { findingsOf } from '../../../src/system/taint/verdicts.ts';
import { type Answer, AskedGroup } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';

function valueOf<Value>(answer: Answer): Value {
  return answer.kind === 'done' ? (answer.value as Value) : assert.fail(JSON.stringify(answer));
}

test('a cheat keeps the land that they bought, and pays nothing for an item that is used up', () => {
  const taint = new Taint({ fromMs: 0, toMs: Infinity, call: 'holdings.give', rightful: 0 });
  const group = new AskedGroup(
    [holdings, holdingsStaff, land, undo] as readonly Feature[],
    undefined,
    (all) =>
      createVersionedMachine(onlyThese(all), NOWHERE, undefined, (line) => taint.take({ ...line, log: 'economy' }))
        .machine,
  );
  const held = (): HoldingsView => valueOf(group.query(1, 'holdings.mine'));
  group.ask(1, 'holdings.open');
  const own = held().items;
  valueOf(group.serve('holdings.take', { player: 1, gold: 1_000, items: [] }));
  for (let use = 0; use < 3; use++) {
    valueOf(group.serve('holdings.give', { player: 1, gold: 500, items: [] }));
    valueOf(group.serve('holdings.give', { player: 1, gold: 0, items: ['potion'] }));
  }
  valueOf(group.ask(1, 'land.claim', { at: { cell: '1'.padStart(15, '0'), isLand: true, place: { lat: 0, lon: 1 } } }));
  const [used, ...unused] = held()
    .items.filter(({ kind }) => kind === 'potion')
    .map(({ id }) => id);
  valueOf(group.serve('holdings.take', { player: 1, gold: 0, items: [used] }));

  const { player, verdict, gold, items, refund } = findingsOf(taint).suspects[0] ?? assert.fail();
  assert.deepEqual([gold, items], [held().gold, unused]);
  valueOf(group.serve('undo.open', { cause: 'a fault', planned: 1 }));
  valueOf(group.serve('undo.add', { plan: 1, losses: [{ player, verdict, gold, items, refund, evidence: '' }] }));
  valueOf(group.serve('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: '' }));
  valueOf(group.serve('undo.take', { plan: 1, player, goldLeft: gold, itemsLeft: items }));
  assert.deepEqual([held().gold, held().items], [0, own]);
  assert.equal(valueOf<readonly unknown[]>(group.query(1, 'land.mine')).length, 1);
});
