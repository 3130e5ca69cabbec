// Sorts the skips that machines have stored into decided and unfinished ones.
//
// A machine asks before it takes another's skips, at its start and while it runs.
// Invariant: a machine takes an entry's skip only if most copies have it. Otherwise they may have finished the entry.
import type { Topology } from '../../services/topology/topology.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import { skipId } from '../core/kept-skips.ts';
import { areMostCopies, holderNames } from './finished-entries.ts';

interface StoringMachine {
  readonly nodes: readonly { readonly name: string }[];
  readonly skips?: readonly Skip[] | undefined;
}

/** A skip is unfinished if too few copies have it, and a copy on one of these machines lacks it. */
export function storedSkips(
  topology: Topology,
  machines: readonly StoringMachine[],
): Readonly<Record<'decided' | 'unfinished', readonly Skip[]>> {
  const reached = machines.flatMap(({ nodes }) => nodes.map(({ name }) => name));
  const stored = machines.flatMap(({ nodes, skips = [] }) => skips.map((skip) => ({ skip, nodes })));
  const [decided, unfinished]: [Skip[], Skip[]] = [[], []];
  for (const same of Map.groupBy(stored, ({ skip }) => skipId(skip)).values()) {
    const skip = same[0]?.skip;
    if (skip === undefined) continue;
    const having = same.flatMap(({ nodes }) => nodes.map(({ name }) => name));
    if (skip.index === 0 || areMostCopies(topology, skip, having)) decided.push(skip);
    else if (holderNames(topology, skip).some((name) => reached.includes(name) && !having.includes(name)))
      unfinished.push(skip);
  }
  return { decided, unfinished };
}
