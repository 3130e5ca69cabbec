// Arguments and answers of calls, between a feature and the bytes of its log.
//
// `group-machine` reads queries with it, `entry-work` commands.
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import {
  type CommandEnvelope,
  decodeReply,
  encodeDone,
  encodeReply,
  type GroupRefusal,
  SERVICE_SESSIONS,
} from '../../wire/calls/command.ts';
import type { SanctionRefusal } from '../../wire/staff/sanction-calls.ts';
import { isExact } from '../../wire/exact-schemas.ts';
import { FRAME_BYTES_MAX } from '../../wire/peers/frame.ts';
import { decodeWith, encodeExactly, type Schema } from '../../wire/schema.ts';
import type { Caller } from './feature.ts';
import { isOwnFeature } from './stock-mark.ts';
import type { RunningFeature } from './running-features.ts';

export { readable } from '../../base/errors.ts';

/** Leaves room in a frame for its head, and for the reply of `shards.carry` around a command's own. */
const COMMAND_REPLY_BYTES_MAX: number = FRAME_BYTES_MAX - 96;

/** An answer without a described shape has more characters than it may. */
export class LongAnswerError extends InvalidInputError {}

export function mayAsk(by: Caller, isPlayer: boolean): boolean {
  return (by === 'player' || by === 'gateway') === isPlayer;
}

/** Our own services and operators come without player, and with no session or one of theirs; a mixture is neither. */
export function mayCommand(by: Caller, command: Pick<CommandEnvelope, 'player' | 'session'>): boolean {
  const isPlayer = command.player > 0;
  const isService = command.session === 0 || command.session >= SERVICE_SESSIONS;
  return isPlayer !== isService && mayAsk(by, isPlayer);
}

/** The error that says what is wrong with them, or the arguments. */
export function argsOf<Args>(schema: Schema<Args>, bytes: Uint8Array): Args | InvalidInputError {
  try {
    return decodeWith(schema, bytes);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause;
    throw cause;
  }
}

/** Throws where a studio's feature answers something else than it has described. */
export function replyOf(
  {
    part,
    call,
  }: { readonly part: Pick<RunningFeature, 'feature'>; readonly call: { readonly value: Schema<unknown> } },
  decision: Decision<unknown>,
  order: number,
): Uint8Array {
  if (!isOwnFeature(part.feature)) return valueReply(call.value, decision, order);
  mustBeDecision(decision);
  if (decision.kind === 'rejected') {
    const reply = valueReply(call.value, decision, order);
    // This throws for a reason that no gateway could read.
    decodeReply(reply);
    return reply;
  }
  if (isExact(call.value)) return encodeDone(order, call.value, decision.value);
  return encodeReply({ kind: 'done', order, value: encodeExactly(call.value, decision.value) });
}

/** Throws for a command's reply that no node could send. The command is then rolled back, so its refusal is true. */
export function sendable(reply: Uint8Array): Uint8Array {
  if (reply.length <= COMMAND_REPLY_BYTES_MAX) return reply;
  throw new InvalidInputError(
    `its answer has ${reply.length} bytes, and may have ${COMMAND_REPLY_BYTES_MAX}: return less`,
  );
}

/** Returns the refusal of a query that has thrown. */
export function thrownQueryReply(cause: unknown, order: number): Uint8Array {
  if (!(cause instanceof LongAnswerError)) return refusal('faulty-call', order);
  return encodeReply({ ...rejected('answer-too-long', cause.message), order });
}

function mustBeDecision(decision: unknown): void {
  const isObject = typeof decision === 'object' && decision !== null;
  if (isObject && 'kind' in decision && (decision.kind === 'done' || decision.kind === 'rejected')) return;
  const what = isObject && 'then' in decision ? 'a promise' : String(decision);
  throw new InvalidInputError(`it returned ${what}, and neither done(...) nor rejected(...): it must decide at once`);
}

export function valueReply(schema: Schema<unknown>, decision: Decision<unknown>, order: number): Uint8Array {
  if (decision.kind === 'rejected') return encodeReply({ ...decision, order });
  return encodeDone(order, schema, decision.value);
}

export function refusal(reason: GroupRefusal | SanctionRefusal, order: number, detail?: string): Uint8Array {
  return encodeReply({ ...rejected(reason, detail), order });
}
