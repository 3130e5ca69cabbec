// Mixes random salts from the topology into all signatures, so that a drained machine's `world.key` signs nothing valid.
//
// `drained-nodes.ts` renews the salts in the change that removes a machine's last node. That machine never gets them.
// A topology without salts signs as releases before 0.3.0 do. A salt is useless without `world.key`.
import { toBase64Url } from '../../base/base64url.ts';
import { ByteWriter } from '../../base/bytes.ts';
import type { Entropy, Secrets } from '../../runtime/ports.ts';

/** Differs from the first byte of everything else that the world's key signs. */
const SALTED = 255;
const SALT_BYTES = 24;

/** What a machine's folder can forge. Each includes those before it. `older-keys` are callers' keys without a secret. */
export const FORGEABLE = ['tokens', 'service-keys', 'older-keys'] as const;
export type Forgeable = (typeof FORGEABLE)[number];

export interface Salts {
  /** For all that gateways sign. */
  readonly tokens: string;
  /** For the keys of operators and services. It's empty until a machine that could make them has left. */
  readonly staff: string;
  /** Whether a machine that stored data has left. Its folder has the numbers of all callers' keys. */
  readonly areNumbersKnown: boolean;
}

/** A revoked certificate gets these instead of the salts. No node may run with them. */
export const WITHHELD: Salts = { tokens: '-', staff: '-', areNumbersKnown: true };

export function areWithheld(salts: Salts | undefined): boolean {
  return salts?.tokens === WITHHELD.tokens;
}

type Signer = Pick<Secrets, 'sign' | 'verify'>;

export function newSalt(entropy: Entropy): string {
  return toBase64Url(entropy.bytes(SALT_BYTES));
}

/** Returns salts that end all of these, and nothing else. */
export function renewedSalts(now: Salts | undefined, ended: readonly Forgeable[], salt: string): Salts {
  return {
    tokens: salt,
    staff: ended.some((each) => each !== 'tokens') ? salt : (now?.staff ?? ''),
    areNumbersKnown: now?.areNumbersKnown === true || ended.includes('older-keys'),
  };
}

/** Returns the secrets for tokens and for proofs of log-ins. They follow the topology. */
export function logInSecrets(secrets: Secrets, salts: () => Salts | undefined): Secrets {
  return {
    hashPassword: (password, seed) => secrets.hashPassword(password, seed),
    verifyPassword: (password, hash) => secrets.verifyPassword(password, hash),
    digest: (text) => secrets.digest(text),
    sign: (bytes) => salted(secrets, salts()?.tokens).sign(bytes),
    verify: (bytes, tag) => salted(secrets, salts()?.tokens).verify(bytes, tag),
  };
}

/** Returns the signer of operators' and services' keys. Without the staff half, keys end together with tokens. */
export function keySigner(secrets: Secrets, salts: Salts | undefined): Signer {
  return secrets.staff === null ? salted(secrets, salts?.tokens) : salted(secrets.staff ?? secrets, salts?.staff);
}

function salted(signer: Signer, salt = ''): Signer {
  if (salt === '') return signer;
  const bound = (bytes: Uint8Array): Uint8Array => new ByteWriter().u8(SALTED).text(salt).raw(bytes).finish();
  return { sign: (bytes) => signer.sign(bound(bytes)), verify: (bytes, tag) => signer.verify(bound(bytes), tag) };
}
