// Has the hub's log switch and drain shards as the topology wants, and records how far that log has come.
//
// The reconciler of the hub's leader runs it. The logs do the work (`world/homes/switching.ts` and `sweeps.ts`).
import { DRAIN_SHARDS, type Drains, SWITCH_SHARDS } from '../../wire/economy/home-changes.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import { skippedEvents } from '../../wire/events/skipped-events.ts';
import { unguardedAdvice } from '../../world/homes/home-features.ts';
import type { HomeState } from '../../world/homes/home-state.ts';
import { areSameDrains, sweptPercent } from '../../world/homes/sweeps.ts';
import { isOlderEvent } from '../../world/homes/switching.ts';
import { JOIN } from '../../world/core/feature-versions.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { featuresAgainstHomes, shardsNear, shardsOf, withFurtherShards } from '../topology/homes.ts';
import { featuresNow } from '../topology/log-rules.ts';
import type { GroupPlan, Topology } from '../topology/topology.ts';
import { areHomesOn } from './group-changes.ts';
import type { HeldGroups } from './held-groups.ts';

const SKIPPED = { name: 'events.skipped', shape: skippedEvents };
/** Each step is a revision of the topology. */
const PERCENT_STEP = 10;
const NO_ANSWER = "A shard doesn't answer, or has work under way. Find it with `bluemarble status`";

export class HomeChanges implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #held: HeldGroups;
  readonly #route: AskingRoute;
  /** Says why the last step began no attempt to switch. */
  #hindrance: string | undefined;

  constructor(setting: NodeSetting, held: HeldGroups, route: AskingRoute) {
    this.#setting = setting;
    this.#held = held;
    this.#route = route;
  }

  tasks(): readonly Task[] {
    const { topology } = this.#setting;
    const [hub, ...further] = shardsOf(topology);
    if (hub === undefined || further.length === 0) return [];
    if (this.#held.groups.get(hub.number)?.status().role !== 'leader') return [];
    const state = this.#stateOf(hub);
    const isOn = state?.head.get().isOn === true;
    if (further.some(({ homes }) => homes !== (isOn ? 'on' : undefined))) {
      const waiting = `The shards haven't switched yet, and will try again. ${this.#hindrance ?? NO_ANSWER}`;
      const step = () => (isOn ? this.#recordSwitch(further) : this.#switch(hub, further));
      return [{ about: 'switch of shards', step, waiting, isIdle: this.#hindrance !== undefined }];
    }
    if (state === undefined || !isOn) return [];
    const { drains, passed } = state.sweep.get();
    const isMoving = further.some(({ drainedPercent = 100 }) => drainedPercent < 100);
    const about = 'drain of shards';
    // A former leader's command may still change the log's list.
    if (!isMoving && areSameDrains(drains, drainsOf(topology))) return [{ about, isIdle: true }];
    const waiting = `Players can't leave a draining shard. ${NO_ANSWER}`;
    return [{ about, step: () => this.#drain(hub), waiting, progress: passed }];
  }

  #stateOf({ number }: GroupPlan): HomeState | undefined {
    return this.#held.partsOf(number).find(({ feature }) => feature.name === HOMES)?.state as HomeState | undefined;
  }

  async #switch(hub: GroupPlan, further: readonly GroupPlan[]): Promise<void> {
    if ((this.#stateOf(hub)?.switching.get().senders.length ?? 0) > 0) return;
    this.#hindrance = await this.#prepare([hub, ...further]);
    if (this.#hindrance !== undefined) return;
    const numbers = further.map(({ number }) => number);
    await askService(this.#route, { group: hub.number, mode: 'command' }, SWITCH_SHARDS, numbers);
  }

  /** Has `$homes` join each shard. Returns what would make an attempt fail, so that no player waits for it in vain. */
  async #prepare(shards: readonly GroupPlan[]): Promise<string | undefined> {
    const { topology, releases } = this.#setting;
    const against = featuresAgainstHomes(topology, featuresNow(this.#setting));
    if (against.length > 0) return unguardedAdvice(against);
    if (releases?.areAlike === false) return `All nodes must run the same code. Waiting for ${releases.awaited}`;
    for (const { number: group, name } of shards) {
      const skipped = await askService(this.#route, { group, mode: 'query' }, SKIPPED, null);
      if (skipped.kind === 'done' && skipped.value.some(({ event }) => isOlderEvent(event)))
        return `${name} has skipped events of other shards, which may carry goods. \`bluemarble status\` says how to retry them`;
      const joined = await askService(this.#route, { group, mode: 'command' }, JOIN, HOMES);
      if (joined.kind !== 'done') return `${name} doesn't answer. \`bluemarble status\` says why`;
    }
    return undefined;
  }

  async #recordSwitch(further: readonly GroupPlan[]): Promise<void> {
    const areOn = await Promise.all(further.map(({ number }) => areHomesOn(this.#route, number)));
    if (areOn.includes(false)) return;
    await this.#setting.topologyLog.change((now) => withFurtherShards(now, (shard) => ({ ...shard, homes: 'on' })));
  }

  /** It reads the latest topology first, so an outdated one drains no shard. */
  async #drain(hub: GroupPlan): Promise<void> {
    let unknown: Drains | undefined;
    await this.#setting.topologyLog.change((now) => {
      const state = this.#stateOf(hub);
      if (state === undefined) return now;
      unknown = areSameDrains(state.sweep.get().drains, drainsOf(now)) ? undefined : drainsOf(now);
      const drainedPercent = unknown === undefined ? PERCENT_STEP * Math.floor(sweptPercent(state) / PERCENT_STEP) : 0;
      return withFurtherShards(now, (shard) =>
        (shard.drainedPercent ?? 100) < drainedPercent ? { ...shard, drainedPercent } : shard,
      );
    });
    if (unknown !== undefined)
      await askService(this.#route, { group: hub.number, mode: 'command' }, DRAIN_SHARDS, unknown);
  }
}

function drainsOf(topology: Topology): Drains {
  return shardsOf(topology)
    .filter(({ drainedPercent }) => drainedPercent !== undefined)
    .map((shard) => ({ log: shard.number, among: shardsNear(topology, shard) }));
}
