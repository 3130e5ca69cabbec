// The players of a drawn world who log in by e-mail. Some are heroes, and the others only sign up and reset passwords.
import type { Outcome } from '../../../src/base/errors.ts';
import type { Face } from './hero.ts';
import type { Life } from './life.ts';
import type { NotedCall } from './players.ts';

const [FIRST, SECOND, STOLEN] = ['the first password', 'the second password', "a stranger's password"];
const NOT_SENT: Outcome<never> = { kind: 'unavailable', retryAfterMs: 0 };

/** Each field has the player whom an attempt has let in, or 0. */
export interface LogIns {
  readonly byFirst: number;
  readonly bySecond: number;
  /** The attempts with codes that are used, or that were sent to another address. */
  readonly byWrongCodes: readonly number[];
}

export function addressOf(name: string): string {
  return `${name}@example.com`;
}

export class Mailboxes {
  readonly #life: Life;
  readonly #calls: readonly NotedCall[];

  constructor(life: Life, calls: readonly NotedCall[]) {
    this.#life = life;
    this.#calls = calls;
  }

  /** Logs a hero in, or signs them up. Returns `undefined` if that must be repeated. */
  async enter(name: string): Promise<Face | undefined> {
    const { email: entrance } = this.#life.game;
    const who = { email: addressOf(name), password: FIRST };
    let outcome: Outcome<object> = await entrance.logIn(who);
    if (outcome.kind === 'rejected' && outcome.reason === 'wrong-credentials') {
      const code = this.#lastCode(who.email, 'verify') ?? (await this.#newCode(who.email, 'verify'));
      if (code !== undefined) outcome = await entrance.signUp({ ...who, code });
    }
    return outcome.kind === 'done' ? (outcome.value as Face) : undefined;
  }

  async signUp(call: NotedCall): Promise<Outcome<unknown>> {
    const email = addressOf(`guest-${call.note}`);
    const code = await this.#newCode(email, 'verify');
    if (code === undefined) return NOT_SENT;
    call.mailed = { email, code };
    return loggedOut(await this.#life.game.email.signUp({ email, code, password: FIRST }));
  }

  /** Takes an account that has had no reset yet. */
  async resetPassword(call: NotedCall): Promise<Outcome<unknown>> {
    const byAddress = Map.groupBy(this.#calls, ({ mailed }) => mailed?.email);
    const [email] =
      [...byAddress].findLast(([email, own]) => email && own.length === 1 && own[0]?.outcome.kind === 'done') ?? [];
    if (email === undefined) return NOT_SENT;
    call.mailed = { email, code: '' };
    const code = await this.#newCode(email, 'reset');
    if (code === undefined) return NOT_SENT;
    call.mailed = { email, code };
    return loggedOut(await this.#life.game.email.resetPassword({ email, code, password: SECOND }));
  }

  /** Tries both passwords of each address, and the codes that must not work. */
  async tryAll(): Promise<Map<string, LogIns>> {
    const { email: entrance } = this.#life.game;
    const tried = new Map<string, LogIns>();
    const mailed = this.#calls.flatMap(({ mailed, outcome }) =>
      mailed ? { ...mailed, isUsed: outcome.kind === 'done' } : [],
    );
    const tryOne = async ([email, [signUp, reset]]: readonly [string, typeof mailed]): Promise<void> => {
      const stolen = { email, password: STOLEN };
      const foreign = mailed.findLast((other) => other.email !== email)?.code ?? '';
      const byWrongCodes = [
        await this.#playerBy(() => entrance.resetPassword({ ...stolen, code: reset?.isUsed ? reset.code : foreign })),
      ];
      if (signUp?.isUsed)
        byWrongCodes.push(await this.#playerBy(() => entrance.signUp({ ...stolen, code: signUp.code })));
      const byFirst = await this.#playerBy(() => entrance.logIn({ email, password: FIRST }));
      const bySecond = reset ? await this.#playerBy(() => entrance.logIn({ email, password: SECOND })) : 0;
      tried.set(email, { byFirst, bySecond, byWrongCodes });
    };
    await Promise.all(
      Array.from(
        Map.groupBy(mailed, ({ email }) => email),
        tryOne,
      ),
    );
    return tried;
  }

  /** Returns the player whom a hero's password lets in, or 0. */
  tryHero(name: string): Promise<number> {
    return this.#playerBy(() => this.#life.game.email.logIn({ email: addressOf(name), password: FIRST }));
  }

  async #playerBy(prove: () => PromiseLike<Outcome<object>>): Promise<number> {
    const outcome = await this.#life.until('a log-in is decided', async () => {
      const answer = loggedOut(await prove());
      return (answer.kind === 'done' || answer.kind === 'rejected') && answer;
    });
    return outcome.kind === 'done' ? outcome.value : 0;
  }

  async #newCode(email: string, purpose: 'verify' | 'reset'): Promise<string | undefined> {
    await this.#life.game.email.sendCode({ email, purpose });
    return this.#lastCode(email, purpose);
  }

  #lastCode(email: string, purpose: string): string | undefined {
    return (
      this.#life.game.email.mails.findLast((mail) => mail.to === email && mail.purpose === purpose)?.code ?? undefined
    );
  }
}

/** Returns the player's number in place of their session. */
function loggedOut(outcome: Outcome<object>): Outcome<number> {
  if (outcome.kind !== 'done') return outcome;
  const { session } = outcome.value as Face;
  session.close();
  return { kind: 'done', value: session.player };
}
