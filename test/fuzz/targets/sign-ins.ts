// Mutates each answer of an OpenID Connect provider during a sign-in to the console.
//
// Only the provider's signed claims may name another account. An unverified address never counts.
import assert from 'node:assert/strict';
import { RefusedError } from '../../../src/adapters/issuers/id-tokens.ts';
import { IssuerAwayError } from '../../../src/adapters/issuers/known-issuer.ts';
import { anyOf } from '../../support/odd-values.ts';
import { mutatedText } from '../mutated-text.ts';
import { MARA, PIECES, signIn } from '../played-provider.ts';
import { type Draw, judgeLater } from '../target.ts';

assert.deepEqual(await signIn('back', (valid) => valid), MARA);

export const draw: Draw = (random) => () => {
  const [piece, isVerified] = [anyOf(random, PIECES), random.chance(1, 2)];
  let changed = '';
  const change = (valid: string): string => (changed = mutatedText(valid, random));
  return judgeLater(
    () => signIn(piece, change, { isVerified, isSilent: piece === 'user' || random.chance(1, 3) }),
    ({ issuer, subject, address }) => {
      assert.ok(typeof subject === 'string' && subject !== '' && subject.isWellFormed(), changed);
      assert.ok(piece === 'discovery' || issuer === MARA.issuer, changed);
      assert.ok(piece === 'claims' || subject === MARA.subject, changed);
      assert.ok(piece === 'claims' || piece === 'user' || address === undefined || address === MARA.address, changed);
      assert.ok(isVerified || address === undefined || /"email_verified":"?true/.test(changed), changed);
    },
    [RefusedError, IssuerAwayError],
  );
};
