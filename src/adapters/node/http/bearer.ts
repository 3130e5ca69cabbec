// Reads and writes the HTTP headers of bearer tokens.
//
// Every server that asks for a key uses it. Source: RFC 9110, sections 11.1 and 11.6.1; RFC 6750, sections 2.1 and 3.

/** The scheme has any case, and one or more spaces follow it. */
const CREDENTIALS = /^bearer +(.*)$/i;

/** Returns the value of an `Authorization` header. */
export function bearer(token: string): string {
  return `Bearer ${token}`;
}

/** Returns the token in an `Authorization` header, or `undefined` if the header is missing or has another scheme. */
export function bearerIn(authorization: string | undefined): string | undefined {
  return CREDENTIALS.exec(authorization ?? '')?.[1];
}

/** Returns the header that every 401 needs. Some HTTP clients throw without it, and never show the body. */
export function challengeFor(authorization: string | undefined): Readonly<Record<string, string>> {
  const error = bearerIn(authorization) === undefined ? '' : ', error="invalid_token"';
  return { 'WWW-Authenticate': `Bearer realm="bluemarble"${error}` };
}
