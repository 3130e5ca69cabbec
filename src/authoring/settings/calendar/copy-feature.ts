// The feature `$settings`, in which each log keeps its copy of the calendar.
//
// The calendar's leader sends the lessons (`services/settings/calendar-outbox.ts`). A copy has the planned entries too,
// so they start and end while its realm is cut off.
// 1. A lesson counts only for the state that it was written for. So late and repeated ones change nothing.
// 2. A copy never goes back to an earlier change, whichever former leader sends it.
import type { Surroundings } from '../../../world/core/feature.ts';
import { type CopiedEntry, type CopiedZone, copyCalls } from '../../../wire/settings/copy-calls.ts';
import { call } from '../../builder/call.ts';
import { helperFeature } from '../../builder/feature.ts';
import type { SomeFeature } from '../../core/plan.ts';
import { reject } from '../../core/reject.ts';
import { clockOf, copyTables, HEAD } from '../copy-tables.ts';
import { nextTurnMs, OTHER_REALMS } from '../timeline.ts';
import type { CalendarCode } from './calendar-tables.ts';

/** Returns the rules of `$settings`. In a world without realms, they read no realm's name. */
export function copyRules({ hasRealms }: Pick<CalendarCode, 'hasRealms'>): SomeFeature {
  // On the Earth, `firstRealm` names some region, and another one once the world has grown.
  const realmOf = ({ realm, firstRealm }: Surroundings): string =>
    (hasRealms && (realm?.name ?? firstRealm)) || OTHER_REALMS;
  const regionsRealm = (here: Surroundings): string | undefined => here.holds && realmOf(here);
  return helperFeature(copyTables)
    .commandsBy('service', {
      learn: call(copyCalls.learn, ({ head, entries, zones, now, here }, lesson) => {
        const { mark: former = 0, change: known = null } = head.get(HEAD) ?? {};
        if (lesson.mark !== former || (lesson.change ?? Infinity) < (known ?? 0)) return reject('outdated');
        const zonesBefore = zones.all().map(({ stamp }) => stamp);
        for (const stamp of lesson.dropped) if (!entries.delete(stamp)) zones.delete(stamp);
        for (const zone of lesson.zones) zones.put(zone);
        const hasOtherZones = lesson.zones.length > 0 || zones.count !== zonesBefore.length;
        const turned = turning(zones.all(), regionsRealm(here), now);
        for (const entry of [...(hasOtherZones ? entries.all() : []), ...lesson.entries]) entries.put(turned(entry));
        // The time keeps a log that has gone back from repeating a mark.
        const mark = Math.max(former + 1, now);
        head.put({ id: HEAD, mark, change: lesson.change ?? known, realm: realmOf(here) });
        return { mark };
      }),
    })
    .queriesBy('service', {
      known: call(copyCalls.known, ({ head, entries, zones }, asked) => {
        const { mark = 0, change = null } = head.get(HEAD) ?? {};
        const isOutdated = asked.mark !== null && asked.mark !== mark;
        return { mark, change, stamps: isOutdated ? [...entries, ...zones].map(({ stamp }) => stamp) : null };
      }),
    })
    // Rules go by their own `now`. This write only wakes the live queries.
    .at('entries.turnsAtMs', ({ entries, zones, now, here }, entry) => {
      entries.put(turning(zones.all(), regionsRealm(here), now)(entry));
    });
}

/** Returns a function that gives an entry the time of its next start or end. A group has no `own` realm. */
function turning(
  zones: readonly CopiedZone[],
  own: string | undefined,
  nowMs: number,
): (entry: CopiedEntry) => CopiedEntry & { readonly turnsAtMs: number | null } {
  const realms = own === undefined ? [OTHER_REALMS, ...zones.map(({ realm }) => realm)] : [own];
  const clocks = realms.map((realm) => clockOf(zones, realm));
  return (entry) => ({ ...entry, turnsAtMs: nextTurnMs(entry, entry.isLocal ? clocks : clocks.slice(0, 1), nowMs) });
}
