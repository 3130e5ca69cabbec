// Says why a table or a row can't go back to its past.
//
// The preview of `rows restore` asks here, and the log asks again. Goods never go back with a row. So wherever a row may
// stand for goods, its author must allow the change.
import { ORDERS } from '../../wire/economy/orders.ts';
import type { Restorable } from '../../world/rows/corrections.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { Described } from '../core/described.ts';
import { tableIn } from './row-edits.ts';
import { kindOf } from '../core/part-kind.ts';
import { isCapability } from '../core/capability.ts';

/** `hasRequests` says whether any feature of the world answers requests. */
export function restoreFaults({ name, plan }: Described, hasRequests: boolean): Restorable {
  const { parts, guarantee, due } = plan;
  const mayMoveGoods =
    plan.taken.length > 0 ||
    (hasRequests && (guarantee === 'regional' || plan.requests !== undefined)) ||
    Object.values(parts).some((part) =>
      isCapability(part) ? part.of === 'holdings' || part.of === ORDERS : kindOf(plan, part).staysInLog !== true,
    );
  // A mirror or a hand-written feature doesn't say what becomes of the rows that it reads.
  const isTied = (all: readonly Feature[]): boolean =>
    mayMoveGoods ||
    all.some((each) => each.needs.includes(name) && (each as Partial<Restorable>).mayMoveGoods !== false);
  return {
    mayMoveGoods,
    tableFault(part, all) {
      const table = tableIn(parts, part);
      if (table === undefined) return `${name} has no table ${part}`;
      if (Object.values(table.columns).some((column) => column['~column'].kept.form === undefined))
        return `${name}.${part} has a column with bytes of its own, which staff can't write`;
      if (table.check !== undefined || !isTied(all)) return undefined;
      return `rows of ${name}.${part} may stand for goods, which don't go back. Publish a .checkedBy(…) that says which changes are safe`;
    },
    rowFault(part, { was, set, ran }, all, nowMs) {
      const { check, returning } = tableIn(parts, part) ?? {};
      const after = set === null ? undefined : { ...was, ...set };
      const overdue = due
        .flatMap(({ at, metres }) => (metres === undefined && at.startsWith(`${part}.`) ? at.split('.').slice(1) : []))
        .find((column) => !ran.includes(column) && Number(after?.[column] ?? Infinity) <= nowMs);
      if (overdue !== undefined && isTied(all))
        return `its timer ${overdue} has come due since, and could move goods a second time`;
      if (check === undefined) return undefined;
      if (was !== null) return check(was as never, after as never) ?? undefined;
      if (returning === undefined) return 'a deleted row returns only if a second function in .checkedBy(…) allows it';
      return returning(after as never) ?? undefined;
    },
  };
}
