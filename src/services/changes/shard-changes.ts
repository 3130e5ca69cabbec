// Writes the goals of `bluemarble shard switch` and `shard drain` into a topology.
//
// The hub's leader reaches them, and records that (`groups/home-changes.ts`).
import { boolean, object, oneOf } from '../../wire/schema.ts';
import { unguardedAdvice } from '../../world/homes/home-features.ts';
import { featuresAgainstHomes, hasHomes, hasOlderShards, shardsOf, withFurtherShards } from '../topology/homes.ts';
import { featuresNow } from '../topology/log-rules.ts';
import type { ChangeKind } from './change-kind.ts';
import { plainName } from './log-members.ts';
import { shardDrainClauses, switchClauses } from './unfinished-changes.ts';

export interface SwitchShards {
  readonly kind: 'switch-shards';
}

export interface DrainShard {
  readonly kind: 'drain-shard';
  readonly shard: string;
  /** The shard takes players again. Those who have left stay where they are. */
  readonly isCancelled: boolean;
}

export const switchShards: ChangeKind<SwitchShards> = {
  schema: object({ kind: oneOf(['switch-shards']) }),
  edit(now, _change, { code }) {
    if (!hasOlderShards(now)) return now;
    const opening = shardsOf(now).find(({ isOpening }) => isOpening === true);
    if (opening !== undefined) return `${opening.name} is opening. Wait with \`bluemarble shard add ${opening.name}\`.`;
    const against = code === undefined ? [] : featuresAgainstHomes(now, featuresNow(code));
    if (against.length > 0) return `Nothing was switched. ${unguardedAdvice(against)}, and publish.`;
    return withFurtherShards(now, (shard) => ({ ...shard, homes: 'switching' }));
  },
  awaited: switchClauses,
};

export const drainShard: ChangeKind<DrainShard> = {
  schema: object({ kind: oneOf(['drain-shard']), shard: plainName, isCancelled: boolean() }),
  edit(now, { shard: name, isCancelled }) {
    const shards = shardsOf(now);
    const plan = shards.find((each) => each.name === name);
    if (plan === undefined) return `There is no shard ${name}. \`bluemarble shard list\` lists them.`;
    if (plan === shards[0])
      return `${name} is the hub, which can't be drained. \`bluemarble shard move\` moves its players.`;
    const realm = now.realms?.find(({ shard }) => shard === plan.number);
    if (realm !== undefined) {
      const advice =
        realm.site === null
          ? `To free its nodes, move it with \`bluemarble world members ${name} NODES\`.`
          : 'To close the realm, see `bluemarble realm merge`.';
      return `${name} is the home of the realm ${realm.name}, so it can't be drained. ${advice}`;
    }
    if (plan.isOpening === true) return `${name} is opening. Wait with \`bluemarble shard add ${name}\`.`;
    if (!hasHomes(now)) return "Shards of the older protocol can't be drained. Run `bluemarble shard switch` first.";
    const { drainedPercent = 0, ...undrained } = plan;
    const next = isCancelled ? undrained : { ...plan, drainedPercent };
    return withFurtherShards(now, (shard) => (shard === plan ? next : shard));
  },
  awaited(now, { shard: name, isCancelled }) {
    if (isCancelled) return [];
    const drained = now.groups.filter((plan) => plan.name === name && plan.drainedPercent !== undefined);
    return drained.length === 0 ? `The drain of ${name} was cancelled.` : shardDrainClauses(drained);
  },
};
