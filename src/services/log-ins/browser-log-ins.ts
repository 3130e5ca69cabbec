// Log-in through a browser, for games that have no token of the player yet.
//
// The game opens `/v1/log-in/SERVICE?nonce=DIGEST&to=ADDRESS`. The gateway sends the browser to the issuer's page, and back to `to` with a
// ticket, by which the game then logs in as by any other. The HTTP server hands the requests in (`adapters/node/http/log-in-pages.ts`).
// B1. The addresses of a log-in are of no use to others: a ticket is good for a minute, and only for the game that knows the text behind
//     the digest.
// B2. A browser is sent nowhere but to the issuer, to the game's own addresses, and to programs on the player's machine.
// No gateway keeps anything of a log-in, so that another one may end it.
// Source: OpenID Connect Core 1.0, section 3.1; RFC 7636 (PKCE); RFC 8252, section 7.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { done, type Outcome, rejected } from '../../base/errors.ts';
import type { BrowserLogIn, Cache, Clock, Entropy, Identity, Issuers, Secrets } from '../../runtime/ports.ts';
import {
  type BrowserAnswer,
  type BrowserRequest,
  type IssuerLogIn,
  isOnThisMachine,
  LOG_IN_PATH,
} from '../../wire/accounts/log-ins.ts';
import type { KnownLogIns } from '../topology/log-rules.ts';
import type { Ticket } from './identities.ts';
import { seal, toBase64Url, unseal } from './token.ts';

/** Beside the first bytes of everything else that is signed with the world's key. */
const STATE = 8;
const TICKET = 9;
const VERIFIER = 10;
/** People look for their password, or make an account. */
const STATE_MS = 900_000;
const TICKET_MS = 60_000;
/** Of one ticket: a game that comes back from a browser often has a new connection, and the answer was lost with the old one. */
const TRIES_MAX = 3;
/** Anybody can send browsers, and an issuer is not to be flooded by this world. */
const UNDER_WAY_MAX = 200;
const FACTS_BYTES_MAX = 4_096;
const TO_MAX = 512;
const ID_BYTES = 16;
/** A SHA-256 as base64url. */
const DIGEST = /^[\w-]{43}$/;

/** What a log-in is about until its end. */
interface Began extends Pick<BrowserLogIn, 'redirectUri' | 'nonce'> {
  readonly id: Uint8Array;
  readonly service: string;
  /** The game's own address. */
  readonly to: string;
  readonly endsAtMs: number;
}

export interface BrowserLogInsOptions {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly secrets: Secrets;
  /** Counts what is good once. Gateways without a cache in common each count for themselves. */
  readonly cache: Cache;
  readonly logIns: () => KnownLogIns;
  readonly issuers?: Issuers | undefined;
}

export class BrowserLogIns {
  readonly #o: BrowserLogInsOptions;
  #underWay = 0;

  constructor(options: BrowserLogInsOptions) {
    this.#o = options;
  }

