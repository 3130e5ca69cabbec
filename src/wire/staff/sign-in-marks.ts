// Describes how a person's row among the callers says who may sign in to the console as that person.
//
// A program's `may` lists its calls. A person's lists these marks, so they end with the row, and stored logs keep their
// layout. Each mark has a digest, so neither the log nor the staff's list shows an address.

/** Binds a provider's account to a person. Only the console makes this call, with the world's key. */
export const BIND_ACCOUNT = 'staff.bindAccount';

/** `email` is what the operator has named. `account` is the issuer and subject of the first sign-in with that address. */
export type MarkKind = 'email' | 'account';

export function signInMark(kind: MarkKind, digest: string): string {
  return `${kind}:${digest}`;
}

export function markIn({ may }: { readonly may: readonly string[] }, kind: MarkKind): string | undefined {
  return may.find((each) => each.startsWith(signInMark(kind, '')));
}
