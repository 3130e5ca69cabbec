// Log-ins by e-mail in a studio's test: `game.email`.
//
// `game.ts` makes it. The calls go through a real gateway. Mails land in a list, and the studio's mailer never runs.
import type { Outcome } from '../../base/errors.ts';
import type { EmailRefusal } from '../../client/account.ts';
import { CallError } from '../../client/call-error.ts';
import { askingForCode, byMailedCode, byPassword, type Proof } from '../../client/proofs.ts';
import type { CodeRequest, EmailCode, EmailLogIn, Mail } from '../../wire/accounts/email.ts';

/** A call of `game.email`. As at the entrance, each refusal is an outcome, also `bad-arguments`. */
interface Pending<Value, Reason extends string> extends Promise<Outcome<Value, Reason | 'bad-arguments'>> {
  /** Returns only the call's value. Throws a `CallError` if the outcome isn't `done`. */
  orThrow(): Promise<Value>;
  /** Returns the outcome, as the entrance's calls do. */
  outcome(): Promise<Outcome<Value, Reason | 'bad-arguments'>>;
}

/** The type of `game.email`, in a world with the option `email`. Its calls are those of the client's entrance. */
export interface TestEmail<Played> {
  /** The mails that the world has sent so far, oldest first. */
  readonly mails: readonly Mail[];
  /** Asks for a code. Its mail is in `mails` once the call is done. */
  sendCode(request: CodeRequest): Pending<null, 'no-email' | 'bad-email' | 'too-many-mails'>;
  /** Creates a player with a mailed code. */
  signUp(by: EmailCode): Pending<Played, EmailRefusal | 'world-full'>;
  /** Logs a player in by their address. */
  logIn(who: EmailLogIn): Pending<Played, EmailRefusal | 'wrong-credentials'>;
  /** Sets a new password with a mailed code, and logs the player in. */
  resetPassword(by: EmailCode): Pending<Played, EmailRefusal>;
}

/** `prove` sends a proof on a new connection, which the timeline calls `name`. */
export function testEmail(
  mails: readonly Mail[],
  prove: (name: string, proof: Proof) => Promise<Outcome<unknown>>,
  failed: (error: Error) => Error,
): TestEmail<object> {
  let attempts = 0;
  const part = <Args extends { readonly email: string }>(name: string, proofOf: (args: Args) => Proof): never => {
    const call = (args: Args): Pending<unknown, string> => {
      const error = new CallError(`email.${name}`, call);
      // The same seed must give the same run, so the nonce isn't random.
      const asked = prove(args.email, { ...proofOf(args), nonce: `the attempt number ${++attempts}` });
      const orThrow = async (): Promise<unknown> => {
        const outcome = await asked;
        if (outcome.kind === 'done') return outcome.value;
        throw failed(error.becauseOf(outcome));
      };
      return Object.assign(asked, { orThrow, outcome: () => asked });
    };
    return call as never;
  };
  return {
    mails,
    sendCode: part('sendCode', askingForCode),
    signUp: part('signUp', (by: EmailCode) => byMailedCode('account.registerByEmail', by)),
    logIn: part('logIn', (who: EmailLogIn) => byPassword(who)),
    resetPassword: part('resetPassword', (by: EmailCode) => byMailedCode('account.resetPassword', by)),
  };
}
