// Adds a shard of the economy to a map: `bluemarble shard add`.
//
// The wish names the shard, so a second one changes nothing. The hub's leader opens the shard, and records that.
import { nullable, object, oneOf } from '../../wire/schema.ts';
import { shardsOf, withShardAdded } from '../topology/shards.ts';
import { goalOf, membersFault, plainName, plainNames } from './log-members.ts';
import { changeOf, namesOf, noSuchNode } from './unfinished-changes.ts';
import type { WishKind } from './wish-kind.ts';

export interface AddShard {
  readonly kind: 'add-shard';
  readonly shard: string;
  /** Its members. `null` means those of the first shard. */
  readonly nodes: readonly string[] | null;
}

export const addShard: WishKind<AddShard> = {
  schema: object({ kind: oneOf(['add-shard']), shard: plainName, nodes: nullable(plainNames) }),
  edit(now, { shard, nodes }, { code, running }) {
    const unknown = nodes?.find((name) => now.nodes.every((node) => node.name !== name));
    if (unknown !== undefined) return noSuchNode(now, unknown);
    const members = nodes === null ? undefined : now.nodes.flatMap(({ id, name }) => (nodes.includes(name) ? id : []));
    const shards = shardsOf(now);
    const known = shards.find(({ name }) => name === shard);
    if (known !== undefined) {
      const goal = goalOf(known);
      const isSame =
        members === undefined || (members.length === goal.length && members.every((id) => goal.includes(id)));
      return isSame ? now : `There is already a shard ${shard}, on ${namesOf(now, goal)}. See \`bluemarble members\`.`;
    }
    const next = withShardAdded(now, { count: shards.length + 1, members, code });
    const added = typeof next === 'string' ? undefined : shardsOf(next).at(-1);
    if (typeof next === 'string' || added === undefined) return next;
    if (added.name !== shard) return `The next shard is called ${added.name}. Use that name.`;
    // A shard can't be removed, and it only opens with its first members.
    const down = now.nodes.find(({ id, name }) => added.members.includes(id) && !running.includes(name));
    const late = down && `${down.name} doesn't run. Start it first, or name other nodes with --members.`;
    return membersFault(next, added, added.members) ?? late ?? next;
  },
  awaited: (now, { shard }) =>
    shardsOf(now).flatMap((plan) => (plan.name === shard ? (changeOf(now, plan) ?? []) : [])),
};
