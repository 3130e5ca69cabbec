// Gives creatures their turns: looks around the rows whose rules wait for it, and has the region's log run these rules.
//
// `region-copies.ts` has one for all its regions. Only a primary looks, and never before the last turns are applied: what the
// next ones see follows from them. Players who come near a row are looked for once a second.
// `close-meetings.ts` handles the short distances.
import { LON_TURN, mayBeWithin } from '../../base/earth.ts';
import { straightMm } from '../../base/height.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt } from '../../wire/spot.ts';
import { type LookedRow, NEAR_MAX, type NearPlayer, TURNS_MAX } from '../../wire/space/turns.ts';
import { apartMetres, isClose, type WantedLook } from '../../world/hooks/looking.ts';
import type { Looking } from '../../world/space-rules.ts';
import { Cells, SIGHT_METRES_MIN } from '../../world/space/cells.ts';
import { CloseMeetings, type WalkedSpace } from './close-meetings.ts';
import { findPlayers, playersNear } from './find-players.ts';
import { fitting, type TurnedLog, undoneIn, withComer } from './turn-entries.ts';

const LOOK_MS = 100;
/** Of these, creatures have so many at most: where they need more, each thinks less often, and players are still answered. */
const TURNS_MS = 50;
/** An overloaded primary looks only this often, so creatures get an eighth of its time at most. */
const OVERLOADED_LOOK_MS = 400;
const MEET_MS = 1_000;
/** Of latitude, some 200 metres. */
const STRIPE_UNITS = 20_000;

/** The space of the regions of which this node is primary. */
export interface SeenSpace extends WalkedSpace {
  /** Where all players of the region stand. */
  people(region: number): readonly Place[];
  /** Whether this node is the region's primary. */
  isOpen?(region: number): boolean;
  isOverloaded?(region: number): boolean;
  /** While it's true, no creature gets a turn. */
  readonly holdsTurns?: boolean;
}

interface TurningLog extends TurnedLog {
  readonly close: CloseMeetings;
  /** By feature. */
  readonly turning: Map<string, Turning>;
  /** While the primary is overloaded, it doesn't look before this time. */
  restsUntilMs: number;
}

/** How far the creatures of a feature have got. */
interface Turning {
  readonly feature: string;
  isUnderWay: boolean;
  /** Things that somebody is near, and whose rules have run. Each has the reset that its rule has seen. */
  met: Map<string, number | undefined>;
  /** By the monotonic clock: the other one may be set back. */
  lookedForMeetingsAtMs: number;
  /** The first row for which the last round had no time. An overloaded primary goes on there, so no row starves. */
  skipped: WantedLook | undefined;
}

/** A thing that somebody has come near. */
interface Meeting extends WantedLook {
  readonly id: string;
  readonly reset: number | undefined;
  readonly comer: NearPlayer | undefined;
}

/** The rows that still wait for their turns, and when the primary stops giving any. */
interface Round extends Pick<Looking, 'wants'> {
  readonly rows: readonly (WantedLook | Meeting)[];
  readonly untilMs: number;
}

export class Turns {
  readonly #clock: Clock;
  readonly #space: SeenSpace;
  #logs: TurningLog[] = [];
  #cancel: () => void = () => {};

  constructor(clock: Clock, space: SeenSpace) {
    this.#clock = clock;
    this.#space = space;
  }

  add(set: TurningLog['set'], machine: TurningLog['machine']): void {
    const close = new CloseMeetings({ set, machine }, this.#space, this.#clock);
    this.#logs.push({ set, machine, close, turning: new Map(), restsUntilMs: 0 });
  }

  remove(region: number): void {
    this.#logs = this.#logs.filter(({ set }) => set.number !== region);
  }

  start(): void {
    const isAsked = this.#logs.some(({ machine }) => machine.space.looksAround);
    this.#cancel = this.#clock.wakeAt(nextTickMs(this.#nowMs, isAsked ? LOOK_MS : MEET_MS), () => {
      this.start();
      if (this.#space.holdsTurns === true) return;
      const untilMs = this.#nowMs + TURNS_MS;
      for (const log of this.#logs) if (log.machine.space.looksAround) this.#look(log, untilMs);
    });
  }

  stop(): void {
    this.#cancel();
  }

  get #nowMs(): number {
    return this.#clock.monotonicMs();
  }

  #look(log: TurningLog, untilMs: number): void {
    if (this.#space.isOpen?.(log.set.number) === false) {
      log.close.forget();
      return log.turning.clear();
    }
    const isOverloaded = this.#space.isOverloaded?.(log.set.number) === true;
    if (isOverloaded && this.#nowMs < log.restsUntilMs) return;
    log.restsUntilMs = nextTickMs(this.#nowMs, OVERLOADED_LOOK_MS);
    const features = log.machine.space.looking(log.set.timeMs());
    log.close.look(features);
    for (const looking of features) {
      const { feature, due, wants } = looking;
      const turning = log.turning.get(feature) ?? {
        feature,
        isUnderWay: false,
        met: new Map(),
        lookedForMeetingsAtMs: Number.NEGATIVE_INFINITY,
        skipped: undefined,
      };
      log.turning.set(feature, turning);
      if (turning.isUnderWay) continue;
      turning.isUnderWay = true;
      const rows = isOverloaded ? inRotation(due, turning.skipped) : byPlace(due, due[0]);
      this.#turn(log, turning, {
        rows: [...this.#meetings(log.set, turning, looking), ...rows],
        untilMs,
        wants,
      });
    }
  }

