// Tracks how far the members of a group are whose log others keep, and says when its members may change.
//
// `external-log-group.ts` owns one. The members tell the leader, who lets the log forget what all have saved.
// Invariant: only the members have the state before the log's first entry. So a change ends only after the newcomers,
// and most of the wanted members, have saved a state from after the change began.
import type { NodeId } from '../base/id.ts';
import { majority } from '../base/quorum.ts';
import type { MemberStatus } from '../wire/status/status.ts';

/** Both lists are read each time, because the topology changes. */
export interface PlannedMembers {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  /** The members that the group is changing to. */
  readonly wanted?: readonly NodeId[] | undefined;
}

export interface MemberPosition {
  readonly applied: number;
  readonly saved: number;
}

export class MemberProgress {
  readonly #of: PlannedMembers;
  readonly #known = new Map<NodeId, MemberPosition>();
  #forgotten = 0;
  /** The wanted members must save a state of this index or a later one. */
  #change: { readonly key: string; readonly index: number } | undefined;

  constructor(of: PlannedMembers) {
    this.#of = of;
  }

  /** The members, and after them the newcomers. */
  get holders(): readonly NodeId[] {
    const { members, wanted } = this.#of;
    return wanted === undefined ? members : [...new Set([...members, ...wanted])];
  }

  /** A member that leaves or has left reports nothing as saved. So a leader that doesn't know of the change forgets nothing. */
  own(applied: number, saved: number): MemberPosition {
    const { members, self, wanted = members } = this.#of;
    return { applied, saved: wanted.includes(self) ? saved : 0 };
  }

  heard(member: NodeId, { applied, saved }: MemberPosition): void {
    this.#known.set(member, { applied, saved });
  }

  /** Up to where nobody needs the log any more; `undefined` where that is no news. */
  toForget(): number | undefined {
    const saved = Math.min(...this.holders.map((member) => this.#known.get(member)?.saved ?? 0));
    return saved > this.#forgotten ? saved : undefined;
  }

  forgotten(upTo: number): void {
    this.#forgotten = upTo;
  }

  /** The leader of `epoch` calls it at each tick. Returns the wanted members that have yet to save, and from where on. */
  unsaved(epoch: number, applied: number): { readonly nodes: readonly NodeId[]; readonly index: number } {
    const { wanted } = this.#of;
    const key = wanted && `${epoch} ${wanted.join()}`;
    if (key !== this.#change?.key) {
      this.#change = key === undefined ? undefined : { key, index: applied };
      // A node that returns has deleted what it once reported.
      this.#known.clear();
    }
    const { index = 0 } = this.#change ?? {};
    return { nodes: wanted?.filter((node) => (this.#known.get(node)?.saved ?? -1) < index) ?? [], index };
  }

  /** Returns the nodes for which a change waits. It may end once none is left. */
  awaited(epoch: number, applied: number): readonly NodeId[] {
    const { members, wanted = [] } = this.#of;
    const { nodes } = this.unsaved(epoch, applied);
    const haveMost = wanted.length - nodes.length >= majority(wanted.length);
    return haveMost ? nodes.filter((node) => !members.includes(node)) : nodes;
  }

  status(last: number): readonly MemberStatus[] {
    return this.holders.map((node): MemberStatus => {
      const match = this.#known.get(node)?.applied ?? 0;
      return { node, match, lag: Math.max(0, last - match), state: node === this.#of.self ? 'self' : 'replicate' };
    });
  }
}
