// What an operator names must be there, and belong together, and their files must make sense: else one sentence says what does.
//
// Every command that takes a name or a file answers with it, whether a running world or its folder is asked.
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { shellWord } from '../../base/shell-word.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { listed } from '../../base/listed.ts';

const LISTS = { node: 'nodes', group: 'groups', region: 'regions' } as const;

/** A world that has grown may have hundreds of nodes and zones. A sentence then names only the first ones. */
const NAMED_MAX = 64;

const KINDS = ['group', 'region', 'node'] as const;

/** The kinds of things that bear names in a world. */
export type Named = keyof typeof LISTS;

/**
 * The sentence for the first of these that the world does not have, or for a node that has no part in the
 * group or region named with it; `undefined` when all is well.
 */
export function unknownName(
  topology: Pick<Topology, 'nodes' | 'groups' | 'regions'>,
  names: Readonly<Partial<Record<Named, string>>>,
): string | undefined {
  for (const kind of KINDS) {
    const name = names[kind];
    const known = topology[LISTS[kind]].map((each) => each.name);
    if (name === undefined || known.includes(name)) continue;
    const other = KINDS.find((each) => topology[LISTS[each]].some((named) => named.name === name));
    return notThere(kind, name, known) + (other === undefined ? '' : ` "${name}" is a ${other}.`);
  }
  return misplacedNode(topology, names);
}

function misplacedNode(
  { nodes, groups, regions }: Parameters<typeof unknownName>[0],
  { node, group, region }: Parameters<typeof unknownName>[1],
): string | undefined {
  const [members] = groups.filter(({ name }) => name === group).map(holdersOf);
  const [copies] = regions.filter(({ name }) => name === region).map(holdersOf);
  const parts = [
    [members, `is no member of ${group}`],
    [copies, `holds no copy of ${region}`],
  ] as const;
  for (const [ids, lack] of parts) {
    const known = nodes.filter(({ id }) => ids?.includes(id)).map(({ name }) => name);
    if (node !== undefined && ids !== undefined && !known.includes(node)) {
      return `${node} ${lack}: name one of ${known.join(', ')}.`;
    }
  }
  return undefined;
}

export function notThere(kind: Named | 'realm', name: string, known: readonly string[]): string {
  return `There is no ${kind} "${name}": name one of ${known.length > NAMED_MAX ? listed(known) : known.join(', ')}.`;
}

/** What `read` returns. Where it refuses its input, throws `StartError` with this sentence. */
export function orRefuse<Read>(read: () => Read, sentence: (why: string) => string): Read {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new StartError(sentence(cause.message), { cause });
  }
}

/** A command about the world in this folder, in backticks: it means the same wherever it is typed. */
export function toType(command: string, folder: string): string {
  return `\`bluemarble ${command} --data ${shellWord(folder)}\``;
}
