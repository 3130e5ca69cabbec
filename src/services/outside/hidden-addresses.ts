// Hides players' e-mail addresses from staff who may not export a player's data.
//
// `outside-calls.ts` passes the answers of `proofs.of` through it. No other call below that role returns an address.
import { EMAIL_ISSUER, HIDDEN_ADDRESS } from '../../wire/accounts/email.ts';
import type { proofsOf } from '../../system/proofs.ts';
import type { Infer } from '../../wire/schema.ts';

type Proofs = Infer<typeof proofsOf.value>;

export const PROOFS_OF = 'proofs.of';

/** It asks `mayRead` only if the player has an address. */
export async function withAddressHidden(value: unknown, mayRead: () => Promise<boolean>): Promise<Proofs> {
  const proofs = value as Proofs;
  if (!proofs.identities.some(({ issuer }) => issuer === EMAIL_ISSUER) || (await mayRead())) return proofs;
  const identities = proofs.identities.map((each) =>
    each.issuer === EMAIL_ISSUER ? { ...each, subject: HIDDEN_ADDRESS } : each,
  );
  return { ...proofs, identities };
}
