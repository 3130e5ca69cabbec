// Chests and players change zones while their orders and costs are under way, and logs fail over at random.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { LATER } from '../../../src/wire/economy/journeys.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import { placeIn, QUARTERS } from '../../sim/steps/zones/zone-game.ts';
import { WEST } from '../../sim/steps/zones/zoned-region.ts';
import { campWorld } from '../../support/camp-world.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { by, SEAL, zoned } from '../../support/zoned-logs.ts';

const ALL = worldFeatures(campWorld);
const FEATURES = [...new Set([SETUP, 'holdings', ...campWorld.map(({ name }) => name)])].flatMap(
  (name) => ALL.find((each) => each.name === name) ?? [],
);
const WAITS = ['rows-under-way', 'in-another-zone', LATER];
const SEEDS = Number(process.env['CHEST_SEEDS'] ?? 2);

function begin(seed: number) {
  const { all, region, settle } = zoned(FEATURES);
  const random = new Random(seed);
  const pick = <Item>(items: readonly Item[]): Item => random.pick(items) ?? assert.fail();
  let number = 0;
  /** Repeats each command as a gateway does, until all have a committed answer. */
  const play = (...calls: readonly (readonly [number, string, unknown])[]): Loose[] => {
    const open = calls.map(([player, call, args]) => ({
      call,
      args,
      head: by(player, ++number),
      log: pick(all.logs),
      said: undefined as Loose,
    }));
    for (let step = 0; open.some(({ said }) => said === undefined); step++) {
      assert.ok(step < 2_000, `seed ${seed} answers ${JSON.stringify(calls)}`);
      const each = pick(open.filter(({ said }) => said === undefined));
      if (step % 4 === 0)
        each.log.append(`camp.${each.call}`, each.args, each.head, (said) => {
          if (said.kind === 'done') each.said = said.value;
          else if (said.reason === 'in-another-zone') each.log = all.log(Number(said.detail));
          else if (!WAITS.includes(said.reason)) each.said = said.reason;
        });
      const log = pick([all.group, ...all.logs]);
      if (random.integer(1, 40) === 1) log.failOver();
      if (log.isDue) log.tick();
      log.commit();
      if (log.pending.length > 0) all.deliver(pick(log.pending));
      all.nowMs += 15;
    }
    return open.map(({ said }) => said);
  };
  for (const player of [1, 2]) all.group.append('holdings.open', null, by(player, 1));
  region.append('$zones.seal', SEAL);
  region.append('$zones.seal', { ...SEAL, ...QUARTERS[1], to: WEST });
  settle();
  const read = (call: string, args: unknown, player = 1): Loose =>
    [all.group, ...all.logs]
      .filter((log) => (log === all.group) === call.startsWith('holdings'))
      .map((log) => log.query(call, args, player))
      .find((said) => said.kind === 'done')?.value;
  return { all, play, settle, read };
}

test('copies, outcomes and costs follow their rows and players through zones', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { all, play, settle, read } = begin(seed);
    const [id] = play([1, 'spawn', { place: placeIn(seed), axes: 30 }], [1, 'chop', { count: 20 }]);
    settle(500);
    const answers = read('camp.look', { id })
      .held.items.slice(0, 3)
      .map(({ id: item }: Loose, round: number) => {
        const [one, other, level] = play(
          [1, 'take', { id, item }],
          [2, 'take', { id, item }],
          [1, 'upgrade', { id, isCursed: false }],
          [2, 'push', { id, place: placeIn(seed + round + 1) }],
          [1, 'pack', null],
        );
        assert.deepEqual(new Set([one, other]), new Set([null, 'not-yours']));
        return level;
      });
    settle(500);
    const { held, bag } = read('camp.look', { id });
    assert.deepEqual(answers, [1, 2, 'too-high'], `seed ${seed}`);
    assert.deepEqual([held.items.length, held.items[26].props.rune], [27, '🪓'.repeat(8)]);
    assert.deepEqual(read('holdings.mine', null).stacks, [{ kind: 'wood', count: 10, locked: 0 }]);
    assert.equal(read('camp.packed', null).wood, 3);
    assert.deepEqual(all.group.rows('$goods.abandoned'), []);
    all.group.append('thief.rob', { bag });
    settle(500);
    assert.deepEqual(play([2, 'raze', { id }]), [true]);
    settle(500);
    assert.deepEqual(all.faults, []);
    assert.equal(all.logs.flatMap((log) => log.rows('$orders.copies')).length, 1);
    assert.ok(all.logs.every((log) => log.agrees));
  }
});

test('a rule that throws changes nothing, is reported once, and costs nothing', () => {
  const { all, play, read } = begin(1);
  const [id] = play([1, 'spawn', { place: placeIn(0), axes: 0 }], [1, 'chop', { count: 5 }]);
  assert.deepEqual(play([1, 'upgrade', { id, isCursed: true }]), ['faulty-call']);
  assert.deepEqual([read('camp.look', { id }).level, all.faults], [0, ['camp.upgrade: Error: cursed']]);
  assert.deepEqual(read('holdings.mine', null).stacks, [{ kind: 'wood', count: 5, locked: 0 }]);
});
