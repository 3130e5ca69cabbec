// The way into a world: `connect<typeof world>()` gives it out, and each `enter` makes one player of it.
//
// `index.ts` makes it. A device without a player becomes a guest's, and a new name a new account: so the first player is in by one
// line.
import { type ByService, type EmailRefusal, isLogIn, linkEmail, linkPassword, ticketIn } from './account.ts';
import { CallError } from './call-error.ts';
import { type AccountClient, byAccount, LIST_CHARACTERS, type PlayedCharacter } from './characters.ts';
import type { Client } from './client.ts';
import type { InLine } from './connection.ts';
import { DeviceKeys } from './device-keys.ts';
import type { DeviceStore } from './device-store.ts';
import type { HeardCalls } from './known-calls.ts';
import { type Player, playerOf } from './player.ts';
import {
  askingForCode,
  byCode,
  byDevice,
  byGuest,
  byMailedCode,
  byPassword,
  byRegistering,
  byTicket,
  isByEmail,
  type Proof,
} from './proofs.ts';
import type { StoredSession } from './session.ts';
import type { Outcome } from '../base/errors.ts';
import type { CodeRequest, EmailCode, EmailLogIn } from '../wire/accounts/email.ts';
import type { LoggedIn, LogIn } from '../wire/calls/calls.ts';
import { type Door, type DoorRefusal, isDoorRefusal } from '../wire/clients/door.ts';
import type { Realm } from './realms.ts';

/**
 * The reasons for which `enter`, `logIn`, `signUp` or `resume` is rejected.
 *
 * - `wrong-credentials`: this name has another password. For `logIn`, the name may also be unknown.
 * - `bad-arguments`: the name or the password has an invalid form. `field` says which, and `detail` says why.
 * - `world-full`: the world has no room for another player.
 * - `signed-out`: the player, staff, or a second copy of the key has signed this device out. Show your log-in form.
 * - `unknown-device`: the world has lost or removed this device. With this reason and with `signed-out`, `detail` names
 *   a guest, as in `guest 12`. The device keeps that guest until you pass `replaceLostGuest`.
 * - `other-key`: another window of the game is logging in at the same time. Try again in a minute.
 * - `unknown-service`: the world file's `logIns` has no such service.
 * - `ticket-refused`: the service doesn't accept the ticket.
 * - `identity-banned`: this account at another service belonged to a player who is still banned.
 * - `link-ended`: a new password has unlinked this service. Log in with the password, and link the service again.
 * - `wrong-code`: the code is mistyped, already used, or older than an hour.
 * - `name-taken`: another player has this name.
 * - `name-missing`: a guest who enters with a code must choose a name.
 * - `session-over`: the session that you passed to `resume` has ended. Enter again.
 * - `unknown-realm`: no realm has the name in the option `realm`.
 * - `maintenance`: only staff can play now. `door` has the text and the expected end. To wait, pass `atDoor`.
 * - `client-too-old`: the game's `version` is below `door.lowestVersion`. Ask the player to update.
 */
export type EnterRefusal =
  | 'wrong-credentials'
  | 'bad-arguments'
  | 'world-full'
  | 'signed-out'
  | 'unknown-device'
  | 'other-key'
  | 'unknown-service'
  | 'ticket-refused'
  | 'identity-banned'
  | 'link-ended'
  | 'wrong-code'
  | 'name-taken'
  | 'name-missing'
  | 'session-over'
  | 'unknown-realm'
  | DoorRefusal;

/** A longer text is the ticket of a log-in service with the name `realm`. */
const REALM_NAME_MAX = 32;
const GUEST = 'guest ';
/**
 * Has the guest who entered last, by device and addresses. `signUp` uses their connection, because a second one would
 * replace it. A hot reload makes a new entrance, so all entrances share this.
 */
const lastGuests = new WeakMap<DeviceStore, Map<string, unknown>>();

/** The options of `enter`. */
export interface EnterOptions {
  /**
   * Makes `enter` wait in the queue of log-ins or of a full realm, and receives its position. Without it, `enter` gives
   * up after a few seconds.
   */
  readonly inLine?: InLine;
  /**
   * Makes `enter` wait for the end of maintenance, and receives the door after each change. Without it, `enter` is
   * rejected with `maintenance`.
   */
  readonly atDoor?: (door: Door) => void;
  /** The realm for a new player. The default is the nearest with room. A player who has a realm already goes there. */
  readonly realm?: string | undefined;
  /**
   * Remembers the player on this device, so that `enter()` needs no arguments next time. The device keeps a guest's
   * key, and returns to that guest once this player is signed out.
   */
  readonly remember?: boolean;
  /** Creates a new guest if the world refuses the guest that this device remembers. Ask the player first. */
  readonly replaceLostGuest?: boolean;
}

