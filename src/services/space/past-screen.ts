// Collects where a caller's screen showed the players and things around them, for the entry of a command with `rewinds`.
//
// `find-players.ts` calls it on the primary. The caller only names a time, and the places come from the primary.
// Invariant: whatever time a caller names, the screen is at most `REWIND_MS_MAX` old, and never in the future.
import { isSamePlace, straightMm } from '../../base/height.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import { firstWithin } from '../../base/reached-limits.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { type OtherPlayers, PAST_THINGS_MAX, REWIND_MS_MAX, type SeenPast } from '../../wire/space/turns.ts';
import type { WantedPlayers } from '../../world/hooks/looking.ts';

/** The keys of an entry's things have this many characters at most. Other copies refuse an entry above 256 kB. */
const KEYS_LENGTH_MAX = 16_384;

/** `of` is the thing's table, as `feature.table`. */
export interface PastThing {
  readonly of: string;
  readonly key: string;
  readonly place: Place;
}

/** One player's screen at one moment. */
export interface PastScreen {
  placeOf(player: PlayerId): Place | undefined;
  /** Lists at least the things within so many metres that have turned of late. */
  thingsNear(place: Place, metres: number): readonly PastThing[];
}

/** `screenAt` returns `undefined` in a space that keeps no past. */
export function seenPastOf(
  { player: caller, call, at }: CommandEnvelope,
  { near, located }: OtherPlayers,
  { metres, agoMs: claimedMs = 0 }: WantedPlayers,
  screenAt: (agoMs: number) => PastScreen | undefined,
): SeenPast {
  const agoMs = Math.max(0, Math.min(REWIND_MS_MAX, Math.round(claimedMs)));
  const screen = screenAt(agoMs);
  if (screen === undefined || at === undefined) return { agoMs, players: [], things: [] };
  const present = new Map([...near, ...located].map((each) => [each.player, each]));
  const players = [...present.values()].flatMap((now) => {
    const { player } = now;
    const shown = player === caller ? undefined : screen.placeOf(playerId(player));
    return shown === undefined || isSamePlace(shown, now) ? [] : { player, ...shown };
  });
  const feature = call.slice(0, call.indexOf('.') + 1);
  const nearestFirst = screen
    .thingsNear(at, metres)
    .filter(({ of, place }) => of.startsWith(feature) && straightMm(at, place) <= metres * 1_000)
    .sort((a, b) => straightMm(at, a.place) - straightMm(at, b.place));
  let keysLength = 0;
  const fitting = nearestFirst.filter(({ key }) => (keysLength += key.length) <= KEYS_LENGTH_MAX).length;
  const things = firstWithin(nearestFirst, Math.min(PAST_THINGS_MAX, fitting), 'listed-rows', call);
  return {
    agoMs,
    players,
    things: things.map(({ of, key, place }) => ({ table: of.slice(feature.length), key, ...place })),
  };
}
