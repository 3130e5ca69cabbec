// The hooks by which a simulated world tunes the groups of a global node, and looks inside them.
//
// It's a part of `NodeProbe`. A real process passes none.
import type { StateMachine } from '../../protocols/state-machine.ts';
import type { GroupLoop, GroupLoopOptions } from '../../runtime/group-loop.ts';
import type { OperatedGroup } from '../../runtime/group.ts';
import type { AskOutside } from '../sagas/outside.ts';
import type { GroupPlan } from '../topology/topology.ts';

export interface GlobalProbe {
  readonly tuning?: Pick<GroupLoopOptions, 'limits' | 'raft'>;
  /** Answers in place of the external functions of sagas. */
  readonly outside?: AskOutside;
  /** Returns a machine that stands between a group and its state. */
  watched?(group: GroupPlan, machine: StateMachine): StateMachine;
  /** Gets the node's parts before they start. */
  opened?(parts: { readonly groups: ReadonlyMap<number, OperatedGroup>; readonly groupLoop: GroupLoop }): void;
}