  async answer(request: BrowserRequest): Promise<BrowserAnswer> {
    const { issuers, logIns } = this.#o;
    const { services } = logIns();
    const logIn = Object.hasOwn(services, request.service) ? services[request.service] : undefined;
    if (issuers === undefined || logIn === undefined || typeof logIn === 'function' || logIn.keys !== undefined) {
      return refused(404, `Players of this world can't log in by "${request.service}" in a browser.`);
    }
    if (this.#underWay >= UNDER_WAY_MAX) return refused(503, 'Many players log in at this moment. Try again soon.');
    const asked = { request, logIn, issuers, query: new URLSearchParams(request.query) };
    this.#underWay += 1;
    try {
      return await (request.isBack ? this.#back(asked) : this.#begin(asked));
    } finally {
      this.#underWay -= 1;
    }
  }

  /** Whom a ticket names that `answer` has made; `undefined` for any other ticket. */
  redeem({ service, ticket, nonce }: Ticket): Promise<Outcome<Identity>> | undefined {
    const reader = this.#unsealed(ticket, TICKET);
    if (reader === undefined) return undefined;
    const [id, endsAtMs, of, digest] = [reader.bytes(ID_BYTES), reader.varint(), reader.text(), reader.text()];
    const identity: Identity = { issuer: reader.text(), subject: reader.text() };
    const isRight =
      of === service && endsAtMs > this.#o.clock.wallMs() && nonce !== null && this.#o.secrets.digest(nonce) === digest;
    if (!isRight)
      return Promise.resolve(
        rejected('ticket-refused', 'this ticket is over, or the nonce is not the one that the log-in began with'),
      );
    return this.#isWithin(TRIES_MAX, id).then((isWithin) =>
      isWithin ? done(identity) : rejected('ticket-refused', 'this ticket was used already'),
    );
  }

  async #begin({ request: { service, origin }, logIn, issuers, query }: Asked): Promise<BrowserAnswer> {
    const [nonce, to] = [query.get('nonce') ?? '', query.get('to') ?? ''];
    const redirectUri = logIn.redirectUri ?? (origin && `${origin}${LOG_IN_PATH}${service}/back`);
    if (redirectUri === undefined) return refused(403, 'Log in by https: others could read along here.');
    if (!DIGEST.test(nonce))
      return refused(400, 'The game must open this page with nonce=, the SHA-256 of a random text as base64url.');
    if (!mayReturn(logIn, to))
      return refused(
        400,
        'The game must open this page with to=, its own address: one on this machine, or one that returnTo has in logIns.',
      );
    const began: Began = {
      id: this.#o.entropy.bytes(ID_BYTES),
      service,
      redirectUri,
      nonce,
      to,
      endsAtMs: this.#o.clock.wallMs() + STATE_MS,
    };
    const page = await issuers.pageFor(logIn, this.#forIssuer(began));
    if (page.kind === 'done') return { kind: 'go', address: page.value };
    return refused(503, `${logIn.issuer} can't be reached now. Try again in a moment.`);
  }

  async #back({ request, logIn, issuers, query }: Asked): Promise<BrowserAnswer> {
    const began = this.#beganBy(query.get('state') ?? '');
    if (began === undefined || began.service !== request.service || began.endsAtMs <= this.#o.clock.wallMs()) {
      return refused(400, 'This log-in took too long, or did not begin here. Go back to the game and begin again.');
    }
    if (!(await this.#isWithin(1, began.id))) return refused(400, 'This log-in was used already. Go back to the game.');
    const back = { address: `${began.redirectUri}?${request.query}`, atMs: this.#o.clock.wallMs() };
    const found = await issuers.identityBack(logIn, this.#forIssuer(began), back);
    return {
      kind: 'go',
      address: withWord(
        began.to,
        found.kind === 'done' ? ['ticket', this.#ticketFor(began, found.value)] : ['error', errorOf(found)],
      ),
    };
  }

  #forIssuer(began: Began): BrowserLogIn {
    const { id, redirectUri, nonce, service, to, endsAtMs } = began;
    const facts = new ByteWriter()
      .u8(STATE)
      .bytes(id)
      .varint(endsAtMs)
      .text(service)
      .text(nonce)
      .text(to)
      .text(redirectUri)
      .finish();
    // Any gateway can work it out, and nobody else.
    const halves = [0, 1].map((half) => this.#o.secrets.sign(new ByteWriter().u8(VERIFIER).u8(half).raw(id).finish()));
    const verifier = toBase64Url(Uint8Array.from(halves.flatMap((half) => [...half])));
    return { redirectUri, nonce, state: seal(this.#o.secrets, facts), verifier };
  }

  #beganBy(state: string): Began | undefined {
    const reader = this.#unsealed(state, STATE);
    if (reader === undefined) return undefined;
    const [id, endsAtMs] = [reader.bytes(ID_BYTES), reader.varint()];
    return {
      id,
      endsAtMs,
      service: reader.text(),
      nonce: reader.text(),
      to: reader.text(),
      redirectUri: reader.text(),
    };
  }

  #ticketFor({ service, nonce }: Began, { issuer, subject }: Identity): string {
    const writer = new ByteWriter()
      .u8(TICKET)
      .bytes(this.#o.entropy.bytes(ID_BYTES))
      .varint(this.#o.clock.wallMs() + TICKET_MS);
    return seal(this.#o.secrets, writer.text(service).text(nonce).text(issuer).text(subject).finish());
  }

  #unsealed(text: string, kind: number): ByteReader | undefined {
    const facts = unseal(this.#o.secrets, text, FACTS_BYTES_MAX);
    if (facts === undefined) return undefined;
    const reader = new ByteReader(facts);
    return reader.u8() === kind ? reader : undefined;
  }

  /** False after so many times. Without an answer of the cache nobody knows, and the issuer and the nonce still guard the log-in. */
  async #isWithin(timesMax: number, id: Uint8Array): Promise<boolean> {
    const early = await this.#o.cache.charge(`log-in/${toBase64Url(id)}`, { everyMs: STATE_MS, burst: timesMax });
    return early.kind !== 'done' || early.value === 0;
  }
}

interface Asked {
  readonly request: BrowserRequest;
  readonly logIn: IssuerLogIn;
  readonly issuers: Issuers;
  readonly query: URLSearchParams;
}

function refused(status: number, text: string): BrowserAnswer {
  return { kind: 'refused', status, text };
}

function mayReturn({ returnTo = [] }: IssuerLogIn, to: string): boolean {
  return to.length <= TO_MAX && URL.canParse(to) && (returnTo.includes(to) || isOnThisMachine(to));
}

/** The game shows them in its own words. */
function errorOf(outcome: Outcome<unknown>): string {
  return outcome.kind === 'rejected' ? outcome.reason : 'unavailable';
}

function withWord(address: string, [name, value]: readonly [string, string]): string {
  const url = new URL(address);
  url.searchParams.set(name, value);
  return url.href;
}
