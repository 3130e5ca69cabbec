// Shows hidden players to the members of their groups, in frames of their own.
//
// `interest.ts` has one, and leaves these players out of the frames that a cell's viewers share.
// Invariant: a viewer hears that a player has vanished only where the viewer could see that player before.
import { ByteWriter } from '../../base/bytes.ts';
import type { Track } from '../../base/dead-reckoning.ts';
import { hasHeight } from '../../base/height.ts';
import type { PlayerId } from '../../base/id.ts';
import { isAmong, NO_GROUPS, type PlayerAudience } from '../../wire/space/audiences.ts';
import { TICK_AVATARS_MAX, VANISHED, writeAvatar, writeTickHead } from '../../wire/space/motion.ts';

/** One frame for several viewers. They share `bytes`, so nobody may change or reuse these. */
export interface TickFrame {
  readonly bytes: Uint8Array;
  readonly viewers: readonly PlayerId[];
  /** A viewer with a slow link gets only such frames, and still learns of everybody in sight. */
  readonly isWhole: boolean;
}

type Avatar = Track & { readonly player: PlayerId };
export type HiddenAvatar = Avatar & { readonly shownTo: PlayerAudience };

export class HiddenAvatars {
  /** It holds the last known audience of each hidden player, which may be everybody. */
  readonly #audiences = new Map<PlayerId, PlayerAudience>();
  /** It holds the last known groups of each viewer who has any. */
  readonly #groups = new Map<PlayerId, readonly string[]>();
  /** These viewers' groups are unknown now, so they get no hidden players. */
  readonly #unsure = new Set<PlayerId>();
  /** Each viewer must drop these players at the next turn. */
  readonly #vanished = new Map<PlayerId, PlayerId[]>();

  get isIdle(): boolean {
    return this.#audiences.size + this.#vanished.size === 0;
  }

  /** `viewers` stand around the place where the player was shown last. */
  setAudience(player: PlayerId, shownTo: PlayerAudience, viewers: readonly PlayerId[]): void {
    const former = this.#audiences.get(player);
    if (shownTo === undefined) return void this.#audiences.delete(player);
    this.#audiences.set(player, shownTo === 'unknown' ? former : shownTo);
    if (shownTo === 'unknown') return;
    for (const viewer of viewers) {
      const groups = this.#groups.get(viewer) ?? NO_GROUPS;
      if (isAmong(former, viewer, groups) && !isAmong(shownTo, viewer, groups)) this.#vanish(player, viewer);
    }
  }

  /** `groups` is `undefined` while they are unknown. Returns those of `inSight` that the viewer must get now. */
  setGroups<Near extends HiddenAvatar>(
    viewer: PlayerId,
    groups: readonly string[] | undefined,
    inSight: readonly Near[],
  ): readonly Near[] {
    const former = this.#groups.get(viewer) ?? NO_GROUPS;
    if (groups === undefined) {
      this.#unsure.add(viewer);
      return [];
    }
    this.#unsure.delete(viewer);
    if (groups.length > 0) this.#groups.set(viewer, groups);
    else this.#groups.delete(viewer);
    for (const { player } of inSight) {
      const audience = this.#audiences.get(player);
      if (isAmong(audience, viewer, former) && !isAmong(audience, viewer, groups)) this.#vanish(player, viewer);
    }
    return inSight.filter(({ shownTo }) => isAmong(shownTo, viewer, groups));
  }

  /** The viewer has come anew, so their former groups say nothing of what they have seen here. */
  forgetGroups(viewer: PlayerId): void {
    this.#groups.delete(viewer);
    this.#unsure.delete(viewer);
  }

  remove(player: PlayerId): void {
    this.#audiences.delete(player);
    this.forgetGroups(player);
  }

  /** Returns frames that show each viewer those avatars that they may see. Viewers with the same groups share them. */
  *frames(avatars: readonly HiddenAvatar[], to: Omit<TickFrame, 'bytes'>, nowMs: number): Iterable<TickFrame> {
    const byGroup = new Map<string, HiddenAvatar[]>();
    for (const avatar of avatars) {
      for (const group of typeof avatar.shownTo === 'object' ? avatar.shownTo : NO_GROUPS)
        if (byGroup.get(group)?.push(avatar) === undefined) byGroup.set(group, [avatar]);
    }
    if (byGroup.size === 0) return;
    const members = to.viewers.flatMap((viewer) => {
      const groups = this.#groups.get(viewer)?.filter((group) => byGroup.has(group)) ?? NO_GROUPS;
      return groups.length === 0 || this.#unsure.has(viewer) ? [] : [{ viewer, groups }];
    });
    for (const alike of Map.groupBy(members, ({ groups }) => JSON.stringify(groups)).values()) {
      const seen = new Set(alike[0]?.groups.flatMap((group) => byGroup.get(group) ?? []));
      yield* framesOf([...seen], { ...to, viewers: alike.map(({ viewer }) => viewer) }, nowMs);
    }
  }

  /** Returns the frames that make viewers drop the players whom they may no longer see. */
  takeVanished(nowMs: number): readonly TickFrame[] {
    const alike = Map.groupBy(this.#vanished, ([, players]) => players.join());
    this.#vanished.clear();
    return [...alike.values()].flatMap((entries) => {
      const avatars = (entries[0]?.[1] ?? []).map((player) => ({ ...VANISHED, player, atMs: nowMs }));
      return [...framesOf(avatars, { viewers: entries.map(([viewer]) => viewer), isWhole: true }, nowMs)];
    });
  }

  #vanish(player: PlayerId, viewer: PlayerId): void {
    if (player !== viewer && this.#vanished.get(viewer)?.push(player) === undefined)
      this.#vanished.set(viewer, [player]);
  }
}

export function* framesOf(
  avatars: readonly Avatar[],
  to: Omit<TickFrame, 'bytes'>,
  nowMs: number,
): Iterable<TickFrame> {
  const isOnLevel = avatars.some(hasHeight);
  for (let at = 0; at < avatars.length; at += TICK_AVATARS_MAX) {
    const frame = new ByteWriter(256);
    writeTickHead(frame, nowMs, isOnLevel);
    for (const avatar of avatars.slice(at, at + TICK_AVATARS_MAX)) writeAvatar(frame, avatar, nowMs, isOnLevel);
    yield { ...to, bytes: frame.finish() };
  }
}
