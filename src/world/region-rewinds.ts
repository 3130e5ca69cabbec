// Keeps the time at which a region or zone last went back, by a restore or a forced promotion.
//
// A gateway asks for it before it answers a repeated staff call (`services/outside/staff-calls.ts`).
// The time is the `answeredBelow` of a reserved session. So it only grows, and 0.2.0 saves and replays it too.
import { ByteReader, ByteWriter } from '../base/bytes.ts';
import { readSession, saveSession, SessionTable } from '../protocols/session-table.ts';
import type { SessionMachine } from '../protocols/sessions.ts';
import { decodeReply, encodeCommand, SERVICE_SESSION_END_MS, SERVICE_SESSIONS } from '../wire/calls/command.ts';
import { isStaffSession, WENT_BACK } from '../wire/staff/staff-calls.ts';
import { refusal } from './replies.ts';

/** This session would belong to a saga of log 0, which doesn't exist. */
const SESSION: number = SERVICE_SESSIONS + 1;

/** Returns 0 if the log has never gone back. */
export function wentBackMs(machine: Pick<SessionMachine, 'remembered'>): number {
  const session = machine.remembered(SESSION);
  return session === undefined ? 0 : readSession(new ByteReader(session)).answeredBelow;
}

/** Returns the command that records the time. Only its head counts, and logs refuse its call as unknown. */
export function wentBackCommand(atMs: number): Uint8Array {
  const session = { session: SESSION, sessionExpiresAtMs: SERVICE_SESSION_END_MS, player: 0 };
  return encodeCommand({
    ...session,
    number: atMs,
    answeredBelow: atMs,
    call: WENT_BACK.name,
    args: new Uint8Array(0),
  });
}

/** Records the time in a restored state, without an entry. */
export function noteWentBack(machine: SessionMachine, atMs: number): void {
  machine.learn(saved({ id: SESSION, expiresAtMs: SERVICE_SESSION_END_MS, answeredBelow: atMs, answers: [] }));
}

/**
 * Returns a session as a restored log keeps it. The log of staff calls may still wait for an answer from before the
 * restore, and must not take it for a new one.
 */
export function withoutStaffValues(bytes: Uint8Array): Uint8Array {
  const session = readSession(new ByteReader(bytes));
  if (!isStaffSession(session.id)) return bytes;
  const answers = session.answers.map(({ number, reply }) => {
    const { kind, order } = decodeReply(reply);
    return { number, reply: kind === 'done' ? refusal('already-answered', order) : reply };
  });
  return saved({ ...session, answers });
}

function saved({ id, expiresAtMs, answeredBelow, answers }: ReturnType<typeof readSession>): Uint8Array {
  const [table, writer] = [new SessionTable(), new ByteWriter()];
  const session = table.open(id, expiresAtMs);
  table.forgetBelow(session, answeredBelow);
  for (const { number, reply } of answers) table.remember(session, number, reply);
  saveSession(writer, session);
  return writer.finish();
}
