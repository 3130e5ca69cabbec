// Adds up the stacks of all shards, with those that are under way between them.
//
// `status` and the simulator call it. Shards may be counted at different moments, as `inAllShards` explains. It's pure.
import type { StackAudit } from '../../wire/economy/goods.ts';
import type { StackTraffic } from '../../wire/economy/shard-calls.ts';
import { lead, wrappedSum } from './flow-totals.ts';

/** One shard's answers to `holdings.audit` and `shards.audit`. */
export interface ShardStacks {
  readonly stacks?: readonly StackAudit[] | undefined;
  readonly traffic?: readonly StackTraffic[] | undefined;
}

/** The books of a kind balance if `minted = held + locked + underWay`. */
export interface StackTotals extends StackAudit {
  readonly underWay: number;
}

/** A stack that travels goes back to one shard's mint, and comes from another's. So it counts as minted meanwhile. */
export function stacksInAllShards(shards: readonly ShardStacks[]): readonly StackTotals[] {
  const traffic = Map.groupBy(
    shards.flatMap((shard) => shard.traffic ?? []),
    ({ kind }) => kind,
  );
  const parts: StackTotals[] = [
    ...shards.flatMap(({ stacks = [] }) => stacks.map((each) => ({ ...each, underWay: 0 }))),
    ...Array.from(traffic, ([kind, some]) => {
      const total = (field: 'sent' | 'taken'): number => some.reduce((all, each) => wrappedSum(all, each[field]), 0);
      const underWay = lead(total('sent'), total('taken'));
      return { kind, minted: underWay, held: 0, locked: 0, underWay };
    }),
  ];
  const totals = Array.from(
    Map.groupBy(parts, ({ kind }) => kind),
    ([kind, some]) => {
      const sum = (field: Exclude<keyof StackTotals, 'kind'>): number =>
        some.reduce((all, part) => all + part[field], 0);
      return { kind, minted: sum('minted'), held: sum('held'), locked: sum('locked'), underWay: sum('underWay') };
    },
  );
  return totals.filter(({ minted, held, locked, underWay }) => [minted, held, locked, underWay].some((n) => n !== 0));
}
