// Signs staff in to the console, and answers their questions under their own names.
//
// `open-console.ts` gives it to the HTTP server.
// 1. It keeps no person's key. A session has only the key's name and number.
// 2. A gateway confirms that key before each answer. So a revocation or a renewal ends a session at its next request.
// 3. Every call carries that name and number, so the log of staff calls decides and records as for the key itself.
import type { ConsoleService, ProviderVisit, SignIn } from '../../adapters/node/http/console-server.ts';
import { digest, openSecrets } from '../../adapters/node/keys/secrets.ts';
import { loadWholeKey } from '../../adapters/node/keys/world-key.ts';
import { type CallerKey, ProvenKeys, readCallerKey } from '../../services/outside/caller-key.ts';
import { namedRegions } from '../../services/topology/growth.ts';
import { realmsOf } from '../../services/topology/realms.ts';
import {
  consoleRefusal,
  type ConsoleWorld,
  type ProviderFailure,
  type Refused,
  type SessionAnswer,
  type SignedIn,
  type SignedOut,
} from '../../wire/console/session.ts';
import { isObject } from '../../wire/json-checks.ts';
import { type StaffPerson, WHO_AM_I } from '../../wire/staff/gateway-questions.ts';
import { featuresNow } from '../core/features-now.ts';
import { KEY_FILE, type World } from '../core/world-folder.ts';
import { callWorld } from '../staff/calls.ts';
import { refusalOf } from './desk.ts';
import { answerQuestion } from './desks.ts';
import { FailedSignIns } from './failed-sign-ins.ts';
import { type ProviderOptions, ProviderSignIns } from './provider-sign-ins.ts';
import type { IssuerLogIn } from '../../wire/accounts/log-ins.ts';
import { isSealed } from '../../services/topology/rewind.ts';
import { type Session, Sessions } from './sessions.ts';

/** A page asks a few questions at once. More get a quick refusal. */
export const OPEN_QUESTIONS_MAX = 32;
/** The key of `dev` signs in under this name, with the rights of the world's key. */
const DEVELOPER: CallerKey = { name: 'developer', number: 0 };
const SIGNED_OUT = consoleRefusal('signed-out', 'You are signed out. Sign in again.');
const WRONG_KEY = consoleRefusal('wrong-key', "This key doesn't work. Ask an operator for a new one.");
const TOO_MANY_FAILURES = consoleRefusal('too-fast', 'Too many sign-ins have failed. Try again in a minute.');
const TOO_MANY_QUESTIONS = consoleRefusal('too-fast', 'Too many of your questions are open. Try again in a moment.');

export interface StaffConsoleOptions extends ProviderOptions {
  readonly provider?: IssuerLogIn | undefined;
  /** A copy of the past counts as staging in any case. */
  readonly stage: ConsoleWorld['stage'];
  /** Only `dev` has one. */
  readonly developerKey?: string | undefined;
}

export class StaffConsole implements ConsoleService {
  readonly #o: StaffConsoleOptions;
  readonly #sessions: Sessions;
  readonly #failures: FailedSignIns;
  readonly #provider: ProviderSignIns | undefined;
  readonly #proven = new ProvenKeys();

  constructor(options: StaffConsoleOptions) {
    this.#o = options;
    this.#sessions = new Sessions(options.clock);
    this.#failures = new FailedSignIns(options.clock);
    this.#provider = options.provider && new ProviderSignIns(options.provider, options);
  }

  async session(token: string): Promise<SessionAnswer> {
    const found = await this.#confirmed(token);
    if ('person' in found) return this.#signedIn(found.session, found.person);
    return found.reason === 'signed-out' ? this.#signedOut() : found;
  }

