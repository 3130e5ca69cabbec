// Issuers of ID tokens (OpenID Connect), such as Google or a studio's own, behind the `Issuers` port.
//
// Nodes hand it to their gateways (`host/run-node.ts`, `dev/dev-world.ts`). `id-tokens.ts` checks tokens, and `code-flow.ts` sends players
// through a browser.
import { done, type Outcome, rejected } from '../../base/errors.ts';
import type { Issuers } from '../../runtime/ports.ts';
import type { IssuerLogIn } from '../../wire/accounts/log-ins.ts';
import { CodeFlow } from './code-flow.ts';
import { checked, RefusedError } from './id-tokens.ts';
import { AGAIN_MS, IssuerAwayError, type IssuersOptions, KnownIssuer, whyAway } from './known-issuer.ts';

/** Published log-ins bring others. The one that was asked first goes. */
const ISSUERS_MAX = 64;

export function openIssuers(options: IssuersOptions): Issuers {
  const issuers = new Map<string, KnownIssuer>();
  /** A published file brings other client IDs and secrets, and so begins other flows. */
  const flows = new WeakMap<IssuerLogIn, CodeFlow>();
  const find = (logIn: IssuerLogIn): KnownIssuer => {
    const name = JSON.stringify([logIn.issuer, logIn.keys]);
    const known = issuers.get(name) ?? new KnownIssuer(logIn, options);
    issuers.set(name, known);
    for (const oldest of issuers.keys()) if (issuers.size > ISSUERS_MAX) issuers.delete(oldest);
    return known;
  };
  const flowOf = (logIn: IssuerLogIn): CodeFlow => {
    const flow = flows.get(logIn) ?? new CodeFlow(logIn);
    flows.set(logIn, flow);
    return flow;
  };
  return {
    identityIn: (logIn, shown) => answered(() => checked(find(logIn), logIn, shown)),
    pageFor: (logIn, began) => answered(async () => flowOf(logIn).pageFor(await find(logIn).facts(), began)),
    identityBack: (logIn, began, { address, atMs }) =>
      answered(async () => {
        const { idToken: token } = await flowOf(logIn).tokensFor(await find(logIn).facts(), { began, address });
        return checked(find(logIn), logIn, { token, nonce: began.nonce, atMs });
      }),
    renew: (logIn) => find(logIn).renew(),
    trouble: (logIn) => find(logIn).trouble ?? flows.get(logIn)?.trouble,
  };
}

async function answered<Value>(work: () => Promise<Value>): Promise<Outcome<Value>> {
  try {
    return done(await work());
  } catch (cause) {
    if (cause instanceof RefusedError) return rejected('ticket-refused', cause.message);
    // Keys that make no sense, too, are the issuer's fault and not the player's.
    const detail = cause instanceof IssuerAwayError ? cause.message : `the issuer ${whyAway(cause)}`;
    return { kind: 'unavailable', retryAfterMs: AGAIN_MS, detail };
  }
}
