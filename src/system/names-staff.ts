// Lets staff assign or free a name, for example after a complaint or for a player who lost theirs.
//
// Guarantee: linearizable, in the log of `names`, with the same rule for lookalikes. The player gets `names.changed`.
// So do the gateways, which cache names for lists.
import { actingFeature, call, feature, push, reject, type StockFeature } from '../authoring/index.ts';
import { namesAlike } from '../world/names/name-forms.ts';
import { namesDefinition, nameChange, named, player } from './names.ts';

const calls = feature('linearizable', { ...namesDefinition.parts, changed: push(nameChange) }).commandsBy('operator', {
  /** Replaces the player's current name. */
  'names.assign': call(
    { takes: { ...player, ...named }, returns: { name: nameChange.name }, refuses: ['name-taken'] },
    ({ claims, order, tell }, { player, name }) => {
      if (namesAlike(claims, name).some((claim) => claim.player !== player)) return reject('name-taken');
      const claim = claims.put({ player, name });
      tell(player, 'changed', { name, order });
      return claim;
    },
  ),
  'names.free': call({ takes: player, refuses: ['no-name'] }, ({ claims, order, tell }, { player }) => {
    if (!claims.delete(player)) return reject('no-name');
    tell(player, 'changed', { name: null, order });
  }),
});

export const namesStaff: StockFeature<typeof calls> = actingFeature('names-staff', 'names', calls);
