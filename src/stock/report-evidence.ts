// Keeps the chat around reports, so that no other player's report replaces or displaces it.
//
// `reports.ts` calls it. A reported player has several rows, because each report may show other messages.
// Invariant: only time deletes evidence that is younger than `SAFE_MS`.
import { t, table } from '../authoring/index.ts';
import { noteLimit } from '../base/reached-limits.ts';
import { CHAT_TEXT_MAX, type ChatMessage } from '../wire/calls/regional-calls.ts';

const DAY_MS = 86_400_000;
/** A row holds this many messages, including the reported one. */
export const AROUND_MAX = 21;
/** Evidence is kept for as long as an appeal can arrive. */
export const EVIDENCE_MS: number = 90 * DAY_MS;
/** Typical evidence takes 2 KB. At this limit, the oldest is deleted early. */
export const EVIDENCE_MAX = 10_000;
/** Staff get this long for a case, however many reports follow. */
const SAFE_MS = 14 * DAY_MS;
/** Only a player's own new messages add a row. Further ones replace the oldest that isn't safe, or else the newest. */
export const PLAYER_ROWS_MAX = 16;

export const evidenceMessage = t.object({
  channel: t.text(32),
  region: t.text(32),
  number: t.int,
  player: t.player,
  text: t.text(CHAT_TEXT_MAX).personal,
  timeMs: t.int,
});
export const evidenceTable = table({
  subject: t.text(64).key,
  said: t.list(evidenceMessage, AROUND_MAX),
  endsAtMs: t.time,
});

interface Kept {
  readonly subject: string;
  readonly said: readonly ChatMessage[];
  readonly endsAtMs: number;
}

interface Evidence {
  readonly count: number;
  get(subject: string): Kept | undefined;
  oldest(count: number): readonly Kept[];
  insert(row: Kept): unknown;
  delete(subject: string): unknown;
}

/** Returns the messages of all rows about a subject, oldest first. */
export function evidenceOf(evidence: Pick<Evidence, 'get'>, subject: string): readonly ChatMessage[] {
  const rows = keysOf(subject).flatMap((key) => evidence.get(key) ?? []);
  return rows.toSorted((one, other) => one.endsAtMs - other.endsAtMs).flatMap(({ said }) => said);
}

/** Returns whether the region has so much fresh evidence that further reports make it grow. */
export function isFlooded(evidence: Evidence, now: number): boolean {
  return evidence.count >= EVIDENCE_MAX && evidence.oldest(1).every((row) => isSafe(row, now));
}

/** A message keeps the evidence of its first report, which is closest in time. A player gets the messages that are new. */
export function keepEvidence(evidence: Evidence, subject: string, messages: readonly ChatMessage[], now: number): void {
  const keys = keysOf(subject);
  if (keys.length === 1 && evidence.get(subject) !== undefined) return;
  const known = new Set(evidenceOf(evidence, subject).map(idOf));
  const said = messages.filter((message) => !known.has(idOf(message)));
  if (said.length === 0) return;
  const key = keys.find((each) => evidence.get(each) === undefined) ?? replacedAmong(evidence, keys, now);
  evidence.delete(key);
  // Deleting two lets the table shrink after a flood.
  for (const row of evidence.oldest(2)) {
    if (evidence.count < EVIDENCE_MAX || isSafe(row, now)) break;
    noteLimit('evidence');
    evidence.delete(row.subject);
  }
  evidence.insert({ subject: key, said, endsAtMs: now + EVIDENCE_MS });
}

function replacedAmong(evidence: Evidence, keys: readonly string[], now: number): string {
  const rows = keys.flatMap((key) => evidence.get(key) ?? []).sort((one, other) => one.endsAtMs - other.endsAtMs);
  return ((rows.find((row) => !isSafe(row, now)) ?? rows.at(-1)) as Kept).subject;
}

function keysOf(subject: string): readonly string[] {
  const length = subject.startsWith('player/') ? PLAYER_ROWS_MAX : 1;
  return Array.from({ length }, (_, at) => (at === 0 ? subject : `${subject}/${at}`));
}

function isSafe({ endsAtMs }: Kept, now: number): boolean {
  return endsAtMs - EVIDENCE_MS + SAFE_MS > now;
}

function idOf({ region, number }: ChatMessage): string {
  return `${region}/${number}`;
}
