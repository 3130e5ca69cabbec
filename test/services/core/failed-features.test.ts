import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { failedFeatures } from '../../../src/services/core/failed-features.ts';
import type { NodeSetting } from '../../../src/services/core/node-role.ts';
import { openRules } from '../../../src/services/core/open-rules.ts';
import type { GroupPlan } from '../../../src/services/topology/topology.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { memory } from '../../support/plenty-of-memory.ts';

test('status has the sentence by which a call failed, whatever was thrown', () => {
  const clock = new VirtualClock();
  const troubles = new Troubles(clock);
  const logged: unknown[] = [];
  const logger = { log: (...words: unknown[]) => void logged.push(words) };
  const failed = failedFeatures({ ports: { clock, logger }, troubles } as unknown as NodeSetting);
  const causes = [
    new Error('the shop is empty'),
    'no error',
    undefined,
    Object.create(null),
    new Error('x'.repeat(10_000)),
  ];
  for (const [place, cause] of causes.entries()) failed({ log: 'economy', at: `shop.buy${place}`, cause });
  const texts = troubles.list().map(({ text }) => text);
  assert.equal(
    texts[0],
    'your feature code failed in shop.buy0: Error: the shop is empty. The call was rolled back. Fix the code and publish it. The stack trace is in log.jsonl, event feature-threw',
  );
  assert.deepEqual(
    texts.slice(1, 4).map((text) => text.split('.')[1]),
    ['buy1: no error', 'buy2: undefined', 'buy3: something without a text'],
  );
  assert.ok((texts[4]?.length ?? 0) < 1_000);
  assert.equal(logged.length, causes.length);
});

test("new rules end the troubles of a studio's code in their log, and no others", () => {
  const clock = new VirtualClock();
  const troubles = new Troubles(clock);
  const ports = { clock, logger: { log: () => {} } };
  const setting = {
    ports,
    troubles,
    features: [],
    topology: { groups: [], regions: [] },
    memory,
  } as unknown as NodeSetting;
  const failed = failedFeatures(setting);
  failed({ log: 'economy', at: 'shop.buy', cause: 'empty' });
  failed({ log: 'economy', at: 'trade.give', cause: 'a bug', isStock: true });
  failed({ log: 'eu', at: 'field.strike', cause: 'no weapon' });
  openRules(setting, { name: 'economy', number: 1, features: [] } as unknown as GroupPlan).changed?.(7);
  assert.deepEqual(
    troubles.list().map(({ about }) => about),
    ['trade.give in economy', 'field.strike in eu'],
  );
});

/** Returns the troubles of a node in which a timer threw `agoMs` before a publish. */
function afterTimerFailed(agoMs: number) {
  const tower = feature('regional', { bells: table({ id: t.id, ringsAt: t.time.optional }) })
    .commands({ wind: ({ bells, now }) => bells.insert({ ringsAt: now + 1 }).id })
    .at('bells.ringsAt', () => assert.fail('cracked'));
  const features = world({ tower }).filter(({ name }) => name === 'tower');
  const here = { number: 1, name: 'eu', otherRegions: [], homeOf: () => undefined };
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs, wallMs: () => log.timeMs + agoMs };
  let troubles = new Troubles(clock);
  const ports = { clock, logger: { log: () => {} } };
  const setting = {
    ports,
    troubles,
    features: [],
    topology: { groups: [], regions: [] },
    memory,
  } as unknown as NodeSetting;
  const failed = failedFeatures(setting);
  const plan = { name: 'eu', number: 1, features: [] } as unknown as GroupPlan;
  const rules = () => ({ ...onlyThese(features), overdue: openRules({ ...setting, troubles }, plan).overdue });
  const log = new AskedGroup(features, here, () => createVersionedMachine(rules(), here, failed).machine);
  for (let row = 0; row < 3; row++) log.ask(7, 'tower.wind');
  log.timeMs += 1;
  log.ask(7, 'tower.wind');
  openRules(setting, plan).changed?.(7);
  // A restore or a power cut leaves the node nothing but the log's state.
  const restart = (downMs: number): void => {
    log.timeMs += downMs;
    troubles = new Troubles(clock);
    log.restart();
  };
  return { clock, log, restart, texts: () => troubles.list().map(({ text }) => text) };
}

test('after a publish, status names a timer that failed before it, until the log runs it again', () => {
  const { clock, texts } = afterTimerFailed(0);
  clock.nowMs = 59_999;
  assert.match(texts().join(), /^tower\.bells\.ringsAt has failed, so its work is overdue/);
  clock.nowMs = 60_000;
  assert.deepEqual(texts(), []);
});

test('a timer that fails in the new code too stays a trouble', () => {
  const { clock, log, texts } = afterTimerFailed(0);
  log.timeMs += 60_000;
  log.ask(7, 'tower.wind');
  clock.nowMs = 600_000;
  assert.match(texts().join(), /^your feature code failed in tower\.bells\.ringsAt/);
});

test('after restarts with nothing but a checkpoint, status names a failed timer until the log runs it again', () => {
  const { clock, restart, texts } = afterTimerFailed(0);
  restart(10_000);
  restart(10_000);
  clock.nowMs = 39_999;
  assert.match(texts().join(), /^tower\.bells\.ringsAt has failed, so its work is overdue/);
  clock.nowMs = 41_000;
  assert.deepEqual(texts(), []);
});

test("a clock that went back during a restart doesn't keep a timer overdue", () => {
  const { clock, restart, texts } = afterTimerFailed(0);
  restart(-3_600_000);
  clock.nowMs = 75_000;
  assert.deepEqual(texts(), []);
});

test('a replay of an old failure and its publish leaves no trouble', () => {
  assert.deepEqual(afterTimerFailed(3_600_000).texts(), []);
});
