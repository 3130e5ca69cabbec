// Log-ins by e-mail in a studio's test: `game.email`.
//
// `game.ts` makes it. The calls go through a real gateway. Mails land in a list, and the studio's mailer never runs.
import type { Outcome } from '../../base/errors.ts';
import type { EmailRefusal } from '../../client/account.ts';
import { type Carrier, partOf } from '../../client/facing.ts';
import { askingForCode, byMailedCode, byPassword, type Proof } from '../../client/proofs.ts';
import type { Pending } from '../../client/world-calls.ts';
import type { CodeRequest, EmailCode, EmailLogIn, Mail } from '../../wire/accounts/email.ts';

/** The type of `game.email`, in a world with the option `email`. Its calls are those of the client's entrance. */
export interface TestEmail<Played> {
  /** The mails that the world has sent so far, oldest first. */
  readonly mails: readonly Mail[];
  /** Asks for a code. Its mail is in `mails` once the call is done. */
  sendCode(request: CodeRequest): Pending<null, 'no-email' | 'bad-email' | 'too-many-mails'>;
  /** Creates a player with a mailed code. */
  signUp(by: EmailCode): Pending<Played, EmailRefusal>;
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
    const ask: Carrier['ask'] = (_call, args) =>
      // The same seed must give the same run, so the nonce isn't random.
      prove((args as Args).email, { ...proofOf(args as Args), nonce: `the attempt number ${++attempts}` });
    return partOf({ ask, failed, on: () => () => {}, watch: () => () => {} }, `email.${name}`) as never;
  };
  return {
    mails,
    sendCode: part('sendCode', askingForCode),
    signUp: part('signUp', (by: EmailCode) => byMailedCode('account.registerByEmail', by)),
    logIn: part('logIn', (who: EmailLogIn) => byPassword(who)),
    resetPassword: part('resetPassword', (by: EmailCode) => byMailedCode('account.resetPassword', by)),
  };
}
