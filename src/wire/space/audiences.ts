// Describes who sees a hidden row or player, and encodes that for other nodes.
//
// `space.ts` and `things.ts` carry these parts among their own. No client gets any of them.
// Invariant: an audience travels in the same message as the position that it guards.
import { boolean, type Infer, integer, list, nullable, object, text } from '../schema.ts';

/** A player belongs to at most this many groups, and a row is shown to as many. */
export const GROUPS_MAX = 32;
/** A player is shown to at most this many groups. So the hidden players near an edge fit into one message. */
export const SHOWN_TO_MAX = 8;
/** A group's name takes at most this many bytes in UTF-8. */
export const GROUP_BYTES_MAX = 64;
/** One message about sight groups names at most this many players, and as many cells. */
export const VIEWERS_NAMED_MAX = 128;
/** No message between primaries shows more players. */
const HIDDEN_MAX = 2_000;

/** Lists groups by their names, and single players by their numbers. */
export type Audience = readonly (string | number)[];
/** Everybody sees a player without an audience. Nobody gets news of a player whose audience is unknown. */
export type PlayerAudience = readonly string[] | 'unknown' | undefined;

export const NO_GROUPS: readonly string[] = [];

const count = integer(0, Number.MAX_SAFE_INTEGER);
const group = text(0, GROUP_BYTES_MAX);

/** Names the hidden players of a message between primaries. Their audience is `null` while it's unknown. */
export const hiddenPlayers = list(object({ player: count, shownTo: nullable(list(group, SHOWN_TO_MAX)) }), HIDDEN_MAX);
export type HiddenPlayers = Infer<typeof hiddenPlayers>;

/** Tells a gateway its players' groups, which are `null` while they are unknown. `serial` rises with each message. */
export const viewerNews = object({
  serial: count,
  /** It's 0 unless the message answers a check. */
  round: count,
  viewers: list(
    object({ player: count, epoch: count, groups: nullable(list(group, GROUPS_MAX)), isPublic: boolean() }),
    VIEWERS_NAMED_MAX,
  ),
});
export type ViewerNews = Infer<typeof viewerNews>;

const checked = list(count, VIEWERS_NAMED_MAX);

/** Asks a primary for the groups of these players, and for the versions of these cells. Its answers name `round`. */
export const sightCheck = object({ round: count, players: checked, cells: checked });
export type SightCheck = Infer<typeof sightCheck>;

/** Answers a check with the versions that its cells have now. */
export const checkedCells = object({
  round: count,
  cells: list(object({ cell: count, version: count }), VIEWERS_NAMED_MAX),
});
export type CheckedCells = Infer<typeof checkedCells>;

/** Returns whether a player with these groups is in the audience. */
export function isAmong(audience: Audience | PlayerAudience, player: number, groups: readonly string[]): boolean {
  if (audience === undefined || audience === 'unknown') return audience === undefined;
  return audience.some((each) => (typeof each === 'number' ? each === player : groups.includes(each)));
}

export function isSameAudience(one: Audience | PlayerAudience, other: Audience | PlayerAudience): boolean {
  if (typeof one !== 'object' || typeof other !== 'object') return one === other;
  return one.length === other.length && one.every((each, at) => each === other[at]);
}

/** Returns the field that a message about these players needs. It's absent if everybody sees them all. */
export function hiddenAmong(players: readonly { readonly player: number; readonly shownTo?: PlayerAudience }[]): {
  readonly hidden?: HiddenPlayers;
} {
  const hidden: HiddenPlayers[number][] = [];
  for (const { player, shownTo } of players)
    if (shownTo !== undefined) hidden.push({ player, shownTo: shownTo === 'unknown' ? null : shownTo });
  return hidden.length === 0 ? {} : { hidden };
}

export function audiencesOf(hidden: HiddenPlayers): ReadonlyMap<number, PlayerAudience> {
  return new Map(hidden.map(({ player, shownTo }) => [player, shownTo ?? 'unknown']));
}
