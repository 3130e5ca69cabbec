// Features with every kind of work that a log may skip, and random commands for them.
import { event, feature, holdings as purses, push, reject, t, table, takes, world } from 'bluemarble';
import type { Random } from '../../src/base/random.ts';
import { encodeEvent } from '../../src/wire/events/events.ts';
import { nothing } from '../../src/wire/schema.ts';
import { TELL_VISITS } from '../../src/wire/accounts/visit-calls.ts';
import { findFeature } from '../../src/presets/registry.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { sagaFeature } from '../../src/world/sagas/feature.ts';
import { saga } from '../../src/world/sagas/saga.ts';
import { candle } from './candle-feature.ts';
import { fragile } from './fragile-feature.ts';
import { isIdle } from '../../src/world/core/idle-promise.ts';

const PLAYERS = 4;
const CURSED = 3;

/** It has an index, a timer, pushes, texts and an event. Another feature's due work makes its `left` run. */
const ovens = feature('linearizable', {
  purses,
  loaves: table({ id: t.id, baker: t.player.index, name: t.text(20), readyAt: t.time }),
  baked: push({ name: t.text(20) }),
  ordered: event({ player: t.player }),
})
  .commands({
    bake: takes({ inMs: t.int }, ({ loaves, player, now }, { inMs }) => {
      loaves.insert({ baker: player, name: `loaf ${inMs}`, readyAt: now + inMs });
      return inMs % 5 === 0 ? reject('no-flour') : inMs;
    }),
    drop({ loaves, player }) {
      for (const { id } of loaves.by('baker', player)) loaves.delete(id);
      if (player === CURSED) throw new Error('the oven bursts');
    },
  })
  .left(({ loaves, now }) => void loaves.insert({ baker: 1, name: 'farewell', readyAt: now }))
  .at('loaves.readyAt', ({ loaves, purses: gold, tell, random }, { id, baker, name }) => {
    loaves.delete(id);
    tell(baker, 'baked', { name });
    if (baker === CURSED && random.int(0, 1) === 0) throw new Error('it burns');
    const refused = gold.earn(baker, random.int(1, 9));
    return refused && reject(refused);
  });

const orders = feature('linearizable', {
  ovens,
  waiting: table({ player: t.player.key, until: t.time }),
  late: push({ loaves: t.int }),
})
  .on(ovens, 'ordered', ({ waiting, now }, { player }) => void waiting.put({ player, until: now + 700 }))
  .at('waiting.until', ({ ovens: { loaves }, tell }, { player }) =>
    tell(player, 'late', { loaves: loaves.by('baker', player).length }),
  );

/** It stands in a rollback scope of its own, and players in sight see its rows. */
const herbs = feature('regional', { herbs: table({ id: t.id, place: t.place.seen, wiltsAt: t.time }) })
  .commands({
    plant: takes({ inMs: t.int }, ({ herbs: all, now }, { inMs }) => {
      all.insert({ place: { lat: inMs, lon: 0 }, wiltsAt: now + inMs });
    }),
  })
  .at('herbs.wiltsAt', ({ herbs: all }, { id }) => void all.delete(id));

const charge = { name: 'charge', args: nothing, value: nothing, isOutside: true };
const buy = saga('buy', 1, nothing, { withinMs: 2_000 }).step('payment', charge, () => null);
const shop = sagaFeature({ name: 'shop', version: 1, sagas: [buy] }) as unknown as Feature;
const idleCandle = { ...candle('linearizable', true), [isIdle]: () => true } as Feature;

export const stock: readonly Feature[] = ['holdings', 'trade', 'shards', 'locks', 'auctions', 'mail'].map(
  (name) => findFeature(name) as Feature,
);

/** The later files have a feature that isn't idle, first with an undo log and then without. */
export const worldFiles: readonly (readonly Feature[])[] = [
  world({ ovens, orders, herbs }, shop, idleCandle),
  world({ ovens, orders }, shop, idleCandle, fragile({ needs: true, isLogged: true }) as Feature),
  world({ ovens, orders, herbs }, shop, fragile({ needs: true }) as Feature),
];

const ordered = worldFiles[0]?.find(({ name }) => name === 'orders')?.events?.[0]?.event;

type Call = readonly [player: number, name: string, args: unknown];

/** `order` is the place of the entry. */
export function anyCall(random: Random, order: number): Call {
  const [player, inMs] = [random.integer(1, PLAYERS), random.integer(0, 2999)];
  const [give, want] = [1, 0].map((gold) => ({ gold, items: [] }));
  const body = ordered && encodeEvent(ordered, { player });
  const calls: readonly Call[] = [
    [player, 'holdings.open', null],
    [player, 'trade.offer', { to: 1 + (player % PLAYERS), give, want }],
    [player, 'trade.give', { to: 1 + (player % PLAYERS), ...give }],
    [player, 'ovens.bake', { inMs }],
    [player, 'ovens.drop', null],
    [player, 'herbs.plant', { inMs }],
    [player, 'shop.buy', null],
    [player, 'candle.light', { forMs: inMs }],
    [player, 'fragile.add', { key: player, how: inMs % 2 === 0 ? 'not' : 'throw' }],
    [0, 'fragile.stick', null],
    [0, TELL_VISITS, { node: player, run: order, number: 1, changes: [{ player: order, isHere: true }] }],
    [0, 'events.deliver', { origin: 7, events: [{ number: order, body }] }],
  ];
  return random.pick(calls) as Call;
}
