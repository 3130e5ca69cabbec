// Log-in through a browser, for games that have no token of the player yet.
//
// `index.ts` gives it out. The gateway leads the browser to the service and back to the game (docs/reference/protocol.md).
import { gatewayRoot } from './world-addresses.ts';
import { toBase64Url } from '../base/base64url.ts';
import { LOG_IN_PATH } from '../wire/accounts/log-ins.ts';

/** A log-in that `browserLogIn` has started: the page to open, and a secret that only this game knows. */
export interface BrowserLogIn {
  /** The address to open in a browser. */
  readonly address: string;
  /** The secret. Keep it until the browser returns, and pass it to `enter`. */
  readonly nonce: string;
}

/**
 * Starts a log-in through a browser, with a service from the world's `logIns`, such as `google`. Open the returned
 * `address` in a browser. The browser returns to `to` with a `ticket` or an `error` in its address. Then call
 * `enter({ google: { ticket, nonce } })`.
 *
 * `to` is a page that `returnTo` lists in the world file, or the game's own server on the player's machine.
 *
 * @example
 * const { address, nonce } = await browserLogIn('wss://play.example.com', 'google', location.href);
 * sessionStorage.setItem('nonce', nonce);
 * location.assign(address);
 */
export async function browserLogIn(gateway: string, service: string, to: string): Promise<BrowserLogIn> {
  const nonce = toBase64Url(crypto.getRandomValues(new Uint8Array(32)));
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(nonce)));
  const page = new URL(`${gatewayRoot(gateway)}${LOG_IN_PATH}${service}`);
  page.search = new URLSearchParams({ nonce: toBase64Url(digest), to }).toString();
  return { address: page.href, nonce };
}
