// Tells from the first bytes of a call who sent it.
//
// Leaders and gateways ask when they are overloaded: players wait or are refused, and the world's own calls go on.
import { ByteReader } from '../../base/bytes.ts';
import { InvalidInputError, readable } from '../../base/errors.ts';
import { decodeCommandHead, playerOfCommand, SERVICE_SESSIONS } from './command.ts';

/**
 * - `player`: a player's session.
 * - `service`: a session of our own services, such as a saga's.
 * - `world`: no session, such as events between logs, placement, log-ins and the turns of creatures.
 */
export type Sender = 'player' | 'service' | 'world';

export interface CommandSession {
  readonly sender: Sender;
  readonly session: number;
  readonly number: number;
}

const NO_SESSION: CommandSession = { sender: 'world', session: 0, number: 0 };

/** Bytes that are no command have no session. The state machine rejects them. */
export function sessionOfCommand(command: Uint8Array): CommandSession {
  try {
    const { session, number } = decodeCommandHead(command);
    if (session === 0) return NO_SESSION;
    return { sender: session < SERVICE_SESSIONS ? 'player' : 'service', session, number };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return NO_SESSION;
  }
}

/** Returns the player who makes the call, or 0 for the world's own calls and for bytes that are no call. */
export function playerOfCall(mode: 'command' | 'query', body: Uint8Array): number {
  return readable(body, mode === 'command' ? playerOfCommand : playerOfQuery) ?? 0;
}

function playerOfQuery(body: Uint8Array): number {
  return new ByteReader(body).varint();
}

export function isFromPlayer(mode: 'command' | 'query', body: Uint8Array): boolean {
  return mode === 'command' ? sessionOfCommand(body).sender === 'player' : playerOfCall(mode, body) !== 0;
}
