// Formats and parses recovery codes for players who can't log in. `12-7KQF-9XMB-2TRC-0WHE` is for player 12.
//
// `bluemarble player reset-password` makes one, and gateways take it (`account.logInByCode`). People read them aloud
// and type them, so letters that look like digits count as those (Crockford's base 32).

const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
/** 80 bits: nobody finds one out of its SHA-256 in the hour for which it is good. */
export const CODE_BYTES = 10;
const CODE_DIGITS = 16;

/** `bytes`: random ones, `CODE_BYTES` of them. */
export function formatCode(player: number, bytes: Uint8Array): string {
  return `${player}-${formatDigits(bytes)}`;
}

/** Returns a code without a player's number, as mails have it. */
export function formatDigits(bytes: Uint8Array): string {
  let bits = 0n;
  for (const byte of bytes) bits = bits * 256n + BigInt(byte);
  const digits = Array.from(
    { length: CODE_DIGITS },
    (_, place) => DIGITS[Number((bits >> BigInt(5 * place)) % 32n)],
  ).join('');
  return inGroups(digits);
}

/** The code as `formatCode` writes it, and whose it is; `undefined` for any other text. */
export function readCode(typed: string): { readonly player: number; readonly code: string } | undefined {
  const [, player = '', rest = ''] = /^\s*#?(\d{1,15})[\s-]+(.*)$/.exec(typed) ?? [];
  const digits = readDigits(rest);
  if (digits === undefined || Number(player) === 0) return undefined;
  return { player: Number(player), code: `${Number(player)}-${digits}` };
}

/** Returns the code as `formatDigits` writes it, or `undefined` for any other text. */
export function readDigits(typed: string): string | undefined {
  const digits = typed.toUpperCase().replaceAll(/[\s-]/g, '').replaceAll('O', '0').replaceAll(/[IL]/g, '1');
  const isCode = digits.length === CODE_DIGITS && [...digits].every((digit) => DIGITS.includes(digit));
  return isCode ? inGroups(digits) : undefined;
}

function inGroups(digits: string): string {
  return (digits.match(/.{4}/g) ?? []).join('-');
}
