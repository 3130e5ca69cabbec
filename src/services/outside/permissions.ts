// Which calls are open to callers from outside of the game, and which role each needs.
//
// `outside-calls.ts` asks before it records or makes a call. A log doesn't tell operators from the world's own services, so this file must.
// Invariant: no key opens a stock call for services. Those log in as any player, and return the hashes of passwords.
import type { OutsideCall } from '../../wire/staff/outside-call.ts';
import { FIND_PERSONAL } from '../../wire/personal.ts';
import { FIND_PLAYED } from '../../wire/accounts/played.ts';
import type { LeastRole } from '../../wire/staff/staff-calls.ts';
import { isOwnFeature, traitsOf } from '../../world/core/stock-mark.ts';
import type { StaffRight } from '../../world/hooks/stock-traits.ts';
import { isEngineCall, type NamedCall } from '../../world/core/named-calls.ts';
import { isOfStore } from '../calls/group-calls.ts';
import type { ServiceKey } from './service-key.ts';
import { hasEffects } from '../../world/sagas/effects.ts';
import { AS_PLAYER, rightNamed } from './staff-roles.ts';
import { CORRECT } from '../../wire/staff/row-search.ts';

/** What the world's key opens. People with keys of their own get a part of it. */
export const OPERATOR: Pick<ServiceKey, 'name' | 'calls'> = { name: 'operator', calls: undefined };

/** A studio's service may make what its key names, an operator that and what only operators may. */
export function mayMake({ calls }: Pick<ServiceKey, 'calls'>, call: NamedCall): boolean {
  const isAboutRows = call.name === FIND_PERSONAL || call.name === FIND_PLAYED || call.name.endsWith(`.${CORRECT}`);
  if (isOfStore(call) && !isAboutRows) return false;
  if (call.by === 'operator') return calls === undefined;
  return call.by === 'service' && isStudios(call) && (calls === undefined || calls.includes(call.name));
}

/** What the key of a program may name: calls of the studio's own features, and stock ones for people who are no operators. */
export function isForPrograms(call: NamedCall): boolean {
  if (isOfStore(call) || isEngineCall(call.name) || (call.by !== 'operator' && call.by !== 'service')) return false;
  return (
    isStudios(call) ||
    (call.by === 'operator' && call.mode === 'command' && call.role !== undefined && call.role !== 'operator')
  );
}

/** Returns the call's row in the table of roles. A studio's call has none, even under the name of a stock call. */
export function rightOf(call: NamedCall): StaffRight | undefined {
  const declared = traitsOf(call.feature).staffRights?.find(({ calls }) => calls.split(' ').includes(call.name));
  if (declared !== undefined) return declared;
  const right = rightNamed(call.name);
  const isOfEngine =
    call.feature.name.startsWith('$') || right?.calls.includes(`*.${call.name.split('.')[1]}`) === true;
  return isOfEngine || !isOwnFeature(call.feature) ? right : undefined;
}

/** Returns the call with the role and the second person that its row names. */
export function withRight<Call extends NamedCall>(call: Call): Call {
  const right = rightOf(call);
  if (right === undefined) return call;
  return { ...call, role: right.needsNoReason === true ? undefined : right.role, needsSecond: right.needsSecond };
}

/** A query that names no role may show players, so it needs support. Only operators may make such a command. */
export function leastRole(call: NamedCall): LeastRole {
  const { role, mode, by } = withRight(call);
  return role ?? (mode === 'query' && by === 'operator' ? 'support' : 'operator');
}

/** The console never makes such a call, whatever the role. */
export function isAboutServers(call: NamedCall): boolean {
  return rightOf(call)?.isAboutServers === true;
}

/** Returns the least role that may ask in a player's name, or ask where a player is. */
export function roleToLook({ call, as }: Pick<OutsideCall, 'call' | 'as'>): LeastRole {
  const name = call.endsWith(`.${FIND_PERSONAL}`) ? FIND_PERSONAL : as === undefined ? call : AS_PLAYER;
  return rightNamed(name)?.role ?? 'operator';
}

/** Stock features are asked by our own services alone, and so are calls with such a name. */
function isStudios({ name, feature, by }: NamedCall): boolean {
  // A studio's file brings hidden features such as `$calendar`, whose calls for services are the engine's.
  if (by === 'service' && feature.name.startsWith('$')) return false;
  return !isEngineCall(name) && isOwnFeature(feature) && !hasEffects(feature);
}
