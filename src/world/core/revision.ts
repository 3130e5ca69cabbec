// The revision of a log: which corrections of the engine decide its entries.
//
// Old entries must replay as they were decided. So a correction applies only after the entry that raises the revision.
// Each leader appends that entry once all nodes know the revision (`services/core/world-upgrade.ts`).
// The entry and the saved bytes name the revision like a feature. Releases before 0.3.0 then refuse the log with a
// sentence, and don't take it for damaged.
import { authoredWith, supports } from '../../base/api-level.ts';
import { type ByteReader, ByteWriter, isEqual } from '../../base/bytes.ts';
import { ForeignDataError } from '../../base/errors.ts';
import { encodeCommand, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { encodeWith } from '../../wire/schema.ts';
import { changeRules, type FeatureVersions, RULES_CHANGE, versionOfFeature } from './feature-versions.ts';
import type { Feature, Surroundings } from './feature.ts';
import { type Served, SERVICES } from './engine-services.ts';

/** The newest revision. Release 0.3.0 has revision 1, and the releases before it have 0. */
export const REVISION = 3;

/** Each behaviour that depends on the revision, with the first revision that has it. Never change a released number. */
export const FIRST_REVISIONS = {
  /** Rules have a budget of steps. */
  'step-budgets': 1,
  /** Code from before the budgets gets spare steps. */
  'spare-steps': 2,
  /** In a rule, `Date.now()` gives `now` and `Math.random()` draws from `random`. */
  'rule-clocks': 2,
  /** An exception doesn't undo the earlier work of a hand-written `advance`. */
  'kept-advance': 1,
  /** A command takes no effect if no gateway can send its answer. */
  'sendable-answers': 1,
  /** A change of rules tries the `save` of each hand-written feature. */
  'tried-saves': 1,
  /** A log ignores a change of rules that was written for an earlier state. */
  'outdated-changes': 1,
  /** A log records rewinds, and goods and requests survive an accepted loss. */
  rewinds: 1,
  /** `add` takes the next row that `t.id` would number. */
  'next-ids': 1,
  /** A log knows `$correct` and `$restore`. */
  'row-corrections': 1,
  /** A rule without `spends` doesn't take absent goods for an empty bag. */
  'absent-goods': 1,
  /** `setProps` and `kindsOf` respect an owner. */
  'item-owners': 1,
  /** A rule can't free the goods of an offer. */
  'lock-owners': 1,
  /** A new player's `joined` waits for their holdings. */
  'welcome-gifts': 1,
  /** Staff's calls take a bag's number. */
  'staff-bags': 1,
  /** Stock features that keep goods have `returnGoods`, and a refused removal names it. */
  'returned-goods': 2,
  /** Nodes report full shards by number, and a full hub opens the holdings of other shards' players. */
  'full-shards': 2,
  /** A catalogue can do more than add and widen properties. */
  'catalogue-changes': 1,
  /** A crafting job survives a lost answer. */
  'recovered-jobs': 1,
  /** Any amount and any answer passes between shards. The revising entry sends stranded goods home. */
  'whole-transfers': 1,
  /** Shards can use the protocol of homes. */
  homes: 1,
  /** A log keeps its moves, and rules see a moved player at the new place. */
  'kept-moves': 1,
  /** A change of rules checks the edits of maps. */
  'map-edits': 1,
  /** A refused edit tells how an LDtk entity keeps its ID. */
  'ldtk-advice': 2,
  /** A closing instance vacates its plot, and `partOf` counts. */
  'vacated-plots': 1,
  /** Rules see all tiles of a gate, and `move` stops at closed doors. */
  'whole-gates': 1,
  /** Code without `maps.isFree` may move a player from another map into a closed door. */
  'door-arrivals': 2,
  /** Each `.met` for a column runs. */
  'all-meetings': 1,
  /** The error about missing positions says how to declare them. */
  'positions-advice': 1,
  /** A restore keeps a reply on its way to another zone. */
  'passed-replies': 1,
  /** The hub counts the rules for which it borrows players of several homes. */
  'counted-gatherings': 2,
  /** A feature that holds goods can't go while slots may still bring its records to the hub. */
  'swept-records': 2,
  /** Logs from the number 1,024 on have bags, whose numbers lie below those of the others. */
  'low-bags': 2,
  /** A player's timer goes to the zone of that player's map. `perZone` doesn't make another zone's tiles look free. */
  'true-maps': 2,
  /** A large map moves between zones in portions. */
  'map-portions': 2,
  /** The logs of a region get equal shares of its new instances. */
  'even-instances': 2,
  /** A split is undone if it meets a tile that is too large to move. */
  'undone-splits': 2,
  /** A confirmed staff call follows its row into another zone. */
  'confirmed-hops': 2,
  /** A zone's event finds a row that another zone has made. */
  'sought-rows': 1,
  /** In zones, a rerun draws the same numbers, and no rule overtakes a waiting timer. */
  'steady-reruns': 1,
  /** A divided region can remove a zoned table or feature that has no rows. */
  'empty-removals': 2,
  /** A region keeps the looks of any number of players. */
  'unlimited-avatars': 1,
  /** The stock chat has the channel `near`. */
  'near-chat': 2,
  /** A party replaces a leader who has left the world. */
  'present-leaders': 1,
  /** Deleted and erased players have a tombstone. */
  tombstones: 1,
  /** A log records which erasures came late. */
  'late-erasures': 1,
  /** A removed guest can come back, and a repeated first entry counts as a visit. */
  'returning-guests': 1,
  /** A sign-out ends all sessions of a device. */
  'whole-sign-outs': 1,
  /** A player can end their own session and device in one entry. */
  'log-outs': 2,
  /** A log-in, a registration or a link gets no session if a new password has overtaken it. */
  'overtaken-log-ins': 2,
  /** Only the world's key adds and renews callers. */
  'guarded-callers': 1,
  /** The outcome of a staff call names the rewinds before it. */
  'stamped-receipts': 1,
  /** A region's election allows for blank copies, cut copies and skipped epochs. */
  'careful-elections': 1,
  /** A change of the topology leaves a line in the audit log. */
  'audited-topology': 1,
  /** The group `world` keeps the topology, and takes its changes. */
  'logged-topology': 1,
  /** Drains and moves revoke a node's rights. */
  revocations: 1,
  /** The world records the service keys that it issues. */
  'issued-keys': 1,
  /** Audit lines have checksums. */
  'audit-checksums': 1,
  /** Nodes exchange audit history. */
  'history-exchange': 1,
  /** The store's copies share their answers. */
  'shared-answers': 1,
  /** A character's session can end with its account's. */
  'joint-sessions': 1,
  /** A topology may exceed the limits of `former-limits.ts`, and can ask for zones by load. */
  'large-topologies': 2,
  /** A publish goes on without the nodes that are down. */
  'fenced-publishes': 2,
  /** A backup rests while nobody plays, and may have another loss than the default. */
  'paced-backups': 2,
  /** Every node can use an encrypted backup. */
  'encrypted-backups': 2,
  /** The nodes of one machine share the uploads of their backup. */
  'shared-uploads': 2,
  /** A log in etcd carries markers, may have a suffix in its keys, and can be that of an added shard. */
  'equal-etcd-logs': 2,
  /** A command whose request is turned away is rejected, and not `unavailable`. */
  'busy-requests': 2,
  /** Every node can run code of API level 4. */
  'api-level-4': 2,
  /** Every log has the wide limits for sessions, also without the mark `MANY_SESSIONS`. */
  'wide-sessions': 3,
  /** Every log keeps the events that it skips, also without the mark `EVENTS_ARE_KEPT`. */
  'all-events-kept': 3,
  /** A leader adds no mark of `LOG_RULES` to a change of rules. */
  'unmarked-changes': 3,
} as const;

export type RevisedBehaviour = keyof typeof FIRST_REVISIONS;

/** It's longer than the name of a studio's feature may be. */
const NAME = 'the revision of the engine for this log';
/** Releases before 0.3.0 read this as a list of one saved feature. */
const SAVED_START = new ByteWriter().u8(2).varint(1).text(NAME).finish();
/** They read this as that feature's code, first entry and length. */
const SAVED_END = new ByteWriter().text('').varint(0).u32(0).finish();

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
  // Each entry asks several times, and a look-up by so many names is slow. The newest revision has them all.
  return Math.max(revision, 2) >= FIRST_REVISIONS[behaviour];
}

/** Returns the revision that these features rely on. Every node that can load them knows it. */
export function revisionNeededBy(features: readonly Feature[]): number {
  return authoredWith(features, 'revision-2') ? FIRST_REVISIONS['api-level-4'] : 0;
}

/** Returns the revision that all nodes know, if all their machines can run this API level. */
export function revisionKnownAt(apiLevel: number | undefined): number {
  return supports({ apiLevel }, 'revision-2') ? FIRST_REVISIONS['api-level-4'] : 1;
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

export function saveRevision(writer: ByteWriter, revision: number): void {
  writer.raw(SAVED_START).varint(revision).raw(SAVED_END);
}

/** Reads the revision at the start of a snapshot. Returns 0, and reads nothing, if there is none. */
export function loadRevision(reader: ByteReader, snapshot: Uint8Array): number {
  if (!isEqual(snapshot.subarray(0, SAVED_START.length), SAVED_START)) return 0;
  reader.rawView(SAVED_START.length);
  const revision = known(reader.varint());
  reader.rawView(SAVED_END.length);
  return revision;
}

function known(revision: number): number {
  if (revision <= REVISION) return revision;
  throw new ForeignDataError(`the log has revision ${revision} of a newer release of BlueMarble`);
}
