// Mutates the e-mail addresses and the codes that players type.
//
// A mail server must read a taken address as one recipient. Each address and each code has one spelling.
import assert from 'node:assert/strict';
import type { Random } from '../../../src/base/random.ts';
import { CODE_BYTES, formatCode, formatDigits, readCode, readDigits } from '../../../src/wire/accounts/access-code.ts';
import { readAddress } from '../../../src/wire/accounts/email.ts';
import { anyOf } from '../../support/odd-values.ts';
import { mutatedText } from '../mutated-text.ts';
import type { Draw, Verdict } from '../target.ts';

const ADDRESSES = ['ann@example.com', " Ann.O'Neil+game@mail.xn--bcher-kva.example ", `${'a'.repeat(64)}@b.example`];
/** Some of these become plain letters in another case. */
const ODD_SIGNS = [...'\u212a\u017f\u0130\u0131\u00df\uff20\u2028\u200b\r\n\t%!@.()'];
/** A gateway refuses a longer text before it reads it. */
const TYPED_MAX = 1_000;

export const draw: Draw = (random) => () =>
  anyOf(random, [readMailbox, readMailbox, readMailed, readOfSupport])(random);

function readMailbox(random: Random): Verdict {
  const typed = mistyped(anyOf(random, ADDRESSES), random);
  const address = readAddress(typed);
  if (address === undefined) return 'refused';
  assert.match(typed, /^[ -~]+$/);
  assert.match(address, /^[a-z\d._+'-]{1,64}@[a-z\d.-]+$/);
  assert.ok(address.length <= 254 && !address.includes('..'));
  assert.deepEqual([typed.trim().toLowerCase(), readAddress(address)], [address, address]);
  return 'taken';
}

function readMailed(random: Random): Verdict {
  const code = readDigits(mistyped(formatDigits(bytesOf(random)), random));
  if (code === undefined) return 'refused';
  assert.match(code, /^[\dA-Z]{4}(?:-[\dA-Z]{4}){3}$/);
  assert.equal(readDigits(code), code);
  return 'taken';
}

function readOfSupport(random: Random): Verdict {
  const read = readCode(mistyped(formatCode(12, bytesOf(random)), random));
  if (read === undefined) return 'refused';
  assert.ok(Number.isSafeInteger(read.player) && read.player > 0);
  assert.deepEqual(readCode(read.code), read);
  return 'taken';
}

function mistyped(valid: string, random: Random): string {
  if (random.chance(2, 3)) return mutatedText(valid, random).slice(0, TYPED_MAX);
  const at = random.integer(0, valid.length);
  return valid.slice(0, at) + anyOf(random, ODD_SIGNS) + valid.slice(at + random.integer(0, 1));
}

function bytesOf(random: Random): Uint8Array {
  return Uint8Array.from({ length: CODE_BYTES }, () => random.uint32());
}
