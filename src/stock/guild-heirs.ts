// Says when a guild needs another leader, and which member that is.
//
// `guilds`, `registrar` and `succession` ask here.
import { DELETED_GUILD_KEPT_MS, GUILD_KEPT_MS } from '../system/moderation.ts';
import { exclusionOf, type RuleMoment, statusBy } from '../world/core/player-status.ts';

const KEPT_MS = { active: Infinity, banned: GUILD_KEPT_MS, deleted: DELETED_GUILD_KEPT_MS, erased: 0 };

interface Members {
  by(column: 'guild', guild: number): readonly { readonly player: number; readonly isOfficer: boolean }[];
}

/** Returns a leader's successor: the officer who joined first, or else the member who joined first. */
export function heirOf(
  { members }: { readonly members: Members },
  { guild, player, rank }: { readonly guild: number; readonly player: number; readonly rank: string },
  mayLead: (player: number) => boolean = () => true,
): number | undefined {
  if (rank !== 'leader') return undefined;
  const others = members.by('guild', guild).filter((each) => each.player !== player && mayLead(each.player));
  return (others.find(({ isOfficer }) => isOfficer) ?? others[0])?.player;
}

/** Returns whether a leader has been out of the game for too long to keep their guild. */
export function hasForfeited(moment: RuleMoment, leader: number): boolean {
  const exclusion = exclusionOf(moment, leader);
  return exclusion !== undefined && exclusion.atMs + KEPT_MS[statusBy(exclusion)] <= moment.now;
}
