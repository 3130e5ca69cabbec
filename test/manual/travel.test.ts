// The manual's ferry, which charges for a travel between realms.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Player } from 'bluemarble/client';
import { simulate } from 'bluemarble/test';
import { event, feature, holdings, playerRealms, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ town }, { start: 'town', realms: true });

const land = feature('regional', {
  maps,
  houses: table({ owner: t.player.key }),
  fought: event({ player: t.player }),
}).commands({
  build: ({ houses, player }) => void houses.put({ owner: player }),
  attack: ({ send, player }) => send('fought', { player }),
});

const ferry = feature('linearizable', {
  holdings,
  realms: playerRealms,
  fights: table({ player: t.player.key, until: t.time }).ownedBy('player'),
})
  .on(land, 'fought', ({ fights, now }, { player }) => fights.put({ player, until: now + 30_000 }), { owner: 'player' })
  .departing(({ holdings, fights, player, now }) => {
    if (now < (fights.get(player)?.until ?? 0)) return reject('in-a-fight');
    const refused = holdings.spend(player, 50);
    return refused && reject(refused);
  })
  .queries({ realmOf: takes({ friend: t.player }, ({ realms }, { friend }) => realms.of(friend)) });

const ferryWorld = world({ ferry, land }, { topology: 'small', newPlayers: { gold: 100 } });

test('a traveller pays, leaves only their house behind, and flees no fight', async () => {
  const game = await simulate(ferryWorld, { realms: ['eu', 'asia'], staysBehind: ['land.houses'] });
  const ann = await game.player('ann', 'eu');
  await ann.land.build().orThrow();
  assert.deepEqual(game.leftBehind(ann), []);

  await ann.land.attack().orThrow();
  await game.pass('1 s');
  assert.partialDeepStrictEqual(await ann.session.travel('asia'), { reason: 'travel-refused', detail: 'in-a-fight' });
  await game.pass('30 s');
  await ann.session.travel('asia').orThrow();
  assert.equal(await ann.ferry.realmOf({ friend: ann.session.player }).orThrow(), 'asia');
  assert.equal((await ann.holdings.mine().orThrow()).gold, 50);
});

export async function goEast(me: Player<typeof ferryWorld>, showMessage: (text: string) => void) {
  const outcome = await me.session.travel('asia');
  if (outcome.kind === 'rejected') showMessage(outcome.detail ?? outcome.reason);
}
