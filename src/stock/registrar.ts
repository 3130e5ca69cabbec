// The registrar applies requests ("wishes") from the roster, in the CRDT store, to the guilds' log.
//
// It uses the tables of `guilds`, in the same log. Services call it, perhaps twice and long after the player's request.
// Guarantee: linearizable.
// 1. The current rules and ranks decide a request, as if the player had called `guilds` directly.
// 2. A request applies to what the player knew. It doesn't kick a member who has since rejoined, or promote one who was
//    since demoted. So a repeated request changes nothing.
// 3. A player who asks to leave does leave. If they became the leader meanwhile, the guild is handed over first.
import { actingFeature, call, eventTo, feature, push, type StockFeature } from '../authoring/index.ts';
import { isRejection } from '../authoring/core/reject.ts';
import { serviceCommand } from '../wire/calls/command.ts';
import { STORE } from '../wire/calls/levels.ts';
import type { PersonalRow } from '../wire/personal.ts';
import { nothing } from '../wire/schema.ts';
import { type Guilds, guildsDefinition, invitationOf, makeLeader, memberOf, membershipNow, rules } from './guilds.ts';
import {
  COUNTED_AT_ONCE,
  decided,
  decideWish,
  guildCounted,
  ofPlayer,
  wishDecided,
  type WishToDecide,
  wishToDecide,
} from './roster-events.ts';
import { isActive } from '../world/core/player-status.ts';
import { heirOf } from './guild-heirs.ts';

const calls = feature('linearizable', {
  ...guildsDefinition.parts,
  decided: push(decided),
  wishDecided: eventTo(wishDecided, () => [STORE]),
  guildCounted: eventTo(guildCounted, () => [STORE]),
}).commandsBy('service', {
  decide: call({ takes: wishToDecide }, (state, asked) => {
    const { now: atMs, order: at, tell, trySend } = state;
    const { by, wish } = asked;
    // The context has all that the guild rules need. Only its extra pushes and events make the types differ.
    const asPlayer = { ...state, player: by } as unknown as Guilds;
    const outcome = { by, wish, reason: applyRequest(asPlayer, asked), atMs, at };
    // If the queue is full, the request shows as pending until it expires.
    trySend('wishDecided', outcome);
    tell(by, 'decided', outcome);
  }),
  count: call({ takes: ofPlayer }, (state, { player }) => {
    const { trySend } = state;
    const guild = state.members.get(player)?.guild;
    if (guild === undefined) return void trySend('memberChanged', membershipNow(state, player));
    const all = state.members
      .by('guild', guild)
      .map((member) => member.player)
      .sort((a, b) => a - b);
    let after = 0;
    for (let from = 0; from < all.length; from += COUNTED_AT_ONCE) {
      const some = all.slice(from, from + COUNTED_AT_ONCE);
      const upTo = from + COUNTED_AT_ONCE >= all.length ? Number.MAX_SAFE_INTEGER : (some.at(-1) ?? 0);
      const members = some.map((each) => membershipNow(state, each));
      trySend('guildCounted', { guild, after, upTo, members, atMs: state.now, at: 2 * state.order });
      after = upTo;
    }
  }),
});

export const registrar: StockFeature<typeof calls> = {
  ...actingFeature('registrar', 'guilds', calls),
  version: 1,
  stockTraits: { personal: { beforeErasing: leaveGuild } },
};

/** An erased player leaves their guild, as if they had asked the roster. A guild that they lead is handed over. */
function leaveGuild({ of, key, row }: PersonalRow, player: number): Uint8Array | undefined {
  if (of !== 'guild_members' || key !== player) return undefined;
  const wish: WishToDecide = {
    wish: `erased.${player}`,
    kind: 'leave',
    guild: Number(row['guild']),
    by: player,
    player,
    joined: Number(row['joined']),
    order: Number(row['order']),
    expiresAtMs: 0,
  };
  return serviceCommand(
    { name: decideWish.name, shape: { args: decideWish.args, value: nothing, refusals: [] } },
    wish,
  );
}

/** Applies the request. Returns the reason why it failed, or an empty string on success. */
function applyRequest(state: Guilds, { guild, joined, kind, order, player, expiresAtMs }: WishToDecide): string {
  const found = memberOf(state, player);
  const member = found?.guild === guild ? found : undefined;
  if (kind === 'accept') {
    if (member !== undefined) return '';
    return invitationOf(state, guild, player)?.expiresAtMs === expiresAtMs
      ? reasonOf(rules.accept(state, { guild }))
      : 'not-invited';
  }
  const isSame = member?.joined === joined;
  if (kind === 'kick') return isSame ? reasonOf(rules.kick(state, { player })) : '';
  if (kind === 'leave') {
    if (!isSame) return '';
    const heir = heirOf(state, member, (other) => isActive(state, other)) ?? heirOf(state, member);
    if (heir !== undefined) makeLeader(state, member.of, heir);
    return reasonOf(rules.leave(state));
  }
  if (!isSame) return 'not-a-member';
  if (member.rank === (kind === 'promote' ? 'officer' : 'member')) return '';
  return member.order === order ? reasonOf(rules[kind](state, { player })) : 'changed-since';
}

/** A guild rule rejects before it changes anything. */
function reasonOf(result: unknown): string {
  return isRejection(result) ? result.reason : '';
}
