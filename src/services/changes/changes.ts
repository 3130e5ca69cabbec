// Lists the changes that operators can send, and turns each into an edit of the topology.
//
// A change travels from a command to a supervisor, and on to one of its nodes. To add a kind, write its `ChangeKind`,
// and add it to `TopologyChange` and `KINDS`.
import { InvalidInputError } from '../../base/errors.ts';
import { withoutLeftMachines } from '../topology/network.ts';
import type { Topology } from '../topology/topology.ts';
import { type AddNodes, addNodes, type SetNode, setNode } from './added-nodes.ts';
import { type AddRealm, addRealm, type SetRealm, setRealm } from './added-realm.ts';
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
import { type MergeZone, mergeZone, type SplitZone, splitZone, type ZonesByLoad, zonesByLoad } from './zone-changes.ts';
import { type DrainShard, drainShard, type SwitchShards, switchShards } from './shard-changes.ts';
import { type MergeRealm, mergeRealm } from './merged-realm.ts';
import { type AddRealmNodes, addRealmNodes } from './realm-nodes.ts';
import { type RestoreRealm, restoreRealm } from './restored-realm.ts';
import { findRegion } from '../topology/growth.ts';
import { hasOlderShards } from '../topology/homes.ts';
import { findRealm, realmsOf } from '../topology/realms.ts';
import { SPLIT_SERIALS, splitNonce } from './split-nonce.ts';
import { onlyCopyHindrance } from './only-copy-hindrance.ts';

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
  | AddRealmNodes
  | AddRealm
  | SetRealm
  | MergeRealm
  | RestoreRealm
  | SetBackup
  | ZonesByLoad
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
  'add-realm-nodes': addRealmNodes,
  'add-realm': addRealm,
  'set-realm': setRealm,
  'merge-realm': mergeRealm,
  'restore-realm': restoreRealm,
  'set-backup': setBackup,
  'split-zone': splitZone,
  'merge-zone': mergeZone,
  'zones-by-load': zonesByLoad,
};

/** Throws `InvalidInputError` for anything that this release doesn't know as a change. */
export function parseChange(input: unknown): TopologyChange {
  const kind = typeof input === 'object' && input !== null && 'kind' in input ? String(input.kind) : '';
  if (!Object.hasOwn(KINDS, kind)) throw new InvalidInputError(`this release doesn't know the change "${kind}"`);
  return kindOf(kind as TopologyChange['kind']).schema.parse(input, 'change');
}

export function withChange(now: Topology, change: TopologyChange, facts: ChangeFacts): Topology | string {
  return onlyCopyHindrance(now, change) ?? kindOf(change.kind).edit(withoutLeftMachines(now), change, facts);
}

/** See `ChangeKind.warnings`. */
export function warningsOf(now: Topology, change: TopologyChange, facts: ChangeFacts): readonly string[] {
  return (facts.code && kindOf(change.kind).warnings?.(now, facts.code, facts)) ?? [];
}

/** See `ChangeKind.awaited`. */
export function awaitedBy(now: Topology, change: TopologyChange, facts: ChangeFacts): readonly string[] | string {
  return kindOf(change.kind).awaited(now, change, facts);
}

/** Whether the change would spread the economy's rules over further shards. A repeated change doesn't. */
export function dividesEconomy(now: Topology, change: TopologyChange): boolean {
  if (change.kind === 'add-realm' || change.kind === 'add-realm-nodes')
    return realmsOf(now).every(({ name }) => name !== change.name);
  if (change.kind === 'add-shard') return now.groups.every(({ name }) => name !== change.shard);
  return change.kind === 'switch-shards' && hasOlderShards(now);
}

/** Turns the split of a realm into that of its region. A region of the Earth may have the realm's name, but no players. */
export function withRealmsRegion(now: Topology, change: TopologyChange): TopologyChange {
  if (change.kind !== 'split-zone') return change;
  const from = findRegion(now, findRealm(now, change.from)?.region ?? 0)?.name ?? change.from;
  if (from === change.from) return change;
  return { ...change, from, nonce: splitNonce({ ...change, from }, change.nonce % SPLIT_SERIALS) };
}

function kindOf(kind: TopologyChange['kind']): ChangeKind<TopologyChange> {
  return KINDS[kind] as ChangeKind<TopologyChange>;
}
