// Works out what a world takes from an edited topology file, and what only commands can change.
//
// The log has the world's topology, and a file may be years older. So a node takes only additions, and the values that
// changed since its last file. `up` and each node apply these edits at their start, and `topology-log.ts` records them.
import type { NodeId } from '../../base/id.ts';
import { highestOf, holdersOf, wasChanged } from './growth.ts';
import { replaceNode } from './replacement.ts';
import { withRevocationsOf } from './revocations.ts';
import { withShardsOf } from './shards.ts';
import { findNode, type GroupPlan, type NodePlan, type RegionPlan, type Topology } from './topology.ts';
import { addedKindOf, canHoldGroups } from '../../wire/topology/node-kinds.ts';

const ADDRESS = ['host', 'peerPort', 'httpPort'] as const;
const OF_GATEWAY = ['url', 'playersMax'] as const;
const OF_GROUP = ['reads', 'leaseDriftPerMille'] as const;
const OF_REGION = ['tickMs', 'sightMetres', 'ground'] as const;
/** The log doesn't hold these, so each node's file decides. */
const OF_WORLD = ['homeAfterMs', 'lagEntriesMax', 'operatorPort'] as const;

type Fields<Plan> = readonly (keyof Plan & string)[];

/** Returns the topology with all that the file adds: replacements, gateways and shards. */
export function withAdditionsOf(file: Topology, now: Topology): Topology {
  return withShardsOf(withGatewaysOf(file, withReplacementsOf(file, now)), file);
}

/**
 * Returns the file with the world's value in each field that nobody has edited since the file `last`. Only that node
 * records an edit of a node's address. So other nodes than `self` follow that edit until the world's address changes.
 */
export function withoutOldValues(self: NodeId, file: Topology, last: Topology, now: Topology): Topology {
  const before = wasChanged(last) && (file.revision ?? 0) < (last.revision ?? 0) ? file : last;
  const renewed = <Plan extends object>(plan: Plan, was: Plan | undefined, is: Plan | undefined, all: Fields<Plan>) =>
    taken(
      plan,
      is,
      all.filter((field) => plan[field] === was?.[field]),
    );
  return {
    ...file,
    nodes: file.nodes.map((node) => {
      const [was, is] = [sameNode(before, node), sameNode(now, node)];
      const edited = renewed(node, was, is, [...ADDRESS, ...OF_GATEWAY]);
      return node.id === self || isAtLastAddress(node, before, now) ? edited : taken(edited, is, ADDRESS);
    }),
    groups: file.groups.map((log) => renewed(log, sameLog(before.groups, log), sameLog(now.groups, log), OF_GROUP)),
    regions: file.regions.map((log) =>
      renewed(log, sameLog(before.regions, log), sameLog(now.regions, log), OF_REGION),
    ),
  };
}

/** Returns the next `last` file. It leaves out the moves that other nodes haven't recorded, so these stay edits. */
export function asRecorded(self: NodeId, file: Topology, last: Topology, logged: Topology): Topology {
  const edited = withoutOldValues(self, file, last, logged);
  const isAwaited = (node: NodePlan): boolean =>
    node.id !== self && differs(node, sameNode(file, node), ADDRESS) && differs(node, sameNode(edited, node), ADDRESS);
  return withAddressesOf({ ...logged, nodes: logged.nodes.filter(isAwaited) }, file);
}

/**
 * Returns the nodes whose new address the file has withdrawn, each at its former address. `kept` still has the new one if
 * this node followed it. `given` is the file from which `asRecorded` made `last`.
 */
export function withdrawnMoves(file: Topology, given: Topology, last: Topology, kept: Topology): readonly NodePlan[] {
  return last.nodes.filter((node) => {
    const moved = sameNode(given, node) ?? node;
    const isFollowed = differs(node, moved, ADDRESS) && isAtLastAddress(node, given, kept);
    return isFollowed && differs(moved, sameNode(file, node), ADDRESS);
  });
}

