// Lets hours or months pass in a simulated world: clocks jump from one piece of due work to the next.
//
// `game.ts` calls it. All work happens at its own time and in its order, and only the quiet in between is left out.
// So one long span gives the same game as many short ones.
import { InvalidInputError } from '../../base/errors.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import { COMPARE_MS } from '../../services/space/arrivals.ts';
import { serviceQuery, serviceValue } from '../../wire/command.ts';
import { pendingEvents } from '../../wire/events.ts';
import { REGION_VISITS } from '../../wire/region-visits.ts';
import { stepsToDo } from '../../wire/saga-calls.ts';
import { isSagaFeature } from '../../world/sagas/feature.ts';
import type { ShownRow } from '../../world/shown-rows.ts';
import type { SpaceRules } from '../../world/space-rules.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { ErasureWatch } from './erasure-watch.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The last of any span passes without a jump: what was due has then reached everybody. */
const WHOLE_MS = 1_000;
/** A leader does due work with its next heartbeat. One that can't, such as a group without a majority, is not waited for. */
const DO_MS_MAX = 1_000;
const LOOK_MS = 5;
/** Heartbeats and the looks of creatures repeat within this time. A jump by a multiple of it leaves them in step. */
const BEAT_MS = 200;
/** The same for meetings: a primary looks once a second for players who have come near a row. */
const MEET_MS = 1_000;
/** Some seconds of a processor. */
const STOPS_MAX = 10_000;
/** Behind all times: what a log does once a second, since its features don't say when, is asked for with it. */
const FAR_MS = 8_000_000_000_000;
const PENDING = { name: 'events.pending', shape: pendingEvents };
const ALL_EVENTS = { committed: Number.MAX_SAFE_INTEGER, busy: [], taken: [] };

/** Throws `InvalidInputError` where work is due so often that the span would take too long. */
export async function passTime(cluster: Cluster, time: VirtualTime, ms: number, erasures: ErasureWatch): Promise<void> {
  const clocks = [...cluster.globals.keys(), ...cluster.regions.keys()].map((node) => cluster.machine(node));
  const nowMs = (): number => clocks[0]?.wallMs ?? 0;
  const endMs = nowMs() + ms;
  const runUntil = (atMs: number): Promise<boolean> => time.untilTrue(() => false, atMs - nowMs(), atMs - nowMs());
  // Primaries must notice arrivals and departures before the clocks jump.
  if (cluster.world.features.some(({ name }) => name === REGION_VISITS))
    await runUntil(Math.min(endMs, nowMs() + 2 * COMPARE_MS));
  // A log without a leader reports no due work, and a jump of the wall clocks doesn't speed up its failover.
  if (time.failoverMs > 0 && ms > WHOLE_MS) await runUntil(Math.min(endMs - WHOLE_MS, nowMs() + time.failoverMs));
  for (let stops = 0; endMs - nowMs() > WHOLE_MS; stops++) {
    if (stops === STOPS_MAX) throw tooMuchWork(endMs - nowMs());
    await untilQuiet(cluster, time, nowMs, endMs - WHOLE_MS);
    await erasures.finishNew();
    const beganMs = nowMs();
    const untilMs = Math.min(endMs - WHOLE_MS, ...duesOf(cluster).filter((dueMs) => dueMs > beganMs));
    if (untilMs <= beganMs) break;
    const meetable = spacesOf(cluster).flatMap((space) => space.meetable());
    if (meetable.length > 0) {
      // A meeting has no time that is known beforehand. So the primary looks once after all rows have come to rest.
      const lookedMs = Math.max(beganMs, restsAtMs(meetable)) + MEET_MS + BEAT_MS;
      const before = outlookOf(cluster);
      await runUntil(Math.min(untilMs, lookedMs));
      if (nowMs() >= untilMs || outlookOf(cluster) !== before) continue;
    }
    const stepMs = meetable.length > 0 ? MEET_MS : BEAT_MS;
    const jumpMs = Math.floor((untilMs - nowMs()) / stepMs) * stepMs;
    for (const clock of clocks) clock.jumpWall(jumpMs);
    await runUntil(untilMs);
  }
  await time.untilTrue(() => nowMs() >= endMs, WHOLE_MS);
  await erasures.finishNew();
}

