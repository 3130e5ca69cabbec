// Lets the live queries of a stock convergent feature notice that a player was deleted, restored or erased.
//
// `stock-feature.ts` uses it. Such a query reads the node's sanctions, which change without a write to the CRDT store.
// So the node advances its copy after each such change (`StoreCopy.advance`), and each basis has its own position.
import type { QueryContext } from '../../world/core/feature.ts';
import { tombstoneChangesIn } from '../../world/core/player-status.ts';

/** Returns a function whose result is another object after each such change. */
export function lentSanctionsBasis(): (view: object, context: QueryContext) => object {
  const bases = new WeakMap<object, { readonly changes: number }>();
  return (view, context) => {
    const [known, changes] = [bases.get(view), tombstoneChangesIn(context)];
    if (known?.changes === changes) return known;
    const basis = { changes };
    bases.set(view, basis);
    return basis;
  };
}
