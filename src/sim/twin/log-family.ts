// Joins the logs that one log would replace, with that whole log: all shards, or a region and its zones.
//
// `twin-judge.ts` has one for each such set. Any other group is a family by itself, whose rules are only counted.
import { logRules, type WorldCode } from '../../services/topology/log-rules.ts';
import { surroundingsOf } from '../../services/topology/surroundings.ts';
import type { GroupPlan, RegionPlan, Topology } from '../../services/topology/topology.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { readEvent } from '../../world/core/events.ts';
import type { EventTaker, Feature } from '../../world/core/feature.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import { DividedLog } from './divided-log.ts';
import { type SentEvent, textOf } from './effects.ts';
import { surroundingTables } from './feature-roles.ts';
import type { RuleRun } from './rule-run.ts';
import { TimerLine } from './timer-line.ts';
import { WholeLog } from './whole-log.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { CALENDAR_COPY } from '../../wire/settings/copy-calls.ts';

type Plan = GroupPlan | RegionPlan;

export interface TwinWorld extends WorldCode {
  readonly topology: Topology;
}

export interface Delivery extends SentEvent {
  readonly feature: Feature;
  readonly taker: EventTaker;
}

export class LogFamily {
  /** The number of the hub, the region or the group. */
  readonly number: number;
  readonly isEconomy: boolean;
  readonly features: readonly Feature[];
  readonly logs: ReadonlyMap<number, DividedLog>;
  readonly whole: WholeLog;
  readonly timers: TimerLine;

  /** Returns the families that have a part of the game. */
  static allOf(world: TwinWorld): readonly LogFamily[] {
    const { groups, regions } = world.topology;
    const names = new Set([SHARDS, ...studioFeatures(world.features).map(({ name }) => name)]);
    const families = [
      ...Map.groupBy(groups, ({ features, number }) => (features.includes(SHARDS) ? SHARDS : number)).values(),
      ...Map.groupBy(regions, ({ zoneOf, number }) => zoneOf ?? number).values(),
    ];
    const played = families.filter(([first]) => first?.features.some((name) => names.has(name)));
    return played.map((plans) => new LogFamily(world, plans));
  }

  private constructor(world: TwinWorld, plans: readonly Plan[]) {
    const first = plans[0] as Plan;
    const rules = logRules(first, world);
    this.number = first.number;
    this.isEconomy = first.features.includes(SHARDS);
    this.features = (rules.wanted ?? rules.founding).flatMap((version) => rules.find(version) ?? []);
    const logs = plans.map((plan) => {
      const here = surroundingsOf(world.topology, plan.number);
      return [plan.number, new DividedLog(logRules(plan, world), here, () => this.#surroundings(plan.number))] as const;
    });
    this.logs = new Map(logs);
    const copies = this.features.filter(
      ({ name, isEverywhere }) => isEverywhere === true && [SANCTIONS, CALENDAR_COPY].includes(name),
    );
    const spread = this.isEconomy ? this.features : [...copies, ...zonedFeatures(this.features).zoned];
    const divided = plans.length === 1 ? [] : spread;
    this.whole = new WholeLog(
      divided.filter(({ name }) => name !== HOMES),
      surroundingsOf(world.topology, first.number),
    );
    this.timers = new TimerLine(this.whole);
  }

  /** Returns the event once for each handler in this family, whichever of its logs gets the event. */
  deliveries({ name, value, routed }: SentEvent): readonly Delivery[] {
    return this.features.flatMap((feature) =>
      (feature.events ?? []).flatMap((taker) => {
        const { event } = taker;
        const delivery = { name: event.name, value, to: this.number, feature, taker };
        if (routed === undefined) return event.name === name ? [delivery] : [];
        if (routed.taker !== feature.name) return [];
        const read = readEvent(routed.body, (sent) => (sent === event.name ? event : undefined));
        return read.kind === 'read' ? [{ ...delivery, value: textOf(read.args) }] : [];
      }),
    );
  }

  /** The whole log also gets the players' rows of the other logs. So it notices a rule that took absent for empty. */
  #surroundings(number: number): RuleRun['surroundings'] {
    if (this.logs.size === 1) return new Map();
    const others = [...this.logs].flatMap(([each, log]) => (each === number ? [] : surroundingTables(log.parts)));
    const tables = surroundingTables(this.logs.get(number)?.parts ?? []).map((table) => {
      const isOfPlayers = !this.isEconomy && table.plan.key === 'player';
      const elsewhere = others.flatMap((each) => (isOfPlayers && each.name === table.name ? [...each] : []));
      return [table.name, [...elsewhere, ...table]] as const;
    });
    return new Map(tables);
  }
}