function tooMuchWork(leftMs: number): InvalidInputError {
  const leftS = Math.round(leftMs / 1_000);
  return new InvalidInputError(
    `work was due ${STOPS_MAX} times, and ${leftS} s are left of what was to pass: pass less at once`,
  );
}

/** Waits for work that is due now. Sagas get more time while they advance, because a jump would make them expire. */
async function untilQuiet(cluster: Cluster, time: VirtualTime, nowMs: () => number, endMs: number): Promise<void> {
  const steps = (): string => openSteps(cluster, nowMs()).join();
  for (let before = steps(); ; before = steps()) {
    const isQuiet = await time.untilTrue(() => !isBusy(cluster, nowMs()), DO_MS_MAX, LOOK_MS);
    if (isQuiet || steps() === before || nowMs() >= endMs) return;
  }
}

/** Names the steps of sagas that wait for an answer. */
function openSteps(cluster: Cluster, nowMs: number): readonly string[] {
  return cluster.world.features.filter(isSagaFeature).flatMap(({ name }) => {
    const call = { name: `${name}.steps`, shape: stepsToDo };
    const asked = serviceQuery(call, { after: 0 });
    const steps = leadersOf(cluster).flatMap((machine) => serviceValue(call, machine.query(asked, 0, nowMs)) ?? []);
    return steps.map(({ ticket }) => `${name}/${ticket}`);
  });
}

/** Whether work is due now, or an event or a saga's step is on its way. */
function isBusy(cluster: Cluster, nowMs: number): boolean {
  if (duesOf(cluster).some((dueMs) => dueMs <= nowMs) || openSteps(cluster, nowMs).length > 0) return true;
  const asked = serviceQuery(PENDING, ALL_EVENTS);
  return leadersOf(cluster).some((machine) => serviceValue(PENDING, machine.query(asked, 0, nowMs))?.[0] !== undefined);
}

/** When each log has its next work, and each feature the next turn of a creature. */
function duesOf(cluster: Cluster): readonly number[] {
  const timers = leadersOf(cluster).flatMap((machine) => machine.dueMs?.(FAR_MS) ?? []);
  const turns = spacesOf(cluster).flatMap((space) => space.turnsDueMs());
  return [...timers, ...turns].filter((dueMs) => dueMs < FAR_MS);
}

/** When the last of these rows stops walking. */
function restsAtMs(rows: readonly ShownRow[]): number {
  const ends = rows.map(({ place }) => (typeof place === 'object' ? (place?.way?.until ?? 0) : 0));
  return ends.reduce((latest, untilMs) => Math.max(latest, untilMs), 0);
}

/** Changes if a meeting has led to more work, or has moved a row. */
function outlookOf(cluster: Cluster): string {
  return JSON.stringify([duesOf(cluster), spacesOf(cluster).map((space) => space.meetable())]);
}

/** The state machine of each log that has a leader. */
function leadersOf(cluster: Cluster): readonly StateMachine[] {
  const { groups, regions } = cluster.world.topology;
  return [
    ...groups.flatMap(({ number }) => cluster.globals.get(cluster.leaderOf(number) ?? 0)?.machines.get(number) ?? []),
    ...regions.flatMap(({ number }) => cluster.regions.get(cluster.primaryOf(number) ?? 0)?.machines.get(number) ?? []),
  ];
}

/** Of each region that has a primary. */
function spacesOf(cluster: Cluster): readonly SpaceRules[] {
  return cluster.world.topology.regions.flatMap(
    ({ number }) => cluster.regions.get(cluster.primaryOf(number) ?? 0)?.spaceRules.get(number) ?? [],
  );
}
