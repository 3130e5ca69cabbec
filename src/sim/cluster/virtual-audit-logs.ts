// The audit logs in the folder of a simulated node. A drain ends only after the node has handed them over.
//
// `node-folders.ts` has one for each node. It keeps only the position of each line, and the marks of gaps.
import type { AuditHistory } from '../../runtime/ports.ts';
import { type AuditLogWriter, COVERED, encodeLine, lineHeads, markOf, RESUMED } from '../../wire/staff/audit-log.ts';
import { type AuditExtent, type Span, uncovered } from '../../wire/staff/audit-spans.ts';

/** A small page makes a copy take several requests, so that faults can strike in between. */
const PAGE_POSITIONS = 64;

export class VirtualAuditLogs implements AuditHistory {
  readonly #extents = new Map<string, AuditExtent>();
  #changed = (): void => {};

  open(log: string): AuditLogWriter {
    return ({ order, call }) => {
      const { end, gaps } = this.extentOf(log);
      if (order <= end) return;
      const isGap = call === RESUMED;
      this.#extents.set(log, {
        end: order,
        gaps: isGap ? [...gaps, { after: end, upTo: order, isTrimmed: false }] : gaps,
      });
      if (isGap) this.#changed();
    };
  }

  extentOf(log: string): AuditExtent {
    return this.#extents.get(log) ?? { end: 0, gaps: [] };
  }

  logs(): readonly string[] {
    return [...this.#extents.keys()];
  }

  watch(changed: () => void): void {
    this.#changed = changed;
  }

  async extent(log: string): Promise<AuditExtent> {
    return this.extentOf(log);
  }

  async read(log: string, { after, upTo }: Span): Promise<Uint8Array> {
    const { end, gaps } = this.extentOf(log);
    if (end <= after) return new Uint8Array(0);
    const gap = gaps.find((each) => each.upTo > after);
    if (gap !== undefined && gap.after <= after) return encodeLine(markOf(RESUMED, gap.upTo, 0));
    return encodeLine(markOf(COVERED, Math.min(upTo, gap?.after ?? end, after + PAGE_POSITIONS), 0));
  }

  async fill(log: string, { after, upTo }: Span, pages: readonly Uint8Array[]): Promise<void> {
    const { end, gaps } = this.extentOf(log);
    const at = gaps.findIndex((gap) => gap.after === after && gap.upTo === upTo);
    const [last] = lineHeads(pages.at(-1) ?? new Uint8Array(0));
    if (at < 0 || last === undefined) return;
    const sent = { after, upTo: last.order };
    const left = [...(last.call === RESUMED ? [sent] : []), ...uncovered({ after, upTo }, [sent])];
    this.#extents.set(log, { end, gaps: gaps.toSpliced(at, 1, ...left.map((gap) => ({ ...gap, isTrimmed: false }))) });
  }

  remove(log: string): void {
    this.#extents.delete(log);
  }
}
