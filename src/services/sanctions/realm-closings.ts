// Closes calls in the logs of one realm, without the hub. So an operator can stop a faulty call during a cut.
//
// A gateway answers `CLOSE_IN_REALM` and `CLOSED_IN_REALMS` with it. Such a closing is apart from those of `moderation`:
// it stays until an operator opens the call in that realm. Both changes are safe to repeat.
import { done, InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import { isAlwaysOpen } from '../../system/moderation.ts';
import {
  closedHere,
  learnSanctions,
  ONLY_HERE,
  type RealmClosing,
  realmClosing,
  SANCTIONS_AT_ONCE,
} from '../../wire/staff/sanction-calls.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { regionsOfRealm } from '../topology/realms.ts';
import type { Topology } from '../topology/topology.ts';
import { askLog, logsWithout, type NamedLog, type ReachOptions } from './sanction-reach.ts';

export type Realms = Pick<Topology, 'realms' | 'groups' | 'regions'>;
type AddedRealm = RealmPlan & { readonly shard: number };

/** Returns the names of the realm's logs that haven't confirmed the change. */
export async function closeInRealm(given: unknown, topology: Realms, o: ReachOptions): Promise<Outcome<unknown>> {
  const asked = parsed(given);
  if (typeof asked === 'string') return rejected('bad-arguments', asked);
  const { call, reason, isClosed } = asked;
  const realm = addedRealms(topology).find(({ name }) => name === asked.realm);
  if (realm === undefined) return rejected('no-such-realm');
  if (isClosed && isAlwaysOpen(call)) return rejected('always-open');
  const before = await askLog(closedHere, { log: realm.shard, args: {} }, o);
  const others = before.kind === 'done' ? before.value.list.filter((each) => each.call !== call) : [];
  if (isClosed && others.length >= SANCTIONS_AT_ONCE) return rejected('too-many-closed');
  const closing = { kind: 'closed', player: 0, session: 0, call, reason, change: ONLY_HERE } as const;
  const list = [{ ...closing, atMs: o.clock.wallMs(), untilMs: isClosed ? null : 0, forgottenAtMs: null }];
  // A log of the previous release answers the command without a change, so only the query confirms it.
  const change = async (log: number): Promise<boolean> => {
    await askLog(learnSanctions, { log, args: { list } }, o);
    const after = await askLog(closedHere, { log, args: {} }, o);
    return after.kind === 'done' && after.value.list.some((each) => each.call === call) === isClosed;
  };
  return done(await logsWithout(logsOfRealm(topology, realm), change, o));
}

export function logsOfRealm(topology: Realms, realm: AddedRealm): readonly NamedLog[] {
  const groups = topology.groups.filter(({ number, site }) => number === realm.shard || site === realm.site);
  return [...groups, ...regionsOfRealm(topology, realm)];
}

/** Lists what each realm's shard has closed. It leaves out the realms that don't answer. */
export async function closedInRealms(topology: Realms, o: ReachOptions): Promise<Outcome<readonly RealmClosing[]>> {
  const closedIn = async ({ name: realm, shard }: AddedRealm): Promise<readonly RealmClosing[]> => {
    const found = await askLog(closedHere, { log: shard, args: {} }, o);
    const list = found.kind === 'done' ? found.value.list : [];
    return list.map(({ call, reason }) => ({ realm, call, reason, isClosed: true }));
  };
  return done((await Promise.all(addedRealms(topology).map(closedIn))).flat());
}

/** The first realm shares its logs with the hub, which serves all realms. */
export function addedRealms({ realms = [] }: Realms): readonly AddedRealm[] {
  return realms.filter((realm): realm is AddedRealm => {
    return realm.site !== null && realm.shard !== null && realm.state !== 'merged';
  });
}

function parsed(given: unknown): RealmClosing | string {
  try {
    return realmClosing.parse(given, 'args');
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause.message;
    throw cause;
  }
}
