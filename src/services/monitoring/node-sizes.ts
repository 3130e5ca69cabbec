// Measures what grows with the number of players on this node, for `player-room.ts`.
import { decodeReply, encodeQuery } from '../../wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import type { Feature } from '../../world/core/feature.ts';
import { accounts, ACCOUNTS_MAX } from '../../system/accounts.ts';
import { Ledger } from '../../world/ledger/ledger.ts';
import { callOf } from '../../world/core/named-calls.ts';
import type { NodeRole, NodeSetting } from '../core/node-role.ts';
import type { NodeSizes } from '../core/player-room.ts';
import { hasHomes, lastEntryOf, shardsOf } from '../topology/homes.ts';

const { name: call, shape } = callOf<null, { readonly players: number }>(accounts as Feature, 'count');
const COUNT: Uint8Array = encodeQuery({ player: 0, call, args: encodeWith(shape.args, null) });

export function nodeSizes(setting: NodeSetting, role: NodeRole): NodeSizes {
  const { ports, topology } = setting;
  const log = topology.groups.find(({ features }) => features.includes(accounts.name));
  const bytes = log && role.read?.(log.name, COUNT);
  const reply = bytes && decodeReply(bytes);
  const count = reply?.kind === 'done' ? decodeWith(shape.value, reply.value).players : undefined;
  const groups = role.groupStatuses();
  return {
    heap: ports.machine.heap?.(),
    states: groups.map(({ group, stateBytes = 0 }) => ({ name: group, bytes: stateBytes })),
    players: count === undefined ? undefined : { count, max: ACCOUNTS_MAX },
    homes: hasHomes(topology) ? shardsOf(topology) : [],
    entries: groups.flatMap(({ group: name, applied }) => {
      const max = lastEntryOf(topology, topology.groups.find((plan) => plan.name === name)?.number ?? 0);
      return max === undefined ? [] : { name, count: applied, max };
    }),
    holders: topology.groups.flatMap(({ name, number }) => {
      const ledger = role.featuresOf?.(number).find(({ state }) => state instanceof Ledger)?.state;
      return ledger instanceof Ledger ? [{ name, ...ledger.occupancy }] : [];
    }),
  };
}
