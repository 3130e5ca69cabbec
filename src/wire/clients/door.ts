// Describes the door as one player sees it: the announcement, maintenance, the lowest version, and their ban or mute.
//
// Gateways push it, and the client keeps the latest. `docs/reference/protocol.md` describes it for other languages.

/** A gateway pushes it before it answers a log-in, and after each change. It leaves out a first door that is empty. */
export const DOOR_PUSH = 'door';
/** A longer version counts as none. */
export const VERSION_MAX = 64;
/** The world's own bots and the dashboard's player send it, so no lowest version turns them away. */
export const OWN_VERSION = '9999999999';

const DOOR_REFUSALS = ['maintenance', 'client-too-old'] as const;
/** Says why the world keeps a player out: it's in `maintenance`, or the game is older than the lowest version. */
export type DoorRefusal = (typeof DOOR_REFUSALS)[number];

/** A text from staff for all players. */
export interface Announcement {
  /** Show it as text, and never as HTML. */
  readonly text: string;
  /** It disappears at this time, in Unix milliseconds. It's `null` if staff must end it. */
  readonly untilMs: number | null;
}

/** Maintenance that is on, or planned. */
export interface Maintenance {
  /** Staff explain it with this text. */
  readonly text: string;
  /** From this time on, only staff can play. It's in Unix milliseconds. */
  readonly startsAtMs: number;
  /** Staff expect to open the world at this time. It's only an estimate, and `null` if they gave none. */
  readonly expectedEndMs: number | null;
  /** It's false while the maintenance is only planned. */
  readonly isOn: boolean;
}

/** A ban or mute, as its player sees it. */
export interface ShownSanction {
  /** Staff have given this reason. */
  readonly reason: string;
  /** It ends at this time, in Unix milliseconds. It's `null` if it's permanent. */
  readonly untilMs: number | null;
  /** Whether `moderation.appeal` would take an appeal now. It turns true a moment after the sanction appears. */
  readonly canAppeal: boolean;
  /** Pass it to `moderation.appeal`. It's 0 unless the player can appeal. */
  readonly number: number;
}

/** All that a player should know about entering the world and speaking in it. Each field is `null` while it doesn't apply. */
export interface Door {
  /** The text that staff show to all players. */
  readonly announcement: Announcement | null;
  /** The maintenance that is on, or planned. */
  readonly maintenance: Maintenance | null;
  /** The world admits only games of this version or a later one. */
  readonly lowestVersion: string | null;
  /** Says why the world keeps this player out now. */
  readonly refusal: DoorRefusal | null;
  /** A banned player stays connected, and can only read their sanctions and appeal. */
  readonly ban: ShownSanction | null;
  /** A muted player can send no text that others see. */
  readonly mute: ShownSanction | null;
}

export const OPEN_DOOR: Door = {
  announcement: null,
  maintenance: null,
  lowestVersion: null,
  refusal: null,
  ban: null,
  mute: null,
};

/** Returns the door in a push. A later release may add fields, so it checks none. */
export function doorIn(pushed: Partial<Door>): Door {
  const fields = Object.keys(OPEN_DOOR) as (keyof Door)[];
  return { ...OPEN_DOOR, ...Object.fromEntries(fields.map((name) => [name, pushed[name] ?? null])) };
}

export function isDoorRefusal(reason: string): reason is DoorRefusal {
  return DOOR_REFUSALS.some((each) => each === reason);
}

/** Returns the one to four numbers of a version, such as `1.4.2` for `v1.4.2-beta`, or `undefined` if it's no version. */
export function versionNumbers(version: string): string | undefined {
  return version.length > VERSION_MAX ? undefined : /^v?(\d{1,10}(?:\.\d{1,10}){0,3})(?:[-+ ].*)?$/.exec(version)?.[1];
}
