// Forges: players who stand near one make tools from items that they found.
//
// Players call it. Guarantee: regional, because the region knows where players stand. The items are in the economy.
// There, `spoils` takes them and makes the tool atomically. Operators build forges, and `nature.ts`
// builds them in towns.
import { call, eventTo, feature, reject, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';
import { toolForged, tools } from './wilds-events.ts';

const REACH_METRES = 5;
const FORGES_MAX = 10_000;

const calls = feature('regional', {
  forges: table({ id: t.id, place: t.place.seen, kind: t.word('forge').seen }),
  forged: eventTo(toolForged, ({ homeOf }) => [homeOf('holdings')]),
})
  .commands({
    /** Makes a tool. The push `spoils.got` delivers it, or `spoils.kept` says why the items weren't used. */
    make: call(
      { takes: { tool: t.word(...tools), items: t.items(4) }, refuses: ['no-forge', 'too-busy'] },
      ({ forges, standsAt, player, send }, { tool, items }) => {
        if (standsAt === undefined || forges.near(standsAt, REACH_METRES).length === 0) return reject('no-forge');
        send('forged', { player, tool, items });
      },
    ),
  })
  .commandsBy('operator', {
    build: call(
      { takes: { place: t.place }, returns: { forge: t.int }, refuses: ['too-many'] },
      ({ forges }, { place }) => {
        if (forges.count >= FORGES_MAX) return reject('too-many');
        return { forge: forges.insert({ place, kind: 'forge' }).id };
      },
    ),
    remove: call({ takes: { forge: t.int(1) }, refuses: ['no-such-forge'] }, ({ forges }, { forge }) => {
      if (!forges.delete(forge)) return reject('no-such-forge');
    }),
  });

export const forges: StockFeature<typeof calls> = {
  ...stockFeature('forges', calls),
  sendsTo: ['spoils'],
  stockTraits: {
    staffRights: [
      { role: 'operator', does: 'place things in the world', calls: 'forges.build forges.remove', needsNoReason: true },
    ],
  },
};
