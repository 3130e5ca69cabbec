// The interface through which any part of a node changes the topology.
//
// `changes/topology-log.ts` implements it.
import type { Topology } from '../topology/topology.ts';

/**
 * Returns the next topology, or a sentence that says why there is none. It may run several times, also after its own
 * change has been made. It must then return a topology without differences.
 */
export type TopologyEdit = (now: Topology) => Topology | string;

/** Names a change's author and kind for the audit log. A step that the nodes take by themselves has no author. */
export interface ChangeAuthor {
  readonly by: string;
  readonly change: string;
}

export type EditResult =
  | {
      readonly kind: 'done';
      readonly topology: Topology;
      readonly isChanged: boolean;
      readonly warnings?: readonly string[];
    }
  | { readonly kind: 'refused'; readonly sentence: string }
  /** The group `world` didn't answer, so the change may have been made or not. Asking again is safe. */
  | { readonly kind: 'unavailable' };

export interface TopologyEditor {
  /** Changes the topology. This node has the new topology when it resolves. */
  change(edit: TopologyEdit, author?: ChangeAuthor): Promise<EditResult>;
  /** Calls `changed` after all parts of the node have adopted a later topology. */
  watch(changed: () => void): void;
}
