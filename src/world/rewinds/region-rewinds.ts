// Keeps the mark of a region or zone: a number that changes with each restore and each forced promotion.
//
// A staff call records it, and a gateway compares it before it answers a repeat (`services/outside/staff-calls.ts`).
// The mark is the sum of two counters. Each is the `answeredBelow` of a reserved session, so it only grows.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { readSession, saveSession, SessionTable } from '../../protocols/session-table.ts';
import type { SessionMachine } from '../../protocols/sessions.ts';
import { decodeReply, encodeCommand, SERVICE_SESSION_END_MS, SERVICE_SESSIONS } from '../../wire/calls/command.ts';
import { isStaffSession, WENT_BACK } from '../../wire/staff/staff-calls.ts';
import { refusal } from '../core/replies.ts';

/** These sessions would belong to sagas of log 0, which doesn't exist. */
const RESTORES: number = SERVICE_SESSIONS + 1;
const FORCED_EPOCH: number = SERVICE_SESSIONS + 2;

type Sessions = Pick<SessionMachine, 'remembered'>;

/** Returns 0 if the log has never gone back. `forcedEpoch` names a forced promotion that the log may still lack. */
export function rewindMark(machine: Sessions, forcedEpoch: number = 0): number {
  return counterIn(machine, RESTORES) + Math.max(forcedEpochIn(machine), forcedEpoch);
}

/** Returns the epoch of the last forced promotion that the log has recorded, or 0. */
export function forcedEpochIn(machine: Sessions): number {
  return counterIn(machine, FORCED_EPOCH);
}

function counterIn(machine: Sessions, id: number): number {
  const session = machine.remembered(id);
  return session === undefined ? 0 : readSession(new ByteReader(session)).answeredBelow;
}

/** Returns the command that records a forced promotion. Only its head counts, and logs refuse its call as unknown. */
export function wentBackCommand(epoch: number): Uint8Array {
  const session = { session: FORCED_EPOCH, sessionExpiresAtMs: SERVICE_SESSION_END_MS, player: 0 };
  return encodeCommand({
    ...session,
    number: epoch,
    answeredBelow: epoch,
    call: WENT_BACK.name,
    args: new Uint8Array(0),
  });
}

/** Changes a restored state's mark, without an entry. `step` is random, so two restores of the same files differ. */
export function noteWentBack(machine: SessionMachine, step: number): void {
  const answeredBelow = counterIn(machine, RESTORES) + step;
  machine.learn(saved({ id: RESTORES, expiresAtMs: SERVICE_SESSION_END_MS, answeredBelow, answers: [] }));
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
