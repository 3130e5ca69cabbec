// The two requests by which nodes compare and copy audit logs, and the copying of one gap.
//
// `history-keeper.ts` decides when to ask, and whom.
import type { NodeId } from '../../base/id.ts';
import type { AuditHistory } from '../../runtime/ports.ts';
import { lineHeads, RESUMED } from '../../wire/staff/audit-log.ts';
import { type AuditExtent, auditExtent, offeredFor, position, type Span } from '../../wire/staff/audit-spans.ts';
import { decodeWith, encodeWith, object, text } from '../../wire/schema.ts';
import type { NodeRequests } from '../links/node-requests.ts';

const EXTENT = 'audit-extent';
const LINES = 'audit-lines';
const ANSWER_MS_MAX = 5_000;
/** Copied lines wait in memory until they make a file of this size. */
const FILE_BYTES: number = 16 * 1024 * 1024;

const logName = text(0, 32);
const linesAsked = object({ log: logName, after: position, upTo: position });
const extentSent = object({ extent: auditExtent, applied: position });

export interface HistoryReport {
  readonly node: NodeId;
  readonly extent: AuditExtent;
  /** The node has no further gap up to this position. It's 0 if the node doesn't run the log. */
  readonly applied: number;
}

export interface HistoryExchangeOptions {
  readonly files: AuditHistory;
  readonly requests: Pick<NodeRequests, 'ask' | 'serve'>;
  appliedIn(log: string): number;
  /** Another node has asked what this one has. */
  compared(log: string, node: NodeId): void;
}

export class HistoryExchange {
  readonly #o: HistoryExchangeOptions;

  constructor(options: HistoryExchangeOptions) {
    this.#o = options;
    const { files, requests } = options;
    requests.serve(EXTENT, async (body, from) => {
      const log = decodeWith(logName, body);
      // Read this first, because a snapshot may bring a new gap meanwhile.
      const applied = options.appliedIn(log);
      options.compared(log, from);
      return encodeWith(extentSent, { applied, extent: await files.extent(log) });
    });
    requests.serve(LINES, async (body) => {
      const { log, ...span } = decodeWith(linesAsked, body);
      return files.read(log, span);
    });
  }

  /** Returns the reports of those nodes that answer. */
  async reports(log: string, nodes: readonly NodeId[]): Promise<readonly HistoryReport[]> {
    const asked = nodes.map(async (node) => {
      const reply = await this.#o.requests.ask(node, EXTENT, encodeWith(logName, log), ANSWER_MS_MAX);
      return reply === undefined ? [] : [{ node, ...decodeWith(extentSent, reply) }];
    });
    return (await Promise.all(asked)).flat();
  }

  /** Copies at most one file into this node's gaps. Returns false if none of these nodes sent anything. */
  async copySome(log: string, reports: readonly HistoryReport[]): Promise<boolean> {
    const { files } = this.#o;
    for (const gap of (await files.extent(log)).gaps) {
      const offers = reports.flatMap(({ node, extent }) => offeredFor(gap, extent).map((span) => ({ node, ...span })));
      for (const { node, after, upTo } of offers.toSorted((a, b) => a.after - b.after)) {
        // If the sender lacks the start too, its mark divides the gap. The next call fills the later part.
        const pages = await (after > gap.after
          ? this.#markAt(node, log, after)
          : this.#lines(node, log, { after, upTo }));
        if (pages.length === 0) continue;
        await files.fill(log, gap, pages);
        return true;
      }
    }
    return false;
  }

  async #markAt(node: NodeId, log: string, order: number): Promise<readonly Uint8Array[]> {
    const page = await this.#page(node, log, { after: order - 1, upTo: order });
    const [head] = lineHeads(page);
    return head?.call === RESUMED && head.order === order ? [page] : [];
  }

  async #lines(node: NodeId, log: string, span: Span): Promise<readonly Uint8Array[]> {
    const pages: Uint8Array[] = [];
    for (let { after } = span, bytes = 0; after < span.upTo && bytes < FILE_BYTES;) {
      const page = await this.#page(node, log, { after, upTo: span.upTo });
      const last = [...lineHeads(page)].at(-1);
      if (last === undefined || last.call === RESUMED) break;
      pages.push(page);
      [after, bytes] = [last.order, bytes + page.length];
    }
    return pages;
  }

  async #page(node: NodeId, log: string, span: Span): Promise<Uint8Array> {
    const body = encodeWith(linesAsked, { log, ...span });
    return (await this.#o.requests.ask(node, LINES, body, ANSWER_MS_MAX)) ?? new Uint8Array(0);
  }
}
