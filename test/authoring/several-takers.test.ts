// Several features handle one event: it travels once, and each handler succeeds or fails alone.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, reject, t, table, world } from 'bluemarble';
import { deliverEvents } from '../../src/wire/events/events.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { retryEvents } from '../../src/wire/events/skipped-events.ts';
import { ALWAYS_EVENTS_MAX } from '../../src/world/core/outboxes.ts';
import { serviceCommand } from '../support/asked-group.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { LogLinks } from '../support/log-links.ts';

const [ECONOMY, EU, ASIA] = [2, 103, 104];

/** `ends` says how the handler of each feature ends now. */
function hunting(ends: Record<string, 'rejects' | 'throws' | undefined> = {}, ran: string[] = []) {
  const hunt = feature('regional', { shot: event({}) }).commands({ shoot: ({ send }) => send('shot', {}) });
  const counting = (name: string) =>
    feature('linearizable', { shots: table({ id: t.id }) })
      .on(hunt, 'shot', ({ shots }) => {
        shots.insert({});
        ran.push(name);
        if (ends[name] === 'throws') throw new Error(`a bug in ${name}`);
        return ends[name] === 'rejects' ? reject('no') : undefined;
      })
      .queries({ count: ({ shots }) => shots.count });
  return world({ hunt, first: counting('first'), second: counting('second'), third: counting('third') });
}

function linked(features: ReturnType<typeof hunting>) {
  const log = (promise: string, number: number): AuthoredGroup =>
    new AuthoredGroup(
      features.filter((each) => each.promise === promise),
      { number, name: promise, otherRegions: [], homeOf: () => ECONOMY },
    );
  const [economy, eu] = [log('linearizable', ECONOMY), log('regional', EU)];
  const links = new LogLinks(new Map([economy, eu].map((each, at) => [at === 0 ? ECONOMY : EU, each])));
  const ask = economy.player(1);
  eu.player(1)('hunt.shoot');
  return {
    economy,
    links,
    counts: () => ['first', 'second', 'third'].map((name) => ask(`${name}.count`)),
    retry: () => economy.apply(serviceCommand('events.retry', encodeWith(retryEvents.args, { after: 0 }))),
  };
}

test("an event travels once, its handlers run in the world's order, and one that rejects is rolled back alone", () => {
  const ran: string[] = [];
  const { links, counts } = linked(hunting({ second: 'rejects' }, ran));
  assert.equal(links.pending(EU, ECONOMY)?.events.length, 1);
  links.settle();
  assert.deepEqual(ran, ['first', 'second', 'third']);
  assert.deepEqual(counts(), [1, 0, 1]);
});

test('a retry gives a skipped event only to the handlers that threw, also after a restart', () => {
  const ends: Parameters<typeof hunting>[0] = { first: 'throws', third: 'throws' };
  const { economy, links, counts, retry } = linked(hunting(ends));
  links.settle();
  assert.deepEqual(counts(), [0, 1, 0]);
  economy.machine.restore(economy.machine.snapshot());
  ends['first'] = undefined;
  retry();
  assert.deepEqual(counts(), [1, 1, 0]);
  ends['third'] = undefined;
  retry();
  retry();
  assert.deepEqual(counts(), [1, 1, 1]);
});

test('an event for all regions goes to none while the queue to one of them is full', () => {
  const bells = feature('linearizable', { rung: event({}) }).commands({
    fill: ({ send }) => Array.from({ length: ALWAYS_EVENTS_MAX }).forEach(() => send('rung', {}, ASIA)),
    ring: ({ trySend }) => trySend('rung', {}),
  });
  const features = world({ bells, ears: feature('regional', {}).on(bells, 'rung', () => {}) });
  const here = { number: ECONOMY, name: 'economy', otherRegions: [EU, ASIA], homeOf: () => ECONOMY };
  const economy = new AuthoredGroup(
    features.filter(({ promise }) => promise === 'linearizable'),
    here,
  );
  const ann = economy.player(1);
  ann('bells.fill');
  assert.equal(ann('bells.ring'), false);
  assert.equal(new LogLinks(new Map([[ECONOMY, economy]])).pending(ECONOMY, EU), undefined);
});

test('an event gets one answer while the way back is full, and a retry runs the other handlers', () => {
  const hunt = feature('regional', { shot: event({}) }).commands({ shoot: ({ send }) => send('shot', {}) });
  const answering = () =>
    feature('linearizable', { shots: table({ id: t.id }), seen: event({}) })
      .on(hunt, 'shot', ({ shots, send }) => void (shots.insert({}) && send('seen', {}, EU)))
      .commands({ fill: ({ send }) => Array.from({ length: ALWAYS_EVENTS_MAX }).forEach(() => send('seen', {}, EU)) })
      .queries({ count: ({ shots }) => shots.count });
  const [first, second, third] = [answering(), answering(), answering()];
  const hear = () => {};
  const ears = feature('regional', {}).on(first, 'seen', hear).on(second, 'seen', hear).on(third, 'seen', hear);
  const { economy, links, counts, retry } = linked(world({ hunt, first, second, third, ears }) as never);
  economy.player(1)('first.fill');
  const batch = { origin: EU, events: links.pending(EU, ECONOMY)?.events ?? [] };
  economy.apply(serviceCommand('events.deliverToFull', encodeWith(deliverEvents.args, batch)));
  assert.deepEqual(counts(), [1, 0, 0]);
  retry();
  assert.deepEqual(counts(), [1, 1, 1]);
});
