// Keys of a studio's programs, as the log of staff calls knows them: each can be revoked.
//
// `bluemarble access keys add` makes one. Its text has a name and a number, signed with the world's key, so a gateway
// refuses an invented one by itself. What it may do is in that log (`system/staff-callers.ts`), which never gets the
// text. The number is a hash of a secret in the text. So a folder with the log and the world's key can't make the key
// again.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Entropy, Secrets } from '../../runtime/ports.ts';
import { isCallerKey, KEY_BEGINS } from '../../wire/staff/outside-call.ts';
import { seal, unseal } from '../log-ins/token.ts';
import type { Salts } from '../topology/salts.ts';
import { toBase64Url } from '../../base/base64url.ts';

/** Beside the first bytes of everything else that is signed with the world's key. */
const KEY_VERSION = 16;
const NAME_MAX = 64;
const SECRET_BYTES = 16;
/** The log's numbers have only 53 bits. With these rounds, finding a secret for one takes about 2^65 hashes. */
const ROUNDS = 4_096;
/** Beyond this many keys, a node forgets all and checks each again. */
const PROVEN_MAX = 4_096;

export interface CallerKey {
  /** Of the program. */
  readonly name: string;
  /** Another key of the same program has another number. */
  readonly number: number;
}

export interface ReadCallerKey extends CallerKey {
  /** It's empty in a key from before 0.3.0. */
  readonly secret: string;
}

export function makeCallerKey(secrets: Secrets, entropy: Entropy, name: string): CallerKey & { readonly text: string } {
  const secret = entropy.bytes(SECRET_BYTES);
  const number = numberOf(secrets, name, toBase64Url(secret));
  const facts = new ByteWriter().u8(KEY_VERSION).text(name).varint(number).raw(secret).finish();
  return {
    name,
    number,
    text: KEY_BEGINS + seal(secrets.staff ?? secrets, facts),
  };
}

/** `undefined` for any text that `makeCallerKey` did not make with this world's key. */
export function readCallerKey(secrets: Secrets, text: string): ReadCallerKey | undefined {
  const facts = isCallerKey(text)
    ? unseal(secrets.staff ?? secrets, text.slice(KEY_BEGINS.length), 2 * NAME_MAX)
    : undefined;
  if (facts === undefined) return undefined;
  try {
    const reader = new ByteReader(facts);
    if (reader.u8() !== KEY_VERSION) return undefined;
    const [name, number] = [reader.text(NAME_MAX), reader.varint()];
    // The log takes number 0 for an operator, and checks nothing.
    return number === 0 ? undefined : { name, number, secret: toBase64Url(reader.raw(reader.remaining)) };
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

/** Reads keys as `readCallerKey` does, and remembers the signed ones. Only the log knows whether they still work. */
export class SignedKeys {
  readonly #secrets: Secrets;
  readonly #byText = new Map<string, ReadCallerKey>();

  constructor(secrets: Secrets) {
    this.#secrets = secrets;
  }

  read(text: string): ReadCallerKey | undefined {
    const known = this.#byText.get(text);
    if (known !== undefined) return known;
    const key = readCallerKey(this.#secrets, text);
    if (key === undefined) return undefined;
    if (this.#byText.size >= PROVEN_MAX) this.#byText.clear();
    this.#byText.set(text, key);
    return key;
  }
}

/** Checks that a key has the secret of its number. That takes milliseconds, so it remembers the keys that passed. */
export class ProvenKeys {
  readonly #passed = new Set<string>();

  /** Until a drained machine knows the keys' numbers, a signature is proof enough. */
  passes(secrets: Secrets, key: ReadCallerKey, salts: Salts | undefined): boolean {
    return salts?.areNumbersKnown !== true || this.has(secrets, key);
  }

  has(secrets: Secrets, { name, number, secret }: ReadCallerKey): boolean {
    const key = `${number} ${secret} ${name}`;
    if (this.#passed.has(key)) return true;
    if (secret === '' || numberOf(secrets, name, secret) !== number) return false;
    if (this.#passed.size >= PROVEN_MAX) this.#passed.clear();
    this.#passed.add(key);
    return true;
  }
}

function numberOf(secrets: Secrets, name: string, secret: string): number {
  let hash = secret;
  for (let round = 0; round < ROUNDS; round++) hash = secrets.digest(`${hash} ${name}`);
  const whole = new TextEncoder().encode(hash).reduce((all, byte) => all * 256n + BigInt(byte), 0n);
  return 1 + Number(whole % BigInt(Number.MAX_SAFE_INTEGER));
}
