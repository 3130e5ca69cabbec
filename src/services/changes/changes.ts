// Lists the changes that operators can send, and turns each into an edit of the topology.
//
// A change travels from a command to a supervisor, and on to one of its nodes. To add a kind, write its `ChangeKind`,
// and add it to `TopologyChange` and `KINDS`.
import { InvalidInputError } from '../../base/errors.ts';
import { withoutLeftMachines } from '../topology/network.ts';
import type { Topology } from '../topology/topology.ts';
import { type AddNodes, addNodes, type SetNode, setNode } from './added-nodes.ts';
import { type AddRealm, addRealm } from './added-realm.ts';
import { type AddShard, addShard } from './added-shards.ts';
import { type AddSite, addSite } from './added-site.ts';
import { type SetBackup, setBackup } from './backup-change.ts';
import { type CancelDrain, cancelDrain, type DrainNodes, drainNodes } from './drained-nodes.ts';
import { type SetMembers, setMembers } from './log-members.ts';
import {
  type AdmitMachine,
  admitMachine,
  type InviteMachines,
  inviteMachines,
  type SettleMachines,
  settleMachines,
} from './invited-machines.ts';
import { type ReplaceNode, replaceInTopology } from './replaced-nodes.ts';
import { type SpreadLogs, spreadLogs } from './spread-logs.ts';
import type { ChangeFacts, ChangeKind } from './change-kind.ts';
import { type MergeZone, mergeZone, type SplitZone, splitZone } from './zone-changes.ts';
import { type DrainShard, drainShard, type SwitchShards, switchShards } from './shard-changes.ts';

export type TopologyChange =
  | AddNodes
  | SetNode
  | DrainNodes
  | CancelDrain
  | SetMembers
  | SpreadLogs
  | ReplaceNode
  | InviteMachines
  | AdmitMachine
  | SettleMachines
  | AddShard
  | SwitchShards
  | DrainShard
  | AddSite
  | AddRealm
  | SetBackup
  | SplitZone
  | MergeZone;

const KINDS: { readonly [Kind in TopologyChange['kind']]: ChangeKind<Extract<TopologyChange, { kind: Kind }>> } = {
  'add-nodes': addNodes,
  'set-node': setNode,
  'drain-nodes': drainNodes,
  'cancel-drain': cancelDrain,
  'set-members': setMembers,
  'spread-logs': spreadLogs,
  'replace-node': replaceInTopology,
  'invite-machines': inviteMachines,
  'admit-machine': admitMachine,
  'settle-machines': settleMachines,
  'add-shard': addShard,
  'switch-shards': switchShards,
  'drain-shard': drainShard,
  'add-site': addSite,
  'add-realm': addRealm,
  'set-backup': setBackup,
  'split-zone': splitZone,
  'merge-zone': mergeZone,
};

/** Throws `InvalidInputError` for anything that this release doesn't know as a change. */
export function parseChange(input: unknown): TopologyChange {
  const kind = typeof input === 'object' && input !== null && 'kind' in input ? String(input.kind) : '';
  if (!Object.hasOwn(KINDS, kind)) throw new InvalidInputError(`this release doesn't know the change "${kind}"`);
  return kindOf(kind as TopologyChange['kind']).schema.parse(input, 'change');
}

export function withChange(now: Topology, change: TopologyChange, facts: ChangeFacts): Topology | string {
  return kindOf(change.kind).edit(withoutLeftMachines(now), change, facts);
}

/** See `ChangeKind.warnings`. */
export function warningsOf(now: Topology, change: TopologyChange, { code }: ChangeFacts): readonly string[] {
  return (code && kindOf(change.kind).warnings?.(now, code)) ?? [];
}

/** See `ChangeKind.awaited`. */
export function awaitedBy(now: Topology, change: TopologyChange, facts: ChangeFacts): readonly string[] | string {
  return kindOf(change.kind).awaited(now, change, facts);
}

function kindOf(kind: TopologyChange['kind']): ChangeKind<TopologyChange> {
  return KINDS[kind] as ChangeKind<TopologyChange>;
}
