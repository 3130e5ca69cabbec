// Describes which positions of a log an audit log covers, and which it lacks.
//
// Nodes compare these spans to copy history. `world audit` and `player export` join them to find out whether a history
// is complete.
import { type AuditLine, RESUMED, TRIMMED, UNRECORDED } from './audit-log.ts';
import { boolean, integer, list, object, type Schema } from '../schema.ts';

/** The positions after `after`, up to and including `upTo`. */
export interface Span {
  readonly after: number;
  readonly upTo: number;
}

/** `isTrimmed`: these lines were removed on purpose, so the node doesn't fetch them again. */
export interface AuditGap extends Span {
  readonly isTrimmed: boolean;
}

/** Describes one node's history of a log: all up to `end`, except its gaps. */
export interface AuditExtent {
  readonly end: number;
  readonly gaps: readonly AuditGap[];
}

/** A node gets at most one gap with each snapshot. */
const GAPS_MAX = 1_000_000;
export const position: Schema<number> = integer(0, Number.MAX_SAFE_INTEGER);
export const auditExtent: Schema<AuditExtent> = object({
  end: position,
  gaps: list(object({ after: position, upTo: position, isTrimmed: boolean() }), GAPS_MAX),
});

/** Returns the parts of `whole` that none of the spans covers. */
export function uncovered(whole: Span, spans: readonly Span[]): readonly Span[] {
  const rest: Span[] = [];
  let { after } = whole;
  for (const span of spans.filter((each) => each.after < each.upTo).toSorted((a, b) => a.after - b.after)) {
    rest.push({ after, upTo: Math.min(span.after, whole.upTo) });
    after = Math.max(after, span.upTo);
  }
  return [...rest, { after, upTo: whole.upTo }].filter((each) => each.after < each.upTo);
}

/** Returns the parts of a gap that another node has. */
export function offeredFor(gap: AuditGap, { end, gaps }: AuditExtent): readonly Span[] {
  return gap.isTrimmed ? [] : uncovered({ after: gap.after, upTo: Math.min(gap.upTo, end) }, gaps);
}

export interface LogSpan extends Span {
  readonly log: string;
  /** Says why the node has no earlier line, if that is no fault. */
  readonly earlier?: typeof TRIMMED | typeof UNRECORDED | undefined;
}

/** Follows the lines of one node's audit log. An empty span shows only that the log has come so far. */
export class ReadSpans {
  readonly all: LogSpan[];
  #last: Omit<LogSpan, 'upTo'> & { upTo: number };

  constructor(log: string, after: number) {
    this.#last = { log, after, upTo: after };
    this.all = [this.#last];
  }

  note(lines: readonly AuditLine[]): void {
    for (const line of lines) {
      const { order, call } = line;
      if (order <= this.#last.upTo) continue;
      if (call === RESUMED)
        this.all.push((this.#last = { log: this.#last.log, after: order, upTo: order, earlier: earlierThan(line) }));
      else this.#last.upTo = order;
    }
  }
}

/** A mark carries a whole state only if the log is older than its audit log. */
function earlierThan({ commandId, facts }: AuditLine): LogSpan['earlier'] {
  if (commandId === TRIMMED) return TRIMMED;
  return commandId === UNRECORDED || facts !== undefined ? UNRECORDED : undefined;
}

/** Returns what nobody has of each log. */
export function missingFrom(spans: readonly LogSpan[]): readonly LogSpan[] {
  return [...Map.groupBy(spans, ({ log }) => log)].flatMap(([log, own]) => {
    const upTo = own.reduce((most, span) => Math.max(most, span.upTo), 0);
    return uncovered({ after: 0, upTo }, own).map((span) => ({ log, ...span }));
  });
}
