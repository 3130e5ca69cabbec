// Lists the staff calls about sanctions that a gateway answers itself, because they concern many logs.
//
// `log-lists.ts` gives the list to `outside-calls.ts`, which checks the caller.
import type { Outcome } from '../../base/errors.ts';
import { SANCTION_IN_REALM } from '../../wire/staff/realm-sanctions.ts';
import { CLOSE_IN_REALM, CLOSED_IN_REALMS, UNREACHED_LOGS } from '../../wire/staff/sanction-calls.ts';
import type { Topology } from '../topology/topology.ts';
import { closedInRealms, closeInRealm } from './realm-closings.ts';
import { sanctionInRealm } from './realm-sanctions.ts';
import { type ReachOptions, unreachedLogs } from './sanction-reach.ts';

export interface SanctionCall {
  /** The log of staff calls can't record such a command, so it needs the world's key. */
  readonly isCommand: boolean;
  /** A query needs the role of this call. By default, that is the role for the list of sanctions. */
  readonly right?: string;
  answer(args: unknown, by: string): Promise<Outcome<unknown>>;
}

export function sanctionCalls(
  world: { readonly topology: Topology },
  o: ReachOptions,
): ReadonlyMap<string, SanctionCall> {
  const logs = () => [...world.topology.groups, ...world.topology.regions];
  return new Map<string, SanctionCall>([
    [UNREACHED_LOGS, { isCommand: false, answer: () => unreachedLogs(logs(), o) }],
    [CLOSED_IN_REALMS, { isCommand: false, answer: () => closedInRealms(world.topology, o) }],
    [CLOSE_IN_REALM, { isCommand: true, answer: (args) => closeInRealm(args, world.topology, o) }],
    [SANCTION_IN_REALM, { isCommand: true, answer: (args, by) => sanctionInRealm({ args, by }, world.topology, o) }],
  ]);
}
