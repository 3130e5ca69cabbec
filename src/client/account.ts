// The player's own account, as a game holds it: `me.account.link(…)`, `me.account.changePassword(…)`, `me.account.isGuest`.
//
// `player.ts` puts it beside the world's calls. What changes the account begins a new session, in which the player goes on.
import { type Characters, charactersOf, CREATE_CHARACTER, DELETE_CHARACTER, LIST_CHARACTERS } from './characters.ts';
import type { Client } from './client.ts';
import { type DeviceKeys, random } from './device-keys.ts';
import { type Carrier, partOf } from './facing.ts';
import { byPassword, hasPassword } from './proofs.ts';
import type { Renewed } from './session-terms.ts';
import type { Pending } from './world-calls.ts';
import type { Outcome } from '../base/errors.ts';
import type { EmailCode } from '../wire/accounts/email.ts';
import type { LoggedIn, LogIn, OwnProofs, Ticket } from '../wire/calls/calls.ts';

/**
 * A ticket or ID token that a log-in service gave your game. If the token contains a hashed nonce, pass the original
 * text as `nonce`.
 */
export type ShownTicket = string | { readonly ticket: string; readonly nonce?: string };
type ServiceIn<World> = World extends { readonly logIns: infer Services } ? keyof Services & string : string;
/** Logs a player in through a service, as in `{ steam: ticket }`. The key is the service's name in the world's `logIns`. */
export type ByService<World> = { readonly [Name in ServiceIn<World>]?: ShownTicket };

/** The reasons for which `account.link` is rejected. `taken` means that another player has this identity. */
export type LinkRefusal =
  | 'unknown-service'
  | 'ticket-refused'
  | 'taken'
  | 'too-many-identities'
  | 'name-taken'
  | 'wrong-credentials';

/**
 * The reasons for which a call with an e-mail address is rejected.
 *
 * - `no-email`: the world lacks the option `email`.
 * - `bad-email`: the text is no e-mail address.
 * - `wrong-code`: the code is mistyped, already used, or older than an hour.
 * - `email-taken`: another player has verified this address since the code was sent.
 * - `identity-banned`: the address belonged to a player who is still banned.
 */
export type EmailRefusal = 'no-email' | 'bad-email' | 'wrong-code' | 'email-taken' | 'identity-banned';

/** The type of `me.account`. It manages the ways in which the player logs in. */
export interface Account<World, Played = unknown> {
  /** Whether the player is a guest, who can log in only with a device's key. Guests can't give gold or items away. */
  readonly isGuest: boolean;
  /** Whether this device has stored the player's key. If not, a guest is lost when the game ends. */
  readonly isRemembered: boolean;
  /** The account's characters, in a world with the option `characters`. */
  readonly characters: Characters<Played>;
  /**
   * Adds a name and password, or a ticket from another service, so that the player can log in from any device. `taken`
   * means that another player has this identity. Enter with it to play as them. Accounts are never merged.
   */
  link(by: LogIn | ByService<World>): Pending<null, LinkRefusal>;
  /**
   * Adds an e-mail address with its code from `sendCode`, in place of an earlier address. A player who has a password must
   * pass it, and any other player sets it. All other devices are signed out, and the earlier address gets a mail.
   */
  linkEmail(by: EmailCode): Pending<null, EmailRefusal | 'wrong-credentials' | 'too-many-identities'>;
  /** Removes a linked service, named by its `issuer` in `proofs`. The player's last way to log in can't be removed. */
  unlink(identity: { readonly issuer: string }): Pending<null, 'not-linked' | 'last-proof'>;
  /** Removes the player's e-mail address. It needs their password, and `unlink` refuses to do it. */
  unlinkEmail(by: { readonly password: string }): Pending<null, 'wrong-credentials' | 'not-linked' | 'last-proof'>;
  /** Changes the password. It signs all other devices out, ends all reset codes, and unlinks all services. */
  changePassword(change: { readonly old: string; readonly password: string }): Pending<null, 'wrong-credentials'>;
  /** Returns the player's log-in name, linked services and devices. */
  proofs(): Pending<OwnProofs, never>;
  /** Signs one device out, named by its number in `proofs`. */
  endDevice(device: { readonly number: number }): Pending<null, 'no-such-device'>;
}

