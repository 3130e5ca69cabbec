// Reads the staff's calls and looks that belong to a history from the archive.
//
// `staff/audit.ts` merges them with those of the audit logs. With a limit, it reads only the newest rows of each table.
import type { Archive, LoggedLine, NewestRows } from '../../runtime/ports.ts';
import { SERVICE_SESSIONS } from '../../wire/calls/command.ts';
import { LOOKS, STAFF_CALLS } from '../../wire/staff/staff-records.ts';
import { TOPOLOGY_CHANGES } from '../../wire/topology/topology-calls.ts';
import { isWithin, type StoryLimit, type Subject } from './audit-lines.ts';
import { type StaffCall, staffCallIn, StaffHistory } from './staff-history.ts';

type Search = readonly [of: string, column: string, texts: readonly string[]];

interface Found {
  readonly calls: readonly StaffCall[];
  /** Whether the limit may have left older calls out. */
  readonly isCut: boolean;
}

export function newestWithin({ beforeMs, lines }: StoryLimit): NewestRows {
  return { beforeMs: beforeMs ?? Number.MAX_SAFE_INTEGER, moments: lines };
}

/** Returns `undefined` if the archive doesn't answer. */
export async function archivedStaff(
  archive: Pick<Archive, 'things'>,
  { kind, id }: Subject,
  story: readonly LoggedLine[],
  limit?: StoryLimit,
): Promise<Found | undefined> {
  // Players' own commands have lower session numbers.
  const commands = story
    .flatMap(({ line }) => line.commandId.split(' '))
    .filter((command) => Number(command.split('.', 1)[0]) >= SERVICE_SESSIONS);
  const whole: Search[] = id === 0 ? [[TOPOLOGY_CHANGES, 'parts', ['']]] : [];
  if (commands.length > 0) whole.push([STAFF_CALLS, 'command', commands]);
  const wanted = kind === 'player' ? { ...limit, player: id } : (limit ?? {});
  const history = new StaffHistory();
  let isCut = false;
  for (const search of [...whole, ...(kind === 'item' ? [] : searchesFor(wanted))]) {
    const found = await read(archive, search, limit && !whole.includes(search) ? { ...limit, ...wanted } : undefined);
    if (found === undefined) return undefined;
    for (const call of found.calls) history.add(call);
    isCut ||= found.isCut;
  }
  return { calls: history.all, isCut };
}

function searchesFor({ player, by }: Pick<StoryLimit, 'player' | 'by'>): readonly Search[] {
  if (typeof player === 'number')
    return [
      [STAFF_CALLS, 'shownArgs', [`"player":${player}`]],
      [LOOKS, 'player', [String(player)]],
    ];
  const confirmed: readonly Search[] = typeof by === 'string' ? [[STAFF_CALLS, 'confirmedBy', [by]]] : [];
  return [[STAFF_CALLS, 'by', [by ?? '']], [LOOKS, 'by', [by ?? '']], ...confirmed];
}

/** A search for player 12 also finds player 120. So it reads on until it has enough calls that the limit wants. */
async function read(archive: Pick<Archive, 'things'>, search: Search, limit?: StoryLimit): Promise<Found | undefined> {
  const calls: StaffCall[] = [];
  for (let newest = limit && newestWithin(limit); ;) {
    const found = await archive.things(...search, newest);
    if (found.kind !== 'done') return undefined;
    const page = found.value.flatMap((fact) => staffCallIn(fact) ?? []);
    if (limit === undefined || newest === undefined) return { calls: page, isCut: false };
    for (const call of page) if (isWithin(limit, call.atMs, call)) calls.push(call);
    const isCut = page.length >= newest.moments;
    if (!isCut || calls.length >= limit.lines) return { calls, isCut };
    newest = { ...newest, beforeMs: page.reduce((first, { atMs }) => Math.min(first, atMs), Infinity) };
  }
}
