// Reads a whole history through a gateway, for somebody who has a staff key and no world's folder.
//
// `audit.ts` shows it. The gateway allows and records the look, as for the console.
import type { StoryPage } from '../../wire/console/story-page.ts';
import type { Subject } from '../audit/audit-lines.ts';
import type { StaffCall } from '../audit/staff-history.ts';
import type { World } from '../core/world-folder.ts';
import type { NotingPorts } from './calls.ts';
import { askDeskAtGateway } from './gateway-desk.ts';
import { type AuditLineWithStaff, lineOfCall } from '../audit/staff-lines.ts';

const WHY = 'world audit';
const PAGE_LINES = 1_000;

type Page = StoryPage<AuditLineWithStaff>;

/** Returns the oldest line first. If a page can't be read, it prints why and returns `undefined`. */
export async function storyAtGateway(subject: Subject, world: World, ports: NotingPorts): Promise<Page | undefined> {
  const pages: Page[] = [];
  do {
    const beforeMs = pages.at(-1)?.nextMs;
    const page = await pageAbout(subject, beforeMs === undefined ? {} : { beforeMs }, world, ports);
    if (page === undefined) return undefined;
    pages.push(page);
  } while (pages.at(-1)?.nextMs !== undefined);
  return {
    lines: pages.flatMap(({ lines }) => lines).toReversed(),
    notes: [...new Set(pages.flatMap(({ notes }) => notes))],
    isWhole: pages.every(({ isWhole }) => isWhole),
  };
}

async function pageAbout(
  { kind, id }: Subject,
  before: { readonly beforeMs?: number },
  world: World,
  ports: NotingPorts,
): Promise<Page | undefined> {
  if (kind === 'topology') return void ports.terminal.note("Changes of the servers need the world's folder.\n");
  if (kind === 'staff') {
    const log = await askDeskAtGateway(world, { kind: 'staff-log', max: PAGE_LINES, ...before }, ports);
    return log && { ...log, lines: log.lines.map((call: StaffCall) => lineOfCall(call)) };
  }
  const story = await askDeskAtGateway(world, { kind: 'history', of: kind, id, why: WHY, ...before }, ports);
  return (
    story && {
      ...story,
      lines: story.lines.map(({ log: group, facts, ...line }) => ({
        group,
        ...line,
        ...(facts.length > 0 && { facts }),
      })),
    }
  );
}
