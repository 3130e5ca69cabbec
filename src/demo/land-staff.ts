// Lets staff give a parcel to a player, or free it.
//
// Guarantee: linearizable, in the log of `land`. The old owner gets `land.lost`, and the new owner gets
// `land.received`.
import { actingFeature, call, feature, reject, type StockFeature, t } from '../authoring/index.ts';
import { DAY_MS } from '../wire/calls/land-calls.ts';
import { isFull, lands, parcel } from './land.ts';

const calls = feature('linearizable', lands.parts).commandsBy('operator', {
  /** Gives the parcel to `player`. Without a player, it frees the parcel. */
  'land.assign': call(
    {
      takes: { at: t.parcel, player: t.player.optional },
      returns: parcel,
      refuses: ['at-sea', 'not-open', 'too-many-parcels'],
      spends: ({ player }) => (player === null ? {} : { player }),
    },
    (
      { holdings, parcels, now, tell },
      {
        at: {
          cell,
          isLand,
          place: { lat, lon },
        },
        player,
      },
    ) => {
      const former = parcels.get(cell);
      const free = { cell, lat, lon, owner: 0, gold: 0 };
      if ((former?.owner ?? null) === player) return former ?? free;
      if (player !== null) {
        if (!isLand) return reject('at-sea');
        if (!holdings.has(player)) return reject('not-open');
        if (isFull(parcels, player)) return reject('too-many-parcels');
      }
      if (former !== undefined) {
        tell(former.owner, 'lost', former);
        parcels.delete(cell);
      }
      if (player === null) return free;
      const assigned = parcels.insert({ cell, lat, lon, owner: player, gold: 0, taxAtMs: now + DAY_MS });
      tell(player, 'received', assigned);
      return assigned;
    },
  ),
});

export const landStaff: StockFeature<typeof calls> = {
  ...actingFeature('land-staff', 'land', calls),
  stockTraits: { staffRights: [{ role: 'lead', does: 'give or take land', calls: 'land.assign' }] },
};
