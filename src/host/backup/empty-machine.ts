// Decides what a machine with an empty folder does, in a world whose machines start with `--together`.
//
// `start-together.ts` gathers the facts, and asks again while the answer is `wait`. Silence never counts as a proof.
// 1. Only the first member of `world` begins a restore, and only after all other machines have said that they're empty.
// 2. A machine joins with an empty folder only while such machines can't begin a group's log again.
// 3. Only an operator founds a world, and only beside an empty bucket.
// 4. Only an operator replaces a world. A second cluster has the same names, so no machine can know that it's the first.
import { listed } from '../../base/listed.ts';
import { majority } from '../../base/quorum.ts';
import { isOnOneMachine, withoutGateways } from '../../services/restore/restored-topology.ts';
import { worldGroupOf } from '../../services/topology/sites.ts';
import { type GroupPlan, nodeName, type Topology } from '../../services/topology/topology.ts';
import { REFUSALS_FILE } from './service-refusals.ts';

/** An operator creates this file in the folder to found the world. A lost disk takes that permission along. */
export const FOUND_FILE = '.found';
/** This file stands for `--replace`. Unlike a word in a manifest, it reaches no second cluster. */
export const REPLACE_FILE = '.replace';
/** With this file, an operator also vouches that the silent machines have lost their data. */
export const RESTORE_FILE = '.restore';
const GUIDE = 'docs/operate/kubernetes.md';

/** The answers of the other machines that store data, by their nodes' names. */
export interface Neighbours {
  readonly worlds: ReadonlyMap<string, Topology>;
  readonly empty: ReadonlySet<string>;
}

export type BucketState =
  | { readonly kind: 'empty' }
  /** The sentence says why nothing can be restored now. */
  | { readonly kind: 'unusable'; readonly sentence: string }
  /** The topology is that of the newest moment. */
  | { readonly kind: 'world'; readonly topology: Topology };

export interface EmptyMachine {
  /** The name of its node. */
  readonly name: string;
  /** The world's name in the topology file. */
  readonly world: string;
  readonly folder: string;
  readonly address: string;
  readonly mayFound: boolean;
  readonly replaces: boolean;
  readonly ignoresSilent: boolean;
  /** The bucket's world has refused so many restores that it's meant to stay. */
  readonly isOutlived: boolean;
}

export type Waiting = { readonly kind: 'wait'; readonly sentence: string };

/** Returns the node that begins a restore, and that starts the first backup. */
export function firstMember(topology: Topology): string | undefined {
  const first = worldGroupOf(topology)?.members.find((id) => topology.lost?.includes(id) !== true);
  return first && nodeName(topology, first);
}

/** Decides for a machine that has no part of a restore to fetch. `topology` is the latest one in `worlds`. */
export function besideWorld(
  { name, address }: Pick<EmptyMachine, 'name' | 'address'>,
  topology: Topology,
  { worlds }: Neighbours,
): Waiting | { kind: 'join' } {
  if (topology.nodes.every((node) => node.name !== name))
    return wait(`The world has no node ${name} yet. A realm's job adds it, or \`bluemarble node add\`.`);
  // A new world's machines come one by one. Without a backup, it has nothing that a restore could bring back.
  if (topology.backupId === undefined) return { kind: 'join' };
  const lackingIn = ({ members }: GroupPlan) => members.filter((id) => !worlds.has(nodeName(topology, id)));
  const isEmptied = (group: GroupPlan): boolean => {
    const [{ members, founders = members }, lacking] = [group, lackingIn(group)];
    // A replacement has a new ID, and starts no log by itself.
    const mayBegin = lacking.filter((id) => founders.includes(id)).length >= majority(founders.length);
    if (group === worldGroupOf(topology)) return mayBegin || lacking.length === members.length;
    // The other nodes refuse an emptied one that they have met. A restored world may never have met it.
    return mayBegin && topology.rewind !== undefined && members.some((id) => nodeName(topology, id) === name);
  };
  const emptied = topology.groups.find(isEmptied);
  if (emptied === undefined) return { kind: 'join' };
  const others = lackingIn(emptied).map((id) => nodeName(topology, id));
  const { to = address } = topology.backup ?? {};
  return wait(
    `The world's data is still on ${listed([...worlds.keys()])}, so nothing is restored. ` +
      (to === address ? '' : `That world backs up to ${to}, so correct this machine's --backup. `) +
      `This folder can't be filled without ${listed(others.filter((each) => each !== name))}. ` +
      `If their data is gone too, see "Some volumes are lost" in ${GUIDE}.`,
  );
}

/** Decides while no other machine has answered with a world. */
export function withoutWorld(
  { name, world, folder, address, mayFound, replaces, ignoresSilent, isOutlived }: EmptyMachine,
  bucket: BucketState,
  { empty }: Neighbours,
): Waiting | { readonly kind: 'found' | 'restore' } {
  if (bucket.kind === 'unusable') return wait(bucket.sentence);
  if (bucket.kind === 'empty') {
    if (mayFound) return { kind: 'found' };
    return wait(
      `Neither the other machines nor ${address} have a world. Check that address. ` +
        `To found a new world, run \`touch ${folder}/${FOUND_FILE}\` on one machine of the topology file.`,
    );
  }
  const { topology } = bucket;
  if (!isOfMachines(topology, world))
    return wait(
      `${address} has the backup of ${topology.world}, which ran on other machines than these. Name another address.`,
    );
  const first = firstMember(topology);
  if (first !== name) return wait(`${address} has the world, and ${first} begins its restore. Read the log there.`);
  if (isOutlived)
    return wait(
      `Another world kept writing to ${address}, so this machine no longer replaces it by itself. ` +
        `For a second world, name another address. To replace that world, stop it, and run \`rm ${folder}/${REFUSALS_FILE}\`.`,
    );
  // A realm plays on while it's cut off, and the backup gains no moment meanwhile.
  const storing = withoutGateways(topology).nodes.filter(({ id }) => topology.lost?.includes(id) !== true);
  const silent = storing.map((node) => node.name).filter((each) => each !== name && !empty.has(each));
  if (ignoresSilent || (replaces && silent.length === 0)) return { kind: 'restore' };
  if (!replaces)
    return wait(
      `${address} has a world, which may still exist elsewhere. For a second world, name another address. ` +
        `If that world is lost or stopped for good, run \`touch ${folder}/${REPLACE_FILE}\`.`,
    );
  return wait(
    `${address} has the world. Its restore waits for ${listed(silent)}, which may still have newer data. ` +
      `If that data is gone for good, run \`touch ${folder}/${RESTORE_FILE}\`.`,
  );
}

/** Whether a backup's topology can describe the machines of this world. */
export function isOfMachines(topology: Topology, world: string): boolean {
  return topology.world === world && !isOnOneMachine(topology);
}

function wait(sentence: string): Waiting {
  return { kind: 'wait', sentence };
}
