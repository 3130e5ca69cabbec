// Connects a log's states with the guard while its `$homes` is on.
//
// `log-division.ts` has one holder. A restore, a change of rules and a reloaded scope all replace the states.
import { HOMES } from '../../wire/economy/homes.ts';
import type { Command, Surroundings } from '../core/feature.ts';
import type { OtherShards } from '../goods/stake.ts';
import type { LocatedCall, RollbackScope, Step } from '../core/rollback-scope.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { NO_GOODS } from '../shards/state.ts';
import type { HomeHooksHolder } from '../division/home-hooks.ts';
import { HomeLog } from './home-log.ts';
import type { HomeState } from './home-state.ts';
import { Shard } from './shard.ts';
import type { EntryMeans } from '../core/division.ts';

/** A slot is whole, so a player has nothing in another shard, and `spends` and `bring` fetch nothing. */
const NOTHING_ELSEWHERE: OtherShards = {
  standing: () => NO_GOODS,
  hasElsewhere: () => false,
  fetch: () => false,
  atHome: () => ({ gold: 0, items: 0 }),
};

export class HomeHolder implements HomeHooksHolder {
  hooks: HomeLog | undefined;
  /** It's `$homes`, if the log has it. */
  part: RunningFeature | undefined;
  #newShard: (() => Shard) | undefined;

  /** The log has other features or states now. */
  settle(here: Surroundings, parts: readonly RunningFeature[], means: EntryMeans): void {
    this.part = parts.find(({ feature }) => feature.name === HOMES);
    this.#newShard = () => new Shard(here, parts, means);
    this.hooks = undefined;
    this.follow();
  }

  /** Returns the hooks for an entry's work in this scope. */
  enter(scope: RollbackScope, step: Step): HomeLog | undefined {
    if (this.part === undefined) return undefined;
    this.hooks?.guard.reset();
    if (!scope.parts.includes(this.part)) return undefined;
    this.follow();
    this.hooks?.begin(step);
    return this.hooks;
  }

  /** Makes the hooks fit the states. Homes begin to work with the entry after the one that turns them on. */
  follow(): void {
    const state = this.part?.state as HomeState | undefined;
    if (state?.head.get().isOn !== true) return void (this.hooks = undefined);
    if (this.hooks?.shard.state !== state) {
      const shard = (this.#newShard as () => Shard)();
      state.rulesInForce = shard.rules;
      for (const part of shard.parts)
        if (part.feature.isEverywhere !== true) part.feature.slots?.watch(part.state, shard.watch);
      this.hooks = new HomeLog(shard);
    }
    // A change of rules that was prepared or refused may have set it again.
    this.hooks.shard.ledger.others = NOTHING_ELSEWHERE;
  }

  /** Returns the state of `$homes` while a switch pauses the log. */
  get paused(): HomeState | undefined {
    const state = this.hooks === undefined ? (this.part?.state as HomeState | undefined) : undefined;
    return state !== undefined && state.switching.get().senders.length > 0 ? state : undefined;
  }

  /** It's true for a home that has yet to take its first slot. */
  get isEmptyHome(): boolean {
    return this.hooks?.shard.isHub === false && this.hooks.shard.state.residents.size === 0;
  }

  /** A home passes a player's command for a feature that it lacks on to the hub. This call stands in for it. */
  relayFor(player: number): LocatedCall<Command> | undefined {
    const { part, hooks } = this;
    if (part === undefined || hooks === undefined || hooks.shard.isHub || player === 0) return undefined;
    return { part, call: part.feature.commands['relay'] as Command };
  }
}
