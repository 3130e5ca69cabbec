// A world gets a catalogue in the middle of an undo plan, and the plan goes on.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, world } from 'bluemarble';
import { worldFeatures } from '../../src/presets/registry.ts';
import { type ItemsView, STACK_MAX } from '../../src/wire/economy/goods.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { ChangingLog } from '../support/changing-log.ts';
import { takeReachedLimits } from '../../src/base/reached-limits.ts';
import { timesReached } from '../support/reached-limits.ts';

const IN_LOG = ['holdings', 'holdings-staff', 'undo', '$setup'];
const featuresOf = (own: readonly Feature[]) => worldFeatures(own).filter(({ name }) => IN_LOG.includes(name));
const goods = holdings.with({ kinds: [{ kind: 'rope' }], props: { wear: t.int }, currencies: ['gems'] });
const catalogued = world({ shop: feature('linearizable', { goods }) }, { stock: [] });

test('a plan from before the catalogue takes its rest, and gives back all that it took', () => {
  const log = new ChangingLog(featuresOf([]), []);
  log.ask(1, 'holdings.open');
  const loss = { player: 1, verdict: 'guilty', gold: 100, items: [1, 3], refund: 0, evidence: '' };
  const one = { plan: 1, player: 1 };
  log.ask(0, 'undo.open', { cause: 'a quest', planned: 1 });
  log.ask(0, 'undo.add', { plan: 1, losses: [loss] });
  log.ask(0, 'undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: 'Sorry.' });
  const first = log.ask(0, 'undo.take', { ...one, goldLeft: 100, itemsLeft: [1] });
  assert.deepEqual(first, { gold: 100, items: [1], left: 1 });

  assert.equal(log.publish(featuresOf(catalogued)), undefined);
  log.restart();
  const rest = log.ask(0, 'undo.take', { ...one, goldLeft: 0, itemsLeft: [3], stacksLeft: [] });
  assert.deepEqual(rest, { gold: 0, items: [3], stacks: [], left: 0 });
  log.restart();
  assert.match(JSON.stringify(log.ask(1, 'undo.mine')), /"kind":"lantern","props":{"wear":0}/);
  assert.deepEqual(log.ask(0, 'undo.giveBack', one), { gold: 100, items: [1, 3], stacks: [] });
  const { gold, items } = log.ask(1, 'holdings.mine') as ItemsView;
  assert.deepEqual([gold, items.map(({ kind }) => kind)], [1_000, ['compass', 'lantern', 'rope']]);
});

test('a refund beyond the largest stack is reported', () => {
  const log = new ChangingLog(featuresOf([]), []);
  log.ask(1, 'holdings.open');
  log.publish(featuresOf(catalogued));
  takeReachedLimits();
  for (const [plan, count] of [STACK_MAX, 1].map((each, at) => [at + 1, each] as const)) {
    const lost = { gold: 0, items: [plan], stacks: [], refund: 0, stacksRefund: [{ kind: 'gems', count }] };
    log.ask(0, 'undo.open', { cause: 'a quest', planned: 1 });
    log.ask(0, 'undo.add', { plan, losses: [{ player: 1, verdict: 'guilty', evidence: '', ...lost }] });
    log.ask(0, 'undo.approve', { plan, revision: 1, why: 'ticket 9', text: 'Sorry.' });
    log.ask(0, 'undo.take', { plan, player: 1, goldLeft: 0, itemsLeft: [plan], stacksLeft: [] });
    assert.equal(timesReached('undo-refunds') > 0, plan === 2);
  }
});
