// Notes how each call of a bot ends, and how long it takes.
import type { Outcome } from '../src/base/errors.ts';
import type { Client } from '../src/client/client.ts';

export interface TimedCall {
  readonly name: string;
  /** It's absent while the call is under way. */
  end?: { readonly kind: Outcome<unknown>['kind']; readonly afterMs: number };
}

/** Calls `began` for each later call of this client. */
export function timeCalls(client: Client, began: (call: TimedCall) => void): void {
  const ask = client.ask.bind(client);
  client.ask = async (name, args, options) => {
    const call: TimedCall = { name };
    const fromMs = performance.now();
    began(call);
    const outcome = await ask(name, args, options);
    call.end = { kind: outcome.kind, afterMs: performance.now() - fromMs };
    return outcome;
  };
}
