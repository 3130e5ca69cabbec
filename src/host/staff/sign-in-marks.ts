// Makes the marks by which the world knows a person's address, and their account at a provider.
//
// `access staff add` stores the first, and the console the second.
import { digest } from '../../adapters/node/keys/secrets.ts';
import type { Identity } from '../../runtime/ports.ts';
import type { ShownCaller } from '../../system/staff-callers.ts';
import { signInMark } from '../../wire/staff/sign-in-marks.ts';

/** `address` comes from `readAddress`, so it's ASCII in lower case. */
export function emailMark(address: string): string {
  return signInMark('email', digest(address));
}

export function accountMark({ issuer, subject }: Identity): string {
  return signInMark('account', digest(JSON.stringify([issuer, subject])));
}

/** Returns those who have the mark, unless their key was revoked or has ended. */
export function peopleWith(mark: string, people: readonly ShownCaller[], nowMs: number): readonly ShownCaller[] {
  return people.filter(({ may, isRevoked, endsAtMs }) => may.includes(mark) && !isRevoked && endsAtMs > nowMs);
}
