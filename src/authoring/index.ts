// What stock features are written with: what a studio imports from `bluemarble`.
export { actingFeature } from './acting-feature.ts';
export { call } from './builder/call.ts';
export { crdt } from './merging/crdt.ts';
export { feature } from './define-feature.ts';
export type { ContextOf } from './builder/feature.ts';
export { itemHoldings, itemLedger, ledger } from './goods/goods-parts.ts';
export { holdings } from './holdings.ts';
export { playerNames } from './players/player-names.ts';
export { event, eventTo, push } from './core/push.ts';
export { reject } from './core/reject.ts';
export { type StockFeature, stockFeature, storedAs } from './stock-feature.ts';
export { table } from './core/table.ts';
export { column, keptSchema, type ObjectOf, schemaOf, t } from '../wire/columns.ts';
