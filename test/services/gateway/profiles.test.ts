import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, playerId } from '../../../src/base/id.ts';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import type { GroupCalls } from '../../../src/services/calls/group-calls.ts';
import { MemoryCache } from '../../../src/services/cache/memory-cache.ts';
import { Profiles } from '../../../src/services/gateway/profiles.ts';
import type { RegionPlan } from '../../../src/services/topology/topology.ts';
import type { Whereabouts } from '../../../src/wire/space/position-calls.ts';
import { timesReached } from '../../support/reached-limits.ts';
import { SeedWorld } from '../../support/seed-world.ts';

const clock = { monotonicMs: () => 0, wallMs: () => 1_000, wakeAt: () => () => {}, defer() {} };

test('a question about three players looks at these three, however many are at the gateway', async () => {
  const cache = new MemoryCache(clock);
  const named = { value: 'Ada', place: 1, forMs: 1_000 };
  await cache.put([
    { ...named, key: '{player/7}/name' },
    { ...named, key: '{player/9}/region', value: 'asia' },
  ]);
  const looked: number[] = [];
  const presences = {
    regions: () => assert.fail('it walked over all players'),
    regionOf(player: number) {
      looked.push(player);
      return player === 7 ? ({ name: 'eu' } as RegionPlan) : undefined;
    },
  };
  const calls = { find: () => undefined, hasStock: () => false } as unknown as GroupCalls;
  const profiles = new Profiles({ cache, clock, calls, presences });
  const asked = [7, 8, 9].map(playerId);
  const found = await new Promise<readonly Whereabouts[]>((resolve) => profiles.of(asked, resolve));
  assert.deepEqual(looked, [7, 8, 9]);
  assert.deepEqual(found, [
    { player: 7, name: 'Ada', region: 'eu' },
    { player: 8, name: null, region: null },
    { player: 9, name: null, region: 'asia' },
  ]);
});

test('lists have a name that staff have changed at once, and never an older one again', async () => {
  const calls = { find: () => undefined, hasStock: () => false } as unknown as GroupCalls;
  const presences = { regions: () => new Map<number, string>(), regionOf: () => undefined };
  const profiles = new Profiles({ cache: new MemoryCache(clock), clock, calls, presences });
  const nameOf = async (): Promise<string | null | undefined> =>
    (await new Promise<readonly Whereabouts[]>((resolve) => profiles.of([7], resolve)))[0]?.name;
  const changed = (name: string | null, order: number): void =>
    profiles.heard({ player: 7, push: 'names.changed', value: JSON.stringify({ name, order }) });
  profiles.named(playerId(7), { kind: 'done', order: 3, value: { name: 'Rude' } });
  assert.equal(await nameOf(), 'Rude');
  changed('Bob', 5);
  profiles.named(playerId(7), { kind: 'done', order: 4, value: { name: 'Rude' } });
  assert.equal(await nameOf(), 'Bob');
  changed(null, 6);
  assert.equal(await nameOf(), null);
});

test("what a studio's own names say to players is nothing to lists", () => {
  const names = { name: 'names' };
  const calls = { find: () => ({ feature: names }) } as unknown as GroupCalls;
  const presences = { regions: () => new Map<number, string>(), regionOf: () => undefined };
  const profiles = new Profiles({ cache: new MemoryCache(clock), clock, calls, presences });
  profiles.heard({ player: 7, push: 'names.changed', value: '"Ada"' });
});

test('without the stock names, a question about over 20 unknown ones reports the limit', async () => {
  const calls = { find: () => undefined, hasStock: () => false } as unknown as GroupCalls;
  const presences = { regions: () => new Map<number, string>(), regionOf: () => undefined };
  const profiles = new Profiles({ cache: new MemoryCache(clock), clock, calls, presences });
  takeReachedLimits();
  for (const length of [20, 21]) {
    const players = Array.from({ length }, (_, at) => at + 1);
    await new Promise((resolve) => profiles.of(players, resolve));
    assert.equal(timesReached('name-lookups'), length - 20);
  }
});

test('a gateway that hears nothing of changed names has them after a minute, also in a list of 100', async () => {
  const world = new SeedWorld();
  await world.ready();
  const [ada, bob] = [await world.player('ada', nodeId(6)), await world.player('bob', nodeId(6))];
  const { link } = await world.player('cyril', nodeId(7));
  const namesOf = async (players: readonly number[]): Promise<unknown> =>
    ((await link.call('position.of', { players }))['value'] as Whereabouts[]).slice(-2).map(({ name }) => name);
  await ada.link.call('names.claim', { name: 'Rude' }, `${ada.session}.1`);
  assert.deepEqual(await namesOf([2, 1]), [null, 'Rude']);
  await ada.link.call('names.release', null, `${ada.session}.2`);
  await bob.link.call('names.claim', { name: 'Bob' }, `${bob.session}.1`);
  await world.clock.live(60_000);
  assert.deepEqual(await namesOf(Array.from({ length: 100 }, (_, at) => 100 - at)), ['Bob', null]);
});
