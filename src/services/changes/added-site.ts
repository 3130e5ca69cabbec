// Gives a site its own placement group, and the regions that lie in it: `bluemarble world site add`.
//
// It only writes the goal. `placement/site-moves.ts` then hands the regions over. Running it again changes nothing,
// except that regions whose copies have moved into the site since then are handed over, too.
import type { NodeId } from '../../base/id.ts';
import { boolean, nullable, object, oneOf } from '../../wire/schema.ts';
import { highestOf, holdersOf, nextLogNumber } from '../topology/growth.ts';
import { withFirstRules } from '../topology/log-rules.ts';
import { SITE_MEMBERS_MAX, SITE_MEMBERS_MIN } from '../topology/site-faults.ts';
import { groupOfSite, isNewGroup, PLACEMENT } from '../topology/sites.ts';
import { spreadNodes } from '../topology/spread-copies.ts';
import { type GroupPlan, nodeName, type RegionPlan, type Topology } from '../topology/topology.ts';
import { plainName, plainNames } from './log-members.ts';
import { changeOf, noSuchNode } from './unfinished-changes.ts';
import type { ChangeFacts, ChangeKind } from './change-kind.ts';
import { canHoldGroups } from '../../wire/topology/node-kinds.ts';

/** The group's name has five characters more. */
const SITE_NAME_MAX = 27;

export interface AddSite {
  readonly kind: 'add-site';
  readonly name: string;
  /** The names of the nodes that join the site. Nodes that have this site already needn't be named. */
  readonly nodes: readonly string[];
  /** The operator gives up the group of a new site, if none of its members runs. */
  readonly acceptsLoss?: boolean | null;
}

export const addSite: ChangeKind<AddSite> = {
  schema: object({ kind: oneOf(['add-site']), name: plainName, nodes: plainNames, acceptsLoss: nullable(boolean()) }),
  edit(now, site, facts) {
    const left = site.acceptsLoss === true ? withoutLostGroup(now, site.name, facts) : now;
    return typeof left === 'string' ? left : withSite(left, site, facts);
  },
  awaited: (now, { name }) =>
    now.regions.filter(({ wantedSite }) => wantedSite === name).flatMap((plan) => changeOf(now, plan) ?? []),
};

/**
 * `world` still has the record of each region that it handed to a new site, so another group can start from there. That
 * group gets a new number. A member that returns then finds its own group gone, and deletes it.
 */
function withoutLostGroup(topology: Topology, site: string, { running }: ChangeFacts): Topology | string {
  const group = groupOfSite(topology, site);
  if (group === undefined || holdersOf(group).some((id) => running.includes(nodeName(topology, id)))) return topology;
  if (!isNewGroup(topology, group)) {
    return (
      `Nothing was changed, because ${group.name} already appoints primaries. Bring one of its members back. ` +
      'If all are gone for good, start from a backup with `bluemarble up --backup ADDRESS --replace`.'
    );
  }
  return { ...topology, highest: highestOf(topology), groups: topology.groups.filter((plan) => plan !== group) };
}

function withSite(topology: Topology, site: AddSite, { running, code }: ChangeFacts): Topology | string {
  const { name } = site;
  const refusal = refusalOf(topology, site);
  if (refusal !== undefined) return refusal;
  const nodes = topology.nodes.map((node) => (site.nodes.includes(node.name) ? { ...node, site: name } : node));
  const inSite = nodes.filter((node) => node.site === name && topology.lost?.includes(node.id) !== true);
  const globals = inSite
    .filter((node) => canHoldGroups(node) && node.isDraining !== true && running.includes(node.name))
    .map(({ id }) => id);
  const isNew = groupOfSite(topology, name) === undefined;
  if (isNew && globals.length < SITE_MEMBERS_MIN) {
    return (
      `Site ${name} needs ${SITE_MEMBERS_MIN} running global nodes as its witnesses, and has ${globals.length}. ` +
      'Name more of them, or add some with `bluemarble node add`.'
    );
  }
  const liesInSite = (plan: RegionPlan): boolean =>
    plan.site === undefined && (plan.wanted ?? plan.copies).every((id) => inSite.some((node) => node.id === id));
  const arriving = topology.regions.filter(liesInSite);
  const changing = arriving.find((plan) => plan.wanted !== undefined || holdersOf(plan).length > plan.copies.length);
  if (changing !== undefined) {
    return `Region ${changing.name} is changing its copies. Add the site when \`bluemarble status\` shows that this is finished.`;
  }
  const members = spreadNodes({ ...topology, nodes }, globals.slice(0, SITE_MEMBERS_MAX), {
    kind: 'global',
    site: name,
    running,
  });
  return {
    ...topology,
    nodes,
    groups: isNew ? [...topology.groups, withFirstRules(groupFor(topology, name, members), code)] : topology.groups,
    regions: topology.regions.map((plan) => (arriving.includes(plan) ? { ...plan, wantedSite: name } : plan)),
  };
}

function refusalOf(topology: Topology, site: AddSite): string | undefined {
  if (site.name.length > SITE_NAME_MAX) return `A site's name has ${SITE_NAME_MAX} characters at most.`;
  for (const name of site.nodes) {
    const node = topology.nodes.find((each) => each.name === name);
    if (node === undefined) return noSuchNode(topology, name);
    if (node.site !== undefined && node.site !== site.name)
      return `${name} is in site ${node.site}, and can't change sites.`;
  }
  return undefined;
}

/** Like every log, the group also has the features that run everywhere, such as sanctions. */
function groupFor(topology: Topology, site: string, members: readonly NodeId[]): GroupPlan {
  const isEverywhere = (feature: string): boolean =>
    topology.regions.some(({ features }) => features.includes(feature));
  const { features: ofWorld = [] } = groupOfSite(topology, undefined) ?? {};
  const features = ofWorld.filter((feature) => feature === PLACEMENT || isEverywhere(feature));
  return { number: nextLogNumber(topology), name: `site-${site}`, members, founders: members, features, site };
}
