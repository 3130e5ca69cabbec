// Which nodes an operator means: names, or the part that a node plays at this moment.
//
// `bluemarble fault kill leader:economy` must hit whoever leads now, so the running supervisor resolves it
// against its latest view. `all` is every node; `follower:GROUP` and `replica:REGION` are the first one
// that is up, `replicas:REGION` all nodes that hold a copy besides the primary. `realm:NAME` is all nodes of a realm.
import { notThere } from '../core/refusals.ts';
import type { WorldView } from '../status/view.ts';

/** Longer lists of nodes than this are no command but a mistake. */
export const SELECTORS_MAX = 64;
const ROLES: readonly string[] = ['leader', 'follower', 'primary', 'replica', 'replicas'];

export type Selection =
  | { readonly kind: 'nodes'; readonly names: readonly string[] }
  /** One sentence that says what to name instead. */
  | { readonly kind: 'unknown'; readonly sentence: string }
  /** The name is right, and nobody plays that part at this moment; one sentence. */
  | { readonly kind: 'nobody'; readonly sentence: string };

/** The nodes that the selectors name, each once, in the order of naming. */
export function selectNodes(view: WorldView, selectors: readonly string[]): Selection {
  const names = new Set<string>();
  for (const selector of selectors) {
    const selection = selectOne(view, selector);
    if (selection.kind !== 'nodes') return selection;
    for (const name of selection.names) names.add(name);
  }
  return { kind: 'nodes', names: [...names] };
}

function selectOne(view: WorldView, selector: string): Selection {
  const all = view.nodes.map((node) => node.name);
  if (selector === 'all') return { kind: 'nodes', names: all };
  if (all.includes(selector)) return { kind: 'nodes', names: [selector] };
  const [role = '', whose, ...rest] = selector.split(':');
  if (role === 'realm' && whose !== undefined && rest.length === 0) return selectRealm(view, whose);
  const isPart = whose !== undefined && rest.length === 0 && ROLES.includes(role);
  return isPart ? selectPart(view, role, whose) : unknown(notThere('node', selector, all));
}

function selectRealm({ realms }: WorldView, name: string): Selection {
  if (realms === undefined) return unknown('This world has no further realms. To name all its nodes, write all.');
  const known = realms.map(({ realm }) => realm);
  const names = realms.find(({ realm }) => realm === name)?.nodes;
  if (names === undefined) return unknown(notThere('realm', name, known));
  return names.length === 0 ? nobody(`The realm ${name} has no nodes any more.`) : { kind: 'nodes', names };
}

/** Who leads a group or is primary of a region, and who are the others. */
function selectPart(view: WorldView, role: string, name: string): Selection {
  const isGroup = role === 'leader' || role === 'follower';
  const parts = isGroup
    ? view.groups.map(({ group, leader, members }) => ({ of: group, head: leader, members }))
    : view.regions.map(({ region, primary, copies }) => ({ of: region, head: primary, members: copies }));
  const part = parts.find(({ of }) => of === name);
  if (part === undefined)
    return unknown(
      notThere(
        isGroup ? 'group' : 'region',
        name,
        parts.map(({ of }) => of),
      ),
    );
  const { head, members } = part;
  if (head === undefined)
    return nobody(`${name} has no ${isGroup ? 'leader' : 'primary'} at the moment. \`bluemarble status\` says why.`);
  if (role === 'leader' || role === 'primary') return { kind: 'nodes', names: [head] };
  const others = members.map((member) => member.name).filter((other) => other !== head);
  if (role === 'replicas') return { kind: 'nodes', names: others };
  const first = others.find((other) => view.nodes.some((node) => node.name === other && node.condition === 'up'));
  if (first !== undefined) return { kind: 'nodes', names: [first] };
  return nobody(
    `No ${isGroup ? 'follower' : 'other copy'} of ${name} runs: start one with \`bluemarble node restart\`.`,
  );
}

function unknown(sentence: string): Selection {
  return { kind: 'unknown', sentence };
}

function nobody(sentence: string): Selection {
  return { kind: 'nobody', sentence };
}