export function isAtLastAddress(node: NodePlan, last: Topology, now: Topology): boolean {
  return !differs(sameNode(now, node) ?? node, sameNode(last, node), ADDRESS);
}

/** Returns the topology with the edits that the node `self` answers for: additions, its address, and its logs' settings. */
export function withEditsAt(self: NodeId, file: Topology, now: Topology): Topology {
  // Commands may have moved a log away from all nodes that the file gives it.
  const held = [file, now]
    .flatMap(({ groups, regions }) => [...groups, ...regions])
    .filter((log) => holdersOf(log).includes(self));
  const isHeld = ({ number }: GroupPlan | RegionPlan): boolean => held.some((log) => log.number === number);
  const nodes = file.nodes.filter(({ id }) => id === self);
  const own = { ...file, nodes, groups: file.groups.filter(isHeld), regions: file.regions.filter(isHeld) };
  const edited = withSettingsOf(own, withAddressesOf(own, withAdditionsOf(file, now)));
  // Commands change these fields too, so a copy of an older revision must not put them back.
  if (file.revision !== undefined) return edited;
  // No command reaches unsupervised nodes, and a file that lacks a gateway may just be old. So it must name the drain.
  const isLeaving = (node: NodePlan): boolean =>
    sameNode(file, node)?.isDraining === true &&
    [...now.groups, ...now.regions].every((log) => !holdersOf(log).includes(node.id));
  return {
    ...edited,
    nodes: edited.nodes.map((node) => ({
      ...node,
      ...taken<Partial<NodePlan>>({}, sameNode(own, node), OF_GATEWAY),
      ...(isLeaving(node) && { isDraining: true }),
    })),
  };
}

/** Takes the file's address for each node that has the same ID and name in both. */
export function withAddressesOf(file: Topology, now: Topology): Topology {
  return { ...now, nodes: now.nodes.map((node) => taken(node, sameNode(file, node), ADDRESS)) };
}

/** Zones follow their regions, and realms follow the first one. */
export function withSettingsOf(file: Topology, now: Topology): Topology {
  const models = new Map(now.realms?.map(({ region }) => [region, now.realms?.[0]?.region]));
  const regionOf = ({ number, zoneOf = number }: RegionPlan): RegionPlan | undefined =>
    file.regions.find((region) => region.number === (models.get(zoneOf) ?? zoneOf));
  return {
    ...taken(now, file, OF_WORLD),
    groups: now.groups.map((group) => taken(group, sameLog(file.groups, group), OF_GROUP)),
    regions: now.regions.map((region) => taken(region, regionOf(region), OF_REGION)),
  };
}

/** Adds the file's new gateways, which are region nodes in no region's copies. A drained one never returns this way. */
export function withGatewaysOf(file: Topology, now: Topology): Topology {
  const holders = new Set(file.regions.flatMap(holdersOf));
  const { retired = [] } = now;
  const isUnused = (id: NodeId): boolean =>
    id > highestOf(now).node || (!wasChanged(now) && !retired.includes(id) && findNode(now, id) === undefined);
  const added = unknownNodes(file, now).filter(
    (node) => !canHoldGroups(node) && !holders.has(node.id) && isUnused(node.id),
  );
  return added.length === 0 ? now : { ...now, nodes: [...now.nodes, ...added] };
}

/** A supervisor or a program may replace a node without the log. Its list of retired IDs is then the longer one. */
export function withReplacementsOf(file: Topology, now: Topology): Topology {
  const [known, all] = [now.retired ?? [], file.retired ?? []];
  if (known.some((id, at) => id !== all[at])) return now;
  let topology = now;
  for (const id of all.slice(known.length)) {
    const name = findNode(topology, id)?.name;
    const successor = file.nodes.find((node) => node.name === name);
    if (successor === undefined || findNode(topology, successor.id) !== undefined) continue;
    topology = replaceNode(topology, id, successor.host, successor.id).topology;
  }
  return topology === now || all.some((id) => findNode(topology, id))
    ? now
    : withRevocationsOf(file, { ...topology, retired: all });
}

