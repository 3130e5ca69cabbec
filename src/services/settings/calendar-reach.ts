// Finds the logs that have the calendar's latest change, and those that don't, such as the logs of a cut realm.
//
// A gateway answers `CALENDAR_REACH` with it. Staff ask after each change, so they claim only what holds.
import { done, type Outcome, rejected } from '../../base/errors.ts';
import { CALENDAR_REACH, type LogReach } from '../../wire/settings/calendar-calls.ts';
import { KNOWN_CALENDAR, LATEST_CHANGE } from '../../wire/settings/copy-calls.ts';
import { askLog, logsWithout, type ReachOptions } from '../sanctions/sanction-reach.ts';
import { realmHolding } from '../topology/realms.ts';
import type { Topology } from '../topology/topology.ts';

export async function calendarReach(topology: Topology, o: ReachOptions): Promise<Outcome<readonly LogReach[]>> {
  const hub = o.calls.find(LATEST_CHANGE.name)?.group;
  if (hub === undefined) return rejected('unknown-call', `this world has no call ${CALENDAR_REACH}`);
  const latest = await askLog(LATEST_CHANGE, { log: hub, args: {} }, o);
  if (latest.kind !== 'done') return latest;
  const hasLatest = async (log: number): Promise<boolean> => {
    const known = await askLog(KNOWN_CALENDAR, { log, args: { mark: null } }, o);
    return known.kind === 'done' && (known.value.change ?? -1) >= latest.value.change;
  };
  const logs = [...topology.groups, ...topology.regions];
  const behind = await logsWithout(logs, hasLatest, o);
  const realmOf = (log: number): string | null => realmHolding(topology, log)?.name ?? null;
  return done(
    logs.map(({ number, name }) => ({ log: name, realm: realmOf(number), hasLatest: !behind.includes(name) })),
  );
}
