// Remembers the answers to players' commands of zoned features, in the partition of each player.
//
// It does for these commands what `protocols/sessions.ts` does for all others, with the same limits.
// 1. A command runs only in the log that has its caller's partition, and its answer is stored in the same entry. So a
//    repeat may go to any log of the region, and still runs once.
// 2. A session that has ended in one log has ended in each log that gets the partition later, whatever its clock says.
// 3. The region's log keeps what it answered before it had zones. A zone asks for that before it first uses an old session.
import { invariant } from '../../base/errors.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { readSession } from '../../protocols/session-table.ts';
import { OUTSTANDING_MAX, type SessionMachine, type SessionRefusal, WIDE_LIMITS } from '../../protocols/sessions.ts';
import { type CommandEnvelope, decodeReply, encodeReply, SERVICE_SESSIONS } from '../../wire/calls/command.ts';
import { isTextOfJson, layoutOf, type Schema } from '../../wire/schema.ts';
import type { KeptAnswer, KeptSession, LetterBody } from '../../wire/zones/zone-letters.ts';
import { describedVersion } from '../core/feature-versions.ts';
import { refusal } from '../core/replies.ts';
import { post } from './letters.ts';
import type { ZoneState } from './zone-state.ts';
import type { Zone } from './zone.ts';

/** What a remembered answer counts besides its bytes. */
const ANSWER_OVERHEAD_BYTES = 256;
const EXPIRED_PER_ENTRY_MAX = 64;
/** A session with this `answeredBelow` has only late answers. The region's log has the rest, from before it had zones. */
const PARTIAL = 0;

type Caller = Pick<CommandEnvelope, 'player' | 'session'>;

function idOf({ player, session }: Caller): string {
  return `${player} ${session}`;
}

export function hasEnded(zone: Zone, expiresAtMs: number): boolean {
  return expiresAtMs <= Math.max(zone.nowMs, zone.head.othersMs);
}

/** Returns the caller's session, or `undefined` while a zone must first ask its region. The partition must be here. */
export function sessionOf(zone: Zone, command: CommandEnvelope): KeptSession | undefined {
  const { session, sessionExpiresAtMs: expiresAtMs } = command;
  const own = zone.state.sessions.get(idOf(command));
  if (own !== undefined && own.answeredBelow !== PARTIAL) return own;
  if (!zone.isRegion && expiresAtMs <= zone.head.earlierUntilMs) return undefined;
  return withLate(zone.state.earlier.get(session) ?? { session, expiresAtMs, answeredBelow: 1, answers: [] }, own);
}

/** Returns the reply to a command that must not run: its first answer, or a session's refusal. */
export function replyWithoutRunning(
  zone: Zone,
  known: KeptSession,
  command: CommandEnvelope,
  value: Schema<unknown>,
): Uint8Array | undefined {
  if (known.expiresAtMs !== command.sessionExpiresAtMs) return refusal('session-mismatch', zone.index);
  const given = known.answers.find(({ number }) => number === command.number);
  if (given === undefined) {
    const reason = refusalOf(zone, known, command);
    return reason && refusal(reason, zone.index);
  }
  const isReadable =
    given.layout === 0 || given.layout === layoutNumber(value) || decodeReply(given.reply).kind !== 'done';
  return isReadable ? given.reply : refusal('already-answered', zone.index);
}

function refusalOf({ state, head }: Zone, known: KeptSession, command: CommandEnvelope): SessionRefusal | undefined {
  const below = answeredBelow(known, command);
  if (command.number < below) return 'already-answered';
  if (command.number >= below + OUTSTANDING_MAX) return 'too-many-outstanding';
  const { sessionsMax, rememberedBytesMax, bytesPerSession } = WIDE_LIMITS;
  if (state.sessions.size >= sessionsMax && !state.sessions.has(idOf(command))) return 'too-many-sessions';
  const isFull = head.answerBytes >= rememberedBytesMax + bytesPerSession * state.sessions.size;
  return isFull && known.answers.some(({ number }) => number >= below) ? 'too-many-outstanding' : undefined;
}

/** A command that is still asked is not answered, whatever it says about itself. */
function answeredBelow(known: KeptSession, command: CommandEnvelope): number {
  return Math.max(known.answeredBelow, Math.min(command.answeredBelow, command.number));
}

export function remember(
  zone: Zone,
  known: KeptSession,
  command: CommandEnvelope,
  { reply, value }: { readonly reply: Uint8Array; readonly value: Schema<unknown> },
): void {
  const below = answeredBelow(known, command);
  invariant(zone.has(command.player), "a command counts only in the log that has its caller's partition");
  invariant(
    known.answers.every(({ number }) => number !== command.number),
    'a command runs once',
  );
  invariant(
    command.number >= below && command.number < below + OUTSTANDING_MAX,
    "a command runs only within its session's window",
  );
  invariant(!hasEnded(zone, known.expiresAtMs), 'no command of an ended session runs');
  const answer = { number: command.number, layout: layoutNumber(value), reply };
  const answers = [...known.answers.filter(({ number }) => number >= below), answer];
  store(zone.state, command.player, { ...known, answeredBelow: below, answers });
}

