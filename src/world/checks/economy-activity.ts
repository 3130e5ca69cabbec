// Adds up and describes what happened to goods and requests in fault tests.
//
// The verdicts of `sim` and `chaos` print it, so that a pass claims no more than the runs have shown.
import type { GoodsActivity } from './audit-trail.ts';
import type { RequestActivity } from './request-trail.ts';

export type EconomyActivity = GoodsActivity & RequestActivity;

export function addActivity(sum: EconomyActivity | undefined, more: EconomyActivity): EconomyActivity {
  if (sum === undefined) return more;
  const stacksMovedBy = { ...sum.stacksMovedBy };
  for (const [call, count] of Object.entries(more.stacksMovedBy))
    stacksMovedBy[call] = (stacksMovedBy[call] ?? 0) + count;
  return {
    itemsCreated: sum.itemsCreated + more.itemsCreated,
    itemsWithProps: sum.itemsWithProps + more.itemsWithProps,
    itemsEquipped: sum.itemsEquipped + more.itemsEquipped,
    stacksMovedBy,
    requestsDone: sum.requestsDone + more.requestsDone,
    requestsRefused: sum.requestsRefused + more.requestsRefused,
  };
}

export function describeItems({ itemsCreated, itemsWithProps, itemsEquipped }: EconomyActivity): string {
  return `items: ${itemsCreated} created, ${itemsWithProps} got properties, ${itemsEquipped} were equipped`;
}

export function describeStacks({ stacksMovedBy }: EconomyActivity): string {
  const calls = Object.keys(stacksMovedBy).sort();
  const counts = calls.map((call) => `${call === '' ? 'events' : call} ${stacksMovedBy[call]}`);
  return `stacks given or set aside: ${calls.length === 0 ? 'none' : counts.join(', ')}`;
}

export function describeRequests({ requestsDone, requestsRefused }: EconomyActivity): string {
  return `requests: ${requestsDone} done, ${requestsRefused} refused`;
}
