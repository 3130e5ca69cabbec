// Remembers which calls have been slow at this node, whoever made them.
//
// `time-shares.ts` asks before it knows an account's own costs. Otherwise a first burst of slow calls would begin at once.
import { readable } from '../base/errors.ts';
import { decodeCommand, decodeQuery } from '../wire/calls/command.ts';
import { callerOf } from '../wire/calls/query-caller.ts';

/** A call is slow from this time on. It's also the most that other players' calls can add to a call's expected time. */
export const SLOW_MS = 3;
/** No world has so many calls, unless publishes have renamed them. */
const NAMES_MAX = 10_000;

export class SlowCalls {
  readonly #isSlow = new Map<string, boolean>();
  /** Unknown calls count as slow, once any call has been. */
  #hasSlow = false;

  /** Whether the call's last measured run was slow, or it has had none. */
  mayBeSlow(mode: 'command' | 'query', body: Uint8Array): boolean {
    return this.#hasSlow && this.#isSlow.get(nameOf(mode, body)) !== false;
  }

  /** One slow run may have met the garbage collector or a busy machine. So a call that was fast stays so. */
  suspect(mode: 'command' | 'query', body: Uint8Array): void {
    if (this.#isSlow.get(nameOf(mode, body)) !== false) this.note(mode, body, SLOW_MS);
  }

  note(mode: 'command' | 'query', body: Uint8Array, ms: number): void {
    if (this.#isSlow.size >= NAMES_MAX) this.#isSlow.clear();
    this.#isSlow.set(nameOf(mode, body), ms >= SLOW_MS);
    this.#hasSlow ||= ms >= SLOW_MS;
  }
}

function nameOf(mode: 'command' | 'query', body: Uint8Array): string {
  if (mode === 'command') return readable(body, decodeCommand)?.call ?? '';
  const query = readable(body, decodeQuery);
  return query === undefined ? '' : callerOf(query).call;
}