export function accountOf<World, Played>({ client, keys }: Own, carrier: Carrier): Account<World, Played> {
  type Calls = Omit<Account<World>, 'isGuest' | 'isRemembered' | 'characters'>;
  const part = <Name extends keyof Calls>(name: Name): Calls[Name] => partOf(carrier, `account.${name}`) as Calls[Name];
  return {
    get isGuest() {
      return client.isGuest;
    },
    get isRemembered() {
      return keys.isSaved(client.player);
    },
    characters: charactersOf(carrier),
    link: part('link'),
    linkEmail: part('linkEmail'),
    unlink: part('unlink'),
    unlinkEmail: part('unlinkEmail'),
    changePassword: part('changePassword'),
    proofs: part('proofs'),
    endDevice: part('endDevice'),
  };
}

const LINK_EMAIL = 'account.linkEmail';

/** By what a player logs in here. */
export interface Own {
  readonly client: Client;
  /** Of this device, which may remember another player. */
  readonly keys: DeviceKeys;
}

/** `undefined` for a call that is none of them. */
export function askAccount(own: Own, call: string, given: unknown): Promise<Outcome<unknown>> | undefined {
  const { client, keys } = own;
  switch (call) {
    case 'account.link':
      return isLogIn(given) ? linkPassword(own, given) : link(own, ticketIn(given as ByService<unknown>));
    case LINK_EMAIL:
      return linkEmail(own, given as EmailCode);
    case 'account.changePassword':
      return changePassword(own, { name: null, ...(given as { readonly old: string; readonly password: string }) });
    case 'account.proofs':
      return client.askAccount(call, { device: keys.idFor(client.player) ?? null });
    case LIST_CHARACTERS:
      return client.askAccount(call, null);
    case CREATE_CHARACTER:
      return client.askAccount(call, { nonce: random(16) });
    case DELETE_CHARACTER:
      return client.askAccount(call, { player: (given as { readonly player: number }).player });
    // Games pass whole rows of `proofs` to these two.
    case 'account.unlink':
      return client.askAccount(call, { issuer: (given as { readonly issuer: string } | undefined)?.issuer });
    case 'account.endDevice':
      return client.askAccount(call, { number: (given as { readonly number: number } | undefined)?.number });
    case 'account.unlinkEmail':
      return client.askAccount(call, given);
    default:
      return undefined;
  }
}

/** Gives a player their first password. */
export function linkPassword(own: Own, { name, password }: LogIn): Promise<Outcome<unknown>> {
  return changePassword(own, { old: null, name, password });
}

export function linkEmail(own: Own, { email, code, password }: EmailCode): Promise<Outcome<unknown>> {
  const again: Renewed = (former) => (hasPassword(former) ? byPassword({ email, password }) : former);
  return replaceProofs(own, { call: LINK_EMAIL, args: { email, code, password } }, again);
}

async function link({ client, keys }: Own, ticket: Ticket): Promise<Outcome<unknown>> {
  const outcome = await client.askAccount('account.link', ticket);
  if (outcome.kind !== 'done') return outcome;
  // The key is no longer a guest's, so a log-out at any address may forget it.
  const device = keys.idFor(client.player);
  if (device !== undefined) keys.confirm(outcome.value as LoggedIn, { device });
  client.renew(outcome.value);
  return { ...outcome, value: null };
}

function changePassword(
  own: Own,
  args: { readonly old: string | null; readonly name: string | null; readonly password: string },
): Promise<Outcome<unknown>> {
  const again: Renewed = (former) => former?.withPassword?.(args.password) ?? former;
  return replaceProofs(own, { call: 'account.changePassword', args }, again);
}

/** Makes a call that signs all devices out, and goes on with a new session and a new key. */
async function replaceProofs(
  { client, keys }: Own,
  { call, args }: { readonly call: string; readonly args: object },
  again: Renewed,
): Promise<Outcome<unknown>> {
  const device = keys.idFor(client.player) === undefined ? null : keys.make();
  const outcome = await client.askAccount(call, { ...args, device });
  if (outcome.kind !== 'done') return outcome;
  if (device !== null) keys.adopt(device, outcome.value as LoggedIn);
  client.renew(outcome.value, again);
  return { ...outcome, value: null };
}

export function isLogIn(given: unknown): given is LogIn {
  return typeof given === 'object' && given !== null && 'name' in given && 'password' in given;
}

export function ticketIn<World>(given: ByService<World>): Ticket {
  const [service = '', shown = ''] = Object.entries<ShownTicket | undefined>(given)[0] ?? [];
  const { ticket, nonce = null } = typeof shown === 'string' ? { ticket: shown } : shown;
  return { service, ticket, nonce };
}
