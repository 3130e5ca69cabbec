// Keys for calls from outside: an operator's, and those of a studio's services, such as a web shop.
//
// `bluemarble key` makes them out of the world's key, gateways read them. A key names what it allows and when it ends, with
// a tag over both, so no node has to keep a list of keys.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Secrets } from '../../runtime/ports.ts';
import { seal, unseal } from '../gateway/token.ts';
import { keySigner, type Salts } from '../topology/salts.ts';

/** Beside the first bytes of tokens and slips, which are signed with the same key. */
const KEY_VERSION = 5;
const KEY_BYTES_MAX = 2_048;
export const KEY_NAME_MAX = 32;
export const KEY_CALLS_MAX = 24;
const CALL_NAME_MAX = 64;

export interface ServiceKey {
  /** Whose it is. A command's id counts for this name alone. */
  readonly name: string;
  /** Unix ms. */
  readonly endsAtMs: number;
  /** `feature.call`, each; `undefined` for an operator, who may make them all. */
  readonly calls: readonly string[] | undefined;
}

export function issueKey(secrets: Secrets, { name, endsAtMs, calls }: ServiceKey, salts?: Salts): string {
  const writer = new ByteWriter()
    .u8(KEY_VERSION)
    .text(name)
    .varint(endsAtMs)
    .u8(calls === undefined ? 1 : 0);
  for (const call of calls ?? []) writer.text(call);
  return seal(keySigner(secrets, salts), writer.finish());
}

/** `undefined` for any text that `issueKey` did not make with this world's key and salts. */
export function readKey(secrets: Secrets, text: string, salts?: Salts): ServiceKey | undefined {
  const facts = unseal(keySigner(secrets, salts), text, KEY_BYTES_MAX);
  if (facts === undefined) return undefined;
  try {
    const reader = new ByteReader(facts);
    if (reader.u8() !== KEY_VERSION) return undefined;
    const [name, endsAtMs, isOperator] = [reader.text(KEY_NAME_MAX), reader.varint(), reader.u8() === 1];
    const calls: string[] = [];
    while (reader.remaining > 0) calls.push(reader.text(CALL_NAME_MAX));
    return { name, endsAtMs, calls: isOperator ? undefined : calls };
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}
