// Reads and writes the console's cookies, which scripts can't read.
//
// `console-server.ts` uses one for the session, and one for a sign-in at the provider. Over HTTPS, the prefix `__Host-`
// keeps a sibling domain from setting them. Plain HTTP is only for loopback, where Safari would drop a `Secure` cookie.
import type { IncomingMessage } from 'node:http';

/** The provider's redirect comes from another site, so a `Strict` cookie would be missing there. */
const SAME_SITE = { session: 'Strict', 'sign-in': 'Lax' } as const;

export class ConsoleCookie {
  readonly #name: string;
  readonly #attributes: string;

  constructor(purpose: keyof typeof SAME_SITE, origin: string) {
    const { protocol, port } = new URL(origin);
    const isSecure = protocol === 'https:';
    // Browsers share cookies between the ports of a host.
    this.#name = `${isSecure ? '__Host-' : ''}staff-${purpose}${port === '' ? '' : `-${port}`}`;
    this.#attributes = `Path=/; HttpOnly; SameSite=${SAME_SITE[purpose]}${isSecure ? '; Secure' : ''}`;
  }

  /** Returns an empty text if the request lacks the cookie. */
  valueIn({ headers: { cookie = '' } }: IncomingMessage): string {
    const pairs = cookie.split(';').map((pair) => pair.trim());
    return pairs.find((pair) => pair.startsWith(`${this.#name}=`))?.slice(this.#name.length + 1) ?? '';
  }

  /** Returns the value of `Set-Cookie`. The browser forgets the cookie when it closes. */
  setting(value: string): string {
    return `${this.#name}=${value}; ${this.#attributes}`;
  }

  get removal(): string {
    return `${this.setting('')}; Max-Age=0`;
  }
}
