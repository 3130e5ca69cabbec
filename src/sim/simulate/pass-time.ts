// Lets hours or months pass in a simulated world: clocks jump from one piece of due work to the next.
//
// `game.ts` calls it. All work happens at its own time and in its order, and only the quiet in between is left out.
// So one long span gives the same game as many short ones, with one exception. If creatures never rest during a long
// span, they get fewer turns. Timers, events and sagas stay exact even then.
import { InvalidInputError } from '../../base/errors.ts';
import type { StateMachine } from '../../protocols/state-machine.ts';
import { KEEP_EVERY_MS } from '../../services/realms/realm-seats.ts';
import { SEAT_KEPT_MS } from '../../services/realms/seats.ts';
import { COMPARE_MS } from '../../world/visits/region-visits.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { pendingEvents } from '../../wire/events/events.ts';
import { REGION_VISITS } from '../../wire/accounts/region-visits.ts';
import { stepsToDo } from '../../wire/calls/saga-calls.ts';
import { isSagaFeature } from '../../world/sagas/feature.ts';
import type { MetRow } from '../../world/hooks/looking.ts';
import type { SpaceRules } from '../../world/space-rules.ts';
import { REMEMBERED_MS } from '../../world/space/region.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { areRegionsLevel } from '../cluster/levels.ts';
import type { FaithfulSpace } from './faithful-space.ts';
import type { MachineClock } from '../machine/queue.ts';
import type { ErasureWatch } from './erasure-watch.ts';
import { TurnBudget } from './turn-budget.ts';
import type { VirtualTime } from './virtual-time.ts';
import { hasEffects } from '../../world/sagas/effects.ts';

/** The last of any span passes without a jump: what was due has then reached everybody. */
const WHOLE_MS = 1_000;
/** A leader does due work with its next heartbeat. One that can't, such as a group without a majority, is not waited for. */
const DO_MS_MAX = 1_000;
const LOOK_MS = 5;
/** By then a realm has freed the seat of a player who has left, and the first in its queue has taken it. */
const SEAT_PASSES_MS: number = SEAT_KEPT_MS + KEEP_EVERY_MS;
/** Heartbeats and the looks of creatures repeat within this time. A jump by a multiple of it leaves them in step. */
const BEAT_MS = 200;
/** The same for meetings: a primary looks once a second for players who have come near a row. */
const MEET_MS = 1_000;
/** Some seconds of a processor. */
const STOPS_MAX = 10_000;
/** A second in which a log runs timers without a break costs about as much as this many stops. */
const BACKLOG_STOPS = 50;
/** Thinned creatures get this many more turns, evenly spread. */
const THINNED_TURNS = 50;
/** They get every turn again for the end of the span, so that the test finds them in their usual rhythm. */
const EXACT_END_MS = 3_000;
/** Behind all times: what a log does once a second, since its features don't say when, is asked for with it. */
const FAR_MS = 8_000_000_000_000;
const PENDING = { name: 'events.pending', shape: pendingEvents };
const ALL_EVENTS = { committed: Number.MAX_SAFE_INTEGER, busy: [], taken: [] };

/** The options of `game.pass`. */
export interface PassOptions {
  /**
   * With `true`, creatures get every turn even in a long span, which can take minutes. With `false`, a long span may thin
   * out their turns without printing a warning.
   */
  readonly exact?: boolean;
}

export interface PassingWorld {
  readonly cluster: Cluster;
  readonly time: VirtualTime;
  readonly erasures: ErasureWatch;
  readonly space: Pick<FaithfulSpace, 'holdsTurns' | 'lingerMs'>;
  /** Called after the last jump of the clocks. */
  readonly jumped?: () => void;
}

interface LeadingCopy {
  readonly log: number;
  readonly machine: StateMachine;
  applied(): number | undefined;
}

/** Creatures got every turn for `afterMs`, and then one in `everyMs`. */
export interface Thinning {
  readonly afterMs: number;
  readonly everyMs: number;
}

/**
 * Returns how creatures' turns were thinned out, if they were. `isExact` forbids that. Throws `InvalidInputError` where
 * work is due so often that the span would take too long.
 */
export function passTime(world: PassingWorld, ms: number, isExact: boolean): Promise<Thinning | undefined> {
  return new Passage(world, ms).run(isExact);
}

