// The manual's ferry, which charges for a travel between realms.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Player } from 'bluemarble/client';
import { simulate } from 'bluemarble/test';
import { feature, holdings, playerRealms, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const ferry = feature('linearizable', {
  holdings,
  realms: playerRealms,
  tickets: table({ player: t.player.key, nextAt: t.time }).ownedBy('player'),
})
  .departing(({ holdings, tickets, player, now }) => {
    if (now < (tickets.get(player)?.nextAt ?? 0)) return reject('too-soon');
    tickets.put({ player, nextAt: now + 3_600_000 });
    const refused = holdings.spend(player, 50);
    return refused && reject(refused);
  })
  .queries({ realmOf: takes({ friend: t.player }, ({ realms }, { friend }) => realms.of(friend)) });

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const land = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  houses: table({ owner: t.player.key }),
}).commands({ build: ({ houses, player }) => void houses.put({ owner: player }) });

const ferryWorld = world({ ferry, land }, { topology: 'small', newPlayers: { gold: 100 } });

test('a traveller leaves only their house behind', async () => {
  const game = await simulate(ferryWorld, { realms: ['eu', 'asia'], staysBehind: ['land.houses'] });
  const ann = await game.player('ann', 'eu');
  await ann.land.build().orThrow();
  assert.deepEqual(game.leftBehind(ann), []);

  await ann.session.travel('asia').orThrow();
  assert.equal(await ann.ferry.realmOf({ friend: ann.session.player }).orThrow(), 'asia');
  assert.partialDeepStrictEqual(await ann.session.travel('eu'), { reason: 'travel-refused', detail: 'too-soon' });
});

export async function goEast(me: Player<typeof ferryWorld>, showMessage: (text: string) => void) {
  const outcome = await me.session.travel('asia');
  if (outcome.kind === 'rejected') showMessage(outcome.detail ?? outcome.reason);
}