/** Replaces the answer of a command that has asked another log. The caller's partition must be here. */
export function answerLate(zone: Zone, late: Caller & Pick<KeptAnswer, 'number' | 'reply'>): void {
  const { player, session, number, reply } = late;
  invariant(zone.has(player), "a late answer is stored in its caller's partition");
  const { earlierUntilMs: expiresAtMs } = zone.head;
  const known = zone.state.sessions.get(idOf(late)) ?? { session, expiresAtMs, answeredBelow: PARTIAL, answers: [] };
  const answers = [{ number, layout: 0, reply }];
  const isPartial = known.answeredBelow === PARTIAL;
  store(
    zone.state,
    player,
    isPartial ? { ...known, answers: [...known.answers, ...answers] } : withLate(known, { answers }),
  );
}

/** Replaces those answers of a session for which there is a late one. */
function withLate(known: KeptSession, late: Pick<KeptSession, 'answers'> | undefined): KeptSession {
  const answers = known.answers.map((each) => {
    return { ...each, reply: late?.answers.find(({ number }) => number === each.number)?.reply ?? each.reply };
  });
  return { ...known, answers };
}

function store({ sessions, head }: ZoneState, player: number, known: KeptSession): void {
  const id = idOf({ player, session: known.session });
  const more = bytesOf(known) - bytesOf(sessions.get(id));
  sessions.put({ ...known, id, player });
  if (more !== 0) head.update({ answerBytes: head.get().answerBytes + more });
}

function forget({ sessions, head }: ZoneState, known: KeptSession & { readonly id: string }): void {
  sessions.delete(known.id);
  head.update({ answerBytes: head.get().answerBytes - bytesOf(known) });
}

function bytesOf(known: KeptSession | undefined): number {
  return known?.answers.reduce((sum, { reply }) => sum + reply.length + ANSWER_OVERHEAD_BYTES, 0) ?? 0;
}

export function takeSessions({ state }: Zone, player: number): readonly KeptSession[] {
  const all = state.sessions.by('player', player);
  for (const known of all) forget(state, known);
  return all;
}

/** Each answer gets this entry's position, because a gateway waits for that position before the player's next read. */
export function putSessions(zone: Zone, player: number, sessions: readonly KeptSession[]): void {
  for (const known of sessions) {
    const answers = known.answers.map((each) => ({
      ...each,
      reply: encodeReply({ ...decodeReply(each.reply), order: zone.index }),
    }));
    store(zone.state, player, { ...known, answers });
  }
}

/** Sessions that end need no entry of their own: the next entries find them ended. */
export function expireSessions(zone: Zone): void {
  const { sessions, earlier } = zone.state;
  for (let room = EXPIRED_PER_ENTRY_MAX; room > 0; room--) {
    const [own, old] = [sessions.first('expiresAtMs'), earlier.first('expiresAtMs')];
    if (own !== undefined && hasEnded(zone, own.expiresAtMs)) forget(zone.state, own);
    else if (old !== undefined && hasEnded(zone, old.expiresAtMs)) earlier.delete(old.session);
    else return;
  }
}

export function askEarlier(zone: Zone, { player, session, sessionExpiresAtMs: expiresAtMs }: CommandEnvelope): void {
  if (zone.asks(idOf({ player, session }), [])) post(zone, zone.region, 'askEarlier', { player, session, expiresAtMs });
}

export function answerAskEarlier(zone: Zone, asked: LetterBody<'askEarlier'>, origin: number): void {
  const { player, session, expiresAtMs } = asked;
  const known = zone.state.earlier.get(session) ?? { session, expiresAtMs, answeredBelow: 1, answers: [] };
  post(zone, origin, 'earlier', { player, session: known });
}

/** If the partition has got this session meanwhile, it has all that this letter could say. */
export function takeEarlier(zone: Zone, { player, session: known }: LetterBody<'earlier'>): void {
  const { asked, held, sessions } = zone.state;
  const id = idOf({ player, session: known.session });
  asked.delete(id);
  const own = sessions.get(id);
  if (held.has(player) && (own?.answeredBelow ?? PARTIAL) === PARTIAL)
    putSessions(zone, player, [withLate(known, own)]);
}

/**
 * Makes the log's own sessions and those of `$zones` know the same answers. A region's log does this when `$zones` joins,
 * and when other features become zoned. It has all partitions then. It commits as it goes, because no entry may change
 * so many rows.
 */
export function shareAnswers(state: ZoneState, own: Pick<SessionMachine, 'learn' | 'all'>): void {
  for (const known of [...state.sessions]) {
    const writer = new ByteWriter().varint(known.session).varint(known.expiresAtMs).varint(known.answeredBelow);
    for (const { number, reply } of known.answers) writer.varint(number).bytes(reply);
    if (known.answeredBelow !== PARTIAL) own.learn(writer.varint(0).finish());
    forget(state, known);
    state.undoLog.commit();
  }
  let { earlierUntilMs } = state.head.get();
  for (const bytes of own.all()) {
    const { id: session, expiresAtMs, answeredBelow: below, answers } = readSession(new ByteReader(bytes));
    if (session >= SERVICE_SESSIONS) continue;
    const kept = answers.map(({ number, reply }) => ({ number, layout: 0, reply }));
    state.earlier.put({ session, expiresAtMs, answeredBelow: below, answers: kept });
    earlierUntilMs = Math.max(earlierUntilMs, expiresAtMs);
    state.undoLog.commit();
  }
  state.head.update({ earlierUntilMs });
}

const layouts = new WeakMap<object, number>();

/** After a publish, a repeat gets its first answer only if the call still describes its result in the same way. */
function layoutNumber(value: Schema<unknown>): number {
  const known = layouts.get(value);
  if (known !== undefined) return known;
  const number = value.form === undefined || isTextOfJson(value) ? 0 : describedVersion(layoutOf(value.form));
  layouts.set(value, number);
  return number;
}
