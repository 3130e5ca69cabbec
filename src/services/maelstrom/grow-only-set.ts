// The workloads `g-set` and `broadcast`: a set that only grows, with a copy at each node.
//
// `workloads.ts` lists them. They are the same in other words: a message that was broadcast is an element
// that all nodes come to have. Elements may be any JSON; they are equal when their texts are.
import { done, rejected } from '../../base/errors.ts';
import { ORSet } from '../../protocols/crdt/index.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { fieldOf } from '../../wire/peers/maelstrom.ts';
import { list, nothing, object, text } from '../../wire/schema.ts';
import { convergentFeature, type ConvergentFeature, update } from '../../world/convergent/feature.ts';
import { query } from '../../world/core/feature.ts';
import { change, read, textOf } from './handles.ts';
import { openSharedStore } from './shared-store.ts';
import type { Handle, MaelstromPorts, Members, Workload } from './workload.ts';

const ELEMENT_LENGTH_MAX = 1_024;
/** A node that holds so many takes no more. Others may have taken as many of their own meanwhile. */
const ELEMENTS_MAX = 100_000;
const NODES_MAX = 64;

const element = text(1, ELEMENT_LENGTH_MAX);
const addElement: Shape<{ readonly element: string }, null, 'full'> = {
  args: object({ element }),
  value: nothing,
  refusals: ['full'],
};
const readElements: Shape<null, readonly string[]> = {
  args: nothing,
  value: list(element, NODES_MAX * ELEMENTS_MAX),
  refusals: [],
};

const growOnlySet: ConvergentFeature<ORSet> = convergentFeature({
  name: 'grow-only-set',
  promise: 'convergent',
  version: 1,
  type: ORSet,
  commands: {
    add: update('player', addElement, (set: ORSet, { element: added }, { replica }) => {
      if (set.has(added)) return done(null);
      if (set.size >= ELEMENTS_MAX) return rejected('full');
      set.add(replica, added);
      return done(null);
    }),
  },
  queries: { read: query('player', readElements, (set: ORSet) => done(set.members().map(String))) },
});

export function openGSet(members: Members, ports: MaelstromPorts): Workload {
  return openSet({ members, ports }, { add: 'add', element: 'element', elements: 'value' });
}

/** Whom a node is told to speak to is no matter: each copy tells all others by itself. */
export function openBroadcast(members: Members, ports: MaelstromPorts): Workload {
  const words = { add: 'broadcast', element: 'message', elements: 'messages' };
  const { requests, stop } = openSet({ members, ports }, words);
  const topology: Handle = (request, answer) => {
    fieldOf(request, 'topology');
    answer({ type: 'topology_ok' });
  };
  return { requests: new Map([['topology', topology], ...requests]), stop };
}

/** The words of a workload for adding an element, and for the elements that are read. */
interface Words {
  readonly add: string;
  readonly element: string;
  readonly elements: string;
}

function openSet(
  { members, ports }: { readonly members: Members; readonly ports: MaelstromPorts },
  words: Words,
): Workload {
  const store = openSharedStore(growOnlySet, members, ports);
  const added = change(store, {
    call: 'grow-only-set.add',
    shape: addElement,
    args: (request) => ({ element: textOf(request, words.element) }),
    reply: () => ({ type: `${words.add}_ok` }),
  });
  const elements = read(store, {
    call: 'grow-only-set.read',
    shape: readElements,
    args: () => null,
    reply: (texts) => ({ type: 'read_ok', [words.elements]: texts.map((json) => JSON.parse(json)) }),
  });
  return {
    requests: new Map([
      [words.add, added],
      ['read', elements],
    ]),
    stop: () => store.stop(),
  };
}
