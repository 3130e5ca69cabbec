// Asks Steam's Web API whom a ticket names.
//
// World files put `steamLogIn` into `logIns`, and `services/log-ins/identities.ts` calls the function that it returns.
// Invariant: no address and no answer has the publisher's key in it.
// Source: Steamworks documentation, "ISteamUserAuth Interface" and "Authentication using Web API Keys".
import { InvalidInputError, rejected } from '../../base/errors.ts';
import { isSafeAddress, type StoreAnswer, type StoreLogIn } from '../../wire/accounts/log-ins.ts';
import { fetchBounded } from './fetch-bounded.ts';

const PARTNER_API = 'https://partner.steam-api.com';
const METHOD = '/ISteamUserAuth/AuthenticateUserTicket/v1/';
/** A gateway waits 8 s for this function. */
const ANSWER_MS_MAX = 7_000;
const APP_ID_MAX: number = 2 ** 32 - 1;
const HEXADECIMAL = /^(?:[0-9a-f]{2})+$/i;
const STEAM_ID = /^[1-9]\d{16,19}$/;
const KEY = /^[!-~]+$/;
/** Steam's error codes for tickets. */
const REFUSALS: ReadonlyMap<unknown, string> = new Map([
  [100, 'the player is offline at Steam'],
  [101, 'Steam calls the ticket invalid: get a new one, with the identity that logIns names'],
  [102, 'the ticket is for another game: compare appId in logIns'],
]);

/** The options of `steamLogIn`. */
export interface SteamOptions {
  /** Your game's App ID. */
  readonly appId: number;
  /** Your publisher's Web API key. Take it from the environment. Only gateways need it. */
  readonly key: string | undefined;
  /**
   * The text that your game passes to `GetAuthTicketForWebApi`. Steam refuses tickets that were made for other
   * services.
   */
  readonly identity: string;
  /** The address of Steam's Web API, for example through a proxy. The default is `https://partner.steam-api.com`. */
  readonly address?: string;
}

/**
 * Returns a log-in for Steam, which you put into `logIns`. Players send a ticket from Steam's `GetAuthTicketForWebApi`
 * as hexadecimal digits.
 */
export function steamLogIn({ appId, key = '', identity, address = PARTNER_API }: SteamOptions): StoreLogIn {
  if (!Number.isInteger(appId) || appId < 1 || appId > APP_ID_MAX)
    throw new InvalidInputError("steamLogIn needs appId, your game's App ID as a number");
  if (typeof identity !== 'string' || identity === '')
    throw new InvalidInputError('steamLogIn needs identity, the text that your game passes to GetAuthTicketForWebApi');
  if (!isSafeAddress(address)) throw new InvalidInputError('the address of steamLogIn must begin with https://');
  return async ({ ticket }) => {
    // Commands that only read the world file run without the key, so its absence is no fault of the file.
    if (!KEY.test(key.trim()))
      return away("steamLogIn has no key. Set its variable in the gateway's environment, and restart the gateway");
    if (!HEXADECIMAL.test(ticket)) return rejected('ticket-refused', "send the ticket's bytes as hexadecimal digits");
    const query = new URLSearchParams({ appid: String(appId), ticket, identity });
    return ask(`${address.replace(/\/$/, '')}${METHOD}?${query.toString()}`, key.trim());
  };
}

async function ask(url: string, key: string): Promise<StoreAnswer> {
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  const headers = { 'x-webapi-key': key };
  try {
    const response = await fetchBounded(url, { method: 'GET', headers, body: null, redirect: 'manual', signal });
    const { status } = response;
    if (status === 401 || status === 403)
      return away(
        `Steam refuses the key with status ${status}. Use a publisher's Web API key that includes this App ID`,
      );
    return status === 200 ? answerIn(await response.json()) : away(`Steam answers with status ${status}`);
  } catch (cause) {
    // The error's own message may have the ticket in it.
    if (signal.aborted) return away("Steam doesn't answer in time");
    return cause instanceof TypeError ? away("Steam can't be reached") : answerIn(null);
  }
}

interface Body {
  readonly response?: {
    readonly params?: { readonly result?: unknown; readonly steamid?: unknown };
    readonly error?: { readonly errorcode?: unknown };
  };
}

/** Steam refuses tickets with status 200. `steamid` is the player, also if `ownersteamid` has lent them the game. */
function answerIn(body: unknown): StoreAnswer {
  const { params, error } = (body as Body | null)?.response ?? {};
  const [code, id] = [error?.errorcode, params?.steamid];
  if (typeof code === 'number')
    return rejected('ticket-refused', REFUSALS.get(code) ?? `Steam refuses the ticket with error ${code}`);
  if (params?.result === 'OK' && typeof id === 'string' && STEAM_ID.test(id)) return id;
  return away("Steam's answer is unreadable. Is a proxy in the way?");
}

function away(detail: string): StoreAnswer {
  return { kind: 'unavailable', detail };
}
