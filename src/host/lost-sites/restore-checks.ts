// Says why a realm can't be restored now, from what the nodes and machines report.
//
// `restore-desk.ts` asks before it reads the backup, and again before it changes anything.
import { isLoopback } from '../../base/host.ts';
import { majority } from '../../base/quorum.ts';
import { needsNoLog, type RestoreRealm, siteNodes } from '../../services/changes/restored-realm.ts';
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { realmsOf } from '../../services/topology/realms.ts';
import { worldGroupOf } from '../../services/topology/sites.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { REVISION } from '../../world/core/revision.ts';
import type { WorldView } from '../status/view.ts';
import type { ChangeableWorld } from '../repair/changeable-world.ts';
import { ending, type Hindrance, lasting, leaderless, passing } from '../repair/hindrances.ts';
import { signOfLife } from '../repair/replacing.ts';

type Successors = RestoreRealm['nodes'];

export function restoreHindrance(
  world: ChangeableWorld,
  view: WorldView,
  realm: RealmPlan,
  nodes: Successors,
): Hindrance | undefined {
  const now = world.topology();
  if (realm.state === 'merged') return lasting(`${realm.name} was merged, and has no players.`);
  if (nodes.some(({ id }) => now.nodes.every((node) => node.id !== id))) return lasting(begunElsewhere(realm.name));
  const living = livingSite(world, realm);
  if (living !== undefined) return living;
  if (now.backup === undefined)
    return lasting(`This world has no continuous backup, so only the disks of ${realm.name} can bring it back.`);
  if ([...(world.latest?.().statuses.values() ?? [])].some(({ revision = 0 }) => revision > (now.revision ?? 0)))
    return ending('This machine is still catching up with the topology.');
  const [old] = [...(world.machines?.reports ?? [])].find(([, each]) => (each.engineRevision ?? 0) < REVISION) ?? [];
  if (old !== undefined) return lasting(`${old} runs an older release, which can't restore a realm. Upgrade it first.`);
  return hostsHindrance(now, nodes) ?? sharedLogHindrance(now, view, nodes) ?? hubHindrance(now, view, nodes);
}

export function begunElsewhere(realm: string): string {
  return `Another command has replaced the nodes of ${realm} meanwhile. See \`bluemarble status\`.`;
}

/** Returns `undefined` if no node of the site gives a sign of life. */
export function livingSite(world: ChangeableWorld, realm: RealmPlan): Hindrance | undefined {
  const { lost = [] } = world.topology();
  for (const node of siteNodes(world.topology(), realm)) {
    const sign = lost.includes(node.id) ? undefined : signOfLife(world, node);
    if (sign === undefined) continue;
    const sentence =
      `The site of ${realm.name} isn't lost: ${node.name} still runs. If the site is only cut off, repair the network. ` +
      `If its data is gone, first stop its nodes with \`bluemarble fault kill realm:${realm.name}\`.`;
    return { sentence, mayPass: sign.mayPass };
  }
  return undefined;
}

function hostsHindrance({ nodes: all }: Topology, nodes: Successors): Hindrance | undefined {
  const moved = nodes.filter(({ id, host }) => all.some((node) => node.id === id && node.host !== host));
  const staying = all.filter((node) => nodes.every(({ id }) => id !== node.id));
  if (moved.length > 0 && all.every(({ host }) => isLoopback(host)))
    return lasting('This world runs on one machine, so leave --hosts out.');
  const taken = moved.find(({ host }) => isLoopback(host) || staying.some((node) => node.host === host));
  return taken && lasting(`${taken.host} isn't the address of a new machine. Correct --hosts.`);
}

/** A log with copies elsewhere doesn't come from the backup. Its survivors must be able to fill the new nodes. */
function sharedLogHindrance(now: Topology, view: WorldView, nodes: Successors): Hindrance | undefined {
  for (const log of logsOf(now)) {
    const holders = holdersOf(log);
    const left = holders.filter((holder) => nodes.every(({ id }) => id !== holder));
    const primary = view.regions.find(({ region }) => region === log.name)?.primary;
    const isLed =
      'members' in log
        ? leaderless(view, log.name) === undefined
        : now.nodes.some(({ id, name }) => name === primary && left.includes(id));
    if (left.length > 0 && left.length < majority(holders.length) && !isLed)
      return passing(
        `${log.name} also has a copy outside the lost site. First let that continue, with \`bluemarble node promote ${log.name} NODE\`.`,
      );
  }
  return undefined;
}

/** The hub's site keeps the topology, so it comes back first. */
function hubHindrance(now: Topology, view: WorldView, nodes: Successors): Hindrance | undefined {
  const [group, [first]] = [worldGroupOf(now), realmsOf(now)];
  if (group === undefined || needsNoLog(now, { nodes }) || leaderless(view, group.name) === undefined) return undefined;
  return passing(
    `The group ${group.name} has no leader. If the hub's site is lost too, begin with \`bluemarble realm restore ${first?.name}\`.`,
  );
}
