// Gives a realm whose site is lost new nodes, which start from the backup: `bluemarble realm restore`.
//
// One edit replaces the nodes, accepts the loss and names the moment. The change names the old IDs, which are never
// used again, so a repeat changes nothing.
import { type NodeId, nodeId } from '../../base/id.ts';
import { listed } from '../../base/listed.ts';
import { ADDRESS_MAX, GATEWAY_URL } from '../../wire/clients/gateway-list.ts';
import { integer, list, nullable, object, oneOf, text } from '../../wire/schema.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { NODES_MAX } from '../../wire/topology/topology-calls.ts';
import { withPlacement } from '../topology/etcd-logs.ts';
import { findRegion, highestOf, holdersOf } from '../topology/growth.ts';
import { hostText, trustedMachines, unixMs } from '../topology/network.ts';
import { restoresIn, withRestores } from '../topology/realm-restores.ts';
import type { RealmRestore } from '../topology/restore-record.ts';
import { findRealm, nodesOfRealm } from '../topology/realms.ts';
import { replaceNode } from '../topology/replacement.ts';
import { withRevoked } from '../topology/revocations.ts';
import { rewindOfRealm } from '../topology/rewind.ts';
import { worldGroupOf } from '../topology/sites.ts';
import { findNode, type NodePlan, type RegionPlan, type Topology } from '../topology/topology.ts';
import type { ChangeKind } from './change-kind.ts';
import { plainName } from './log-members.ts';
import { noSuchRealm } from './merged-realm.ts';
import { type LogPlan, logsOf, restoreClauses } from './unfinished-changes.ts';

const ZONES_BYTES_MAX: number = 16 * 1024 * 1024;
/** Splits a gateway's `url` before and after its host. `URL` would also rewrite the port and the path. */
const URL_PARTS = /^(wss?:\/\/)(\[[^\]]+\]|[^:/]+)(.*)$/;

export interface RestoreRealm extends Pick<RealmRestore, 'realm' | 'timeline' | 'atMs'> {
  readonly kind: 'restore-realm';
  /** The lost nodes, each with the host of its successor. */
  readonly nodes: readonly { readonly id: number; readonly host: string }[];
  /** The JSON of `zonesOf` at the moment. It's `null` if they haven't changed since. */
  readonly zones: string | null;
  readonly nowMs: number;
}

type Zones = Required<Pick<Topology, 'regions' | 'tiles' | 'moves'>>;

export const restoreRealm: ChangeKind<RestoreRealm> = {
  schema: object({
    kind: oneOf(['restore-realm']),
    realm: plainName,
    timeline: text(1, 64),
    atMs: unixMs,
    nodes: list(object({ id: integer(1, 65_535), host: hostText }), NODES_MAX),
    zones: nullable(text(1, ZONES_BYTES_MAX)),
    nowMs: unixMs,
  }),
  edit(now, change) {
    const [realm, ids] = [findRealm(now, change.realm), change.nodes.map(({ id }) => nodeId(id))];
    if (realm === undefined) return noSuchRealm(now, change.realm);
    if (ids.every((id) => now.retired?.includes(id))) return now;
    const lost = siteNodes(now, realm).map(({ id }) => id);
    if (lost.join() !== ids.join()) return `The nodes of ${realm.name} have changed meanwhile. Run this command again.`;
    const zoned = change.zones === null ? now : withZones(now, ids, JSON.parse(change.zones) as Zones);
    return withRestore(zoned, change, ids);
  },
  awaited: (now, { realm }) => restoreClauses(now, realm),
};

/** Returns the nodes that a realm loses with its site: all that store data, and the gateways on their machines. */
export function siteNodes(topology: Topology, realm: RealmPlan): readonly NodePlan[] {
  const all = nodesOfRealm(topology, realm);
  return all.filter((node) => all.some(({ host, isGateway }) => host === node.host && isGateway !== true));
}

/** Whether the topology's own log is lost with these nodes. The restore then edits the topology without it. */
export function needsNoLog(topology: Topology, { nodes }: { readonly nodes: readonly { id: number }[] }): boolean {
  const world = worldGroupOf(topology);
  return world !== undefined && holdersOf(world).every((holder) => nodes.some(({ id }) => id === holder));
}

/** Returns the logs that only these nodes hold. */
export function logsOnlyAt(topology: Topology, ids: readonly NodeId[]): readonly LogPlan[] {
  return logsOf(topology).filter((log) => holdersOf(log).every((id) => ids.includes(id)));
}

/** Returns the successors' hosts for `RestoreRealm`, or a sentence. Each of `hosts` takes one lost machine's nodes. */
export function movedNodes(lost: readonly NodePlan[], hosts?: readonly string[]): RestoreRealm['nodes'] | string {
  const machines = [...new Set(lost.map(({ host }) => host))];
  if (hosts !== undefined && new Set(hosts).size !== machines.length)
    return `The lost machines are ${listed(machines)}, so --hosts needs ${machines.length} different addresses.`;
  return lost.map(({ id, host }) => ({ id, host: hosts?.[machines.indexOf(host)] ?? host }));
}

