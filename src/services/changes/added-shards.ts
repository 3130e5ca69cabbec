// Adds a shard of the economy to a topology: `bluemarble shard add`.
//
// The change names the shard, so a second one changes nothing. The hub's leader opens the shard, and records that.
import { boolean, nullable, object, oneOf } from '../../wire/schema.ts';
import { shardsForbidden } from '../../world/findings/findings.ts';
import { missingSpendsRefusal, uncheckedRuleWarnings } from '../../world/shards/older/missing-spends.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { shardsOf, withShardAdded } from '../topology/shards.ts';
import { membersFault, plainName, plainNames } from './log-members.ts';
import { goalOf, changeOf, namesOf, noSuchNode } from './unfinished-changes.ts';
import type { ChangeKind } from './change-kind.ts';
import { featuresAgainstHomes, wantsHomes } from '../topology/homes.ts';
import type { Topology } from '../topology/topology.ts';
import type { Feature } from '../../world/core/feature.ts';
import { unguardedAdvice } from '../../world/homes/home-features.ts';
import { groupOfSite } from '../topology/sites.ts';

export interface AddShard {
  readonly kind: 'add-shard';
  readonly shard: string;
  /** Its members. `null` means those of the first shard. */
  readonly nodes: readonly string[] | null;
  /** Without `nodes`, the shard gets the members of this site's placement group. */
  readonly site?: string | null;
  /** The operator accepts that rules without `spends` fail for the shard's players. */
  readonly acceptsMissingSpends?: boolean | null;
}

export const addShard: ChangeKind<AddShard> = {
  schema: object({
    kind: oneOf(['add-shard']),
    shard: plainName,
    nodes: nullable(plainNames),
    site: nullable(plainName),
    acceptsMissingSpends: nullable(boolean()),
  }),
  edit(now, { shard, nodes, site, acceptsMissingSpends }, facts) {
    const { code, running } = facts;
    const unknown = nodes?.find((name) => now.nodes.every((node) => node.name !== name));
    if (unknown !== undefined) return noSuchNode(now, unknown);
    const ofSite = site ? groupOfSite(now, site) : undefined;
    if (site && ofSite === undefined) return `There is no site ${site}. Add it with \`bluemarble world site add\`.`;
    const members =
      nodes === null ? ofSite && goalOf(ofSite) : now.nodes.flatMap(({ id, name }) => (nodes.includes(name) ? id : []));
    const shards = shardsOf(now);
    const known = shards.find(({ name }) => name === shard);
    if (known?.drainedPercent !== undefined)
      return `${shard} is drained. Use it again with \`bluemarble shard drain ${shard} --cancel\`, or name the next shard.`;
    if (known !== undefined) {
      const goal = goalOf(known);
      const isSame =
        members === undefined || (members.length === goal.length && members.every((id) => goal.includes(id)));
      return isSame
        ? now
        : `There is already a shard ${shard}, on ${namesOf(now, goal)}. See \`bluemarble world members\`.`;
    }
    if (typeof now.realms?.[0]?.shard === 'number')
      return 'No shard was added, because each realm of this world has its own. Grow with `bluemarble realm add`.';
    const forbidden = code && shardsForbidden(featuresNow(code));
    if (forbidden !== undefined) return forbidden;
    const features = code === undefined ? [] : featuresNow(code);
    const against = featuresAgainstHomes(now, features);
    if (against.length > 0 && features.some(({ bags }) => bags !== undefined))
      return `No shard was added, because bags need shards with homes. ${unguardedAdvice(against)}.`;
    const isOlder = against.length > 0;
    const next = withShardAdded(now, { count: shards.length + 1, members, code, isOlder });
    const added = typeof next === 'string' ? undefined : shardsOf(next).at(-1);
    if (typeof next === 'string' || added === undefined) return next;
    if (added.name !== shard) return `The next shard is called ${added.name}. Use that name.`;
    // A shard can't be removed, and it only opens with its first members.
    const down = now.nodes.find(({ id, name }) => added.members.includes(id) && !running.includes(name));
    const late = down && `${down.name} doesn't run. Start it first, or name other nodes with --members.`;
    const failing = acceptsMissingSpends === true || wantsHomes(next) ? undefined : missingSpendsRefusal(features);
    return membersFault(next, added, added.members) ?? late ?? failing ?? next;
  },
  warnings: (now, code) => olderShardWarnings(now, featuresNow(code)),
  awaited: (now, { shard }) =>
    shardsOf(now).flatMap((plan) => (plan.name === shard ? (changeOf(now, plan) ?? []) : [])),
};

/** Tells an operator who has added a shard without homes what that means. */
export function olderShardWarnings(topology: Topology, features: readonly Feature[]): readonly string[] {
  if (wantsHomes(topology)) return [];
  const against = featuresAgainstHomes(topology, features);
  const first = against.length > 0 ? `${unguardedAdvice(against)}. Then run` : 'Run';
  return [
    `These shards use the older protocol, so your rules run in the hub and need \`spends\`. ${first} \`bluemarble shard switch\`.`,
    ...uncheckedRuleWarnings(features),
  ];
}
