// Remembers who is signed in to the console, by the token in their cookie.
//
// `open-console.ts` keeps one. Sessions live in memory, so a restart ends them. A session proves no rights: a gateway
// confirms the person's key at each question. The map holds only digests, so a look-up's time reveals no token.
import { digest, systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { toBase64Url } from '../../base/base64url.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { CallerKey } from '../../services/outside/caller-key.ts';

/** A long shift. */
export const SESSION_MS_MAX: number = 12 * 3_600_000;
/** A session ends after this long without a question. */
export const IDLE_MS_MAX: number = 2 * 3_600_000;
/** A further sign-in ends the person's oldest session. The number of people has its own limit. */
export const SESSIONS_A_PERSON_MAX = 8;
const TOKEN_BYTES = 32;

export interface Session {
  readonly key: CallerKey;
  /** Unix ms, as both times here. */
  readonly endsAtMs: number;
  usedAtMs: number;
  /** Its questions that have no answer yet. */
  open: number;
}

export class Sessions {
  readonly #clock: Pick<Clock, 'wallMs'>;
  /** The oldest first. */
  readonly #byDigest = new Map<string, Session>();

  constructor(clock: Pick<Clock, 'wallMs'>) {
    this.#clock = clock;
  }

  /** Returns the new session with its token. */
  begin({ name, number }: CallerKey): { readonly token: string; readonly session: Session } {
    for (const [at, each] of this.#byDigest) if (this.#isOver(each)) this.#byDigest.delete(at);
    const own = [...this.#byDigest].filter(([, { key }]) => key.name === name);
    const [oldest] = own;
    if (oldest !== undefined && own.length >= SESSIONS_A_PERSON_MAX) this.#byDigest.delete(oldest[0]);
    const [token, nowMs] = [toBase64Url(systemEntropy.bytes(TOKEN_BYTES)), this.#clock.wallMs()];
    const session = { key: { name, number }, endsAtMs: nowMs + SESSION_MS_MAX, usedAtMs: nowMs, open: 0 };
    this.#byDigest.set(digest(token), session);
    return { token, session };
  }

  /** Returns `undefined` for an unknown token, and for a session that is over. */
  find(token: string): Session | undefined {
    const session = this.#byDigest.get(digest(token));
    return session === undefined || this.#isOver(session) ? undefined : session;
  }

  end(token: string): void {
    this.#byDigest.delete(digest(token));
  }

  #isOver({ endsAtMs, usedAtMs }: Session): boolean {
    return this.#clock.wallMs() >= Math.min(endsAtMs, usedAtMs + IDLE_MS_MAX);
  }
}
