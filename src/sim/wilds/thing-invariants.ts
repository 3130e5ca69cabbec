// What rules see of players and what players see of things, where the servers of regions fail.
//
// `region-host.ts` hands in the space of each node, and `forager.ts` what players are shown. Both are held against the logs of
// the regions as a majority has them (`committed-region.ts`): no node is believed.
import { distanceMm } from '../../base/earth.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import type { CopiedSpace } from '../../services/regions/region-copies.ts';
import { namedRegions } from '../../services/topology/growth.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt } from '../../wire/spot.ts';
import { type SeenThing, thingId } from '../../wire/space/things.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { ShownRow } from '../../world/hooks/shown-rows.ts';
import { SPEED_METRES_PER_SECOND } from '../../world/space/footing.ts';
import { DEFAULT_SIGHT_METRES, UNSEEN_MS } from '../../world/space/region.ts';
import type { LogHistory } from '../checks/log-history.ts';
import type { RegionHistory } from '../checks/region-history.ts';
import type { Verdicts } from '../checks/violation.ts';
import type { EventQueue } from '../machine/queue.ts';
import { CommittedRegion } from './committed-region.ts';
import { EntryChecks, type SteadyPlayer } from './entry-checks.ts';

/** Rules see players up to 3 metres off the place that follows them: once on one side of it, and then on the other. */
const SPARE_MM = 6_500;
/** By the fastest clock. */
const SPEED_MM_PER_US: number = (SPEED_METRES_PER_SECOND * 1.15) / 1_000;
const UNSEEN_US: number = UNSEEN_MS * 1_000;
/** What players are told of an item that was made of a thing. */
const GOT = 'spoils.got';
const FINDS = 'wilds.finds';
const FINDS_LIE_MS = 1_800_000;
/** Players see at least so far. */
const SIGHT_MM: number = DEFAULT_SIGHT_METRES * 1_000;
/** What changes is shown within so long. */
const LATE_US = 2_500_000;
/** Frames round places and times. */
const ROUNDED_MM = 500;

/** So long after they asked for it players may appear. */
const ENTERING_US = 4_000_000;

/** Where rules saw a player last. */
interface Stood {
  readonly place: Place;
  readonly atUs: number;
  /** When they first saw the player at this very place. A stay outlasts its connection, and then stands still. */
  readonly sinceUs: number;
  /** The space that saw them. */
  readonly by: string;
}

export interface ThingSetting {
  readonly topology: Topology;
  readonly features: readonly Feature[];
  readonly histories: ReadonlyMap<number, RegionHistory>;
  readonly queue: EventQueue;
  readonly verdicts: Verdicts;
}

export class ThingInvariants {
  /** Whom rules of a region must see, where nothing excuses that they don't. */
  steady: (region: number) => readonly SteadyPlayer[] = () => [];
  /** When a player last appeared somewhere without a walk. */
  appearedUs: (player: number) => number = () => -Infinity;
  readonly regions: Map<number, { readonly committed: CommittedRegion; readonly checks: EntryChecks }> = new Map();
  readonly #o: ThingSetting;
  readonly #stood = new Map<string, Stood>();
  /** When each space first saw a player. A primary opens a new space in each epoch, and after each restart. */
  readonly #openedUs = new Map<string, number>();
  /** Counts the starts of nodes. */
  #lives = 0;
  /** The entry that left each thing as a link was shown it last. */
  readonly #shown = new WeakMap<object, Map<string, number>>();

  constructor(o: ThingSetting) {
    this.#o = o;
    this.follow(o.topology);
  }

  /** Begins to watch the regions and zones that are new in this topology. */
  follow(topology: Topology): void {
    const { features, histories, queue } = this.#o;
    for (const plan of topology.regions) {
      const history = histories.get(plan.number);
      if (history === undefined || this.regions.has(plan.number)) continue;
      const checks = new EntryChecks(history, () => this.steady(plan.number), this.regions.get(history.region)?.checks);
      const committed = new CommittedRegion({
        plan,
        topology,
        features,
        history,
        judge: (entry) => checks.judge(entry),
        nowUs: () => queue.nowUs,
      });
      this.regions.set(plan.number, { committed, checks });
    }
  }

