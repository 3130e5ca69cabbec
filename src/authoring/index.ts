// What stock features are written with: what a studio imports from `bluemarble`.
export { actingFeature } from './acting-feature.ts';
export { call } from './call.ts';
export { crdt } from './crdt.ts';
export { feature } from './define-feature.ts';
export type { ContextOf } from './feature.ts';
export { itemHoldings, itemLedger, ledger } from './goods-parts.ts';
export { holdings } from './holdings.ts';
export { playerNames } from './player-names.ts';
export { event, eventTo, push } from './push.ts';
export { reject } from './reject.ts';
export { type StockFeature, stockFeature, storedAs } from './stock-feature.ts';
export { table } from './table.ts';
export { column, keptSchema, type ObjectOf, schemaOf, t } from '../wire/columns.ts';
