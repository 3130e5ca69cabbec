// `bluemarble backup --lost-work --deliver`: has the world ask its stores about the orders that a restore took back.
//
// Most stores list their paid orders, so the world finds those by itself. Google Play lists only refunds, and the app
// has forgotten a consumed purchase. So only the backup still knows its receipt. A second run delivers nothing more.
import type { LostWork, LostWorkList } from '../../services/restore/lost-work.ts';
import { type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { count } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callUnlessStopped } from './calls.ts';

const FINISHED = /^purchases\.(\w+)Finish$/;

/** Returns 1 if the world hasn't taken all receipts. */
export async function deliverLostOrders(
  world: World,
  { work, unlisted }: LostWorkList,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const orders = new Map(work.flatMap(orderIn).map((args) => [`${args.store} ${args.receipt}`, args]));
  for (const [done, args] of [...orders.values()].entries()) {
    const outcome = await callUnlessStopped(world, { call: 'purchases.recover', args, why: 'a restore' }, clock);
    if (outcome.kind === 'done') continue;
    const why = outcome.kind === 'rejected' ? `refused one with ${outcome.reason}` : "doesn't answer";
    terminal.note(`The world has taken ${done} of ${orders.size} receipts, and ${why}. Run this command again.\n`);
    return EXIT_NOT_DONE;
  }
  terminal.note(`The world now asks its stores about ${count(orders.size, 'order')}, and delivers the paid ones.\n`);
  const missing = Object.entries(unlisted).reduce((sum, [call, more]) => sum + (FINISHED.test(call) ? more : 0), 0);
  if (missing === 0) return 0;
  terminal.note(`The list lacks ${count(missing, 'more order')}. Pass their receipts to \`purchases.check\`.\n`);
  return EXIT_NOT_DONE;
}

function orderIn({ call, input }: LostWork): readonly { store: string; receipt: string; buyer: number }[] {
  const store = FINISHED.exec(call)?.[1];
  const { receipt, buyer }: Record<string, unknown> = Object(input);
  return store !== undefined && typeof receipt === 'string' && typeof buyer === 'number'
    ? [{ store, receipt, buyer }]
    : [];
}