  /** The space of a node. What rules are told by it is checked: of those who are there, since others are seen as their region shows them. */
  watched(space: CopiedSpace, isHere: (region: number, player: PlayerId) => boolean): CopiedSpace {
    const life = ++this.#lives;
    return {
      ...space,
      seenAt: (region, player) => {
        const seen = space.seenAt(region, player);
        if (seen !== undefined && !('inMs' in seen) && isHere(region, player)) this.#stands(life, region, player, seen);
        return seen;
      },
      near: (region, place, metres, max) => {
        const near = space.near(region, place, metres, max);
        for (const { player, lat, lon } of near ?? []) {
          // Until rules see a player who has come back, they see the place where that player quit.
          const quitAt = space.quitAt?.(region, playerId(player));
          if (quitAt?.lat === lat && quitAt.lon === lon) continue;
          if (isHere(region, playerId(player))) this.#stands(life, region, player, { lat, lon });
        }
        return near;
      },
    };
  }

  /** Takes in what regions have committed. */
  catchUp(): void {
    for (const { committed } of this.regions.values()) committed.catchUp();
  }

  /** A link of a player was shown the thing. It is as a majority has it, and never as it was before. */
  shown(link: object, player: number, thing: SeenThing): void {
    this.catchUp();
    const id = idOf(thing);
    // A thing that moves to a zone and back has versions in both logs.
    const [version] = this.#logsOf(thing.region)
      .flatMap((log) => log.versionsOf(id).findLast(({ row }) => isSame(row, thing)) ?? [])
      .toSorted((a, b) => b.atUs - a.atUs);
    const story = `player ${player} is shown ${id} of ${thing.region}`;
    if (version === undefined) {
      this.#o.verdicts.broken('LEG', `${story} as no majority has had it: ${JSON.stringify(thing)}`);
      return;
    }
    const known = this.#shown.get(link) ?? new Map<string, number>();
    this.#shown.set(link, known);
    const before = known.get(`${version.log} ${id}`) ?? 0;
    if (version.index < before)
      this.#o.verdicts.broken('LEG', `${story} as entry ${version.index} left it, after entry ${before}`);
    known.set(`${version.log} ${id}`, version.index);
  }