type Waiting = Pick<EnterOptions, 'inLine' | 'atDoor'>;

/** A form may pass the realm beside the name and the password. */
type InRealm = Pick<EnterOptions, 'realm'>;

/** The arguments for entering with a reset code that support has given the player. */
export interface ByCode {
  /** The code. It works once, and for one hour. */
  readonly code: string;
  /** The player's new password. */
  readonly password: string;
  /** The player's new log-in name. Only a guest needs one. */
  readonly name?: string;
}

/** A client that nobody has logged in with yet, and what gateways will tell it of the world's calls. */
export interface FreshClient {
  readonly client: Client;
  readonly calls: HeardCalls;
}
export type MakeClient = (stored?: StoredSession) => FreshClient;

/**
 * The promise that `enter` and `resume` return. It resolves to the player, or rejects with a `CallError` if the player
 * can't enter.
 */
export interface Entering<World, Refusal extends string = EnterRefusal> extends Promise<Player<World>> {
  /** Returns an outcome instead of throwing: the player, or the reason for the refusal. Use it for a log-in form. */
  outcome(): Promise<Outcome<Player<World>, Refusal> & { readonly door?: Door }>;
}

/**
 * Logs players into one world. `connect` returns it. A program can enter with many players, and each gets their own
 * connection.
 */
export class Entrance<World> {
  readonly #urls: readonly string[];
  readonly #make: MakeClient;
  readonly #store: () => DeviceStore;

  constructor(urls: readonly string[], make: MakeClient, store: () => DeviceStore) {
    this.#urls = urls;
    this.#make = make;
    this.#store = store;
  }

  /**
   * Enters as the player that this device remembers, or as a new guest if there is none.
   *
   * @example
   * const me = await connect<typeof world>().enter();
   * console.log(me.session.player);
   */
  enter(options?: EnterOptions): Entering<World>;
  /** Logs in with a name and a password. If nobody has that name, it creates the account first. */
  enter(who: LogIn & InRealm, options?: EnterOptions): Entering<World>;
  /** Enters with a reset code from support, and sets a new password. */
  enter(by: ByCode, options?: EnterOptions): Entering<World>;
  /** Enters with a ticket from another service: `enter({ steam: ticket })`. A new identity creates a new player. */
  enter(by: ByService<World>, options?: EnterOptions): Entering<World>;
  enter(by: EnterOptions | LogIn | ByCode | ByService<World> = {}, given: EnterOptions = {}): Entering<World> {
    const options = withRealmOf(by, given);
    const error = new CallError('enter', this.enter);
    const keys = new DeviceKeys(this.#store(), this.#urls);
    if (areOptions(by))
      return this.#entering({ ...this.#make(), keys }, error, (client) =>
        enterByDevice(client, keys, { ...by, ...given }),
      );
    const known = options.remember === true ? keys : undefined;
    const fresh = { ...this.#make(), keys };
    if ('code' in by)
      return this.#entering(fresh, error, (client) => asEntered(client.prove(byCode(by as ByCode, known), options)));
    if (isLogIn(by))
      return this.#entering(fresh, error, (client) => logInOrRegister(client, { who: by, keys: known }, options));
    return this.#entering(fresh, error, (client) =>
      asEntered(client.prove(byTicket(ticketIn(by as ByService<World>), known), options)),
    );
  }

