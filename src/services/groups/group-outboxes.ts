// Opens the outboxes of a global node's groups: events, steps of sagas, sanctions, erasures and settings.
//
// `global-node.ts` has one. The outboxes follow the node's topology, so they also serve logs that appear later.
import type { OperatedGroup } from '../../runtime/group.ts';
import type { Events } from '../../runtime/ports.ts';
import { erasures } from '../../system/erasures.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isClosed } from '../backup/timeline.ts';
import type { Route } from '../calls/route.ts';
import type { StaffReplies } from '../calls/staff-replies.ts';
import { Dispatcher, ledGroup, type LedLog } from '../core/dispatcher.ts';
import { ErasureOutbox } from '../erasures/erasure-outbox.ts';
import { EventOutbox, PeerEvents, toLogs, toShards } from '../events/event-outbox.ts';
import { openEvents } from '../events/stream-events.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { type AskOutside, openOutside } from '../sagas/outside.ts';
import { formerSagas } from '../sagas/outside-key.ts';
import { askingAmong, SagaOutbox } from '../sagas/saga-outbox.ts';
import { SanctionsOutbox } from '../sanctions/sanctions-outbox.ts';
import { CalendarOutbox } from '../settings/calendar-outbox.ts';
import { CALENDAR } from '../../wire/settings/calendar-calls.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { isSealed } from '../topology/rewind.ts';
import { homeIn, shardsOf } from '../topology/surroundings.ts';
import type { GroupPlan, RegionPlan, Topology } from '../topology/topology.ts';

export interface GroupOutboxesOptions {
  /** The groups that the node has open, by number. */
  readonly groups: ReadonlyMap<number, OperatedGroup>;
  readonly partsOf: (group: number) => ReturnType<NonNullable<LedLog['parts']>>;
  readonly route: Route;
  readonly staff: Pick<StaffReplies, 'release'>;
  /** Answers in the place of a studio's functions. */
  readonly outside?: AskOutside | undefined;
}

/** The logs of one topology, listed once, because outboxes ask for them after each entry. */
interface Destinations {
  readonly plans: readonly (GroupPlan | RegionPlan)[];
  readonly groups: readonly number[];
  readonly regions: readonly number[];
  readonly shards: readonly number[];
  readonly withoutShards: readonly number[];
}

export class GroupOutboxes {
  readonly dispatcher: Dispatcher;
  readonly #setting: NodeSetting;
  readonly #o: GroupOutboxesOptions;
  readonly #outside: AskOutside;
  readonly #events: Events;
  /** The groups that have their outboxes. */
  readonly #served = new Set<number>();
  /** Those of them that also have the outbox for other shards. */
  readonly #shards = new Set<number>();
  #to: Destinations;
  #calendar: CalendarOutbox | undefined;

  constructor(setting: NodeSetting, options: GroupOutboxesOptions) {
    this.#setting = setting;
    this.#o = options;
    // In a copy of the past, outside steps wait for ever. An invented answer would change the data.
    this.#outside = isSealed(setting.topology)
      ? () => {}
      : (options.outside ?? openOutside(setting.ports.clock, setting.ports));
    this.#events = openEvents(setting, options.route).events;
    this.#to = destinationsIn(setting.topology);
    this.dispatcher = new Dispatcher(setting.ports.clock, []);
    this.adopt();
  }

  /** The topology has changed, or the node has opened or closed a group. */
  adopt(): void {
    const { groups, route, partsOf } = this.#o;
    this.#to = destinationsIn(this.#setting.topology);
    for (const number of this.#served) {
      if (groups.has(number)) continue;
      this.dispatcher.remove(number);
      this.#served.delete(number);
      this.#shards.delete(number);
    }
    for (const number of groups.keys()) {
      const log = { ...ledGroup(number, groups), parts: () => partsOf(number) };
      if (!this.#served.has(number)) this.#open(log);
      if (this.#shards.has(number) || !this.#to.shards.includes(number)) continue;
      this.#shards.add(number);
      const way = toShards(new PeerEvents(route));
      this.dispatcher.add([new EventOutbox(log, way, () => this.#to.withoutShards)]);
    }
    // A new log serves nobody until it has the calendar.
    if (this.#calendar?.isIdle === false) this.dispatcher.changed(this.#calendar.log.number);
  }

  #open(log: LedLog): void {
    const { ports, troubles, topology } = this.#setting;
    const { clock } = ports;
    const { route } = this.#o;
    const to = (): Destinations => this.#to;
    const sanctions = new SanctionsOutbox(log, {
      clock,
      route,
      troubles,
      get logs() {
        return to().plans;
      },
    });
    const erasing = homeIn(topology, erasures.name) === log.number ? [this.#erasuresOf(log)] : [];
    const events = new EventOutbox(log, toLogs(this.#events), () => (this.#shards.has(log.number) ? to().shards : []));
    this.#served.add(log.number);
    const calendar = homeIn(topology, HOLDINGS) === log.number ? [this.#calendarOf(log)] : [];
    this.dispatcher.add([this.#sagasOf(log), sanctions, ...erasing, events, ...calendar]);
  }

  #calendarOf(log: LedLog): CalendarOutbox {
    const setting = this.#setting;
    let known = { features: [] as readonly Feature[], hasCalendar: false };
    this.#calendar = new CalendarOutbox(log, {
      clock: setting.ports.clock,
      route: this.#o.route,
      troubles: setting.troubles,
      logs: () => this.#to.plans,
      // The dispatcher asks after each entry.
      hasCalendar() {
        const features = featuresNow(setting);
        if (features !== known.features)
          known = { features, hasCalendar: features.some(({ name }) => name === CALENDAR) };
        return known.hasCalendar;
      },
    });
    return this.#calendar;
  }

  #sagasOf(log: LedLog): SagaOutbox {
    const setting = this.#setting;
    const former = formerSagas(setting);
    const isHere = ({ name }: Feature): boolean => homeIn(setting.topology, name) === log.number;
    // Two worlds must not both act for one game, so the steps of a fenced one wait.
    const isPaused = (): boolean => isClosed(setting) || setting.backup?.isChecking === true;
    const features = () => (isPaused() ? [] : askingAmong(featuresNow(setting)).filter(isHere));
    const restoredMs = setting.topology.rewind?.restoredMs;
    const isRegion = (home: number): boolean => setting.topology.regions.some(({ number }) => number === home);
    return new SagaOutbox(log, {
      route: this.#o.route,
      outside: this.#outside,
      features,
      former,
      restoredMs,
      isRegion,
      recorded: (key) => this.#o.staff.release(key),
    });
  }

  #erasuresOf(log: LedLog): ErasureOutbox {
    const setting = this.#setting;
    const to = (): Destinations => this.#to;
    return new ErasureOutbox(log, {
      clock: setting.ports.clock,
      route: this.#o.route,
      get groups() {
        return to().groups;
      },
      get regions() {
        return to().regions;
      },
      features: () => featuresNow(setting),
      lossId: () => (setting.topology.lost === undefined ? undefined : setting.topology.rewind?.id),
    });
  }
}

function destinationsIn(topology: Topology): Destinations {
  const groups = topology.groups.map(({ number }) => number);
  const regions = topology.regions.map(({ number }) => number);
  const shards = shardsOf(topology);
  const withoutShards = [STORE, ...groups, ...regions].filter((number) => !shards.includes(number));
  return { plans: [...topology.groups, ...topology.regions], groups, regions, shards, withoutShards };
}