  /**
   * What a player who has been at this place for a while is not shown, or is shown otherwise than it is; `undefined` where all is
   * right. What has changed just now may be on its way.
   */
  differs(place: Place, seen: readonly SeenThing[]): string | undefined {
    const left = new Map(seen.map((thing) => [`${thing.region} ${idOf(thing)}`, thing]));
    for (const { name } of namedRegions(this.#o.topology)) {
      const ofLogs = this.#logsOf(name).flatMap((log) =>
        Array.from(log.since(this.#o.queue.nowUs - LATE_US), ([id, rows]) => ({ id, rows, timeMs: log.timeMs })),
      );
      for (const [id, found] of Map.groupBy(ofLogs, (each) => each.id)) {
        const [key, versions] = [`${name} ${id}`, found.flatMap(({ rows }) => rows)];
        const thing = left.get(key);
        left.delete(key);
        if (thing === undefined) {
          if (found.some(({ rows, timeMs }) => rows.every((row) => isWithin(place, row, timeMs))))
            return `does not see ${key}`;
        } else if (!versions.some((row) => isSame(row, thing))) {
          return `sees ${key} as ${JSON.stringify([thing.place, thing.row])}, and it is ${JSON.stringify(versions)}`;
        }
      }
    }
    const [other] = left.keys();
    return other && `sees ${other}, which never was`;
  }

  /** When no event waits anywhere: each thing that was picked up has become one item of its taker. `economy`: its logs. */
  countItems(economy: Iterable<Pick<LogHistory, 'applied'>>): void {
    this.catchUp();
    const items = new Map<string, number>();
    const count = (key: string, more: number): unknown => items.set(key, (items.get(key) ?? 0) + more);
    for (const { checks } of this.regions.values()) for (const taken of checks.taken) count(taken, 1);
    for (const history of economy) {
      for (const { notices } of history.applied()) {
        for (const { push, player, value } of notices)
          if (push === GOT) count(`${player} ${(value as { readonly kind: string }).kind}`, -1);
      }
    }
    // Of a bear players have a part without picking it up.
    const wrong = [...items].find(([key, left]) => left !== 0 && !key.endsWith(' claw'));
    if (wrong === undefined) return;
    const [key, left] = wrong;
    this.#o.verdicts.broken(
      'TAKEN',
      `player ${key}: ${Math.abs(left)} ${left > 0 ? 'picked up and never made' : 'made and never picked up'}`,
    );
  }

  /** Call it when no event waits anywhere. A find that nobody took lies in exactly one log of its region. */
  countFinds(): void {
    this.catchUp();
    for (const { name, number } of namedRegions(this.#o.topology)) {
      const logs = this.#logsOf(name);
      const finds = logs.flatMap((log) => [...log.since(Infinity)]).filter(([, [row]]) => row?.of === FINDS);
      // A clock that jumps makes finds wither.
      const mayWither = Math.max(...logs.map(({ timeMs }) => timeMs)) - (logs[0]?.beganMs ?? 0) >= FINDS_LIE_MS;
      for (const [id, found] of Map.groupBy(finds, ([each]) => each)) {
        const rows = found.flatMap(([, last]) => last);
        const lying = rows.filter(({ place }) => place !== null).length;
        const expected = this.regions.get(number)?.checks.isTaken(Number(rows[0]?.key)) === true ? 0 : 1;
        if (lying > expected || (lying < expected && !mayWither))
          this.#o.verdicts.broken('ZONE', `${id} of ${name} lies in ${lying} logs, and should in ${expected}`);
      }
    }
  }

  /** Returns a region's own log and those of its zones. */
  #logsOf(region: string): readonly CommittedRegion[] {
    const { topology, histories } = this.#o;
    const plan = topology.regions.find(({ name }) => name === region);
    return [...this.regions].flatMap(([log, { committed }]) =>
      histories.get(log)?.region === plan?.number ? committed : [],
    );
  }

  /** Rules see the player there: who can have walked to it. */
  #stands(life: number, region: number, player: number, place: Place): void {
    const {
      histories,
      queue: { nowUs: atUs },
      verdicts,
    } = this.#o;
    const count = histories.get(region)?.elections ?? 0;
    const by = `${region} in life ${life} after ${count}`;
    const openedUs = this.#openedUs.get(by) ?? atUs;
    this.#openedUs.set(by, openedUs);
    const key = `${region} ${player}`;
    const before = this.#stood.get(key);
    const isStill = before?.by === by && distanceMm(before.place, place) === 0;
    this.#stood.set(key, { place, atUs, sinceUs: isStill ? before.sinceUs : atUs, by });
    const passedUs = atUs - (before?.atUs ?? -Infinity);
    // After so long players may have appeared anywhere, and sooner where a primary is new.
    if (before?.by !== by || passedUs > UNSEEN_US * 0.85) return;
    // The primary may have accepted the leap at any time since the last look.
    const wasNew = before.atUs - openedUs < UNSEEN_US * 1.2;
    if (wasNew && this.appearedUs(player) >= before.sinceUs - ENTERING_US) return;
    const farMm = distanceMm(before.place, place);
    if (farMm <= SPARE_MM + passedUs * SPEED_MM_PER_US) return;
    const from = `${Math.round(farMm / 1_000)} metres from where they stood ${Math.round(passedUs / 1_000)} ms ago`;
    const how = this.appearedUs(player) >= before.atUs ? 'appeared' : 'walked';
    verdicts.broken('LOOK', `rules of ${this.#nameOf(region)} see player ${player} ${from}, and the player ${how}`);
  }

  #nameOf(region: number): string {
    return this.#o.histories.get(region)?.name ?? String(region);
  }
}

function idOf({ of, key }: Pick<SeenThing, 'of' | 'key'>): string {
  return thingId({ of, key: JSON.stringify(key) });
}

/** Whether the row stands in sight. Those of players are where these are. */
function isWithin(from: Place, { place }: ShownRow, nowMs: number): boolean {
  return place !== null && typeof place !== 'number' && distanceMm(from, placeAt(place, nowMs)) <= SIGHT_MM;
}

/** Whether a player who is shown this sees the row as it is. */
export function isSame({ place, row }: ShownRow, thing: SeenThing): boolean {
  if (place === null || JSON.stringify(row) !== JSON.stringify(thing.row)) return false;
  // Where it comes to a stand says which way it goes.
  return (
    typeof place === 'number' || distanceMm(placeAt(place, Infinity), placeAt(thing.place, Infinity)) <= ROUNDED_MM
  );
}
