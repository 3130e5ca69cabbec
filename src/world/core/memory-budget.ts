// The commands by which a leader records how much memory one rule of its log may take, and whether memory is short.
//
// `log-settings.ts` calls it. The heap of a node can't decide an entry, because heaps differ between copies. So the
// leader writes the budget that fits the smallest heap into the log, and every copy goes by that figure.
import { InvalidInputError } from '../../base/errors.ts';
import { BYTES_MAX } from '../../base/rule-memory.ts';
import { type CommandEnvelope, encodeCommand, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { encodeWith, integer } from '../../wire/schema.ts';
import { MEMORY, type Shortage } from '../tables/player-shares.ts';
import { argsOf, mayCommand } from './replies.ts';

export const SET_MEMORY_BUDGET = '$memoryBudget';
const budget = integer(1, BYTES_MAX);

export const SET_SHORTAGE = '$shortOfMemory';
const shortage = integer(MEMORY.enough, MEMORY.full);

export function shortageCommand(said: Shortage): Uint8Array {
  return encodeCommand({ ...OF_A_SERVICE, call: SET_SHORTAGE, args: encodeWith(shortage, said) });
}

/** Returns the shortage that such a command names, or `undefined` if it's invalid. */
export function shortageIn(command: CommandEnvelope): Shortage | undefined {
  const said = argsOf(shortage, command.args);
  return said instanceof InvalidInputError || !mayCommand('service', command) ? undefined : (said as Shortage);
}

export function memoryBudgetCommand(bytes: number): Uint8Array {
  return encodeCommand({ ...OF_A_SERVICE, call: SET_MEMORY_BUDGET, args: encodeWith(budget, bytes) });
}

/** Returns the bytes that such a command names, or `undefined` if it's invalid. */
export function memoryBudgetIn(command: CommandEnvelope): number | undefined {
  const bytes = argsOf(budget, command.args);
  return bytes instanceof InvalidInputError || !mayCommand('service', command) ? undefined : bytes;
}
