// Records how many of the world's erasures a region has applied.
//
// `services/erasures` writes it, and `bluemarble player erasures` reads it too. If an operator restores the
// region, the number goes back too, and later erasures run again. Guarantee: regional.
import { call, feature, type StockFeature, stockFeature, t, table } from '../authoring/index.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { schemaOf } from '../wire/columns.ts';

const upTo = { upTo: t.int };
export const erasedUpTo = shape(schemaOf({}), schemaOf(upTo), []);
export const noteErased = shape(schemaOf(upTo), schemaOf(upTo), []);

const calls = feature('regional', { last: table({ row: t.int.default(0).key, ...upTo }) })
  .commandsBy('service', { note: call({ takes: upTo, returns: upTo }, ({ last }, { upTo }) => last.put({ upTo })) })
  .queriesBy('operator', {
    upTo: call({ takes: {}, returns: upTo }, ({ last }) => ({ upTo: last.get(0)?.upTo ?? 0 })),
  });

export const erased: StockFeature<typeof calls> = {
  ...stockFeature('erased', calls),
  stockTraits: { inZones: 'each' },
};
