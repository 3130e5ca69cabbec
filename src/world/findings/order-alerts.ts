// Counts the refused orders of one world file.
//
// `authoring/region-goods` reports here. Nodes show the counts in `status`, and `dev` and `simulate` listen.
// Invariant: no decision of a log reads the counts. A node restarts them when it starts, and at each publish.
import { entryTimeMs } from '../../base/running-rule.ts';
import type { RefusedInLog, RefusedOrders } from '../../wire/status/order-counts.ts';
import type { Surroundings } from '../core/feature.ts';
import { runsAgain } from './rule-reach.ts';

export interface OrderAlert {
  readonly text: string;
  /** A test fails for it. */
  readonly isStrict: boolean;
}

type Listener = (alert: OrderAlert) => void;
let listener: Listener | undefined;

/** Sends each alert of this process to `next`. Returns the previous listener. */
export function hearOrderAlerts(next: Listener | undefined): Listener | undefined {
  const previous = listener;
  listener = next;
  return previous;
}

type Refused = Pick<RefusedOrders, 'rule' | 'reason'>;

/** The map is bounded by the code, because no key has a player's text. */
export class OrderAlerts {
  readonly refused = new Map<string, RefusedInLog>();
  #sinceMs = 0;

  /** Forgets the refusals so far. Earlier entries don't count either, because a replay refuses their orders again. */
  restart(nowMs: number): void {
    this.refused.clear();
    this.#sinceMs = nowMs;
  }

  count(here: Surroundings, { rule, reason }: Refused, isHandled: boolean): void {
    if (runsAgain(here) || entryTimeMs() < this.#sinceMs) return;
    const [log, key] = [here.number, `${here.number} ${rule} ${reason}`];
    const { times = 0, unhandled = 0 } = this.refused.get(key) ?? {};
    this.refused.set(key, { log, rule, reason, times: times + 1, unhandled: unhandled + Number(!isHandled) });
  }

  /** Counts a refusal that nobody gets, and alerts the listener. */
  unhandled(here: Surroundings, refused: Refused, isStrict: boolean): void {
    this.count(here, refused, false);
    if (!runsAgain(here)) listener?.({ text: describeUnhandled(refused), isStrict });
  }
}

export function describeUnhandled({ rule, reason }: Refused): string {
  return (
    `An order of ${rule} was refused with "${reason}", so its goods haven't moved, and no rule has handled that. ` +
    'Add .reportTo(name) to the order, and handle the refusal in .reported(name, …)'
  );
}

/** One feature of a world with goods in regions has this mark. */
export interface HasOrderAlerts {
  readonly name: string;
  readonly '~alerts'?: OrderAlerts;
}

export function alertsOf(features: readonly HasOrderAlerts[]): OrderAlerts | undefined {
  return features.find((feature) => '~alerts' in feature)?.['~alerts'];
}

/** Returns the fields of a node's status. */
export function orderAlertsIn(features: readonly HasOrderAlerts[]): {
  readonly refusedOrders?: readonly RefusedInLog[];
} {
  const alerts = alertsOf(features);
  return alerts ? { refusedOrders: [...alerts.refused.values()] } : {};
}
