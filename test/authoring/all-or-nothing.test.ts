// A rule of a studio's does all that it says, or nothing: rows, pushes and events to other logs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, push, t, table, world } from 'bluemarble';
import { trimEvents } from '../../src/wire/events/events.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import type { Fault } from '../../src/world/core/entry-work.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { ALWAYS_EVENTS_MAX } from '../../src/world/core/outboxes.ts';
import { AskedGroup, reasonOf, serviceCommand } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { fragile } from '../support/fragile-feature.ts';

const TARGETS = 7;
const ARROWS = 3;
const MINUTE_MS = 60_000;
const here = { ...NOWHERE, number: 1, homeOf: () => TARGETS };

function logOf(features: readonly Feature[]) {
  const faults: string[] = [];
  const failed = ({ at, cause }: Fault): void => void faults.push(`${at}: ${String(cause)}`);
  const { machine, states } = createVersionedMachine(onlyThese(features), here, failed);
  const group = new AskedGroup(features, here, () => machine);
  return { group, states, faults };
}

const archers = feature('linearizable', {
  shots: table({ player: t.player.key, count: t.counter }),
  shot: event({ player: t.player }),
  loosed: push({ arrows: t.int }),
}).commands({
  volley({ shots, player, send, tell }) {
    tell(player, 'loosed', { arrows: ARROWS });
    for (let arrow = 0; arrow < ARROWS; arrow++) {
      shots.add(player, { count: 1 });
      send('shot', { player });
    }
  },
});
const targets = feature('linearizable', { hits: table({ player: t.player.key, count: t.counter }) }).on(
  archers,
  'shot',
  ({ hits }, { player }) => {
    hits.add(player, { count: 1 });
  },
);

test('a call whose events do not all find room sends none and changes nothing, until there is room', () => {
  const [archery] = world({ archers, targets });
  const { group, states } = logOf([archery as Feature]);
  const volleys = Math.floor(ALWAYS_EVENTS_MAX / ARROWS);
  assert.ok(ALWAYS_EVENTS_MAX % ARROWS > 0, 'the first arrow of the last volley finds room');
  for (let volley = 0; volley < volleys; volley++)
    assert.equal(reasonOf(group.ask(3 + (volley % 64), 'archers.volley')), 'done');
  const before = states();
  assert.equal(reasonOf(group.ask(2, 'archers.volley')), 'too-many-events-wait');
  assert.deepEqual(group.notices, []);
  assert.deepEqual(states(), before);
  group.apply(
    serviceCommand('events.trim', encodeWith(trimEvents.args, { to: TARGETS, upTo: Number.MAX_SAFE_INTEGER })),
  );
  assert.equal(reasonOf(group.ask(2, 'archers.volley')), 'done');
  assert.equal(group.notices.length, 1);
});

const kettles = feature('linearizable', {
  kettles: table({ name: t.text(9).key, heat: t.int, boilsAt: t.time }),
  boiled: push({ name: t.text(9) }),
  /** Features with events can change each other's states, so they are loaded again together. */
  whistled: event({ name: t.text(9) }),
})
  .commands({
    fill({ kettles: all, now }) {
      for (const name of ['copper', 'cracked', 'tin']) all.insert({ name, heat: 20, boilsAt: now + MINUTE_MS });
    },
  })
  .queries({ hot: ({ kettles: all }) => all.all().flatMap(({ name, heat }) => (heat === 100 ? [name] : [])) })
  .at('kettles.boilsAt', ({ kettles: all, tell }, { name }) => {
    all.update(name, { heat: 100 });
    // Not a player: the log itself throws then.
    tell(name === 'cracked' ? Number.NaN : 1, 'boiled', { name });
  });

test('a row whose rule throws at its time rests, and all others are seen to', () => {
  // The studio's old features have all states loaded again when they throw.
  const { group, states, faults } = logOf([...world({ kettles }), fragile() as Feature]);
  group.ask(1, 'kettles.fill');
  group.timeMs += MINUTE_MS;
  group.serve('fragile.serve', { key: 1, how: 'not' });
  assert.deepEqual(
    group.notices.map(({ value }) => value),
    [{ name: 'copper' }, { name: 'tin' }, 1],
  );
  assert.deepEqual(group.query(1, 'kettles.hot'), { kind: 'done', order: group.index, value: ['copper', 'tin'] });
  assert.equal(faults.length, 1);
  assert.match(faults[0] ?? '', /^kettles\.kettles\.boilsAt: InvalidInputError: /);
  const before = states();
  assert.equal(reasonOf(group.serve('fragile.serve', { key: 2, how: 'throw' })), 'faulty-call');
  assert.deepEqual(states(), before);
  group.timeMs += MINUTE_MS;
  group.serve('fragile.serve', { key: 3, how: 'not' });
  assert.equal(
    faults.filter((each) => each.startsWith('kettles')).length,
    2,
    'the later try is reported, and the repeated entry is not',
  );
});
