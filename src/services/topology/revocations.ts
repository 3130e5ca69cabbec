// Records in a topology which certificates are revoked.
//
// Drains and replacements write the list. Nodes and supervisors check it, and `world certs` issues the next generation.
// A generation is the highest node ID at the revocation. So a repeat changes nothing, and no clock decides.
import { highestOf } from './growth.ts';
import type { Topology } from './topology.ts';

/** Returns the lowest generation of this name's certificates that is still valid. */
export function validGeneration({ revoked = [] }: Pick<Topology, 'revoked'>, name: string): number {
  return revoked.find((each) => each.name === name)?.below ?? 0;
}

export function isRevoked(topology: Topology, holder: { readonly name: string; readonly generation: number }): boolean {
  return holder.generation < validGeneration(topology, holder.name);
}

/** Revokes the certificates of these names. */
export function withRevoked(topology: Topology, names: readonly string[]): Topology {
  if (names.length === 0) return topology;
  const below = highestOf(topology).node;
  const others = (topology.revoked ?? []).filter(({ name }) => !names.includes(name));
  return { ...topology, revoked: [...others, ...names.map((name) => ({ name, below }))] };
}

/** Adds the revocations of `other`, which may be outdated. No certificate becomes valid again. */
export function withRevocationsOf(other: Topology, topology: Topology): Topology {
  const later = (other.revoked ?? []).filter(({ name, below }) => below > validGeneration(topology, name));
  if (later.length === 0) return topology;
  const kept = (topology.revoked ?? []).filter(({ name }) => later.every((each) => each.name !== name));
  return { ...topology, revoked: [...kept, ...later] };
}

/** Revokes the certificate of a replaced node that has changed its machine. On the same machine, its successor uses it. */
export function withMovedRevoked(before: Topology, after: Topology, name: string): Topology {
  const [from, to] = [before, after].map(({ nodes }) => nodes.find((node) => node.name === name)?.host);
  return from === to ? after : withRevoked(after, [name]);
}

export function revokedSentence(name: string): string {
  return `The certificate of ${name} was revoked when that node left. To use the name again, run \`bluemarble world certs --topology FILE --add ${name}@HOST\` while the world runs, and copy the new folder.`;
}
