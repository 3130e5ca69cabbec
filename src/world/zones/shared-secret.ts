// Gives all logs of a region one secret, so that a rule draws the same numbers in each of them.
//
// The region's log sends its own secret, which its primary renews each day. A new zone gets it before it runs a rule.
// The log sends it only with other letters, because `restore` can't go back past a letter.
import { isEqual } from '../../base/bytes.ts';
import { RENEWED_AFTER_MS } from '../core/chance.ts';
import { post } from './letters.ts';
import type { Zone } from './zone.ts';

/** A region without letters renews nothing. Its logs then use their own secrets, so that an old backup foresees no draw. */
const SHARED_MS: number = 2 * RENEWED_AFTER_MS;

export function sharedSecret({ state, number, nowMs, secret }: Zone): Uint8Array | undefined {
  const shared = state.secrets.get(number);
  return shared !== undefined && nowMs < shared.untilMs ? shared.bytes : secret;
}

/** Sends the region's secret to each zone that lacks it. */
export function shareSecret(zone: Zone): void {
  const { secret, state } = zone;
  if (!zone.isRegion || secret === undefined || zone.head.movedAt !== zone.index) return;
  for (const log of [zone.number, ...Array.from(state.peers, (peer) => peer.log)]) {
    const known = state.secrets.get(log);
    if (known !== undefined && isEqual(known.bytes, secret)) continue;
    noteSecret(zone, log, secret);
    if (log !== zone.number) post(zone, log, 'secret', secret);
  }
}

export function noteSecret({ state, nowMs }: Zone, log: number, bytes: Uint8Array): void {
  state.secrets.put({ log, bytes, untilMs: nowMs + SHARED_MS });
}
