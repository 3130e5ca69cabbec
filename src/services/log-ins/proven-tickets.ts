// Remembers whom a ticket names while its log-in is undecided, so that the ticket goes to its service once.
//
// `accounts.ts` and `own-account.ts` use it. Clients repeat a log-in that waits in line or gets no answer, and a store may
// accept a ticket only once.
// T1. Repeats at this gateway share one question to the service, and its answer.
// T2. The slip of a player in line carries that answer to other gateways. It is of no use without the ticket.
// T3. A decided log-in keeps its ticket for a minute at most, and no repeat extends that. Then the service decides again.
// T4. A ticket that has logged in or was linked is remembered for its sender alone. For all others, the service decides.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { done, type Outcome, rejected } from '../../base/errors.ts';
import type { Clock, Identity, Secrets } from '../../runtime/ports.ts';
import type { Ticket } from '../../wire/calls/calls.ts';
import { SLIP_MAX } from '../../wire/clients/player.ts';
import type { ProvesIdentities } from './account-log.ts';
import { type Caller, KEPT_MS } from './log-in-line.ts';
import { seal, toBase64Url, unseal } from './token.ts';

/** The answer to a decided log-in may be lost, and the client then repeats it. */
export const DECIDED_MS = 60_000;
/** Of about 500 bytes each. Beyond it, the ticket that was shown longest ago is forgotten. */
export const TICKETS_MAX = 100_000;
/** Beside the first bytes of everything else that is signed with the world's key. */
const VOUCHER = 24;
const DIGEST = 25;
/** Stands between the line's slip and the voucher. Neither has it. */
const SEPARATOR = '.';

export interface ProvenTicketsOptions {
  readonly clock: Clock;
  readonly secrets: Secrets;
  /** Absent where no service can be asked. */
  readonly identities?: ProvesIdentities | undefined;
}

/** Who shows a ticket. */
export interface Sender extends Caller {
  /** Each repeat has the same values, and somebody who only has the ticket can't send them. */
  readonly marks: readonly (string | number | undefined)[];
}

interface Proof {
  readonly outcome: Promise<Outcome<Identity>>;
  endsAtMs: number;
  isDecided: boolean;
}

export class ProvenTickets {
  readonly #o: ProvenTicketsOptions;
  /** By the digest of the ticket, and of its sender once it's used. They stand in the order in which they were shown last. */
  readonly #proofs = new Map<string, Proof>();

  constructor(options: ProvenTicketsOptions) {
    this.#o = options;
  }

  /** Runs `work` for the identity that the ticket names. Rejects as `unknown-service` or `ticket-refused`. */
  async use<Value>(
    ticket: Ticket,
    caller: Sender,
    work: (identity: Identity, caller: Caller) => Promise<Outcome<Value>>,
  ): Promise<Outcome<Value>> {
    const digest = this.#digestOf(ticket);
    const [slip, voucher = ''] = caller.slip?.split(SEPARATOR) ?? [];
    const own = this.#digestOf(ticket, caller.marks);
    const key = this.#proofs.has(own) ? own : digest;
    const proof = this.#proofOf(key, () => this.#prove(ticket, this.#vouched(voucher, digest)));
    const proven = await proof.outcome.catch((cause: unknown) => {
      this.#proofs.delete(key);
      throw cause;
    });
    if (proven.kind !== 'done') {
      this.#proofs.delete(key);
      return proven;
    }
    const outcome = await work(proven.value, { link: caller.link, isThere: () => caller.isThere(), slip });
    if (outcome.kind === 'done' || outcome.kind === 'rejected') this.#decide(proof, ticket);
    if (outcome.kind === 'done') {
      this.#proofs.delete(digest);
      this.#proofs.set(own, proof);
    }
    if (outcome.kind !== 'unavailable' || outcome.slip === undefined || proof.isDecided) return outcome;
    const longer = outcome.slip + SEPARATOR + this.#voucherFor(proven.value, digest);
    // Only issuers have identities that are too long, and their tokens can be checked again.
    return longer.length > SLIP_MAX ? outcome : { ...outcome, slip: longer };
  }

  #digestOf({ service, ticket, nonce }: Ticket, marks: Sender['marks'] = []): string {
    const shown = new ByteWriter().u8(DIGEST).text(JSON.stringify([service, ticket, nonce, ...marks]));
    return toBase64Url(this.#o.secrets.sign(shown.finish()));
  }

  #proofOf(digest: string, prove: () => Promise<Outcome<Identity>>): Proof {
    const nowMs = this.#o.clock.monotonicMs();
    const known = this.#proofs.get(digest);
    const proof =
      known !== undefined && known.endsAtMs > nowMs ? known : { outcome: prove(), endsAtMs: 0, isDecided: false };
    if (!proof.isDecided) proof.endsAtMs = nowMs + KEPT_MS;
    this.#proofs.delete(digest);
    for (const [oldest, { endsAtMs }] of this.#proofs) {
      if (endsAtMs > nowMs && this.#proofs.size < TICKETS_MAX) break;
      this.#proofs.delete(oldest);
    }
    this.#proofs.set(digest, proof);
    return proof;
  }

  async #prove({ service, ticket, nonce }: Ticket, vouched: Identity | undefined): Promise<Outcome<Identity>> {
    if (vouched !== undefined) return done(vouched);
    const { identities } = this.#o;
    return (
      identities?.prove(service, ticket, nonce) ??
      rejected('unknown-service', 'players of this world log in by password')
    );
  }

  #decide(proof: Proof, { nonce }: Ticket): void {
    if (proof.isDecided) return;
    proof.isDecided = true;
    // A ticket with a nonce is no store's. It allows repeats by itself, and a browser's ticket counts them.
    proof.endsAtMs = nonce === null ? this.#o.clock.monotonicMs() + DECIDED_MS : 0;
  }

  #voucherFor({ issuer, subject }: Identity, digest: string): string {
    const writer = new ByteWriter().u8(VOUCHER).varint(this.#o.clock.wallMs() + KEPT_MS);
    return seal(this.#o.secrets, writer.text(digest).text(issuer).text(subject).finish());
  }

  /** Returns `undefined` for a voucher that is none, has ended, or is for another ticket. */
  #vouched(voucher: string, digest: string): Identity | undefined {
    const facts = unseal(this.#o.secrets, voucher, SLIP_MAX);
    if (facts === undefined) return undefined;
    const reader = new ByteReader(facts);
    if (reader.u8() !== VOUCHER || reader.varint() <= this.#o.clock.wallMs() || reader.text() !== digest)
      return undefined;
    return { issuer: reader.text(), subject: reader.text() };
  }
}
