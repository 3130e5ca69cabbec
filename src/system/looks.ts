// Records which staff member has looked at a player, and why.
//
// Gateways record it before they show anything. Guarantee: linearizable, in the log of `accounts`. The audit log keeps
// the records that expire here.
import { noteLimit } from '../base/reached-limits.ts';
import { call, feature, schemaOf, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { nothing } from '../wire/schema.ts';
import { staffName, WHY_MAX } from '../wire/staff/staff-calls.ts';

const FORGOTTEN_MS = 90 * 86_400_000;
/** At this limit, the oldest record is deleted early. */
const LOOKS_MAX = 100_000;

const seen = { player: t.player, by: staffName, why: t.text(WHY_MAX).personal };
/** Gateways call `note` with this shape. */
export const noteLook = shape(schemaOf(seen), nothing, []);

const calls = feature('linearizable', {
  looks: table({ look: t.id, ...seen, player: t.player.index, atMs: t.int, forgottenAtMs: t.time }),
})
  .commandsBy('service', {
    note: call({ takes: seen }, ({ looks, now: atMs }, look) => {
      const [oldest] = looks.count < LOOKS_MAX ? [] : looks.oldest(1);
      if (oldest !== undefined) {
        noteLimit('staff-looks');
        looks.delete(oldest.look);
      }
      looks.insert({ ...look, atMs, forgottenAtMs: atMs + FORGOTTEN_MS });
    }),
  })
  .at('looks.forgottenAtMs', ({ looks }, { look }) => void looks.delete(look));

export const looks: StockFeature<typeof calls> = {
  ...stockFeature('looks', calls),
  needs: ['accounts'],
  stockTraits: { personal: { showsNoPlay: true } },
};
