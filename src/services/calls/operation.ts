// What the supervisor asks of a node's groups on behalf of an operator.
//
// `host` sends it over the link to its child, and `global-node.ts` has it done where this node leads. Nothing is
// answered: whoever asks looks at the groups' status and asks again.
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { VOTERS_MAX } from '../../protocols/raft/messages.ts';
import type { OperatedGroup } from '../../runtime/group.ts';
import { serviceCommand, serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { REASON_MAX, skipUndo } from '../../wire/calls/saga-calls.ts';
import { type Infer, integer, list, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import { MOVED_AT_ONCE, movePlayers, playerAfter } from '../../wire/economy/shard-calls.ts';
import { isInLog } from '../topology/topology-mode.ts';
import { homeIn, shardsOf } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';

const name = text(1, 32);
const number = integer(1, Number.MAX_SAFE_INTEGER);
const node = integer(1, 65_535) as Schema<NodeId>;

/**
 * `transfer` names one node, the one to lead; `reconfigure` names all who shall vote; `promote` names the
 * region as its group and the copy to be primary, `force` where the loss of what others hold is accepted. `take-over`
 * names the members that never come back, which must be lost by the node's own topology.
 */
const operation = object({
  kind: oneOf(['transfer', 'reconfigure', 'promote', 'force', 'take-over']),
  group: name,
  nodes: list(node, VOTERS_MAX),
});
export type Operation = Infer<typeof operation>;

/** An operator has seen to what a saga could not take back. */
const skipRequest = object({ kind: oneOf(['skip-undo']), feature: name, saga: number, why: text(1, REASON_MAX) });
export type SkipRequest = Infer<typeof skipRequest>;

/** Players of these numbers are to live in another shard of the economy, the name of a group. */
const moveRequest = object({ kind: oneOf(['move-players']), from: number, upTo: number, shard: name });
export type MoveRequest = Infer<typeof moveRequest>;

/** `region` empty: of all of them. */
const checkpointRequest = object({ kind: oneOf(['checkpoint']), region: text(0, 32) });
export type CheckpointRequest = Infer<typeof checkpointRequest>;

/** `undefined` for a message that is something else. */
export function readOperation(message: unknown): Operation | undefined {
  return parsed(operation, message);
}

/** What `region-copies.ts` does for an operator; `undefined` for a message that is something else. */
export function readCheckpointRequest(message: unknown): CheckpointRequest | undefined {
  return parsed(checkpointRequest, message);
}

function parsed<Request>(schema: Schema<Request>, message: unknown): Request | undefined {
  try {
    return schema.parse(message, 'operation');
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return undefined;
  }
}

export interface Operated {
  readonly topology: Topology;
  /** By number. */
  readonly groups: ReadonlyMap<number, OperatedGroup>;
  readonly witness: { promote(operation: Operation): void };
}

/** Does what an operator wants of a global node; nothing for a message that is something else. */
export function operate(message: unknown, operated: Operated): void {
  const [wanted, move, skip] = [readOperation(message), parsed(moveRequest, message), parsed(skipRequest, message)];
  if (wanted !== undefined) change(wanted, operated);
  if (move !== undefined) movePlayersTo(move, operated);
  if (skip === undefined) return;
  const { feature, saga, why } = skip;
  const command = serviceCommand({ name: `${feature}.skip`, shape: skipUndo }, { saga, why });
  operated.groups.get(homeIn(operated.topology, feature) ?? 0)?.propose(command, () => {});
}

function change(wanted: Operation, { groups, witness, topology }: Operated): void {
  const { kind, nodes } = wanted;
  if (kind === 'promote' || kind === 'force') return witness.promote(wanted);
  const group = [...groups.values()].find((each) => each.name === wanted.group);
  const [first] = nodes;
  // Once the topology is in the log, the leader changes its members itself. The supervisor's topology may be outdated.
  if (kind === 'reconfigure' && isInLog(topology)) return;
  if (kind === 'reconfigure') group?.reconfigure(nodes);
  // The node that takes over must be the last to hear of the loss: it answers players a moment later.
  else if (kind === 'take-over') group?.takeOver(goneOf(nodes, topology));
  else if (first !== undefined) group?.transfer(first);
}

/** Replaced members never come back either, and the group may still count on them. */
function goneOf(named: readonly NodeId[], { lost = [], retired = [] }: Topology): readonly NodeId[] {
  return [...named.filter((node) => lost.includes(node)), ...retired];
}

const PLAYER_AFTER = { name: 'shards.after', shape: playerAfter };

/** Asks the hub for some players at a time. It skips unused numbers, of which a restore leaves hundreds of millions. */
function movePlayersTo({ from: first, upTo: last, shard }: MoveRequest, { groups, topology }: Operated): void {
  const [hub = 0] = shardsOf(topology);
  const to = topology.groups.find((group) => group.name === shard && group.isOpening !== true)?.number;
  if (to === undefined) return;
  const next = (from: number): void => {
    if (from === 0 || from > last) return;
    const upTo = Math.min(last, from + MOVED_AT_ONCE - 1);
    groups
      .get(hub)
      ?.propose(serviceCommand({ name: 'shards.move', shape: movePlayers }, { from, upTo, to }), ({ kind }) => {
        if (kind !== 'answered' || upTo === last) return;
        const reply = groups.get(hub)?.read(serviceQuery(PLAYER_AFTER, upTo));
        next((reply && serviceValue(PLAYER_AFTER, reply)) ?? upTo + 1);
      });
  };
  next(first);
}

// The steps by which the log of a group moves to another home while its nodes run. `host/repair/move-log` leads all members through
// them, `moving-logs` does them in each node:
//   save    the state is on disk as it is now, and a running backup has a marker after it
//   close   the group hears, says and answers nothing any more, and all that it wrote is durable
//   carry   one member, whose log is the longest, writes it into etcd
//   take    each member fetches out of etcd, into its journal, what its saved state lacks
//   open    the group goes on where its log is now

export type LogHome = 'embedded' | 'etcd';

export interface LogStep {
  readonly kind: 'log-step';
  readonly group: string;
  readonly step: 'save' | 'close' | 'carry' | 'take' | 'open';
  /** Of `carry`: all members have saved their state up to here. */
  readonly from?: number;
  /** Of `open`. */
  readonly home?: LogHome;
  /** The suffix of the log's keys in etcd, if it has one there. */
  readonly suffix?: string | undefined;
}

export interface LogStepDone {
  /** Up to where the state is on disk, and where the log ends. */
  readonly saved: number;
  readonly last: number;
  readonly lastTerm: number;
  /** Why it could not be done. */
  readonly fault?: string;
}
