// The door's rows in the list of sanctions, and the calls by which nodes keep them up to date.
//
// `system/door.ts` writes the rows, and gateways read them. They are closed calls that no feature has. So they reach every
// log and gateway as sanctions do, outlast cuts and restores, and need no new layout. Their names begin with `account.`,
// which staff could never close.
import { shape } from '../calls/call-shape.ts';
import type { ServiceCall } from '../calls/command.ts';
import type { Door } from '../clients/door.ts';
import { type ObjectOf, schemaOf, t } from '../columns.ts';
import { nothing } from '../schema.ts';
import { isInForce, MODERATION, type Sanction, SANCTION_REASON_MAX } from './sanction-calls.ts';

const PREFIX = 'account.$';
/** Its `reason` is the text. */
export const ANNOUNCEMENT_ROW = `${PREFIX}announcement`;
/** Its `reason` is the text, `atMs` the start, and `session` the expected end or 0. */
export const MAINTENANCE_ROW = `${PREFIX}maintenance`;
/** Its `reason` is the lowest version. */
export const VERSION_ROW = `${PREFIX}version`;
/** Its `reason` lists the versions with which players have logged in, the latest first. */
export const SEEN_ROW = `${PREFIX}seen`;

/** A pass admits one player of the staff during maintenance. Its row names the player, so no other call reads it. */
export function passRowOf(player: number): string {
  return `${PREFIX}pass.${player}`;
}

type Named = Pick<Sanction, 'kind' | 'call'>;

export function isDoorRow({ kind, call }: Named): boolean {
  return kind === 'closed' && call.startsWith(PREFIX);
}

export function isPass(row: Named & Pick<Sanction, 'player'>): boolean {
  return row.player > 0 && isDoorRow(row);
}

/** The part of the door that is the same for all players. */
export type CommonDoor = Pick<Door, 'announcement' | 'maintenance' | 'lowestVersion'>;

/** `rows` must include the sanctions that concern everybody. */
export function commonDoorOf(rows: readonly Sanction[], nowMs: number): CommonDoor {
  const [announced, closed, lowest] = [ANNOUNCEMENT_ROW, MAINTENANCE_ROW, VERSION_ROW].map((name) =>
    rowNamed(rows, name, nowMs),
  );
  return {
    announcement: announced ? { text: announced.reason, untilMs: announced.untilMs } : null,
    maintenance: closed
      ? {
          text: closed.reason,
          startsAtMs: closed.atMs,
          expectedEndMs: closed.session || null,
          isOn: closed.atMs <= nowMs,
        }
      : null,
    lowestVersion: lowest?.reason ?? null,
  };
}

export function seenVersionsOf(rows: readonly Sanction[]): readonly string[] {
  return rowNamed(rows, SEEN_ROW, 0)?.reason.split(' ') ?? [];
}

function rowNamed(rows: readonly Sanction[], name: string, nowMs: number): Sanction | undefined {
  return rows.find((each) => each.kind === 'closed' && each.call === name && isInForce(each, nowMs));
}

/** Compares the results of `versionNumbers`, number by number. A missing number counts as 0. */
export function compareVersions(one: string, other: string): number {
  const [ones, others] = [one.split('.'), other.split('.')];
  for (let at = 0; at < Math.max(ones.length, others.length); at++) {
    const difference = Number(ones[at] ?? 0) - Number(others[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

const someTime = t.time.optional;
const version = t.text(1, 64);
const shownText = t.text(SANCTION_REASON_MAX);
/** Staff read this with `moderation.door`, and each change of the door returns it. */
export const doorState = {
  announcement: t.object({ text: shownText, untilMs: someTime }).optional,
  maintenance: t.object({ text: shownText, startsAtMs: t.time, expectedEndMs: someTime, isOn: t.flag }).optional,
  lowestVersion: version.optional,
  /** Players have lately logged in with these versions. The highest comes first. */
  seenVersions: t.list(version, SANCTION_REASON_MAX / 2),
  /** Maintenance admits this many players and characters. */
  staffPlayers: t.int,
};
export type DoorState = ObjectOf<typeof doorState>;

export const seenVersion = { version };
/** A gateway reports a version that the door's rows lack. */
export const noteVersion = {
  name: `${MODERATION}.noteVersion`,
  shape: shape(schemaOf(seenVersion), nothing, []),
} satisfies ServiceCall<unknown, unknown>;

export const staleness = { isStale: t.flag };
/** Says whether the passes differ from the players of today's staff. */
export const stalePasses = {
  name: `${MODERATION}.stalePasses`,
  shape: shape(schemaOf({}), schemaOf(staleness), []),
} satisfies ServiceCall<unknown, unknown>;
export const renewPasses = {
  name: `${MODERATION}.renewPasses`,
  shape: shape(schemaOf({}), nothing, []),
} satisfies ServiceCall<unknown, unknown>;

export const appealableOf = { player: t.player };
export const appealableList = { list: t.list(t.object({ kind: t.word('ban', 'mute'), number: t.int }), 2) };
/** Lists the ban and the mute that a player can appeal now. */
export const appealable = {
  name: `${MODERATION}.appealable`,
  shape: shape(schemaOf(appealableOf), schemaOf(appealableList), []),
} satisfies ServiceCall<unknown, unknown>;
