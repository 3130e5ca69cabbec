// The revision of a log: which corrections of the engine decide its entries.
//
// Old entries must replay as they were decided. So a correction applies only after the entry that raises the revision.
// Each leader appends that entry once all nodes know the revision (`services/world-upgrade.ts`).
// The entry and the saved bytes name the revision like a feature. Releases before 0.3.0 then refuse the log with a
// sentence, and don't take it for damaged.
import { type ByteReader, ByteWriter, isEqual } from '../base/bytes.ts';
import { ForeignDataError } from '../base/errors.ts';
import { encodeCommand, OF_A_SERVICE } from '../wire/calls/command.ts';
import { encodeWith } from '../wire/schema.ts';
import { changeRules, type FeatureVersions, RULES_CHANGE, versionOfFeature } from './feature-versions.ts';
import type { Surroundings } from './feature.ts';

/** The newest revision. Logs of releases before 0.3.0 have revision 0. */
export const REVISION = 1;
/** It's longer than the name of a studio's feature may be. */
const NAME = 'the revision of the engine for this log';
/** Releases before 0.3.0 read this as a list of one saved feature. */
const SAVED_START = new ByteWriter().u8(2).varint(1).text(NAME).finish();
/** They read this as that feature's code, first entry and length. */
const SAVED_END = new ByteWriter().text('').varint(0).u32(0).finish();

/** The command that raises a log to the newest revision. */
export const REVISE: Uint8Array = encodeCommand({
  ...OF_A_SERVICE,
  call: RULES_CHANGE,
  args: encodeWith(changeRules.args, [versionOfFeature({ name: NAME, version: REVISION })]),
});

/** A symbol keeps the revision out of the type that studios see. */
const REVISION_NOW: unique symbol = Symbol('revision');

interface WithRevision {
  readonly [REVISION_NOW]?: () => number;
}

/** Attaches a log's revision to the surroundings that its rules get. */
export function withRevision(here: Surroundings, revision: () => number): Surroundings & WithRevision {
  return { ...here, [REVISION_NOW]: revision };
}

/** Whether the corrections of 0.3.0 decide the current entry. Pass the `here` of a rule: any other counts as revised. */
export function isRevised(here: (Surroundings & WithRevision) | undefined): boolean {
  return (here?.[REVISION_NOW]?.() ?? REVISION) >= 1;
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
