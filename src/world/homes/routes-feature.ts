// The feature `$routes`, by which a region or zone sends a player's requests and owned events straight to their home.
//
// It joins once the economy has homes: `services/events/route-lessons.ts`.
// 1. Any shard can take any player's work. So a wrong route costs time, and never changes an answer.
// 2. A route changes only when its shard has finished all that it got for the player. So their work keeps its order.
// 3. No route leads into another realm. It would be wrong when the traveller returns, and strand their work in a cut.
import { done, invariant } from '../../base/errors.ts';
import {
  type FoundHome,
  homeFound,
  learnShards,
  type RoutedEvent,
  routedEvent,
  ROUTES,
} from '../../wire/economy/homes.ts';
import { firstHomeOf } from '../../wire/economy/journeys.ts';
import { integer } from '../../wire/schema.ts';
import { type EventState, eventStateIn } from '../core/events.ts';
import { command, type EntryContext, type Feature, type Surroundings, taker } from '../core/feature.ts';
import { lessonFeature } from '../core/lesson-feature.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import type { Outboxes } from '../core/outboxes.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import { SingleRow } from '../tables/single-row.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';
import { AWAY_MS } from './letters.ts';
import { serialAfter, serialMs } from '../core/serials.ts';
import { realmsIn } from '../realms/realms-feature.ts';

/** Work that a shard has taken is decided after this time, or has left its line. */
const FINISHED_MS = 30_000;
/** A log keeps this many routes. Beyond that, a new one replaces the least recently used that has no work under way. */
export const ROUTES_MAX = 32_768;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `serial` numbers the player's last event. It's 0 before the first. */
const columns = { player: count, log: count, serial: count };
type Route = RowOf<typeof columns>;

function createState() {
  const undoLog = new UndoLog();
  // `unroutedMs` is the time of the last event that went to the hub before the log had routes.
  const head = new SingleRow(
    { name: 'head', columns: { nearby: learnShards.args, unroutedMs: count }, first: { nearby: [], unroutedMs: 0 } },
    undoLog,
  );
  const routes = createTable({ name: 'routes', columns, key: 'player', told: [], isFrozen: false }, undoLog);
  return { undoLog, head, routes, singles: [head], tables: [routes] };
}
type State = ReturnType<typeof createState>;

export const routesFeature: Feature<State> = lessonFeature(createState, {
  name: ROUTES,
  promise: 'regional',
  commands: {
    learn: command('service', learnShards, (state: State, nearby, context) => {
      new Routes(state, context).learn(nearby);
      return done(null);
    }),
  },
  queries: {},
  events: [taker(homeFound, adopt)],
});

function adopt({ routes }: State, { player, log, serial }: FoundHome, { here }: EntryContext): void {
  if (routes.get(player)?.serial === serial && mayRouteTo(log, here)) routes.update(player, { log });
}

/** Only a first realm without a shard of its own has a choice of shards. */
function mayRouteTo(log: number, here: Surroundings): boolean {
  return here.realm === undefined && realmsIn(here).every(({ shard }) => shard !== log);
}

/** Returns the shards that a log has learned, or `undefined` if it lacks `$routes`. */
export function learnedShards(parts: readonly RunningFeature[]): readonly number[] | undefined {
  return stateIn(parts)?.head.get().nearby;
}

/** Returns `undefined` while the log sends everything to the hub. */
export function routesOf(context: EntryContext): Routes | undefined {
  const state = stateIn(runningFeaturesOf(context));
  return state === undefined || state.head.get().nearby.length === 0 ? undefined : new Routes(state, context);
}

function stateIn(parts: readonly RunningFeature[]): State | undefined {
  return parts.findLast(({ feature }) => feature.name === ROUTES)?.state as State | undefined;
}

/** Offers a log's routes to the entry under way. */
export class Routes {
  readonly hub: number;
  readonly #state: State;
  readonly #context: EntryContext;
  readonly #outboxes: Outboxes;

  constructor(state: State, context: EntryContext) {
    this.hub = context.here.homeOf(HOLDINGS) ?? 0;
    this.#state = state;
    this.#context = context;
    this.#outboxes = (eventStateIn(runningFeaturesOf(context)) as EventState).outboxes;
  }

  learn(nearby: readonly number[]): void {
    const { head } = this.#state;
    if (head.get().nearby.length === 0) head.update({ unroutedMs: this.#outboxes.lastMs(this.hub) });
    head.update({ nearby });
  }

  /** Returns the shard that gets a player's work now. */
  logOf(player: number): number {
    const { realm } = this.#context.here;
    if (realm !== undefined) return realm.shard;
    const { routes, head } = this.#state;
    const { nearby, unroutedMs } = head.get();
    const route = routes.get(player);
    if (route !== undefined && !this.#isIdle(route)) return route.log;
    if (!this.#hasFinished(this.hub, unroutedMs)) return this.hub;
    const log = route?.log ?? firstHomeOf(player, nearby) ?? this.hub;
    // The player may live elsewhere. If they don't, the hub can at least refuse their requests.
    return this.#isAway(log) && !this.#isAway(this.hub) ? this.hub : log;
  }

  /** Sends an event to one handler. Without a player it goes to the hub. Returns `false` if it finds no room. */
  send(player: number, { taker: name, body }: Omit<RoutedEvent, 'serial'>, heedsOwners = false): boolean {
    const { emit, nowMs, here } = this.#context;
    const route = this.#state.routes.get(player);
    const last = route?.serial ?? 0;
    const [to, serial] = player > 0 ? [this.logOf(player), serialAfter(last, nowMs)] : [this.hub, 0];
    invariant(
      route === undefined || route.log === to || here.realm !== undefined || player === 0 || this.#isIdle(route),
      "a route changes only when its shard has finished the player's work",
    );
    const isSent = emit(routedEvent, { serial, taker: name, body }, { to, keep: 'always', heedsOwners });
    if (isSent && player > 0) this.#keep({ player, log: to, serial });
    return isSent;
  }

  /** Notes that a shard has had these players' slots. The hub may only have borrowed them. */
  metIn(log: number, players: readonly Pick<Route, 'player'>[]): void {
    if (log === this.hub || !mayRouteTo(log, this.#context.here)) return;
    for (const { player } of players) {
      const route = this.#state.routes.get(player);
      if (route === undefined || this.#isIdle(route)) this.#keep({ player, log, serial: 0 });
    }
  }

  #keep({ player, log, serial }: Route): void {
    const { routes } = this.#state;
    if (routes.has(player)) return void routes.updateLast(player, { log, serial });
    // Two steps for each new route let the table shrink again.
    for (let step = 0; step < 2 && routes.size >= ROUTES_MAX; step++) {
      const oldest = routes.oldest as Route;
      if (this.#isIdle(oldest)) routes.delete(oldest.player);
      else routes.updateLast(oldest.player, {});
    }
    routes.insert({ player, log, serial });
  }

  #isIdle({ log, serial }: Route): boolean {
    return this.#hasFinished(log, serialMs(serial));
  }

  #hasFinished(log: number, sentMs: number): boolean {
    return sentMs === 0 || (this.#context.nowMs - sentMs >= FINISHED_MS && !this.#outboxes.waitsSince(log, sentMs));
  }

  #isAway(log: number): boolean {
    return this.#outboxes.waitsSince(log, this.#context.nowMs - AWAY_MS);
  }
}
