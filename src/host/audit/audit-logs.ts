// Reads the audit logs that move gold and items from all nodes of a world, each entry once.
//
// `investigation.ts` opens them, and other machines answer with the same code (`machine-questions.ts`). The world may
// be running or stopped. A member lacks the entries that it received in a snapshot. Another member has those, on this
// machine or another.
import { AuditLogReader } from '../../adapters/node/audit/audit-log-file.ts';
import type { AuditLine, Move } from '../../wire/staff/audit-log.ts';
import { STACKS_FACT } from '../../wire/economy/goods.ts';
import { linesAfter } from '../archive/projector.ts';
import { auditFoldersIn, type World } from '../core/world-folder.ts';
import type { ArchivedLines } from './archived-lines.ts';
import type { ReadMore } from './lines-in-order.ts';

/** The next lines of a log, up to the position `upTo`. With `hasGap`, some earlier lines may be missing. */
export interface LinesPage {
  readonly upTo: number;
  readonly hasGap: boolean;
  readonly lines: readonly AuditLine[];
}

export interface LinesQuestion {
  readonly kind: 'lines';
  readonly log: string;
  readonly after: number;
}

export interface AuditLogs {
  readonly logs: ReadonlyMap<string, ReadMore>;
  /** The logs with entries that no reachable machine had. */
  readonly incomplete: ReadonlySet<string>;
}

export interface RemoteLogSources {
  /** Asks the other machines of the world. */
  readonly askOthers?: ((question: LinesQuestion) => Promise<readonly LinesPage[]>) | undefined;
  /** Supplies the first part of each log, if the world has an archive. */
  readonly archived?: Pick<ArchivedLines, 'next'> | undefined;
}

/** Opens the audit logs of the groups that hold gold and items, or guild members. */
export function openAuditLogs(
  world: World,
  { askOthers = async () => [], archived }: RemoteLogSources = {},
): AuditLogs {
  const here = new LogsInFolder(world);
  const incomplete = new Set<string>();
  const own = world.topology.groups
    .filter(({ features }) => features.includes('holdings') || features.includes('guilds'))
    .map(({ name }) => name);
  const reading = (log: string): ReadMore => {
    let after = 0;
    let isArchived = archived !== undefined;
    return async () => {
      const known = isArchived ? await archived?.next(log, after) : undefined;
      if (known !== undefined) {
        after = known.upTo;
        return known.lines;
      }
      isArchived = false;
      const near = await here.next(log, after);
      const isWhole = near !== undefined && !near.hasGap;
      const pages = isWhole
        ? [near]
        : [...(near === undefined ? [] : [near]), ...(await askOthers({ kind: 'lines', log, after }))];
      // If all pages have gaps, take the one that ends first. After it, some member may be complete again.
      const page = pages.find(({ hasGap }) => !hasGap) ?? pages.toSorted((a, b) => a.upTo - b.upTo)[0];
      if (page === undefined) return undefined;
      if (page.hasGap) incomplete.add(log);
      after = page.upTo;
      return page.lines;
    };
  };
  return { logs: new Map(own.map((log) => [log, reading(log)])), incomplete };
}

/** Reads the audit logs of the nodes on this machine. */
export class LogsInFolder {
  readonly #readers: readonly AuditLogReader[];

  constructor(world: World) {
    this.#readers = auditFoldersIn(world).map((folder) => new AuditLogReader(folder));
  }

  /** Returns the next page, or `undefined` at the end. */
  async next(log: string, after: number): Promise<LinesPage | undefined> {
    const found = linesAfter(this.#readers, log, after);
    if (found === undefined) return undefined;
    const { upTo, hasGap, lines } = found;
    const isBeginning = after === 0 && hasGap && lines.some(({ facts }) => facts !== undefined);
    return { upTo, hasGap: hasGap && !isBeginning, lines: lines.map((line) => withoutOtherFacts(line, isBeginning)) };
  }
}

/**
 * Keeps only the facts about guild members. An audit log that is younger than its world begins with all balances. They
 * become moves, as if the gold were created then.
 */
function withoutOtherFacts({ facts = [], ...line }: AuditLine, isBeginning: boolean): AuditLine {
  const had = !isBeginning
    ? []
    : facts.flatMap(({ of, key, row }): readonly Move[] => {
        if (of === STACKS_FACT && row !== null) {
          const { player, kind, count } = row;
          return [{ from: 0, to: Number(player), isLocked: false, kind: String(kind), count: Number(count) }];
        }
        const isBalance = of === 'balances' && typeof key === 'number' && key > 0;
        return isBalance ? [{ from: 0, to: key, isLocked: false, gold: Number(row?.['gold'] ?? 0) }] : [];
      });
  const members = facts.filter(({ of }) => of === 'guild_members');
  return {
    ...line,
    moves: had.length === 0 ? line.moves : [...had, ...line.moves],
    ...(members.length === 0 ? {} : { facts: members }),
  };
}
