// Collects staff calls from the audit log: which staff member did what to which player, and why.
//
// Their rows are in the audit log of the group that records them, and in the archive. `audit.ts` shows them beside the
// goods that they moved. Only files are read, so the world may be running or stopped.
import type { StaffLogLine } from '../../wire/console/call-questions.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import { withoutStamp } from '../../wire/staff/rewind-stamp.ts';
import { LOOKS, STAFF_CALLS, withoutSecrets } from '../../wire/staff/staff-records.ts';
import { plainText } from '../core/lines.ts';
import { TOPOLOGY_CHANGES } from '../../wire/topology/topology-calls.ts';
import { THE_WORLD, TOPOLOGY_CALL, topologyChangeIn } from './topology-changes.ts';

/** The console's staff log shows these calls as they are. */
export type StaffCall = StaffLogLine;

/** Doesn't match inside a string argument, because quotation marks are escaped there. */
const PLAYER = /"player":(\d+)/;
const STATES: readonly string[] = ['waiting', 'asked', 'refused', 'done'];

/** Merges any number of audit logs into the latest state of each staff call. */
export class StaffHistory {
  readonly #calls = new Map<string, StaffCall>();

  /** Records a row. Deletions are ignored, so calls that a log has dropped stay here. */
  note(fact: Fact): void {
    const call = staffCallIn(fact);
    if (call !== undefined) this.add(call);
  }

  add(call: StaffCall): void {
    const key = call.staffCall === 0 ? `${call.by} ${call.args} ${call.atMs}` : String(call.staffCall);
    const known = this.#calls.get(key);
    if (known === undefined || STATES.indexOf(call.state) >= STATES.indexOf(known.state)) this.#calls.set(key, call);
  }

  /** Yields the lines unchanged, and records their staff calls. */
  *reading<Line extends { readonly facts?: readonly Fact[] }>(lines: Iterable<Line>): Generator<Line> {
    for (const line of lines) {
      for (const fact of line.facts ?? []) this.note(fact);
      yield line;
    }
  }

  /** All calls, oldest first. */
  get all(): readonly StaffCall[] {
    return [...this.#calls.values()].toSorted((one, other) => one.atMs - other.atMs || rankOf(one) - rankOf(other));
  }

  /** Returns the calls that caused these lines, and the calls about the player. */
  of(
    { kind, id }: { readonly kind: string; readonly id: number },
    story: readonly { readonly commandId: string }[],
  ): readonly StaffCall[] {
    const isChange = ({ staffCall, call }: StaffCall): boolean => staffCall === 0 && call.startsWith(TOPOLOGY_CALL);
    if (kind === 'topology') return this.all.filter(isChange);
    if (kind === 'staff') return this.all.filter((call) => !isChange(call) || call.by !== THE_WORLD);
    const commands = commandsIn(story);
    return this.all.filter(
      ({ command, player }) => (kind === 'player' && player === id) || (command !== '' && commands.has(command)),
    );
  }
}

/** Orders the calls of one millisecond, because a search may skip a call's first row. Those without a number come last. */
function rankOf({ staffCall }: StaffCall): number {
  return staffCall === 0 ? Number.MAX_SAFE_INTEGER : staffCall;
}

/** Returns `undefined` for a deletion, and for a row of any other table. */
export function staffCallIn({ of, key, row }: Fact): StaffCall | undefined {
  if (row === null) return undefined;
  if (of === TOPOLOGY_CHANGES) return { ...lookIn(row), ...topologyChangeIn(row) };
  if (of === LOOKS) return lookIn(row);
  return of === STAFF_CALLS ? callIn(Number(key), row) : undefined;
}

/** Lists the commands that caused these lines. */
export function commandsIn(story: readonly { readonly commandId: string }[]): ReadonlySet<string> {
  return new Set(story.flatMap(({ commandId }) => commandId.split(' ')));
}

type Row = NonNullable<Fact['row']>;

function callIn(staffCall: number, row: Row): StaffCall {
  const text = (name: string): string => String(row[name] ?? '');
  return {
    ...{
      staffCall,
      atMs: Number(row['atMs'] ?? 0),
      args: text('shownArgs'),
      player: Number(PLAYER.exec(text('shownArgs'))?.[1] ?? 0),
    },
    ...{
      call: text('call'),
      by: text('by'),
      why: text('why'),
      confirmedBy: text('confirmedBy'),
      state: text('state'),
      reason: withoutStamp(text('reason')),
      command: text('command'),
    },
  };
}

function lookIn(row: Row): StaffCall {
  const player = Number(row['player'] ?? 0);
  const seen = {
    call: 'who',
    args: JSON.stringify({ player }),
    state: 'done',
    reason: '',
    command: '',
    confirmedBy: '',
  };
  return {
    ...seen,
    staffCall: 0,
    player,
    atMs: Number(row['atMs'] ?? 0),
    by: String(row['by'] ?? ''),
    why: String(row['why'] ?? ''),
  };
}

/**
 * Redacts a call for the player to read. It drops arguments that name other players. For example, an `world undo` plan
 * lists what each player did and loses.
 */
export function shownTo(player: number, call: StaffCall): StaffCall {
  const namesOthers = [...call.args.matchAll(new RegExp(PLAYER, 'g'))].some(([, named]) => Number(named) !== player);
  const { args, why } = withoutSecrets(call.args, call.why);
  return { ...call, why, args: namesOthers ? '' : args };
}

/** `holdings.give by mara (staff call 4711: ticket 812)` */
export function madeBy({ call, by, why, staffCall, confirmedBy }: StaffCall): string {
  const number = staffCall === 0 ? '' : `staff call ${staffCall}`;
  const about = [number, plainText(why)].filter((part) => part !== '').join(': ');
  return `${call} by ${plainText(by)}${confirmedBy === '' ? '' : ` and ${plainText(confirmedBy)}`}${about === '' ? '' : ` (${about})`}`;
}

/** Formats a call that moved no gold or items, or a call in the list of all staff calls. */
export function staffLine(call: StaffCall): string {
  const { atMs, args, state, reason } = call;
  const ends: Readonly<Record<string, string>> = {
    waiting: ', waits for a second person',
    asked: ', not answered yet',
    refused: `, refused: ${plainText(reason)}`,
  };
  return `${new Date(atMs).toISOString()}  ${madeBy(call)}: ${plainText(args)}${ends[state] ?? ''}`;
}
