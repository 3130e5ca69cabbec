// Features in different logs meet by events: each is taken exactly once, in one step with what it brings about.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, eventTo, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { type EventShape, integer, object, text } from 'bluemarble/feature';
import type { Surroundings } from '../../src/world/core/feature.ts';
import { ALWAYS_EVENTS_MAX } from '../../src/world/core/outboxes.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { LogLinks } from '../support/log-links.ts';

const [ECONOMY, EU] = [2, 103];

const hunt = feature('regional', {
  trophies: table({ player: t.player.key, count: t.counter, restsAt: t.time.optional }),
  shot: event({ player: t.player, gold: t.int }),
})
  .commands({
    shoot: takes(
      { gold: t.int(0, 100), times: t.int.default(1) },
      ({ trophies, player, now, send }, { gold, times }) => {
        for (let time = 0; time < times; time++) send('shot', { player, gold });
        return trophies.add(player, { count: 1, restsAt: now + 1_000 });
      },
    ),
  })
  .queries({ mine: ({ trophies, player }) => trophies.get(player)?.count ?? 0 })
  .at('trophies.restsAt', ({ send }, { player }) => send('shot', { player, gold: 1 }));

const bounty = feature('linearizable', { holdings, paid: table({ player: t.player.key, gold: t.counter }) })
  .on(hunt, 'shot', ({ holdings: purses, paid }, { player, gold }) => {
    paid.add(player, { gold });
    const refused = purses.earn(player, gold);
    if (refused) return reject(refused);
  })
  .queries({ mine: ({ paid, player }) => paid.get(player)?.gold ?? 0 });

const ranks = feature('linearizable', { bounty }).queries({
  best: ({ bounty: { paid } }) => [...paid].sort((a, b) => b.gold - a.gold).map(({ player }) => player),
});

function linked() {
  const features = world({ hunt, bounty, ranks });
  const here = (number: number, name: string): Surroundings => ({
    number,
    name,
    otherRegions: [],
    homeOf: (feature) => (feature === 'hunt' ? undefined : ECONOMY),
    regionNamed: (region) => (region === 'eu' ? EU : undefined),
  });
  const economy = new AuthoredGroup(
    features.filter(({ promise }) => promise === 'linearizable'),
    here(ECONOMY, 'economy'),
  );
  const eu = new AuthoredGroup(
    features.filter(({ promise }) => promise === 'regional'),
    here(EU, 'eu'),
  );
  return {
    economy,
    eu,
    links: new LogLinks(
      new Map([
        [ECONOMY, economy],
        [EU, eu],
      ]),
    ),
  };
}

test('what happens in a region is paid in gold that the whole world agrees on', () => {
  const { economy, eu, links } = linked();
  const [inEconomy, inEu] = [economy.player(1), eu.player(1)];
  economy.player(2);
  const before = (inEconomy('holdings.mine') as { gold: number }).gold;
  inEu('hunt.shoot', { gold: 5 });
  links.settle();
  assert.equal((inEconomy('holdings.mine') as { gold: number }).gold, before + 5);
  links.wait(1_000);
  inEu('holdings.open');
  links.settle();
  assert.equal(inEconomy('bounty.mine'), 6, 'work at a time sends events, too');
  eu.player(2)('hunt.shoot', { gold: 50 });
  links.settle();
  assert.deepEqual(inEconomy('ranks.best'), [2, 1]);
});

test('an event that its taker rejects has brought nothing about', () => {
  const { economy, eu, links } = linked();
  eu.player(3)('hunt.shoot', { gold: 5 });
  links.settle();
  assert.equal(economy.query(3, 'bounty.mine').kind, 'done');
  assert.deepEqual(economy.faults, []);
  assert.deepEqual((economy.query(3, 'ranks.best') as { value: unknown }).value, []);
});

test('where too many events wait, a call is refused and sends none of its own', () => {
  const { eu, links } = linked();
  const ask = eu.player(1);
  const waiting = (): number => links.pending(EU, ECONOMY)?.events.length ?? 0;
  while (ask('hunt.shoot', { gold: 1, times: 100 }) !== 'too-many-events-wait')
    assert.ok(waiting() <= ALWAYS_EVENTS_MAX);
  const shots = ask('hunt.mine');
  assert.equal(ask('hunt.shoot', { gold: 1, times: 100 }), 'too-many-events-wait');
  assert.equal(ask('hunt.mine'), shots);
  links.settle();
  assert.equal((ask('hunt.shoot', { gold: 1 }) as { count: number }).count, Number(shots) + 1);
});

test('events of features that were written by hand are sent and taken by their shape', () => {
  const args = object({ player: integer(1, 1_000), command: text(1, 9) });
  const rung: EventShape<{ readonly player: number; readonly command: string }> = { name: 'tower.rung', args };
  const bells = feature('regional', { rung: eventTo(rung, ({ homeOf }) => [homeOf('tower')]) }).commands({
    ring: ({ trySend, player }) => trySend('rung', { player, command: 'louder' }),
  });
  const tower = feature('linearizable', {
    rings: table({ ring: t.id, player: t.player, origin: t.int, command: t.text(9) }).foundBy({
      parity: ({ player }) => [player % 2],
    }),
  })
    .onEvent(rung, ({ rings, origin }, event) => void rings.insert({ ...event, origin }))
    .queries({
      odd: ({ rings }) => ({
        count: rings.countBy('parity', 1),
        heard: rings.by('parity', 1).map(({ origin, command }) => `${origin} ${command}`),
      }),
    });
  const features = world({ bells, tower });
  const groupOf = (promise: string, number: number, home: number | undefined): AuthoredGroup =>
    new AuthoredGroup(
      features.filter((each) => each.promise === promise),
      { number, name: promise, otherRegions: [], homeOf: () => home },
    );
  const [economy, eu, cutOff] = [
    groupOf('linearizable', ECONOMY, ECONOMY),
    groupOf('regional', EU, ECONOMY),
    groupOf('regional', EU, undefined),
  ];
  const links = new LogLinks(
    new Map([
      [ECONOMY, economy],
      [EU, eu],
    ]),
  );
  assert.deepEqual(
    [1, 2, 3].map((player) => eu.player(player)('bells.ring')),
    [true, true, true],
  );
  links.settle();
  assert.deepEqual(economy.player(9)('tower.odd'), { count: 2, heard: [`${EU} louder`, `${EU} louder`] });
  assert.equal(cutOff.player(1)('bells.ring'), false, 'nobody can take it');
});

test('a feature that works with one of another world is refused with its name', () => {
  assert.throws(
    () => world({ bounty }),
    /"bounty" works with a feature that is not in this world: add that feature to world/,
  );
});
