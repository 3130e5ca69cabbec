// Commands and queries as gateways and services send them, for tests that care only who sent them.
import { encodeCommand, encodeQuery, OF_A_SERVICE } from '../../src/wire/calls/command.ts';

const NO_ARGS = new Uint8Array(0);

/** Session 0 is the world's own. */
export function commandOf(session: number, number: number = 1): Uint8Array {
  return encodeCommand({ ...OF_A_SERVICE, session, number, player: session, call: 'work.do', args: NO_ARGS });
}

/** Player 0 is the world itself. */
export function queryOf(player: number): Uint8Array {
  return encodeQuery({ player, call: 'work.count', args: NO_ARGS });
}