/**
 * Spaces and clients measure time with clocks that don't jump. So only the middle of a long span jumps, and creatures get
 * every turn.
 */
export async function passWithWalkers(world: PassingWorld, ms: number): Promise<undefined> {
  const run = (spanMs: number): Promise<boolean> => world.time.untilTrue(() => false, spanMs, spanMs);
  const middleMs = ms - 2 * REMEMBERED_MS;
  if (middleMs > 0) {
    await run(REMEMBERED_MS);
    await passTime(world, middleMs, true);
  }
  await run(middleMs > 0 ? REMEMBERED_MS : ms);
  await world.erasures.finishNew();
}

/** Waits until the logs have done the work that is due by `nowMs`, and the regions have shown its results. */
export async function finishDueWork(cluster: Cluster, time: VirtualTime, nowMs: number): Promise<void> {
  const isDone = (machine: StateMachine): boolean => (machine.dueMs?.(FAR_MS) ?? FAR_MS) > nowMs;
  await time.untilTrue(() => leadersOf(cluster).every(isDone) && areRegionsLevel(cluster), DO_MS_MAX, LOOK_MS);
}

class Passage {
  readonly #world: PassingWorld;
  readonly #clocks: readonly MachineClock[];
  readonly #beganMs: number;
  readonly #endMs: number;
  #jumpedMs = 0;
  #stops = 0;

  constructor(world: PassingWorld, ms: number) {
    const { cluster } = world;
    this.#world = world;
    this.#clocks = cluster.nodes.map((node) => cluster.machine(node));
    this.#beganMs = this.#nowMs;
    this.#endMs = this.#beganMs + ms;
  }

