// Items that go between regions: one owner, one place, whatever is lost, doubled or forgotten on the way.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import type { StoredItem } from '../../src/demo/freight.ts';
import type { StashedItem } from '../../src/demo/stash.ts';
import { type Answer, type AskedGroup, reasonOf } from '../support/asked-group.ts';
import { ASIA, ECONOMY, EU, LinkedLogs } from '../support/linked-logs.ts';

const valueOf = <Value>(answer: Answer): Value => {
  assert.equal(answer.kind, 'done', reasonOf(answer));
  return (answer as { readonly value: Value }).value;
};

function port(): LinkedLogs {
  const logs = new LinkedLogs();
  for (const player of [1, 2]) logs.economy.ask(player, 'holdings.open');
  logs.economy.ask(1, 'freight.store', { item: 1, region: 'eu' });
  logs.settle();
  return logs;
}

const send = (region: AskedGroup, o: { to?: number; region?: string | null } = {}): string =>
  reasonOf(region.ask(1, 'stash.send', { item: 1, region: o.region ?? null, to: o.to ?? null }));
const stashed = (region: AskedGroup, player: number): readonly StashedItem[] =>
  valueOf(region.query(player, 'stash.mine'));
const stored = ({ economy }: LinkedLogs, player: number): readonly StoredItem[] =>
  valueOf(economy.query(player, 'freight.mine'));
const held = ({ economy }: LinkedLogs, player: number): boolean | undefined =>
  valueOf<HoldingsView>(economy.query(player, 'holdings.mine')).items.find(({ id }) => id === 1)?.locked;

test('an item goes into a region, on to another player in another region, and home', () => {
  const logs = port();
  assert.deepEqual(stashed(logs.eu, 1), [{ item: 1, kind: 'lantern', isLeaving: false }]);
  assert.equal(held(logs, 1), true);
  assert.equal(send(logs.eu, { region: 'asia', to: 2 }), 'done');
  assert.equal(send(logs.eu), 'is-leaving');
  logs.settle();
  assert.deepEqual([stashed(logs.eu, 1), stashed(logs.asia, 1)], [[], []]);
  assert.deepEqual(stored(logs, 2), [{ item: 1, kind: 'lantern', region: 'asia' }]);
  assert.equal(reasonOf(logs.asia.ask(2, 'stash.send', { item: 1, region: null, to: null })), 'done');
  logs.settle();
  assert.deepEqual([held(logs, 1), held(logs, 2), stored(logs, 2)], [undefined, false, []]);
});

test('what nobody can take stays where it is, and its owner is told why', () => {
  const logs = port();
  send(logs.eu, { region: 'asia', to: 9 });
  logs.send(EU, ECONOMY);
  logs.send(ECONOMY, EU);
  assert.deepEqual(stashed(logs.eu, 1), [{ item: 1, kind: 'lantern', isLeaving: false }]);
  assert.equal(send(logs.eu, { region: 'asia' }), 'done');
});

test('a region that forgot a while gives nothing away twice', () => {
  const logs = port();
  const before = logs.eu.machine.snapshot();
  send(logs.eu, { region: 'asia', to: 2 });
  logs.settle();
  // The region goes back to where the item still lay there, and its player sends it to himself.
  logs.eu.restore(before);
  assert.equal(send(logs.eu), 'done');
  const again = logs.pending(EU, ECONOMY);
  assert.ok(again !== undefined);
  // Numbers of its own, as in a log that goes on after what was lost of it.
  const events = again.events.map(({ number, body }) => ({ number: number + 1, body }));
  logs.deliver({ ...again, events });
  assert.deepEqual([held(logs, 1), held(logs, 2)], [undefined, true]);
  assert.deepEqual(stored(logs, 2), [{ item: 1, kind: 'lantern', region: 'asia' }]);
  logs.send(ECONOMY, EU);
  assert.deepEqual(stashed(logs.eu, 1), []);
});

test('what came while a region was forgotten is found again by a recount, however much it is', () => {
  const logs = port();
  const before = logs.eu.machine.snapshot();
  for (let player = 10; player < 30; player++) {
    const { items } = valueOf<HoldingsView>(logs.economy.ask(player, 'holdings.open'));
    logs.economy.ask(player, 'trade.give', { to: 1, gold: 0, items: items.map(({ id }) => id) });
    for (const { id: item } of items) logs.economy.ask(1, 'freight.store', { item, region: 'eu' });
    logs.settle();
  }
  const all = stashed(logs.eu, 1);
  assert.equal(all.length, 61);
  logs.eu.restore(before);
  assert.equal(stashed(logs.eu, 1).length, 1);
  assert.equal(reasonOf(logs.eu.ask(1, 'stash.recount')), 'done');
  for (let round = 0; round < 4; round++) logs.settle();
  assert.deepEqual(stashed(logs.eu, 1), all);
});

/** Everything that can be done next, by name; each is one entry of one log, and any process may die between two. */
function nextSteps(logs: LinkedLogs): ReadonlyMap<string, () => void> {
  const steps = new Map<string, () => void>();
  for (const from of [ECONOMY, EU, ASIA]) {
    for (const to of [ECONOMY, EU, ASIA]) {
      const batch = from === to ? undefined : logs.pending(from, to);
      if (batch === undefined) continue;
      // The events arrive, and their origin does not hear of it: it sends them once more.
      steps.set(`${from}>${to} arrives`, () => void logs.deliver(batch));
      steps.set(`${from}>${to} is heard of`, () => logs.acknowledge(from, to, logs.deliver(batch)));
    }
  }
  return steps;
}

test('in every order of steps, with every message doubled, one region has the item and its owner finds it', () => {
  const seen = new Set<string>();
  const ends = new Set<string>();
  const walk = (path: readonly string[]): void => {
    const logs = port();
    send(logs.eu, { region: 'asia', to: 2 });
    for (const name of path) nextSteps(logs).get(name)?.();
    const owners = [1, 2].filter((player) => held(logs, player) !== undefined);
    assert.equal(owners.length, 1, path.join(', '));
    assert.equal(stored(logs, owners[0] ?? 0).length, 1, path.join(', '));
    // Who could hand it out: a region where it lies and has not been sent off.
    const here = [logs.eu, logs.asia].flatMap((region) => [1, 2].flatMap((player) => stashed(region, player)));
    assert.ok(here.filter(({ isLeaving }) => !isLeaving).length <= 1, path.join(', '));
    const state = logs.logs.map((log) => Buffer.from(log.machine.snapshot()).toString('base64')).join();
    if (seen.has(state)) return;
    seen.add(state);
    const steps = [...nextSteps(logs).keys()];
    if (steps.length === 0) ends.add(JSON.stringify([stashed(logs.eu, 1), stashed(logs.asia, 2)]));
    for (const step of steps) walk([...path, step]);
  };
  walk([]);
  assert.deepEqual([...ends], [JSON.stringify([[], [{ item: 1, kind: 'lantern', isLeaving: false }]])]);
  assert.ok(seen.size > 10, `${seen.size} states`);
});
