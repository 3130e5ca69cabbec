// Keys with which the console calls gateways in one person's name.
//
// The console signs one for each call, so it never keeps a person's own key. Gateways read them. Such a key names the
// person and the number of their key. So the log of staff calls decides exactly as for that key, also after a revocation.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Secrets } from '../../runtime/ports.ts';
import { seal, unseal } from '../log-ins/token.ts';
import { keySigner, type Salts } from '../topology/salts.ts';
import type { CallerKey } from './caller-key.ts';

/** Beside the first bytes of everything else that is signed with the world's key. */
const KEY_VERSION = 40;
const NAME_MAX = 64;

/** The number 0 stands for the developer who runs `dev`, and has the world's key. */
export interface ConsoleKey extends CallerKey {
  /** Unix ms. */
  readonly endsAtMs: number;
}

export function issueConsoleKey(secrets: Secrets, { name, number, endsAtMs }: ConsoleKey, salts?: Salts): string {
  const facts = new ByteWriter().u8(KEY_VERSION).text(name).varint(number).varint(endsAtMs).finish();
  return seal(keySigner(secrets, salts), facts);
}

/** Returns `undefined` for any text that `issueConsoleKey` did not make with this world's key and salts. */
export function readConsoleKey(secrets: Secrets, text: string, salts?: Salts): ConsoleKey | undefined {
  const facts = unseal(keySigner(secrets, salts), text, 2 * NAME_MAX);
  if (facts === undefined) return undefined;
  try {
    const reader = new ByteReader(facts);
    if (reader.u8() !== KEY_VERSION) return undefined;
    return { name: reader.text(NAME_MAX), number: reader.varint(), endsAtMs: reader.varint() };
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}