  /**
   * Logs in to an existing account. It never creates one, so a mistyped name gets `wrong-credentials`.
   *
   * @example
   * const entered = await entrance.logIn({ name, password }).outcome();
   * if (entered.kind === 'rejected') console.log(entered.reason);
   */
  logIn(who: (LogIn | EmailLogIn) & InRealm, options: EnterOptions = {}): Entering<World, EnterRefusal | EmailRefusal> {
    return this.#proving(
      (keys) => byPassword(who, keys),
      new CallError('logIn', this.logIn),
      withRealmOf(who, options),
    );
  }

  /**
   * Mails a code for `signUp`, `account.linkEmail` or `resetPassword`. The outcome is the same whether the address has an
   * account or not, and doesn't say that the mail has arrived.
   */
  async sendCode(
    request: CodeRequest,
  ): Promise<Outcome<null, 'no-email' | 'bad-email' | 'too-many-mails' | 'bad-arguments'>> {
    const { client } = this.#make();
    const outcome = await client.prove(askingForCode(request));
    client.close();
    return outcome as Outcome<null, never>;
  }

  /** Returns the world's realms with their loads and pings. A world without realms has none. */
  async realms(): Promise<Outcome<readonly Realm[]>> {
    const { client } = this.#make();
    const outcome = await client.realms();
    client.close();
    return outcome;
  }

  /** Sets a new password with a mailed code, and logs in. It ends all other sessions and devices, and unlinks all services. */
  resetPassword(by: EmailCode, options: EnterOptions = {}): Entering<World, EnterRefusal | EmailRefusal> {
    const error = new CallError('resetPassword', this.resetPassword);
    return this.#proving((keys) => byMailedCode('account.resetPassword', by, keys), error, options);
  }

  #proving(proofBy: (keys?: DeviceKeys) => Proof, error: CallError, options: EnterOptions): Entering<World> {
    const keys = new DeviceKeys(this.#store(), this.#urls);
    const proof = proofBy(options.remember === true ? keys : undefined);
    return this.#entering({ ...this.#make(), keys }, error, (client) => asEntered(client.prove(proof, options)));
  }

  /**
   * Creates an account, and never logs in to an existing one. If this device's player is a guest, the guest gets the
   * account, keeps everything, and stays remembered. An e-mail address needs its code from `sendCode`.
   *
   * @example
   * const me = await entrance.signUp({ name: 'ann', password: 'correct horse' }, { remember: true });
   */
  signUp(who: (LogIn | EmailCode) & InRealm, given: EnterOptions = {}): Entering<World, EnterRefusal | EmailRefusal> {
    const options = withRealmOf(who, given);
    const error = new CallError('signUp', this.signUp);
    const keys = new DeviceKeys(this.#store(), this.#urls);
    const link = (client: Client): Promise<Outcome<unknown>> =>
      isByEmail(who) ? linkEmail({ client, keys }, who) : linkPassword({ client, keys }, who);
    const guest = lastGuests.get(this.#store())?.get(this.#urls.join()) as Player<World> | undefined;
    if (guest?.account.isGuest === true && guest.session.player === keys.players()[0]?.player) {
      const linked = asEntered(link(guest.session.client)).then((outcome) => {
        if (outcome.kind === 'done') return { ...outcome, value: guest };
        explain(outcome, error);
        return outcome;
      });
      return entering(linked, error);
    }
    const known = options.remember === true ? keys : undefined;
    const proof = isByEmail(who) ? byMailedCode('account.registerByEmail', who, known) : byRegistering(who, known);
    return this.#entering({ ...this.#make(), keys }, error, (client) => signUp(client, { keys, link, proof }, options));
  }

  /** Resumes the session that `session.stored` returned, without a password. */
  resume(stored: StoredSession, options: Waiting = {}): Entering<World> {
    return this.#entering(
      { ...this.#make(stored), keys: new DeviceKeys(this.#store(), this.#urls) },
      new CallError('resume', this.resume),
      (client) => resumed(client, options),
    );
  }

  #entering(
    { client, calls, keys }: FreshClient & { readonly keys: DeviceKeys },
    error: CallError,
    proven: (client: Client) => Promise<Outcome<unknown, EnterRefusal>>,
  ): Entering<World> {
    const enter = async (): Promise<Outcome<Player<World>, EnterRefusal>> => {
      let place = 0;
      const stop = client.onPlace((told) => (place = told));
      const recalled = keys.recall();
      if (recalled !== undefined) await recalled;
      const outcome = await proven(client);
      stop();
      if (outcome.kind === 'done') {
        await Promise.all([openHoldings(client, calls), keys.kept]);
        const me: Player<World> = playerOf<World>(client, calls, { keys, play: (player) => this.#play(me, player) });
        const store = this.#store();
        if (client.isGuest) lastGuests.set(store, (lastGuests.get(store) ?? new Map()).set(this.#urls.join(), me));
        return { kind: 'done', value: me };
      }
      if (!client.isReached) error.because('unavailable', outOfReach(this.#urls));
      else if (place > 0 && outcome.kind !== 'rejected')
        error.because(outcome.kind, `Can't enter yet: the player was number ${place} in line. To wait, pass inLine`);
      else explain(outcome, error);
      client.close();
      if (outcome.kind !== 'rejected' || !isDoorRefusal(outcome.reason)) return outcome;
      const facts = { door: client.door };
      Object.assign(error, facts);
      return { ...outcome, ...facts };
    };
    return entering(enter(), error);
  }

  /** A player has one connection, so the first character stays on the account's. */
  async #play(
    owner: Player<World>,
    { player, realm = owner.session.realm, inLine }: PlayedCharacter,
  ): Promise<Outcome<Player<World>>> {
    if (player === owner.session.player) return { kind: 'done', value: owner };
    const { client, calls } = this.#make();
    const outcome = await client.prove(byAccount(accountClientOf(owner.session.client), player), {
      realm,
      ...(inLine && { inLine }),
    });
    if (outcome.kind !== 'done') {
      client.close();
      return outcome;
    }
    await openHoldings(client, calls);
    return { kind: 'done', value: playerOf<World>(client, calls, { account: owner.account, session: owner.session }) };
  }
}

function accountClientOf(client: Client): AccountClient {
  return {
    token: () => client.session?.token,
    isLoggedIn: () => client.state === 'ready' || client.state === 'connecting',
    list: (settle) => void client.askAccount(LIST_CHARACTERS, null).then(settle),
  };
}

function entering<World>(entered: Promise<Outcome<Player<World>, EnterRefusal>>, error: CallError): Entering<World> {
  const player = entered.then((outcome) => {
    if (outcome.kind === 'done') return outcome.value;
    throw error;
  });
  const outcome = (): typeof entered => {
    // The caller has the refusal as a value, and awaits nothing that throws.
    player.catch(() => undefined);
    return entered;
  };
  return Object.assign(player, { outcome });
}

/** A refusal names the guest whom it concerns, so that the player can ask support for a code. */
async function enterByDevice(
  client: Client,
  keys: DeviceKeys,
  options: EnterOptions,
): Promise<Outcome<LoggedIn, EnterRefusal>> {
  let guest: number | undefined;
  const lost = { isReplaced: options.replaceLostGuest, refused: (player: number) => void (guest = player) };
  const outcome = await asEntered(client.prove(byDevice(keys, lost), options));
  return outcome.kind === 'rejected' && guest !== undefined ? { ...outcome, detail: `${GUEST}${guest}` } : outcome;
}

interface SigningUp {
  readonly keys: DeviceKeys;
  /** Gives the account to the guest who is logged in. */
  readonly link: (client: Client) => Promise<Outcome<unknown>>;
  /** Creates a new player. */
  readonly proof: Proof;
}

/** A guest whom the world refuses is never left behind silently, as in `enter()`. */
async function signUp(
  client: Client,
  { keys, link, proof }: SigningUp,
  options: EnterOptions,
): Promise<Outcome<unknown, EnterRefusal>> {
  for (const known of keys.players()) {
    if (!known.isGuest) break;
    let isGone = false;
    const lost = { isReplaced: options.replaceLostGuest };
    const guest = byGuest(keys, known, lost, () => (isGone = true));
    const outcome = await asEntered(client.prove(guest, options));
    if (isGone) continue;
    if (outcome.kind === 'rejected' && !isDoorRefusal(outcome.reason))
      return { ...outcome, detail: `${GUEST}${known.player}` };
    if (outcome.kind !== 'done') return outcome;
    if (client.isGuest) return asEntered(link(client));
    // The player has linked a service since the device last saw them.
    break;
  }
  return asEntered(client.prove(proof, options));
}

/** Two tabs of one new player may both find no account, and one of them then finds the name taken. */
async function logInOrRegister(
  client: Client,
  { who, keys }: { readonly who: LogIn; readonly keys: DeviceKeys | undefined },
  options: EnterOptions,
): Promise<Outcome<LoggedIn, EnterRefusal>> {
  const known = await client.prove(byPassword(who, keys), options);
  if (!isRefusedFor(known, 'wrong-credentials')) return asEntered(known);
  const made = await client.prove(byRegistering(who, keys), options);
  return asEntered(isRefusedFor(made, 'name-taken') ? client.prove(byPassword(who, keys), options) : made);
}

/** A later release may refuse for a reason of its own. */
async function asEntered<Value>(
  outcome: Outcome<Value> | Promise<Outcome<Value>>,
): Promise<Outcome<Value, EnterRefusal>> {
  return (await outcome) as Outcome<Value, EnterRefusal>;
}

/** The option counts first. Only beside a password is `realm` sure not to be a log-in service. */
function withRealmOf(who: object, options: EnterOptions): EnterOptions {
  return 'password' in who ? { ...options, realm: options.realm ?? (who as InRealm).realm } : options;
}

function areOptions(given: object): given is EnterOptions {
  return Object.entries(given).every(
    ([name, value]) =>
      name === 'remember' ||
      (name === 'realm' && typeof value !== 'object' && String(value).length <= REALM_NAME_MAX) ||
      name === 'replaceLostGuest' ||
      ((name === 'inLine' || name === 'atDoor') && typeof value === 'function'),
  );
}

function isRefusedFor(outcome: Outcome<unknown>, reason: string): boolean {
  return outcome.kind === 'rejected' && outcome.reason === reason;
}

/** The client takes a stored session up by itself. A question that every gateway answers waits for it. */
async function resumed(client: Client, { inLine, atDoor }: Waiting): Promise<Outcome<unknown, EnterRefusal>> {
  let reason: DoorRefusal | undefined;
  let hasWaited = false;
  const stops = [
    inLine && client.onPlace(inLine),
    client.onDoor((door) => {
      atDoor?.(door);
      if (door.refusal === 'maintenance' && atDoor) hasWaited = true;
      else if (door.refusal !== null) {
        reason = door.refusal;
        client.close();
      }
    }),
  ];
  let outcome: Outcome<unknown>;
  do outcome = await client.whereabouts([]);
  while (client.state === 'connecting' && (hasWaited || (inLine && client.place !== undefined && client.isReached)));
  for (const stop of stops) stop?.();
  return reason || outcome.kind === 'rejected' ? { kind: 'rejected', reason: reason ?? 'session-over' } : outcome;
}

/** Only a gateway of 0.4.0 leaves this to the client. If its economy can't answer now, the next entry opens them. */
async function openHoldings(client: Client, calls: HeardCalls): Promise<void> {
  if (calls.opensHoldings) return;
  const held = await client.call('holdings.mine', null);
  if (held.kind === 'rejected' && held.reason === 'not-open') await client.call('holdings.open', null);
}

const refusals: ReadonlyMap<string, string> = new Map<EnterRefusal | EmailRefusal, string>([
  ['no-email', 'this world has no log-ins by e-mail'],
  ['bad-email', 'this is no e-mail address'],
  ['email-taken', 'another player has this address'],
  ['wrong-credentials', "this player has another password, or doesn't exist"],
  ['bad-arguments', 'no account can have this name or password'],
  ['world-full', 'the world has no room for another player'],
  ['signed-out', 'this device was signed out. Show your log-in form, or call enter() again for a new guest'],
  [
    'unknown-device',
    "the world doesn't know this device. Show your log-in form, or call enter() again for a new guest",
  ],
  ['other-key', 'this player logs in elsewhere with the key of this device. Try again in a minute'],
  ['unknown-service', 'the world file has no such service in logIns'],
  ['ticket-refused', 'the service does not know this ticket'],
  ['identity-banned', 'this account belonged to a player who is still banned. Ask support'],
  ['link-ended', 'a new password has unlinked this service. Log in with the password, and link the service again'],
  ['wrong-code', 'this code was used, is older than an hour, or has a typing mistake'],
  ['name-taken', 'another player has this name'],
  ['name-missing', 'a guest has to choose a name'],
  ['session-over', 'the session is over. Enter with name and password'],
]);

function explain(outcome: Exclude<Outcome<unknown>, { readonly kind: 'done' }>, error: CallError): void {
  error.becauseOf(outcome);
  if (outcome.kind === 'rejected') error.because(outcome.reason, refusal(outcome));
}

function refusal({ reason, detail }: { readonly reason: string; readonly detail?: string }): string {
  if (detail?.startsWith(GUEST) === true && !isDoorRefusal(reason)) {
    return (
      `Can't enter: the world no longer accepts this device's key for ${detail}. If the guest still exists, support can ` +
      'give them a code. For a new guest, or in a new world, call enter({ replaceLostGuest: true })'
    );
  }
  return `Can't enter: ${refusals.get(reason) ?? reason}${detail === undefined ? '' : `. ${detail}`}`;
}

function outOfReach(urls: readonly string[]): string {
  return (
    `Can't enter: no gateway answers at ${urls.join(', ')}. Start the world with \`npx bluemarble up\`. If it has another ` +
    "--port, run this program with `npx bluemarble run --data FOLDER FILE`, or name a gateway: connect('ws://127.0.0.1:8408')"
  );
}
