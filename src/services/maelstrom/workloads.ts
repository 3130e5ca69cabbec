// The workloads that `bluemarble fault maelstrom` knows, by name, and the two that need no other node.
import { fieldOf } from '../../wire/peers/maelstrom.ts';
import { openGCounter, openPNCounter } from './counter.ts';
import { openBroadcast, openGSet } from './grow-only-set.ts';
import type { Handle, MaelstromPorts, Members, OpenWorkload, Workload } from './workload.ts';
import { change, read, textsOf } from './handles.ts';
import { casKey, keyValue, readKey, writeKey } from './key-value.ts';
import { openSharedGroup } from './shared-group.ts';

/** Drawn once in a life, so that no life of any node repeats what another has handed out. */
const LIFE_BYTES = 8;

export const workloads: ReadonlyMap<string, OpenWorkload> = new Map([
  ['echo', openEcho],
  ['unique-ids', openUniqueIds],
  ['lin-kv', openLinKv],
  ['broadcast', openBroadcast],
  ['g-set', openGSet],
  ['g-counter', openGCounter],
  ['pn-counter', openPNCounter],
]);

function openEcho(): Workload {
  return alone('echo', (request, answer) => {
    answer({ type: 'echo_ok', echo: fieldOf(request, 'echo') });
  });
}

function openUniqueIds({ self }: Members, { entropy }: MaelstromPorts): Workload {
  const life = entropy.bytes(LIFE_BYTES).join('.');
  let count = 0;
  return alone('generate', (_request, answer) => {
    count += 1;
    answer({ type: 'generate_ok', id: `${self}-${life}-${count}` });
  });
}

function alone(type: string, handle: Handle): Workload {
  return { requests: new Map([[type, handle]]), stop: () => Promise.resolve() };
}

// The workload `lin-kv`: a linearizable key-value store, kept by one Raft group over all nodes. Keys and values may be
// any JSON; they are equal when their texts are, and an object's text does not depend on the order of its fields.

export function openLinKv(members: Members, ports: MaelstromPorts): Workload {
  const group = openSharedGroup(keyValue, members, ports);
  return {
    requests: new Map([
      [
        'read',
        read(group, {
          call: 'key-value.read',
          shape: readKey,
          args: (request) => textsOf(request, 'key'),
          reply: ({ value }) => ({ type: 'read_ok', value: JSON.parse(value) }),
        }),
      ],
      [
        'write',
        change(group, {
          call: 'key-value.write',
          shape: writeKey,
          args: (request) => textsOf(request, 'key', 'value'),
          reply: () => ({ type: 'write_ok' }),
        }),
      ],
      [
        'cas',
        change(group, {
          call: 'key-value.cas',
          shape: casKey,
          args: (request) => textsOf(request, 'key', 'from', 'to'),
          reply: () => ({ type: 'cas_ok' }),
        }),
      ],
    ]),
    stop: () => group.stop(),
  };
}
