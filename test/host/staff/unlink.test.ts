// Which linked account `player unlink` takes a typed text for.
import assert from 'node:assert/strict';
import test from 'node:test';
import { identitiesMeant } from '../../../src/host/staff/unlink.ts';
import { EMAIL_ISSUER, HIDDEN_ADDRESS } from '../../../src/wire/accounts/email.ts';

test('a typed address names a shown address in any case, and stands in for a hidden one', () => {
  const address = { issuer: EMAIL_ISSUER, subject: 'ann@example.com' };
  const hidden = { ...address, subject: HIDDEN_ADDRESS };
  const steam = { issuer: 'steam', subject: '7' };
  assert.deepEqual(identitiesMeant([address, steam], 'Ann@example.com'), [address]);
  assert.deepEqual(identitiesMeant([address, steam], 'bob@example.com'), []);
  assert.deepEqual(identitiesMeant([hidden, steam], 'Ann@example.com'), [address]);
  assert.deepEqual(identitiesMeant([hidden, steam], '7'), [steam]);
});
