// Two rules for one column of times: a new file is refused, and stored code runs the first.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { enterLoad } from '../../src/base/former-code.ts';
import { AuthoredGroup } from '../support/authored-group.ts';

const lamps = feature('linearizable', { lamps: table({ lamp: t.int.key, outAt: t.time, rule: t.text(8) }) })
  .commands({
    light: takes(
      { lamp: t.int },
      ({ lamps: all, now }, { lamp }) => void all.put({ lamp, outAt: now + 1_000, rule: '' }),
    ),
  })
  .queries({ rule: takes({ lamp: t.int }, ({ lamps: all }, { lamp }) => all.get(lamp)?.rule ?? null) })
  .at('lamps.outAt', ({ lamps: all }, { lamp }) => void all.update(lamp, { rule: 'first' }))
  .at('lamps.outAt', ({ lamps: all }, { lamp }) => void all.update(lamp, { rule: 'second' }));

test('in stored code, the first of two rules for one column runs', () => {
  assert.throws(() => world({ lamps }), /two rules for lamps.outAt/);
  const endLoad = enterLoad(true);
  let group: AuthoredGroup;
  try {
    group = new AuthoredGroup(world({ lamps }));
  } finally {
    endLoad();
  }
  const ask = group.player(1);
  ask('lamps.light', { lamp: 1 });
  group.timeMs += 1_000;
  ask('lamps.light', { lamp: 2 });
  assert.equal(ask('lamps.rule', { lamp: 1 }), 'first');
});