  async signIn(text: string, from: string): Promise<SignIn | Refused> {
    if (!this.#failures.admit(from)) return TOO_MANY_FAILURES;
    const key = this.#keyIn(text.trim());
    const begun = key === undefined ? WRONG_KEY : await this.#begin(key);
    if (!('token' in begun) && begun.reason !== 'away') return { ...begun, reason: 'wrong-key' };
    this.#failures.forgive(from);
    return begun;
  }

  async toProvider(origin: string): Promise<ProviderVisit | ProviderFailure | undefined> {
    return this.#provider?.begin(origin);
  }

  async fromProvider(address: URL, pending: string, from: string): Promise<SignIn | ProviderFailure> {
    if (this.#provider === undefined) return 'expired';
    if (!this.#failures.admit(from)) return 'too-fast';
    const key = await this.#provider.finish(address, pending);
    if (typeof key === 'string') return key;
    const begun = await this.#begin(key);
    if (!('token' in begun)) return begun.reason === 'away' ? 'away' : 'unknown';
    this.#failures.forgive(from);
    return begun;
  }

  signOut(token: string): SignedOut {
    this.#sessions.end(token);
    return this.#signedOut();
  }

  async ask(token: string, question: unknown): Promise<object> {
    const found = await this.#confirmed(token);
    if (!('person' in found)) return found;
    const { session, person } = found;
    const { clock } = this.#o;
    const world = this.#worldOf(session.key);
    // An open page reads the calls by itself, so that question doesn't show that somebody is there.
    if (!isObject(question) || question['kind'] !== 'calls') session.usedAtMs = clock.wallMs();
    return whileOpen(session, () => answerQuestion(question, { person, world, own: featuresNow(world), clock }));
  }

  async #begin(key: CallerKey): Promise<SignIn | Refused> {
    const person = await this.#personOf(key);
    if ('kind' in person) return person;
    const { token, session } = this.#sessions.begin(key);
    return { token, answer: this.#signedIn(session, person) };
  }

  async #confirmed(token: string): Promise<{ readonly session: Session; readonly person: StaffPerson } | Refused> {
    const session = this.#sessions.find(token);
    if (session === undefined) return SIGNED_OUT;
    if (session.open >= OPEN_QUESTIONS_MAX) return TOO_MANY_QUESTIONS;
    const person = await whileOpen(session, () => this.#personOf(session.key));
    if (!('kind' in person)) return this.#sessions.find(token) === undefined ? SIGNED_OUT : { session, person };
    if (person.reason === 'away') return person;
    this.#sessions.end(token);
    return { ...person, reason: 'signed-out' };
  }

  async #personOf(key: CallerKey): Promise<StaffPerson | Refused> {
    const outcome = await callWorld(this.#worldOf(key), { call: WHO_AM_I, args: null }, this.#o.clock);
    return outcome.kind === 'done' ? outcome.value : refusalOf(outcome);
  }

  /** Checks the signature and the secret, as a gateway does. Only the log knows whether the key still works. */
  #keyIn(text: string): CallerKey | undefined {
    const { developerKey } = this.#o;
    if (developerKey !== undefined && digest(text) === digest(developerKey)) return DEVELOPER;
    const { folder, topology } = this.#o.world();
    const secrets = openSecrets(loadWholeKey(`${folder}/${KEY_FILE}`));
    const key = readCallerKey(secrets, text);
    return key !== undefined && this.#proven.passes(secrets, key, topology.salts) ? key : undefined;
  }

  #worldOf(actsAs: CallerKey): World {
    return { ...this.#o.world(), actsAs };
  }

  #signedIn({ endsAtMs }: Session, person: StaffPerson): SignedIn {
    const { topology } = this.#o.world();
    const names = (all: readonly { readonly name: string }[]): readonly string[] => all.map(({ name }) => name);
    const places = { realms: names(realmsOf(topology)), regions: names(namedRegions(topology)) };
    return { kind: 'signed-in', person, world: { name: topology.world, stage: this.#stage, ...places }, endsAtMs };
  }

  #signedOut(): SignedOut {
    return { kind: 'signed-out', stage: this.#stage, ...(this.#provider && { provider: this.#provider.hostName }) };
  }

  get #stage(): ConsoleWorld['stage'] {
    return this.#o.stage === 'real' && isSealed(this.#o.world().topology) ? 'staging' : this.#o.stage;
  }
}

async function whileOpen<Value>(session: Session, work: () => Promise<Value>): Promise<Value> {
  session.open += 1;
  try {
    return await work();
  } finally {
    session.open -= 1;
  }
}
