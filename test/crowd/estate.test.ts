// What test players own besides their purse: the books must know of it, whatever visitors do.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { Estate } from '../../src/crowd/estate.ts';
import { Ledger } from '../../src/crowd/ledger.ts';
import type { Player } from '../../src/crowd/player.ts';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import { CLAIM_GOLD } from '../../src/wire/calls/land-calls.ts';

const PLAYER = 5;
const place = { lat: 1, lon: 2 };
const holds = (gold: number, ...items: number[]): HoldingsView => ({
  gold,
  goldLocked: 0,
  items: items.map((id) => ({ id, kind: 'rope', locked: false })),
});

/** A world of one player that does what it is asked. */
function world(): { player: Pick<Player, 'number' | 'call'>; asked: string[]; parcels: (typeof place)[] } {
  const asked: string[] = [];
  const parcels: (typeof place)[] = [];
  const answers: Record<string, (args: { at: typeof place }) => unknown> = {
    'land.mine': () => [...parcels],
    'land.claim': ({ at }) => parcels.push(at),
    'land.leave': () => parcels.pop(),
    'auctions.open': () => ({ lot: 7 }),
  };
  const call = (async (name: string, args: unknown) => {
    asked.push(name);
    return { kind: 'done', value: answers[name]?.(args as { at: typeof place }) ?? null };
  }) as Player['call'];
  return { player: { number: PLAYER, call }, asked, parcels };
}

function opened(...items: number[]): Ledger {
  const ledger = new Ledger();
  ledger.open(PLAYER, holds(1_000, ...items));
  return ledger;
}

test('one player in eight owns the land where he stands, once, and the books know its price', async () => {
  const { player, parcels } = world();
  const ledger = opened();
  const [owner, other] = [1, 3].map((number) => new Estate({ number, player, ledger, hasStock: () => true }));
  parcels.push({ lat: 9, lon: 9 });
  const { signal } = new AbortController();
  await owner?.begin(signal);
  assert.deepEqual(parcels, [], 'a tax of what an earlier run claimed would spoil the books');
  const now = [holds(1_000), place, new Random('land')] as const;
  assert.deepEqual(
    [await other?.live(...now), await owner?.live(...now), await owner?.live(...now)],
    [false, true, false],
  );
  assert.deepEqual(parcels, [place]);
  await owner?.settle(signal);
  assert.equal(ledger.compare(new Map([[PLAYER, holds(1_000 - CLAIM_GOLD)]])).differences, 0);
});

test('what a visitor bought by auction or gave is no difference', async () => {
  const { player, asked } = world();
  const ledger = opened(31, 32);
  const merchant = new Estate({ number: 2, player, ledger, hasStock: () => true });
  const now = [holds(1_000, 31, 32), place, new Random('lots')] as const;
  assert.deepEqual([await merchant.live(...now), await merchant.live(...now)], [true, false]);
  merchant.ended({ lot: 7, winner: 99, gold: 12 });
  ledger.received(PLAYER, { gold: 10, items: [40] });
  const left = [31, 32].map((sold) => ledger.compare(new Map([[PLAYER, holds(1_022, 40, sold)]])).differences);
  assert.deepEqual(left.toSorted(), [0, 2], 'one of the two things is sold');
  assert.equal(await merchant.live(...now), true);
  await merchant.settle(new AbortController().signal);
  assert.equal(asked.at(-1), 'auctions.cancel');
});

test('in a world without land and auctions, nobody calls them', async () => {
  const { player, asked } = world();
  const { signal } = new AbortController();
  for (const number of [1, 2]) {
    const estate = new Estate({ number, player, ledger: opened(31, 32), hasStock: () => false });
    await estate.begin(signal);
    assert.equal(await estate.live(holds(1_000, 31, 32), place, new Random('bare')), false);
    await estate.settle(signal);
  }
  assert.deepEqual(asked, []);
});
