// Replication lag: how far each copy trails the primary, in entries and in time.
//
// Every copy reports its position to all others, so that they know it when the primary is gone, too.
// Who was never heard of trails infinitely far, and so does who has heard nothing of its primary for long.
// Time is measured by the replica itself (`reads.ts`).
import { majority } from '../../base/quorum.ts';
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { DurablePosition, Message, Position, StatusReport } from './messages.ts';
import type { CopyState } from './state.ts';

const NOTHING: DurablePosition = { promised: 0, last: { epoch: 0, sequence: 0 } };

type Of<Kind extends Message['kind']> = Extract<Message, { kind: Kind }>;

/** Longer than a replica's answers and a primary's heartbeats are ever apart where both hear each other. */
export const SILENT_MS_MAX = 3_500;
/** Words older than these say nothing of now: two are told meanwhile. */
const REPORT_MS_MAX = 2_500;

export interface CopyLag {
  readonly node: NodeId;
  /** `undefined`: never heard of. */
  readonly at: StatusReport | undefined;
  /** Infinity when it can't be told. */
  readonly entries: number;
  readonly isHealthy: boolean;
}

export function ownStatusReport(s: CopyState): StatusReport {
  return {
    promised: s.promised,
    last: { epoch: s.log.lastEpoch, sequence: s.log.last },
    applied: s.applied,
    isBlank: s.isBlank,
    lagMs: lagMs(s),
    silentMs: silentMs(s),
  };
}

export function sendStatusReports(s: CopyState, wantsReply: boolean): void {
  s.statusReportDueMs = nextTickMs(s.nowMs, s.options.statusReportMs);
  for (const node of s.others) sendStatusReport(s, node, wantsReply);
}

export function onStatusReport(s: CopyState, from: NodeId, message: Of<'status-report'>): void {
  s.statusReports.set(from, { ...message.at, heardMs: s.nowMs });
  noteDurablePosition(s, from, message.at);
  checkOwnEntries(s);
  if (message.wantsReply) sendStatusReport(s, from, false);
}

/** Returns how far each of these copies trails. */
export function lags(s: CopyState, nodes: readonly NodeId[]): readonly CopyLag[] {
  return nodes.map((node) => {
    const at = node === s.self ? ownStatusReport(s) : reportOf(s, node);
    const isTold = at !== undefined && !at.isBlank && at.silentMs < SILENT_MS_MAX;
    const entries = isTold ? entriesBehind(s, at) : Number.POSITIVE_INFINITY;
    return { node, at, entries, isHealthy: entries < s.options.lagEntriesMax };
  });
}

/**
 * Whether a majority of the copies, this one among them, hear each other and not the primary: it can
 * commit nothing, and one of them could. A copy that is not level is no witness of that.
 */
export function isDeserted(s: CopyState): boolean {
  if (s.primary === undefined || s.isPrimary || !s.copies.includes(s.self)) return false;
  const isSilent = (at: StatusReport): boolean =>
    !at.isBlank && at.promised === s.promised && at.silentMs >= SILENT_MS_MAX;
  // This copy has no report of itself, so it isn't among them.
  const others = s.copies.filter((node) => {
    const report = s.statusReports.get(node);
    return node !== s.primary && report !== undefined && s.nowMs - report.heardMs < REPORT_MS_MAX && isSilent(report);
  });
  const isLevel = !s.needsState && s.installing === undefined && isHealthy(s);
  return isLevel && isSilent(ownStatusReport(s)) && others.length + 1 >= majority(s.copies.length);
}

/** What was told a while ago has aged since. Answers to appends tell a primary sooner than the next word. */
function reportOf(s: CopyState, node: NodeId): StatusReport | undefined {
  const report = agedReport(s, node);
  const progress = s.isPrimary ? s.progress.get(node) : undefined;
  if (report === undefined || progress === undefined) return report;
  if (progress.match === 0 || progress.isBlank) return report;
  const { match } = progress;
  const isFurther = match > report.last.sequence;
  const last = isFurther ? { epoch: s.log.epochAt(match) ?? report.last.epoch, sequence: match } : report.last;
  return { ...report, last, applied: Math.max(report.applied, progress.applied), isBlank: false };
}

function agedReport(s: CopyState, node: NodeId): StatusReport | undefined {
  const report = s.statusReports.get(node);
  if (report === undefined) return undefined;
  const { heardMs, ...status } = report;
  const ageMs = s.nowMs - heardMs;
  if (node === s.primary) return status;
  return { ...status, lagMs: status.lagMs < 0 ? -1 : status.lagMs + ageMs, silentMs: status.silentMs + ageMs };
}