/** Whether commands or `up --realms` may have given the world nodes and logs that its file lacks. */
export function hasOutgrownFile(world: Topology): boolean {
  return wasChanged(world) || world.realms !== undefined;
}

/** Returns a sentence for each way in which the file, called `name`, contradicts the world. Each says what to do. */
export function contradictionsOf(name: string, file: Topology, world: Topology): readonly string[] {
  const logs = [...world.groups, ...world.regions];
  const ofFile = [...file.groups, ...file.regions];
  const namesIn = (topology: Topology, log: GroupPlan | RegionPlan): string =>
    (log.wanted ?? holdersOf(log)).map((id) => findNode(topology, id)?.name).join();
  // Commands may have made these differences, and the advice must not undo their work.
  const mayBeOld = hasOutgrownFile(world);
  const toApply = (command: string): string =>
    `${mayBeOld ? "That's fine if the file is only old. Otherwise" : 'To apply the file,'} run \`bluemarble ${command}\`.`;
  const namesDrained = (log: GroupPlan | RegionPlan): boolean =>
    holdersOf(log).some((id) => !findNode(world, id) && world.drained?.includes(findNode(file, id)?.name ?? ''));
  return [
    ...say(
      unknownNodes(world, file),
      (node) =>
        `The world keeps ${node}, which ${name} lacks. ` +
        (mayBeOld ? "You needn't update the file." : toApply(`node drain ${node}`)),
    ),
    ...say(
      unknownNodes(file, world).filter((node) => world.drained?.includes(node.name) !== true),
      (node, plan) => {
        const kind = addedKindOf(plan);
        const where = `${plan.host}${flagsOf({ site: plan.site })}`;
        return (
          `${name} can add only gateways with new IDs, so ${node} isn't added. ` +
          `Run \`bluemarble node add ${node} --kind ${kind} --host ${where}\`.`
        );
      },
    ),
    ...ignoredValues(name, file, world),
    ...say(
      file.nodes.filter((node) => differs({ ...sameNode(world, node), ...node }, sameNode(world, node), OF_GATEWAY)),
      (node, { url, playersMax }) =>
        `The world ignores url and playersMax of ${node} in ${name}. ` +
        toApply(`node set ${node}${flagsOf({ url, 'players-max': playersMax })}`),
    ),
    ...say(
      ofFile
        .filter((own) => logs.some((log) => own.name === log.name && namesIn(file, own) !== namesIn(world, log)))
        .filter((own) => !namesDrained(own)),
      (log, own) =>
        `${log} runs on other nodes than ${name} says. ${toApply(`world members ${log} ${namesIn(file, own)}`)}`,
    ),
    ...say(
      ofFile.filter((log) => sameLog(logs, log) === undefined),
      (log) => `${name} can't add ${log}. Commands add shards, sites and zones: see docs/operate/grow.md.`,
    ),
    ...say(
      world.groups.filter((group) => group.log !== 'etcd' && sameLog(file.groups, group)?.log === 'etcd'),
      (group) => `${name} can't move the log of ${group}. Run \`bluemarble world move-log ${group} etcd\`.`,
    ),
    ...say(
      world.regions.filter((region) => differs(region, sameLog(file.regions, region), ['westLon', 'eastLon'])),
      (region) =>
        `${name} can't move the borders of ${region}. To divide it, run \`bluemarble region zone split ${region}\`.`,
    ),
  ];
}

