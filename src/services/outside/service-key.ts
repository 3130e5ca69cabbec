// Keys for calls from outside: an operator's, and those of a studio's services, such as a web shop.
//
// `bluemarble access service-key` makes them out of the world's key, gateways read them. A key names what it allows and
// when it ends, with a tag over both, so no node needs a list of keys. Only after a drain does `issued-keys.ts` look a
// key up.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Entropy, Secrets } from '../../runtime/ports.ts';
import { seal, unseal } from '../log-ins/token.ts';
import { keySigner, type Salts } from '../topology/salts.ts';

/** Beside the first bytes of tokens and slips, which are signed with the same key. */
const KEY_VERSION = 5;
const KEY_BYTES_MAX = 2_048;
export const KEY_NAME_MAX = 32;
export const KEY_CALLS_MAX = 24;
const CALL_NAME_MAX = 64;
/** A key's secret stands among its calls behind this mark. A key from before 0.3.0 has none. */
const SECRET_MARK = ' ';
const SECRET_VERSION = 254;
const SECRET_BYTES = 16;

export interface ServiceKey {
  /** Whose it is. A command's id counts for this name alone. */
  readonly name: string;
  /** Unix ms. */
  readonly endsAtMs: number;
  /** `feature.call`, each; `undefined` for an operator, who may make them all. */
  readonly calls: readonly string[] | undefined;
}

/** With `entropy`, the key gets a secret, which it needs to outlast a drain. */
export function issueKey(
  secrets: Secrets,
  { name, endsAtMs, calls }: ServiceKey,
  salts?: Salts,
  entropy?: Entropy,
): string {
  const writer = new ByteWriter()
    .u8(KEY_VERSION)
    .text(name)
    .varint(endsAtMs)
    .u8(calls === undefined ? 1 : 0);
  for (const call of calls ?? []) writer.text(call);
  const secret = entropy && Uint8Array.of(SECRET_VERSION, ...entropy.bytes(SECRET_BYTES));
  if (secret !== undefined) writer.text(SECRET_MARK + seal(keySigner(secrets, undefined), secret));
  return seal(keySigner(secrets, salts), writer.finish());
}

/** `undefined` for any text that `issueKey` did not make with this world's key and salts. */
export function readKey(secrets: Secrets, text: string, salts?: Salts): ServiceKey | undefined {
  return readFacts(unseal(keySigner(secrets, salts), text, KEY_BYTES_MAX))?.key;
}

/** Returns what a key claims, if this `world.key` has signed its secret. Only the list of issued keys proves the claim. */
export function claimOfKey(secrets: Secrets, text: string): ServiceKey | undefined {
  const read = readFacts(unseal({ sign: (facts) => facts, verify: () => true }, text, KEY_BYTES_MAX));
  return unseal(keySigner(secrets, undefined), read?.secret ?? '')?.[0] === SECRET_VERSION ? read?.key : undefined;
}

function readFacts(
  facts: Uint8Array | undefined,
): { readonly key: ServiceKey; readonly secret: string | undefined } | undefined {
  if (facts === undefined) return undefined;
  try {
    const reader = new ByteReader(facts);
    if (reader.u8() !== KEY_VERSION) return undefined;
    const [name, endsAtMs, isOperator] = [reader.text(KEY_NAME_MAX), reader.varint(), reader.u8() === 1];
    const calls: string[] = [];
    while (reader.remaining > 0) calls.push(reader.text(CALL_NAME_MAX));
    const secret = calls.at(-1)?.startsWith(SECRET_MARK) === true ? calls.pop()?.slice(SECRET_MARK.length) : undefined;
    return { key: { name, endsAtMs, calls: isOperator ? undefined : calls }, secret };
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}
