// Carries the incarnations of a world's folders into the worlds that start from its one-time backup.
//
// The new nodes then turn away a folder of the old world, which remembers a future that they never had.
import { digestOf } from '../../adapters/node/files/backup-files.ts';
import { formerIncarnationsIn, keepFormerIncarnations } from '../../adapters/node/files/data-folder.ts';
import { publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { FORMER_MAX, INCARNATION_BYTES, type KnownNode, knownNodes } from '../../wire/peers/incarnation.ts';
import { list, text } from '../../wire/schema.ts';
import { getJson, putJson } from './bucket-files.ts';

export const INCARNATIONS_FILE = 'incarnations.json';
const INCARNATIONS = 'files/incarnations';
const incarnations = list(text(2 * INCARNATION_BYTES, 2 * INCARNATION_BYTES, /^[\da-f]+$/), FORMER_MAX);

/** Returns all that these nodes' folders know, the present ones first. */
export function incarnationsIn(nodes: readonly string[]): readonly string[] {
  const known = nodes.flatMap(knownIn).map(({ incarnation }) => incarnation);
  return [...new Set([...known, ...nodes.flatMap((node) => formerIncarnationsIn(node))])].slice(0, FORMER_MAX);
}

export function storeIncarnations(bucket: Bucket, nodes: readonly string[]): Promise<void> {
  return putJson(bucket, INCARNATIONS, incarnationsIn(nodes));
}

export async function fetchIncarnations(bucket: Bucket, nodes: readonly string[]): Promise<void> {
  const former = (await getJson(bucket, INCARNATIONS, incarnations)) ?? [];
  for (const node of nodes) keepFormerIncarnations(node, former);
}

/** Gives a copied folder new incarnations, which are the same on every machine. */
export function renewIncarnations(node: string, restore: string, former: readonly string[]): void {
  const known = knownIn(node).map((each) => {
    return { ...each, incarnation: digestOf(`${each.incarnation} ${restore}`).slice(0, 2 * INCARNATION_BYTES) };
  });
  if (known.length > 0) publishJson(node, INCARNATIONS_FILE, known);
  keepFormerIncarnations(node, former);
}

function knownIn(node: string): readonly KnownNode[] {
  const file = readJson(node, INCARNATIONS_FILE);
  return file.kind === 'json' ? knownNodes.parse(file.value, 'incarnations') : [];
}
