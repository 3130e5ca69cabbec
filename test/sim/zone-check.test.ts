// A studio's test learns which tables and scans would go wrong in zones.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature } from '../../src/authoring/define-feature.ts';
import { table } from '../../src/authoring/core/table.ts';
import { world } from '../../src/authoring/world.ts';
import { playerId } from '../../src/base/id.ts';
import { ZoneCheck } from '../../src/sim/simulate/zone-check.ts';
import { t } from '../../src/wire/columns.ts';
import { entryContext } from '../support/entry-context.ts';

test('the check names the scans of zoned features, and no search by the partition', () => {
  const guests = table({ player: t.player.key, kind: t.int.key });
  const inn = feature('regional', { guests, signs: table({ name: t.text(8).key, place: t.place }) }).commands({
    mine: ({ guests, player }) => guests.get({ player, kind: 1 }),
    toast: ({ guests }) => [...guests].length,
  });
  const apart = feature('regional', { guests }).commands({ toast: ({ guests }) => guests.count });
  const check = new ZoneCheck();
  const features = world({ inn, apart }).map((each) => check.watch(each));
  for (const each of features) {
    const state = each.create(new Map());
    for (const call of Object.values(each.commands).filter(({ by }) => by === 'player'))
      call.apply(state, null, { ...entryContext(), player: playerId(1) });
  }
  const { faults, scans } = check.report(features, ['inn', 'apart']);
  assert.match(faults.join(), /^inn\.signs names no partition/);
  assert.deepEqual(scans, ['inn.toast reads inn.guests as a whole, and would find only the rows of one zone']);
});