/** A replica that trails too far, or does not know how far, serves no bounded read. */
export function isHealthy(s: CopyState): boolean {
  return s.isPrimary || entriesBehind(s, { applied: s.applied }) < s.options.lagEntriesMax;
}

function entriesBehind(s: CopyState, { applied }: { readonly applied: number }): number {
  const last = s.isPrimary ? s.log.last : s.primaryLast;
  return last === undefined ? Number.POSITIVE_INFINITY : Math.max(0, last - applied);
}

function lagMs(s: CopyState): number {
  if (s.isPrimary) return 0;
  return s.reads.freshMs === Number.NEGATIVE_INFINITY ? -1 : s.nowMs - s.reads.freshMs;
}

function silentMs(s: CopyState): number {
  return s.isPrimary ? 0 : s.nowMs - Math.max(s.reads.answeredMs, s.followsSinceMs);
}

export function sendStatusReport(s: CopyState, to: NodeId, wantsReply: boolean): void {
  sendDurablePosition(s, to);
  const message = { kind: 'status-report', epoch: s.promised, at: ownStatusReport(s), wantsReply } as const;
  // Only what is on our disk may be told: a promise above all.
  s.sendDurable(to, message);
}

// Detects a copy whose disk was rolled back, for example to an old snapshot. Only the other copies can know it. Each copy
// keeps the farthest position that another copy had reported as durable, and sends it back. A copy that holds less has
// lost what it acknowledged or promised. It reports itself as blank: it has no vote and leads nothing until a primary has
// sent it what it lacks. After a start a copy serves and promises nothing until one member of every majority has
// answered, or 300 ms have passed. A sound copy is never taken for blank, because (epoch, sequence) and promise only rise
// in a log. Limit: a report is lost when every copy that received it has stopped.

function noteDurablePosition(s: CopyState, node: NodeId, { promised, last }: DurablePosition): void {
  const known = s.durablePositions.get(node) ?? NOTHING;
  s.durablePositions.set(node, { promised: Math.max(promised, known.promised), last: farther(last, known.last) });
}

function sendDurablePosition(s: CopyState, node: NodeId): void {
  const { promised, last } = s.durablePositions.get(node) ?? NOTHING;
  s.sendDurable(node, { kind: 'remembered', epoch: promised, last: farther(last, streamed(s, node)) });
}

export function onRemembered(s: CopyState, { epoch, last }: Extract<Message, { kind: 'remembered' }>): void {
  const own = { epoch: s.log.lastEpoch, sequence: s.log.last };
  if (s.isBlank || (epoch <= s.promised && farther(last, own) === own)) return;
  s.wentBack = { from: Math.max(last.sequence, own.sequence), to: own.sequence };
  s.setBlank(true);
  s.abdicate();
  if (epoch > s.promised) s.raisePromise(epoch, undefined);
}

/**
 * A primary sends only entries that its disk has. So if another copy has more of its epoch, this disk has lost them.
 * That copy can't say so after a restart, because it doesn't know the primary yet.
 */
export function checkOwnEntries(s: CopyState): void {
  // A later primary may have cut this log.
  if (s.ownEpoch === 0 || s.promised > s.ownEpoch + 1 || (s.primary ?? s.self) !== s.self) return;
  for (const { last } of s.statusReports.values()) {
    if (last.epoch === s.ownEpoch && last.sequence > s.log.last)
      onRemembered(s, { kind: 'remembered', epoch: last.epoch, last });
  }
}

/** What the stream between a primary and its replica tells, sooner than words do. */
function streamed({ isPrimary, log, primary, progress, promised }: CopyState, node: NodeId): Position {
  if (isPrimary) {
    const sequence = progress.get(node)?.match ?? 0;
    return { epoch: log.epochAt(sequence) ?? 0, sequence };
  }
  // An entry leaves its primary only when that one's own disk has it.
  const isOurs = node === primary && log.lastEpoch === promised;
  return isOurs ? { epoch: promised, sequence: log.last } : NOTHING.last;
}

/** The second where neither is. */
function farther(one: Position, other: Position): Position {
  if (one.epoch !== other.epoch) return one.epoch > other.epoch ? one : other;
  return one.sequence > other.sequence ? one : other;
}
