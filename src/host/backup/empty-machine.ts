// Decides what a machine with an empty folder does, in a world whose machines start with `--together`.
//
// `start-together.ts` gathers the facts, and asks again while the answer is `wait`. Silence never counts as a proof.
// 1. Only the first member of `world` begins a restore, and only after all its members have said that they're empty.
// 2. A machine joins with an empty folder only while such machines can't form a majority of `world`.
// 3. Only an operator founds a world, and only beside an empty bucket.
import { listed } from '../../base/listed.ts';
import { majority } from '../../base/quorum.ts';
import { isOnOneMachine } from '../../services/restore/restored-topology.ts';
import { worldGroupOf } from '../../services/topology/sites.ts';
import { nodeName, type Topology } from '../../services/topology/topology.ts';

/** An operator creates this file in the folder to found the world. A lost disk takes that permission along. */
export const FOUND_FILE = '.found';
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
}

export type Waiting = { readonly kind: 'wait'; readonly sentence: string };

/** Returns the node that begins a restore, and that starts the first backup. */
export function firstMember(topology: Topology): string | undefined {
  return membersOf(topology)[0];
}

/** Decides for a machine that has no part of a restore to fetch. `topology` is the latest one in `worlds`. */
export function besideWorld(name: string, topology: Topology, { worlds }: Neighbours): Waiting | { kind: 'join' } {
  if (topology.nodes.every((node) => node.name !== name))
    return wait(`The world has no node ${name} yet. A realm's job adds it, or \`bluemarble node add\`.`);
  // A new world's machines come one by one. Without a backup, it has nothing that a restore could bring back.
  if (topology.backupId === undefined) return { kind: 'join' };
  const { members = [], founders = members } = worldGroupOf(topology) ?? {};
  const lacking = members.filter((id) => !worlds.has(nodeName(topology, id)));
  // A replacement has a new ID, and starts no log by itself.
  const lackingFounders = lacking.filter((id) => founders.includes(id));
  if (lacking.length < members.length && lackingFounders.length < majority(founders.length)) return { kind: 'join' };
  return wait(
    `The world's data is still on ${listed([...worlds.keys()])}, so nothing is restored. ` +
      `This folder can't be filled without ${listed(lacking.map((id) => nodeName(topology, id)).filter((each) => each !== name))}. ` +
      `If their data is gone too, see "Some volumes are lost" in ${GUIDE}.`,
  );
}

/** Decides while no other machine has answered with a world. */
export function withoutWorld(
  { name, world, folder, address, mayFound }: EmptyMachine,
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
  const [first, ...others] = membersOf(topology);
  if (first !== name) return wait(`${address} has the world, and ${first} begins its restore. Read the log there.`);
  const unknown = others.filter((each) => !empty.has(each));
  if (unknown.length === 0) return { kind: 'restore' };
  return wait(`${address} has the world. Its restore waits for ${listed(unknown)}, which may still have newer data.`);
}

/** Whether a backup's topology can describe the machines of this world. */
export function isOfMachines(topology: Topology, world: string): boolean {
  return topology.world === world && !isOnOneMachine(topology);
}

function membersOf(topology: Topology): readonly string[] {
  const members = worldGroupOf(topology)?.members ?? [];
  return members.filter((id) => topology.lost?.includes(id) !== true).map((id) => nodeName(topology, id));
}

function wait(sentence: string): Waiting {
  return { kind: 'wait', sentence };
}
