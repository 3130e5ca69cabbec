// Checks that the copies of a group or region have equal state hashes at equal log positions.
//
// `watch.ts` feeds it every sample, and the report reads the result at the end. A difference is never forgotten. Two
// replicas that once differed at the same index broke the guarantee, whatever came later. A copy at another position
// isn't compared, because lagging breaks nothing.
import { nodeName, type Topology } from '../../services/topology/topology.ts';
import type { GroupAudit } from '../../wire/status/status.ts';
import type { Sample } from './view.ts';

/** How many log positions to remember for each group. Replicas are at most a few seconds apart. */
const INDEXES_MAX = 256;

export interface ReplicaStanding {
  readonly group: string;
  /** The log position at which the states were compared. */
  readonly index: number;
  readonly stateHash: number;
  /** `compared` counts the replicas at that position, and `members` counts all replicas. */
  readonly compared: number;
  readonly members: number;
  /** How many replicas answered from another log position. */
  readonly trailing: number;
  /** Whether all compared replicas hold the same state, and no two ever differed. */
  readonly isEqual: boolean;
}

interface Seen {
  readonly node: string;
  readonly hash: number;
}

/** A copy whose `save` fails has no hash. */
const isHashed = ({ stateHash }: { readonly stateHash: number }): boolean => stateHash !== 0;

export class Agreement {
  readonly #seen = new Map<string, Map<string, Seen>>();
  readonly #differing = new Set<string>();

  /** Records a sample, and returns a sentence for each new difference. */
  note(sample: Sample): readonly string[] {
    const found: string[] = [];
    for (const [node, { groups }] of sample.audits) {
      for (const { group, applied, epoch = 0, stateHash } of groups.filter(isHashed)) {
        const other = this.#remember(group, `${epoch} ${applied}`, { node, hash: stateHash });
        if (other.hash === stateHash || this.#differing.has(group)) continue;
        this.#differing.add(group);
        found.push(`${group}: ${node} and ${other.node} differ at index ${applied}`);
      }
    }
    return found;
  }

  /**
   * Compares the copies of each group, then of each region, in this sample. It uses the log position that most copies
   * are at, or the newest one on a tie.
   */
  standings(topology: Topology, sample: Sample): readonly ReplicaStanding[] {
    const regions = topology.regions.map(({ name, copies }) => ({ name, members: copies }));
    return [...topology.groups, ...regions].map(({ name: group, members }) => {
      const copies = members
        .map((id) => sample.audits.get(nodeName(topology, id)))
        .flatMap((audit) => audit?.groups.filter((each) => each.group === group && isHashed(each)) ?? []);
      const alike = largestAlike(copies);
      const [first] = alike;
      const areEqual = alike.every(({ stateHash }) => stateHash === first?.stateHash);
      return {
        group,
        index: first?.applied ?? 0,
        stateHash: first?.stateHash ?? 0,
        compared: alike.length,
        members: members.length,
        trailing: copies.length - alike.length,
        isEqual: areEqual && !this.#differing.has(group),
      };
    });
  }

  #remember(group: string, place: string, mine: Seen): Seen {
    const seen = this.#seen.get(group) ?? new Map<string, Seen>();
    this.#seen.set(group, seen);
    const known = seen.get(place);
    if (known === undefined) setBounded(seen, place, mine, INDEXES_MAX);
    return known ?? mine;
  }
}

/** Sets a key, and drops the oldest entry if the map then has more than `max`. */
export function setBounded<Key, Value>(map: Map<Key, Value>, key: Key, value: Value, max: number): void {
  map.set(key, value);
  const oldest = map.keys().next();
  if (map.size > max && oldest.done !== true) map.delete(oldest.value);
}

/** Returns the largest set of copies at the same log position. */
function largestAlike(copies: readonly GroupAudit[]): readonly GroupAudit[] {
  const places = Map.groupBy(copies, ({ applied, epoch = 0 }) => `${epoch} ${applied}`);
  const newestFirst = (a: GroupAudit | undefined, b: GroupAudit | undefined): number =>
    (b?.epoch ?? 0) - (a?.epoch ?? 0) || (b?.applied ?? 0) - (a?.applied ?? 0);
  const [largest = []] = [...places.values()].sort((a, b) => b.length - a.length || newestFirst(a[0], b[0]));
  return largest;
}