  async run(isExact: boolean): Promise<Thinning | undefined> {
    const { cluster, time, erasures } = this.#world;
    const lastMs = this.#endMs - WHOLE_MS;
    // Primaries must notice arrivals and departures before the clocks jump.
    if (cluster.world.features.some(({ name }) => name === REGION_VISITS))
      await this.#runUntil(Math.min(this.#endMs, this.#nowMs + this.#world.space.lingerMs + 2 * COMPARE_MS));
    // A log without a leader reports no due work, and a jump of the wall clocks doesn't speed up its failover.
    if (time.failoverMs > 0 && lastMs > this.#beganMs)
      await this.#runUntil(Math.min(lastMs, this.#nowMs + time.failoverMs));
    // Realms count their seats by clocks that don't jump.
    const seatMs = cluster.world.topology.realms === undefined ? 0 : SEAT_PASSES_MS - time.sinceLogOutMs;
    if (seatMs > 0 && lastMs > this.#nowMs) await this.#runUntil(Math.min(lastMs, this.#nowMs + seatMs));
    const budget = new TurnBudget(this.#beganMs, this.#endMs);
    let thinning: Thinning | undefined;
    while (this.#nowMs < lastMs) {
      const ranMs = this.#ranMs;
      const { isTurn, mayMeet } = await this.#toNextStop(lastMs);
      if (isExact || !isTurn) this.#countStop();
      if (!isExact && (isTurn || mayMeet) && !budget.spend(this.#ranMs - ranMs, this.#nowMs))
        thinning ??= await this.#passThinned();
    }
    if (this.#jumpedMs > 0) this.#world.jumped?.();
    await time.untilTrue(() => this.#nowMs >= this.#endMs, WHOLE_MS);
    await erasures.finishNew();
    return thinning;
  }

  /** Finishes the work that is due now, and goes to the next. Returns what creatures had to do with this stop. */
  async #toNextStop(lastMs: number): Promise<{ readonly isTurn: boolean; readonly mayMeet: boolean }> {
    const { cluster, erasures, space } = this.#world;
    // These turns may come and go while a timer's work finishes.
    const coming = turnsOf(this.#world).filter((dueMs) => dueMs > this.#nowMs);
    await this.#untilQuiet(lastMs);
    await erasures.finishNew();
    const beganMs = this.#nowMs;
    const untilMs = Math.min(lastMs, ...duesOf(this.#world).filter((dueMs) => dueMs > beganMs));
    const meetable = space.holdsTurns ? [] : spacesOf(cluster).flatMap((rules) => rules.meetable());
    const isTurn = coming.some((dueMs) => dueMs <= beganMs) || turnsOf(this.#world).some((dueMs) => dueMs <= untilMs);
    const stop = { isTurn, mayMeet: meetable.length > 0 };
    if (untilMs <= beganMs) return stop;
    if (stop.mayMeet) {
      // A meeting has no time that is known beforehand. So the primary looks once after all rows have come to rest.
      const lookedMs = Math.max(beganMs, restsAtMs(meetable)) + MEET_MS + BEAT_MS;
      const before = outlookOf(this.#world);
      await this.#runUntil(Math.min(untilMs, lookedMs));
      if (this.#nowMs >= untilMs || outlookOf(this.#world) !== before) return stop;
    }
    const stepMs = stop.mayMeet ? MEET_MS : BEAT_MS;
    const jumpMs = Math.floor((untilMs - this.#nowMs) / stepMs) * stepMs;
    for (const clock of this.#clocks) clock.jumpWall(jumpMs);
    this.#jumpedMs += jumpMs;
    await this.#runUntil(untilMs);
    return stop;
  }

  /** Creatures wait between their turns, even at the stops for timers. Otherwise each turn could set the next timer. */
  async #passThinned(): Promise<Thinning | undefined> {
    const { space } = this.#world;
    const [fromMs, lastMs] = [this.#nowMs, this.#endMs - EXACT_END_MS];
    const everyMs = Math.ceil((lastMs - fromMs) / THINNED_TURNS / BEAT_MS) * BEAT_MS;
    if (everyMs <= BEAT_MS) return undefined;
    while (this.#nowMs < lastMs) {
      const nextMs = Math.min(lastMs, this.#nowMs + everyMs);
      // Each primary looks in the first half of this beat. Its log applies the turns in the second half.
      await this.#runUntil(this.#nowMs + BEAT_MS / 2);
      space.holdsTurns = true;
      try {
        await this.#runUntil(this.#nowMs + BEAT_MS / 2);
        while (this.#nowMs < nextMs) {
          await this.#toNextStop(nextMs);
          if (this.#nowMs < nextMs) this.#countStop();
        }
      } finally {
        space.holdsTurns = false;
      }
    }
    return { afterMs: fromMs - this.#beganMs, everyMs };
  }

  /**
   * Waits for work that is due now. Sagas get more time while they advance, because a jump would make them expire.
   * So does a log that works through many timers, because its overdue time hides the later ones.
   */
  async #untilQuiet(lastMs: number): Promise<void> {
    const { cluster, time } = this.#world;
    const progress = (): string => [...openSteps(cluster, this.#nowMs), ...backlogsOf(cluster, this.#nowMs)].join();
    const overdue = (): readonly number[] => duesOf(this.#world).filter((dueMs) => dueMs <= this.#nowMs);
    const stuck = overdue();
    for (let before = progress(); ; before = progress()) {
      if (await time.untilTrue(() => !isBusy(this.#world, this.#nowMs), DO_MS_MAX, LOOK_MS)) return;
      if (progress() === before || this.#nowMs >= lastMs) break;
      if (backlogsOf(cluster, this.#nowMs).length > 0) this.#countStop(BACKLOG_STOPS);
    }
    // Events behind a cut keep the world busy. Work that became due at the end of that wait must still run on time.
    await time.untilTrue(() => overdue().every((dueMs) => stuck.includes(dueMs)), DO_MS_MAX, LOOK_MS);
  }

  #countStop(stops: number = 1): void {
    this.#stops += stops;
    if (this.#stops > STOPS_MAX) throw tooMuchWork(this.#endMs - this.#nowMs);
  }

  #runUntil(atMs: number): Promise<boolean> {
    return this.#world.time.untilTrue(() => false, atMs - this.#nowMs, atMs - this.#nowMs);
  }

  get #nowMs(): number {
    return this.#clocks[0]?.wallMs ?? 0;
  }

  /** A clock that leaves out the jumps. */
  get #ranMs(): number {
    return this.#nowMs - this.#jumpedMs;
  }
}

/** Tells a test's author what a thinned span has left out, and how to choose. */
export function describeThinning(span: string, { afterMs, everyMs }: Thinning): string {
  const [afterS, everyS] = [afterMs, everyMs].map((ms) => Math.ceil(ms / 1_000));
  return (
    `game.pass('${span}') thinned out creatures' turns and meetings: after ${afterS} s, each creature got one turn ` +
    `in ${everyS} s at most. Timers ran on time. Add { exact: true } for every turn, or { exact: false } to accept this.`
  );
}

function tooMuchWork(leftMs: number): InvalidInputError {
  const leftS = Math.round(leftMs / 1_000);
  return new InvalidInputError(
    `work was due too often, and ${leftS} s are left of what was to pass: pass less at once`,
  );
}

/** Names the steps of sagas and effects that wait for an answer. */
function openSteps(cluster: Cluster, nowMs: number): readonly string[] {
  const asking = cluster.world.features.filter((each) => isSagaFeature(each) || hasEffects(each));
  return asking.flatMap(({ name }) => {
    const call = { name: `${name}.steps`, shape: stepsToDo };
    const asked = serviceQuery(call, { after: 0 });
    const steps = leadersOf(cluster).flatMap((machine) => serviceValue(call, machine.query(asked, 0, nowMs)) ?? []);
    return steps.map(({ ticket }) => `${name}/${ticket}`);
  });
}

/** Names each log that has overdue work, with its last applied entry. */
function backlogsOf(cluster: Cluster, nowMs: number): readonly string[] {
  return leadingCopiesOf(cluster)
    .filter(({ machine }) => (machine.dueMs?.(FAR_MS) ?? FAR_MS) <= nowMs)
    .map(({ log, applied }) => `${log}:${applied()}`);
}

/** Whether work is due now, or an event or a saga's step is on its way. */
function isBusy(world: PassingWorld, nowMs: number): boolean {
  const { cluster } = world;
  if (duesOf(world).some((dueMs) => dueMs <= nowMs) || openSteps(cluster, nowMs).length > 0) return true;
  const asked = serviceQuery(PENDING, ALL_EVENTS);
  return leadersOf(cluster).some((machine) => serviceValue(PENDING, machine.query(asked, 0, nowMs))?.[0] !== undefined);
}

/** When each log has its next work, and each feature the next turn of a creature. */
function duesOf(world: PassingWorld): readonly number[] {
  const timers = leadersOf(world.cluster).flatMap((machine) => machine.dueMs?.(FAR_MS) ?? []);
  return [...timers, ...turnsOf(world)].filter((dueMs) => dueMs < FAR_MS);
}

function turnsOf({ cluster, space }: PassingWorld): readonly number[] {
  return space.holdsTurns ? [] : spacesOf(cluster).flatMap((rules) => rules.turnsDueMs());
}

/** When the last of these rows stops walking. */
function restsAtMs(rows: readonly MetRow[]): number {
  const ends = rows.map(({ place }) => place.way?.until ?? 0);
  return ends.reduce((latest, untilMs) => Math.max(latest, untilMs), 0);
}

/** Changes if a meeting has led to more work, or has moved a row. */
function outlookOf(world: PassingWorld): string {
  return JSON.stringify([duesOf(world), spacesOf(world.cluster).map((space) => space.meetable())]);
}

/** The state machine of each log that has a leader. */
function leadersOf(cluster: Cluster): readonly StateMachine[] {
  return leadingCopiesOf(cluster).map(({ machine }) => machine);
}

function leadingCopiesOf(cluster: Cluster): readonly LeadingCopy[] {
  const { groups, regions } = cluster.world.topology;
  const ofGroups = groups.flatMap(({ number: log }) => {
    const host = cluster.globals.get(cluster.leaderOf(log) ?? 0);
    const machine = host?.machines.get(log);
    return machine === undefined ? [] : { log, machine, applied: () => host?.groups.get(log)?.applied };
  });
  const ofRegions = regions.flatMap(({ number: log }) => {
    const host = cluster.regions.get(cluster.primaryOf(log) ?? 0);
    const machine = host?.machines.get(log);
    return machine === undefined ? [] : { log, machine, applied: () => host?.sets.get(log)?.status().applied };
  });
  return [...ofGroups, ...ofRegions];
}

/** Of each region that has a primary. */
function spacesOf(cluster: Cluster): readonly SpaceRules[] {
  return cluster.world.topology.regions.flatMap(
    ({ number }) => cluster.regions.get(cluster.primaryOf(number) ?? 0)?.spaceRules.get(number) ?? [],
  );
}