/** No command changes an address or a setting, so these sentences say what the file should have. */
function ignoredValues(name: string, file: Topology, world: Topology): readonly string[] {
  return [
    ...say(
      world.nodes.filter((node) => differs(node, sameNode(file, node), [...ADDRESS, 'kind'])),
      (node, { host, peerPort, httpPort }) =>
        `${node} has another address or kind in ${name}, which the world ignores. ` +
        `If the file is only old, write ${host} with the ports ${peerPort} and ${httpPort} into it. ` +
        'To move a node, add a new one and drain the old one: see docs/operate/grow.md.',
    ),
    ...say(
      differingSettings(world, file),
      (setting, { value }) =>
        `The world ignores ${setting} in ${name}. If the file is only old, ` +
        `${value === undefined ? 'remove that field' : `write ${JSON.stringify(value)} there`}. ` +
        'To change it, see "Edit a topology file" in docs/reference/configuration.md.',
    ),
  ];
}

/** Names the addresses and settings that differ, such as `tickMs of eu`. */
export function editedFields(edited: Topology, now: Topology): readonly string[] {
  const ofNodes = edited.nodes.flatMap((node) =>
    differing(node.name, node, sameNode(now, node), [...ADDRESS, ...OF_GATEWAY]),
  );
  return [...ofNodes, ...differingSettings(edited, now)].map(({ name }) => name);
}

interface NamedValue {
  readonly name: string;
  readonly value: unknown;
}

/** Returns the settings of `one` that `other` has differently. Each machine has its own `operatorPort`. */
function differingSettings(one: Topology, other: Topology): readonly NamedValue[] {
  return [
    ...differing('the world', one, other, ['homeAfterMs', 'lagEntriesMax']),
    ...one.groups.flatMap((log) => differing(log.name, log, sameLog(other.groups, log), OF_GROUP)),
    ...one.regions.flatMap((log) => differing(log.name, log, sameLog(other.regions, log), OF_REGION)),
  ];
}

function differing<Plan extends object>(
  of: string,
  plan: Plan,
  other: Plan | undefined,
  fields: Fields<Plan>,
): readonly NamedValue[] {
  return fields
    .filter((field) => differs(plan, other, [field]))
    .map((field) => ({ name: `${field === 'homeAfterMs' ? 'failbackAfterMs' : field} of ${of}`, value: plan[field] }));
}

/** Returns the sentence about the first plan, followed by the names of the others. */
function say<Plan extends { readonly name: string }>(
  [first, ...others]: readonly Plan[],
  sentence: (name: string, plan: Plan) => string,
): readonly string[] {
  const more = others.length === 0 ? '' : ` The same holds for ${others.map(({ name }) => name).join(', ')}.`;
  return first === undefined ? [] : [sentence(first.name, first) + more];
}

function flagsOf(values: Readonly<Record<string, string | number | undefined>>): string {
  return Object.entries(values)
    .map(([flag, value]) => (value === undefined ? '' : ` --${flag} ${value}`))
    .join('');
}

/** Returns the nodes of `one` whose names `other` lacks. */
function unknownNodes(one: Topology, other: Topology): readonly NodePlan[] {
  const names = new Set(other.nodes.map(({ name }) => name));
  return one.nodes.filter(({ name }) => !names.has(name));
}

function sameNode(file: Topology, { id, name }: NodePlan): NodePlan | undefined {
  const node = findNode(file, id);
  return node?.name === name ? node : undefined;
}

function sameLog<Log extends GroupPlan | RegionPlan>(logs: readonly Log[], { number, name }: Log): Log | undefined {
  return logs.find((log) => log.number === number && log.name === name);
}

function differs<Plan extends object>(plan: Plan, other: Plan | undefined, fields: readonly (keyof Plan)[]): boolean {
  return other !== undefined && fields.some((field) => plan[field] !== other[field]);
}

/** Returns the plan with these fields as `from` has them. A field that `from` lacks is removed. */
function taken<Plan extends object>(plan: Plan, from: Plan | undefined, fields: readonly (keyof Plan)[]): Plan {
  if (from === undefined || !differs(plan, from, fields)) return plan;
  const all = { ...plan, ...Object.fromEntries(fields.map((field) => [field, from[field]])) };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as Plan;
}
