// The revision of a log: which engine decides its entries.
//
// Entries must replay as they were decided. So a world keeps the engine of each revision, and `crossing.ts` gives older
// entries to it. This engine decides its own revision. During an upgrade, it also decides the one before, beside the
// nodes of the previous release. A gate covers each difference between the two, and lives for one release.
// Each leader raises its log once all nodes know the revision (`services/core/world-upgrade.ts`).
// The entry and the saved bytes name the revision like a feature, so every release refuses a newer log with a sentence.
import { type ByteReader, ByteWriter, isEqual } from '../../base/bytes.ts';
import { ForeignDataError } from '../../base/errors.ts';
import { encodeCommand, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { encodeWith } from '../../wire/schema.ts';
import { changeRules, type FeatureVersions, RULES_CHANGE, versionOfFeature } from './feature-versions.ts';
import type { Surroundings } from './feature.ts';
import { type Served, SERVICES } from './engine-services.ts';

/** The revision of this release. Release 0.4.0 has revision 2, and 0.3.0 has 1. */
export const REVISION: number = 3;
/** The revision of the previous release, whose nodes may run beside ours. */
export const PREVIOUS_REVISION: number = REVISION - 1;
/** From this revision on, a world keeps its engine. The package has the engine for all earlier ones. */
export const FIRST_KEPT_REVISION = 3;

/** The gates: each behaviour that the previous release lacks, with `REVISION`. The next release begins by deleting them. */
export const FIRST_REVISIONS = {
  /** Every log has the wide limits for sessions, also without the mark `MANY_SESSIONS`. */
  'wide-sessions': 3,
  /** Every log keeps the events that it skips, also without the mark `EVENTS_ARE_KEPT`. */
  'all-events-kept': 3,
  /** A leader adds no mark of `LOG_RULES` to a change of rules. */
  'unmarked-changes': 3,
  /** A hub keeps an event once, also if its handler throws and needs too many slots. */
  'events-kept-once': 3,
  /** No offer, small bag or failing rule saves goods from a player's `'all'`, and `room` overlooks no goods. */
  'all-goods-count': 3,
  /** Only senders have limits on letters, offers, invitations and reports. */
  'sender-shares': 3,
  /** Boosts stack and follow a traveller, and a stun stops dashes and a player's own moves. */
  'stacked-boosts': 3,
  /** A new password ends reset codes, linked services and a doubtful address. A former address can reset it. */
  'former-proofs': 3,
  /** Each player has a share of a log's storage, queues, sagas and effects, and overruns only their own steps. */
  'player-shares': 3,
  /** Saved places, houses and looted chests outlast closings and edits, and each player has a share of the instances. */
  'lasting-places': 3,
  /**
   * A rule's patterns and large values count, its log has a budget of memory, and a skip holds for a player or a row.
   * A table refuses a bound of the wrong type. New code ends the pauses of calls that threw.
   */
  'bounded-rules': 3,
  /** A change of rules hides the values of a missing column. It's refused if it can neither hide nor delete them. */
  'hidden-values': 3,
  /** An erasure tells the audit log of each `t.text` of a studio, and of its author. Rows note their writers. */
  'all-texts-erased': 3,
  /** A refusal takes a command's rows back, and a log keeps the events that a handler rejects. */
  'rows-taken-back': 3,
  /** A command for a thing in another zone is sent there however often it comes back. */
  'patient-bounces': 3,
  /** A log's state names the timers that have failed, until it runs them again. */
  'overdue-kept': 3,
  /** A realm's logs close a call, or impose a sanction, without the hub. */
  'realm-closings': 3,
  /** A realm's player pledges what a job may take, and doesn't lend their slot to the hub. */
  pledges: 3,
  /** A state of the CRDT store takes more than 1,024 replica numbers. */
  'many-replicas': 3,
  /** After a restore or a loss, sagas and events skip the lost numbers, and effects the lost keys. */
  'unused-keys': 3,
  /** After an accepted loss, a shard or region skips the row numbers that lost entries may have given. */
  'skipped-ids': 3,
  /** A shard doubts the goods of a player whose job may run twice after a loss. */
  'doubted-jobs': 3,
  /** After an accepted loss, a player who has moved keeps their latest slot. */
  'lost-moves': 3,
  /** A late job keeps no slot in the hub while it waits behind another one. */
  'late-lines': 3,
  /** Staff announce texts, start maintenance and set a lowest version. */
  door: 3,
  /** Staff can have the role `designer`, and a call can be open to every role. */
  designers: 3,
  /** The console binds a provider's account to a person of the staff. */
  'staff-accounts': 3,
  /** A staff call under an ID that all staff share depends on its author's key, as any other does. */
  'shared-ids': 3,
  /** The audit log names the rule of each timer that moves goods. */
  'named-timers': 3,
  /** A staff call that exceeds its author's daily limit counts against it only once it's confirmed. */
  'uncounted-waits': 3,
  /** A place may have the height of a level, also in a world without one. */
  heights: 3,
  /** The session in which a gateway opens a player's holdings is no newer than the player's own. */
  'twin-sessions': 3,
  /** A refused trade between older shards names its page in the reference. Sessions keep that reply. */
  'moved-shards-page': 3,
  /** A log-out also ends the player's earlier sessions. */
  'earlier-sessions': 3,
  /** The refusal of a table that can't be zoned says "partition". */
  'named-partitions': 3,
  /** A mailed code stays ended, also if the entry that stored it arrives again. */
  'ended-codes': 3,
  /** A late try of a log-in undoes no sign-out and no unlink. */
  'late-log-ins': 3,
  /** The log keeps the time of each player's last sign-out. */
  'last-sign-outs': 3,
} as const;

export type RevisedBehaviour = keyof typeof FIRST_REVISIONS;

/** A log's revision, as its snapshot has it. */
export interface RaisedRevision {
  /** It's 0 until an entry raises it. */
  readonly revision: number;
  /** The time of the entry that brought the log to `FIRST_KEPT_REVISION`, or 0 before it. */
  readonly crossedAtMs: number;
}

export const NOT_RAISED: RaisedRevision = { revision: 0, crossedAtMs: 0 };

/** It's longer than the name of a studio's feature may be. */
const NAME = 'the revision of the engine for this log';
/** The saved revision has the layout of a list with one feature. */
const SAVED_START = new ByteWriter().u8(2).varint(1).text(NAME).finish();

const RAISING_COMMANDS = Array.from({ length: REVISION }, (_, below) =>
  encodeCommand({
    ...OF_A_SERVICE,
    call: RULES_CHANGE,
    args: encodeWith(changeRules.args, [versionOfFeature({ name: NAME, version: below + 1 })]),
  }),
);

/** Returns the command that raises a log to a revision, from any lower one. */
export function reviseTo(revision: number): Uint8Array {
  const command = RAISING_COMMANDS[revision - 1];
  if (command === undefined) throw new RangeError(`no command raises a log to revision ${revision}`);
  return command;
}

/** The command that raises a log to the newest revision. */
export const REVISE: Uint8Array = reviseTo(REVISION);

/** Returns the revision that a command of `reviseTo` names, or 0 for other bytes. */
export function revisionRaisedBy(bytes: Uint8Array): number {
  return RAISING_COMMANDS.findIndex((command) => isEqual(command, bytes)) + 1;
}

export function revisionHas(revision: number, behaviour: RevisedBehaviour): boolean {
  return revision >= FIRST_REVISIONS[behaviour];
}

export interface RevisionService {
  /** Returns the revision that decides the current entry. */
  readonly revision: () => number;
}

/** Whether the behaviour decides the current entry. Pass the `here` of a rule: any other has the newest revision. */
export function isRevised(
  here: (Surroundings & Served<RevisionService>) | undefined,
  behaviour: RevisedBehaviour,
): boolean {
  return revisionHas(here?.[SERVICES]?.revision?.() ?? REVISION, behaviour);
}

/** Returns the revision that a change of rules asks for, or `undefined` if it changes features. */
export function revisionIn(asked: FeatureVersions): number | undefined {
  const revision = asked.find(({ name }) => name === NAME)?.version;
  return revision === undefined ? undefined : known(revision);
}

export function saveRevision(writer: ByteWriter, { revision, crossedAtMs }: RaisedRevision): void {
  writer.raw(SAVED_START).varint(revision).text('').varint(crossedAtMs).u32(0);
}

/** Reads the revision at the start of a snapshot. Reads nothing if there is none. */
export function loadRevision(reader: ByteReader, snapshot: Uint8Array): RaisedRevision {
  if (!isEqual(snapshot.subarray(0, SAVED_START.length), SAVED_START)) return NOT_RAISED;
  reader.rawView(SAVED_START.length);
  const revision = known(reader.varint());
  reader.text(0);
  const crossedAtMs = reader.varint();
  reader.u32();
  return { revision, crossedAtMs };
}

function known(revision: number): number {
  if (revision <= REVISION) return revision;
  throw new ForeignDataError(`the log has revision ${revision} of a newer release of BlueMarble`);
}
