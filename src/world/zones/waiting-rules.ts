// Keeps a note for each rule that a zoned log has undone and will run again, and sends the note after its row or player.
//
// `reruns.ts` writes the notes. A note has the rule's seed. A timer's note also holds the rows and players that it reached.
// 1. A row, player or waiting event has at most one note for each rule. That bounds the notes.
// 2. A timer waits only for older notes of its own log, so timers can't deadlock.
import type { LetterBody, MovingRow, PlayerPartition } from '../../wire/zones/zone-letters.ts';
import { post } from './letters.ts';
import { rowId } from './pointers.ts';
import { ANY_HOLD, type WaitingRule } from './zone-state.ts';
import type { Zone } from './zone.ts';
import { playerSubject } from '../division/zone-guard.ts';

/** Each try renews a timer's note. So this time passes only if the timer no longer runs, as after a publish. */
const HOLDS_MS = 5_000;
/** The note of another rule ends after this time. A player may never come near its row again. */
const SEED_MS = 600_000;
const EXPIRED_PER_ENTRY_MAX = 256;

/** Returns the ID of a waiting event's note. */
export function eventSubject(id: number): string {
  return `event ${id}`;
}

/** A rule keeps its place in the order from try to try. */
export function noteRule(zone: Zone, rule: Omit<WaitingRule, 'serial' | 'dueMs'>): void {
  const { rules } = zone.state;
  const serial = rules.get(rule.id)?.serial ?? zone.nextId();
  rules.put({ ...rule, serial, dueMs: zone.nowMs + (rule.holds.length > 0 ? HOLDS_MS : SEED_MS) });
}

/** An event's note stays as long as the event waits. */
export function noteEvent({ state }: Zone, event: number, seed: string, awaits: string = ''): void {
  const id = eventSubject(event);
  state.rules.put({ id, subject: id, rule: '', seed, holds: [], players: [], awaits, serial: event, dueMs: null });
}

export function forgetRule(zone: Zone, { id, holds }: WaitingRule): void {
  zone.state.rules.delete(id);
  if (holds.length > 0 && zone.state.waiting.size > 0) zone.wake('eventsMs');
}

export function hasWaitingTimers({ state: { rules } }: Zone): boolean {
  return rules.size > 0 && rules.count('hold', ANY_HOLD) > 0;
}

/** Returns the ID of the newest timer before `serial` that holds this row or player. */
export function holderOf({ state }: Zone, subject: string, serial: number): string | undefined {
  return newestBefore(state.rules.by('hold', subject), serial);
}

/** Returns the ID of the newest timer before `serial` that holds any row of this table. */
export function holderIn({ state }: Zone, table: string, serial: number): string | undefined {
  const prefix = rowId(table, '');
  const holders = state.rules.by('hold', ANY_HOLD).filter(({ holds }) => holds.some((each) => each.startsWith(prefix)));
  return newestBefore(holders, serial);
}

function newestBefore(notes: readonly WaitingRule[], serial: number): string | undefined {
  let newest: WaitingRule | undefined;
  for (const each of notes) if (each.serial < serial && each.serial > (newest?.serial ?? 0)) newest = each;
  return newest?.id;
}

export function oldestFirst(notes: readonly WaitingRule[]): readonly WaitingRule[] {
  return notes.toSorted((one, other) => one.serial - other.serial);
}

/** Call it before the letter with these rows or partitions, so that their notes arrive first. */
export function sendRules(zone: Zone, to: number, leaving: readonly (MovingRow | PlayerPartition)[]): void {
  const { rules } = zone.state;
  if (rules.size === 0) return;
  const notes = oldestFirst(leaving.flatMap(subjectsOf).flatMap((subject) => rules.by('subject', subject)));
  for (const note of notes) forgetRule(zone, note);
  if (notes.length > 0) post(zone, to, 'rules', notes);
}

function subjectsOf(moved: MovingRow | PlayerPartition): readonly string[] {
  if ('player' in moved) return [playerSubject(moved.player), ...moved.rows.flatMap(subjectsOf)];
  return [rowId(moved.table, moved.key)];
}

export function takeRules(zone: Zone, notes: LetterBody<'rules'>): void {
  for (const note of notes) noteRule(zone, { ...note, awaits: '' });
}

/** Notes need no entry of their own to end, because work that waits for one makes entries. */
export function expireRules(zone: Zone): void {
  const { rules } = zone.state;
  for (let room = EXPIRED_PER_ENTRY_MAX; room > 0 && rules.size > 0; room--) {
    const first = rules.first('dueMs');
    if (first === undefined || (first.dueMs ?? Infinity) > zone.nowMs) return;
    forgetRule(zone, first);
  }
}
