// Who a player is at another service, such as Google or Steam: a gateway asks before anybody logs in by it.
//
// `accounts.ts` hands in what the game got from the service. An issuer's token is checked here by its keys, a store's ticket by the
// studio's function. Invariant: a service that is slow, away or wrong costs nothing but its own log-ins, and what it said is in no log:
// tickets and a studio's keys are secrets.
import { whereOf } from '../../base/where-of.ts';
import { done, type Outcome, rejected } from '../../base/errors.ts';
import { withinBudget } from '../../base/step-budget.ts';
import { shortened } from '../../base/shortened.ts';
import type { Clock, Identity, Issuers, Logger, Secrets } from '../../runtime/ports.ts';
import type { StoreLogIn } from '../../wire/accounts/log-ins.ts';
import type { KnownLogIns } from '../topology/log-rules.ts';

/** Clients take a link for dead that leaves a log-in unanswered for 12 s. */
const STORE_MS_MAX = 8_000;
/** More than a gateway can let in while a service answers. */
const UNDER_WAY_MAX = 1_000;
const RETRY_MS = 2_000;
const SUBJECT_MAX = 255;
/** An operator is told so long of a store that failed, unless it works again before. */
const TOLD_MS = 300_000;
const DETAIL_MAX = 400;

/** What a game got from a service. */
export interface Ticket {
  /** The service's name in `logIns`. */
  readonly service: string;
  /** An ID token, a store's ticket, or what the browser brought back. */
  readonly ticket: string;
  /** The text whose SHA-256 the ticket has; `null` where it has none. */
  readonly nonce: string | null;
}

export interface IdentitiesOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly secrets: Pick<Secrets, 'digest'>;
  readonly logIns: () => KnownLogIns;
  /** Absent where nothing outside can be asked. */
  readonly issuers?: Issuers | undefined;
  /** Whom a ticket names that this world has made itself, at the end of a log-in through a browser; `undefined` for any other. */
  readonly broughtBack: (ticket: Ticket) => Promise<Outcome<Identity>> | undefined;
}

export class Identities {
  readonly #o: IdentitiesOptions;
  /** Stores that failed, by name. */
  readonly #failed = new Map<string, { readonly text: string; readonly atMs: number }>();
  #underWay = 0;

  constructor(options: IdentitiesOptions) {
    this.#o = options;
  }

  /** Rejects as `unknown-service` or `ticket-refused`. */
  async prove(service: string, ticket: string, nonce: string | null): Promise<Outcome<Identity>> {
    if (this.#underWay >= UNDER_WAY_MAX) return { kind: 'unavailable', retryAfterMs: RETRY_MS };
    this.#underWay += 1;
    try {
      return await this.#ask({ service, ticket, nonce });
    } finally {
      this.#underWay -= 1;
    }
  }

  /** Call it often: issuers' keys are then there before anybody needs them. */
  renew(): void {
    for (const logIn of Object.values(this.#o.logIns().services))
      if (typeof logIn !== 'function') this.#o.issuers?.renew(logIn);
  }

  /** What an operator should know; `undefined` while all services answer. */
  trouble(): string | undefined {
    const sinceMs = this.#o.clock.monotonicMs() - TOLD_MS;
    for (const [service, { atMs }] of this.#failed) if (atMs < sinceMs) this.#failed.delete(service);
    const { services, fault } = this.#o.logIns();
    if (fault !== undefined) return `nobody can log in by another service here: ${fault}`;
    const troubles = Object.entries(services).flatMap(([service, logIn]) => {
      const why = typeof logIn === 'function' ? this.#failed.get(service)?.text : this.#o.issuers?.trouble(logIn);
      return why === undefined ? [] : [`log-ins by ${service}: ${why}`];
    });
    return troubles.length === 0 ? undefined : troubles.join('. ');
  }

  async #ask(shown: Ticket): Promise<Outcome<Identity>> {
    const { service, ticket, nonce } = shown;
    const { services } = this.#o.logIns();
    const logIn = Object.hasOwn(services, service) ? services[service] : undefined;
    if (logIn === undefined)
      return rejected(
        'unknown-service',
        `players of this world log in by ${Object.keys(services).join(', ') || 'password alone'}`,
      );
    if (typeof logIn === 'function') return this.#askStore(service, logIn, ticket);
    const { issuers, clock, secrets } = this.#o;
    if (issuers === undefined)
      return { kind: 'unavailable', retryAfterMs: RETRY_MS, detail: `this gateway can't ask ${logIn.issuer}` };
    return (
      this.#o.broughtBack(shown) ??
      issuers.identityIn(logIn, {
        token: ticket,
        nonce: nonce === null ? undefined : secrets.digest(nonce),
        atMs: clock.wallMs(),
      })
    );
  }

  async #askStore(service: string, store: StoreLogIn, ticket: string): Promise<Outcome<Identity>> {
    const { clock, logger } = this.#o;
    const late = Promise.withResolvers<'late'>();
    const cancel = clock.wakeAt(clock.monotonicMs() + STORE_MS_MAX, () => late.resolve('late'));
    try {
      const asked = withinBudget(`logIns.${service}`, store, { ticket });
      const found = await Promise.race([Promise.resolve(asked).then((given) => ({ given })), late.promise]);
      if (found === 'late')
        return this.#storeFailed(service, `its function gave no answer in ${STORE_MS_MAX / 1_000} s`);
      const { given } = found;
      if (typeof given === 'string' && given.length > 0 && given.length <= SUBJECT_MAX) {
        this.#failed.delete(service);
        return done({ issuer: service, subject: given });
      }
      if (typeof given === 'object' && given?.kind === 'unavailable')
        return this.#storeFailed(service, shortened(String(given.detail), DETAIL_MAX));
      if (typeof given !== 'object' || given?.kind !== 'rejected') {
        return this.#storeFailed(
          service,
          `its function must return the player's ID as a text of up to ${SUBJECT_MAX} characters, or reject('ticket-refused')`,
        );
      }
      this.#failed.delete(service);
      const { reason, detail = reason === 'ticket-refused' ? undefined : reason } = given;
      return rejected('ticket-refused', detail);
    } catch (cause) {
      const where = whereOf(cause);
      // Once for all players who try meanwhile.
      if (!this.#failed.has(service)) logger.log('error', 'store-log-in-threw', { service, where });
      return this.#storeFailed(service, `its function threw ${where.split('\n')[0] ?? ''}`);
    } finally {
      cancel();
    }
  }

  #storeFailed(service: string, text: string): Outcome<never> {
    this.#failed.set(service, { text, atMs: this.#o.clock.monotonicMs() });
    return { kind: 'unavailable', retryAfterMs: RETRY_MS, detail: `${service} can't be asked now` };
  }
}