/** Returns what `past` says about the regions that these nodes hold `now`, and about their zones and tiles. */
export function zonesOf(past: Topology, now: Topology, ids: readonly NodeId[]): Zones {
  const lost = regionsAt(now, ids);
  return {
    regions: past.regions.filter(({ number, zoneOf = number }) => lost.has(zoneOf)),
    tiles: past.tiles?.filter(({ region }) => lost.has(region)) ?? [],
    moves: past.moves?.filter(({ region }) => lost.has(region)) ?? [],
  };
}

function regionsAt(topology: Topology, ids: readonly NodeId[]): ReadonlySet<number> {
  const kept = topology.regions.filter((plan) => holdersOf(plan).some((id) => !ids.includes(id)));
  const whole = topology.regions.filter(({ number }) => kept.every((plan) => (plan.zoneOf ?? plan.number) !== number));
  return new Set(whole.flatMap(({ number, zoneOf }) => (zoneOf === undefined ? number : [])));
}

/** The restored logs know no later split or merge. Their copies stay where they are now. */
function withZones(now: Topology, ids: readonly NodeId[], past: Zones): Topology {
  const lost = regionsAt(now, ids);
  const placed = ({ wanted: _wanted, admitted: _admitted, ...plan }: RegionPlan): RegionPlan => {
    const { copies, features } = findRegion(now, plan.number) ?? findRegion(now, plan.zoneOf ?? 0) ?? plan;
    return { ...plan, copies, features };
  };
  const regions = [
    ...now.regions.flatMap((plan) => {
      if (!lost.has(plan.zoneOf ?? plan.number)) return plan;
      return past.regions.filter(({ number }) => number === plan.number).map(placed);
    }),
    ...past.regions.filter(({ number }) => findRegion(now, number) === undefined).map(placed),
  ];
  const others = <Item extends { readonly region: number }>(items: readonly Item[] = []): readonly Item[] =>
    items.filter(({ region }) => !lost.has(region));
  const [tiles, moves] = [
    [...others(now.tiles), ...past.tiles],
    [...others(now.moves), ...past.moves],
  ];
  return { ...now, regions, tiles, moves, highest: highestOf(now) };
}

function withRestore(now: Topology, change: RestoreRealm, ids: readonly NodeId[]): Topology {
  const { realm, timeline, atMs } = change;
  const lostLogs = logsOnlyAt(now, ids);
  const logs = lostLogs.map(({ number }) => number);
  const moved = withUrlsMoved(now, change.nodes);
  const replaced = change.nodes.reduce((next, { id, host }) => replaceNode(next, nodeId(id), host).topology, moved);
  const fresh = replaced.nodes.filter(({ id }) => findNode(now, id) === undefined);
  const hasAccounts = lostLogs.some(({ features }) => features.includes('accounts'));
  const loss = {
    lost: [...new Set([...(now.lost ?? []), ...ids])],
    rewind: rewindOfRealm(now.rewind, { logs, fromMs: atMs, toMs: change.nowMs }, hasAccounts),
  };
  // Their etcd may be lost too, and a new member couldn't read its log without a saved state.
  const groups = replaced.groups.map((plan) => (logs.includes(plan.number) ? withPlacement(plan, {}) : plan));
  const restore = { realm, timeline, atMs, logs, awaited: fresh.map(({ id }) => id), isBack: false, ...loss };
  const next = withoutOldMachines(now, { ...replaced, groups, ...loss }, fresh);
  return withRestores(next, [...restoresIn(next), restore]);
}

/** A `url` with a lost machine's address gets its successor's. Any other name is the operator's to point elsewhere. */
function withUrlsMoved(now: Topology, lost: RestoreRealm['nodes']): Topology {
  const successors = new Map(lost.map(({ id, host }) => [findNode(now, nodeId(id))?.host.toLowerCase(), host]));
  const nodes = now.nodes.map((node) => {
    const [, scheme, written = '', rest] = URL_PARTS.exec(node.url ?? '') ?? [];
    const former = written.replaceAll(/[[\]]/g, '').toLowerCase();
    const host = successors.get(former);
    // Several realms may share one address, as on a developer's machine.
    const staysThere = node.host.toLowerCase() === former && lost.every(({ id }) => id !== node.id);
    if (host === undefined || staysThere) return node;
    const url = `${scheme}${host.includes(':') ? `[${host}]` : host}${rest}`;
    return GATEWAY_URL.test(url) && url.length <= ADDRESS_MAX ? { ...node, url } : node;
  });
  return { ...now, nodes };
}

/** Nobody trusts the lost machines any more. Without invitations, a machine at the same address keeps its certificate. */
function withoutOldMachines(before: Topology, after: Topology, fresh: readonly NodePlan[]): Topology {
  const hostOf = (name: string): string | undefined => before.nodes.find((node) => node.name === name)?.host;
  const { network } = after;
  if (network === undefined || trustedMachines(before).length === 0) {
    const moved = fresh.filter(({ name, host }) => host !== hostOf(name)).map(({ name }) => name);
    return withRevoked(after, moved);
  }
  const gone = new Set(fresh.flatMap(({ name, host }) => [host, hostOf(name)]));
  const isKept = ({ host }: { readonly host: string }): boolean => !gone.has(host);
  const [machines, invitations] = [network.machines.filter(isKept), network.invitations.filter(isKept)];
  const names = fresh.map(({ name }) => name);
  return { ...withRevoked(after, names), network: { ...network, machines, invitations } };
}
