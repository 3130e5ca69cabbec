// A copy of the store that returns after a long time, and the copies that help it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { bondsFeature } from '../support/bonds-feature.ts';
import { Stores } from '../support/stores.ts';

const [NA, WEST, EU, ASIA] = [nodeId(6), nodeId(7), nodeId(8), nodeId(9)];
/** More than a copy walks in one turn. Their bonds are more than it keeps as recent changes. */
const PLAYERS = 7_000;
const NOTE = 'n'.repeat(40);

function play(stores: Stores, call: string, args: object, number: number): void {
  for (let player = 1; player <= PLAYERS; player++) {
    stores.ask([NA, player], call, args, { number });
    if (player % 1_000 === 0) stores.clock.advance(5);
  }
  stores.clock.advance(50);
}

function bondsAt(stores: Stores, node: typeof NA, player: number): readonly unknown[] {
  return stores.list([node, 1], 'bonds.of', { player });
}

test('a copy that was away gets what came and what went, while players go on, also over a very slow link', () => {
  const stores = new Stores({ features: [bondsFeature('tunable')], limits: { pieceMs: 0 } });
  stores.kill(WEST);
  stores.kill(EU);
  play(stores, 'bonds.bind', { to: 100_000, note: NOTE }, 1);
  stores.kill(ASIA);
  for (const to of [100_001, 100_002]) play(stores, 'bonds.bind', { to, note: NOTE }, to - 99_999);
  play(stores, 'bonds.part', { to: 100_000 }, 4);
  stores.disks.set(EU, new VirtualDisk());
  stores.network.travelMs = 400;
  stores.restart(ASIA);
  stores.restart(EU);
  for (let player = 1; player <= 100; player++) {
    assert.equal(stores.now([NA, player], 'bonds.part', { to: 100_001 }, { number: 5 })?.kind, 'done');
    stores.clock.advance(100);
  }
  stores.network.travelMs = 1;
  stores.clock.advance(1_000);
  for (const player of [1, 50, 100, 101, 3_500, PLAYERS]) {
    assert.deepEqual(bondsAt(stores, ASIA, player), bondsAt(stores, NA, player));
    assert.equal(bondsAt(stores, ASIA, player).length, player <= 100 ? 1 : 2);
  }
  const written = stores.now([NA, 1], 'bonds.bind', { to: 2, note: '' }, { level: 'quorum', number: 6 });
  assert.equal(written?.kind, 'done', 'both count for a majority again');
  stores.healthy();
});
