// Sends an event whose handlers have `{ owner }` to its players' homes.
//
// `event-routes.ts` puts it into the event's route. Each handler of the economy then gets an event of its own, so none gets it twice.
import { InvalidInputError } from '../../base/errors.ts';
import { ROUTED_BYTES_MAX, routedEvent } from '../../wire/economy/homes.ts';
import { encodeEvent } from '../../wire/events/events.ts';
import type { Emit, EntryContext } from '../../world/core/feature.ts';
import { type Routes, routesOf } from '../../world/homes/routes-feature.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';

export interface Handler {
  /** Names the handler's feature. */
  readonly name: string;
  /** Names the event's column that has the owner. */
  readonly owner?: string | undefined;
}

/** Returns 0 if the event has no owner. */
export function ownerIn(value: unknown, owner: string | undefined): number {
  return owner === undefined ? 0 : ((value as Readonly<Record<string, number>>)[owner] ?? 0);
}

/** Returns an `emit` for the event of these handlers. If it returns `false`, the caller must undo its other events. */
export function emitToHomes(handlers: readonly Handler[], entry: EntryContext): Emit {
  return (event, args, how) => {
    const body = encodeEvent(event, args);
    // The limit holds at any size, so that growing breaks no rule.
    if (body.length > ROUTED_BYTES_MAX) {
      throw new InvalidInputError(
        `${event.name} has ${body.length} bytes, and an event with an owner may have ${ROUTED_BYTES_MAX}: send less`,
      );
    }
    const routes = routesOf(entry) ?? routesInRealm(entry);
    if (routes?.hub !== how.to) return entry.emit(event, args, how);
    return handlers
      .filter(({ name }) => entry.here.homeOf(name) === how.to)
      .every(({ name, owner }) => routes.send(ownerIn(args, owner), { taker: name, body }, how.heedsOwners));
  };
}

/** A rule with `perRealm` sends its residents' events to its own home, so they arrive while the hub is away. */
function routesInRealm(entry: EntryContext): Pick<Routes, 'hub' | 'send'> | undefined {
  const [{ realm }, { hub, number }] = [reach, entry.here];
  if (realm === undefined || hub === undefined || hub === number || homeHooksOf(entry) === undefined) return undefined;
  return {
    hub,
    send(player, event, heedsOwners = false) {
      const to = player > 0 && realm.residents.has(player) ? number : hub;
      return entry.emit(routedEvent, { ...event, serial: 0 }, { to, keep: 'always', heedsOwners });
    },
  };
}
