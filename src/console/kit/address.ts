// Writes and reads the console's addresses, such as `#/players/12/history`.
//
// Staff paste them into tickets, so each names what it shows by number. They stand behind the `#`, which no proxy logs.

export interface Address {
  /** The page's path comes first. */
  readonly parts: readonly string[];
  readonly query: Readonly<Record<string, string>>;
}

/** Returns a link's `href`. Empty and absent values of `query` are left out. */
export function addressOf(
  parts: readonly (string | number)[],
  query: Readonly<Record<string, string | number | undefined>> = {},
): string {
  const encode = (text: string | number): string => encodeURIComponent(String(text).toWellFormed());
  const pairs = Object.entries(query).flatMap(([name, value = '']) => (value === '' ? [] : `${name}=${encode(value)}`));
  return `#/${parts.map(encode).join('/')}${pairs.length === 0 ? '' : '?'}${pairs.join('&')}`;
}

/** Reads any text. A broken escape stays as it's written. */
export function addressIn(hash: string): Address {
  const [, path = '', query = ''] = /^#?([^?]*)\??(.*)$/s.exec(hash) ?? [];
  const parts = path.split('/').filter((part) => part !== '');
  return {
    parts: parts.map(
      (part) => new URLSearchParams(`part=${part.replaceAll(/[+&]/g, encodeURIComponent)}`).get('part') ?? '',
    ),
    query: Object.fromEntries(new URLSearchParams(query)),
  };
}

/** Returns the number that a part of an address names, such as a player's. */
export function numberIn(part: string | undefined): number | undefined {
  return /^[1-9]\d{0,15}$/.test(part ?? '') && Number.isSafeInteger(Number(part)) ? Number(part) : undefined;
}