  /** Has the log give these rows their turns, as many at once as an entry has room for. */
  #turn(log: TurningLog, turning: Turning, { rows, untilMs, wants }: Round): void {
    const nowMs = log.set.timeMs();
    const asked = rows.slice(0, TURNS_MAX);
    const looked = asked.flatMap((row): readonly LookedRow[] => {
      const { at, key, place, metres } = row;
      const [rule, around] = [`${turning.feature}.${at}`, place ? placeAt(place, nowMs) : undefined];
      const comer = 'id' in row ? row.comer : undefined;
      if (wants !== undefined) {
        const wanted = wants(row);
        const found = findPlayers(this.#space, log.set.number, around, { ...wanted, rule });
        return found === undefined
          ? []
          : [{ at, key, near: withComer(comer, found.near, wanted.max), located: found.located }];
      }
      const near = around ? playersNear(this.#space, log.set.number, around, { metres, max: NEAR_MAX, rule }) : [];
      return near === undefined ? [] : [{ at, key, near: withComer(comer, near, NEAR_MAX) }];
    });
    // Until the players of a former primary are back, rows that stand nowhere wait, too.
    turning.isUnderWay = looked.length > 0 && looked.length === asked.length;
    if (!turning.isUnderWay) return;
    const { command, count } = fitting(turning.feature, looked);
    log.set.propose(
      command,
      (answer) => {
        const { kind } = answer;
        if (kind === 'answered') noteMet(turning, rows.slice(0, count), answer.reply);
        const left = rows.slice(count);
        turning.skipped = left.find((row) => !('id' in row));
        turning.isUnderWay = kind === 'answered' && left.length > 0 && this.#nowMs < untilMs;
        if (turning.isUnderWay) this.#clock.defer(() => this.#turn(log, turning, { rows: left, untilMs, wants }));
      },
      'one',
    );
  }

  /** Things that somebody has come near since their rules ran. */
  #meetings(set: TurningLog['set'], turning: Turning, looking: Looking): readonly Meeting[] {
    if (this.#nowMs - turning.lookedForMeetingsAtMs < MEET_MS) return [];
    const rules = looking.rules.met.filter((rule) => !isClose(rule));
    if (rules.length === 0) return [];
    const [people, nowMs] = [this.#space.people(set.number), set.timeMs()];
    const crowd = new Crowd(people, Math.max(...rules.map(apartMetres)));
    const [known, met] = [turning.met, new Map<string, number | undefined>()];
    const meetings = new Map<string, Meeting>();
    for (const rule of rules) {
      const { at, metres } = rule;
      const apart = apartMetres(rule);
      for (const { key, place: spot, reset } of looking.rowsOf(rule).around(people, apart)) {
        const [id, place] = [`${at} ${key}`, placeAt(spot, nowMs)];
        if (!crowd.isNear(place, known.has(id) ? apart : metres)) continue;
        if (known.has(id) && (reset === undefined || reset === known.get(id))) {
          met.set(id, reset);
          continue;
        }
        const comer = this.#space.near(set.number, place, apart, 1)?.[0];
        if (comer !== undefined) meetings.set(id, { id, at, key, place, metres: rule.sees, comer, reset });
      }
    }
    turning.met = met;
    turning.lookedForMeetingsAtMs = this.#nowMs;
    return [...meetings.values()];
  }
}

/** A rule that a zoned log has undone doesn't count, so the next look finds its row again. */
function noteMet({ met }: Turning, rows: Round['rows'], bytes: Uint8Array): void {
  const isUndone = undoneIn(bytes);
  for (const [at, row] of rows.entries()) if ('id' in row && !isUndone(at)) met.set(row.id, row.reset);
}

/** Goes on where the last round stopped. Rows at one place need a fixed order too, or some would come twice. */
function inRotation(due: readonly WantedLook[], skipped: WantedLook | undefined): readonly WantedLook[] {
  const compare = (one: string, other: string): number => Number(one > other) - Number(one < other);
  const fixed = due.toSorted((one, other) => compare(one.at, other.at) || compare(one.key, other.key));
  return byPlace(fixed, due.find(({ at, key }) => at === skipped?.at && key === skipped.key) ?? due[0]);
}

/** Neighbours one after the other, from the row `from` on: an entry then has the players near them once. */
function byPlace(due: readonly WantedLook[], from: WantedLook | undefined): readonly WantedLook[] {
  const placed = due.map((row) => ({
    row,
    at: row.place === null ? 0 : Math.floor(row.place.lat / STRIPE_UNITS) * LON_TURN + row.place.lon,
  }));
  const sorted = placed.toSorted((a, b) => a.at - b.at).map(({ row }) => row);
  const first = from === undefined ? 0 : sorted.indexOf(from);
  return [...sorted.slice(first), ...sorted.slice(0, first)];
}

/** Players by where they stand, for a question about each of many things. */
class Crowd {
  readonly #grid: Cells;
  readonly #cells = new Map<number, Place[]>();

  /** `metres`: nobody asks farther. */
  constructor(people: readonly Place[], metres: number) {
    this.#grid = new Cells(Math.max(SIGHT_METRES_MIN, metres));
    for (const place of people) {
      const cell = this.#grid.at(place);
      const here = this.#cells.get(cell);
      if (here === undefined) this.#cells.set(cell, [place]);
      else here.push(place);
    }
  }

  /** Whether anybody is within so many metres. */
  isNear(place: Place, metres: number): boolean {
    const mm = metres * 1_000;
    const isHere = (person: Place): boolean => mayBeWithin(place, person, mm) && straightMm(place, person) <= mm;
    return this.#grid.within(place, metres).some((cell) => this.#cells.get(cell)?.some(isHere) === true);
  }
}
