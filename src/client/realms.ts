// Measures the pings of realms, chooses one for a newcomer, and waits for the end of a travel.
//
// `connection.ts` and `client.ts` call it, and so do the players of simulated worlds.
import type { ClientClock } from './client-clock.ts';
import { GatewaySocket, type SocketConstructor } from './gateway-socket.ts';
import { usableGateways } from './named-gateways.ts';
import { done, type Outcome } from '../base/errors.ts';
import type { RealmList, RealmLoad } from '../wire/clients/realm-list.ts';
import type { TRAVEL_CALL, TravelRefusal } from '../wire/accounts/travel.ts';
import type { Request } from './calls.ts';
import { type Carrier, partOf } from './facing.ts';
import type { ClientState } from './session-terms.ts';
import type { Pending } from './world-calls.ts';

/** Importing the value would bring the logs' schemas into the client. */
const TRAVEL: typeof TRAVEL_CALL = 'session.travel';
/** Further addresses get no ping. */
const PINGS_MAX = 32;
const PING_MS_MAX = 2_000;
/** A realm counts as nearer only by more than this, so that noise doesn't scatter neighbours. */
const NEARER_MS = 20;
const ARRIVAL_STEP_MS = 50;
const ARRIVAL_MS_MAX = 15_000;
/** One travel is under way, and the others wait. Further ones are `unavailable`. */
const TRAVELS_MAX = 4;
/** Every gateway answers it by itself. */
const PING = '{"id":1,"call":"position.of","args":{"players":[]}}';

/** A realm with its load, and its ping from this device. */
export interface Realm extends RealmLoad {
  /** The time of a round trip to the realm. It's `undefined` if the realm didn't answer within two seconds. */
  readonly pingMs: number | undefined;
}

/** `dialled` is the address of the gateway that has sent the list. */
export function withPings(
  { here, realms }: RealmList,
  dialled: string,
  Socket: SocketConstructor,
  clock: ClientClock,
): Promise<Realm[]> {
  const pings = new Map<string | undefined, Promise<number | undefined>>();
  return Promise.all(
    realms.map(async ({ pingUrl, ...realm }) => {
      const [url] = usableGateways({ here, others: [pingUrl] }, dialled);
      if (url !== undefined && !pings.has(url) && pings.size < PINGS_MAX) pings.set(url, ping(url, Socket, clock));
      return { ...realm, pingMs: await pings.get(url) };
    }),
  );
}

function ping(url: string, Socket: SocketConstructor, clock: ClientClock): Promise<number | undefined> {
  return new Promise((resolve) => {
    let sentAtMs = 0;
    const end = (pingMs?: number): void => {
      resolve(pingMs);
      cancel();
      socket.close();
    };
    const socket = new GatewaySocket(Socket, url, {
      opened() {
        sentAtMs = clock.nowMs();
        socket.sendText(PING);
      },
      frames: () => end(Math.round(clock.nowMs() - sentAtMs)),
      binary() {},
      closed() {
        resolve(undefined);
        cancel();
      },
    });
    const cancel = clock.after(PING_MS_MAX, end);
  });
}

/** Returns the first realm that is about as near as the nearest. */
export function nearest(realms: readonly Realm[]): string | undefined {
  const bestMs = realms.reduce((best, { pingMs = Infinity }) => Math.min(best, pingMs), Infinity);
  return realms.find(({ pingMs = Infinity }) => pingMs <= bestMs + NEARER_MS)?.name;
}

type Settle = (outcome: Outcome<unknown>) => void;

export interface Traveller {
  readonly session: { readonly realm: string | undefined; readonly state: ClientState };
  /** Whether the player still waits for their place on a map. */
  isEntering?(): boolean;
  call(request: Omit<Request, 'ticket'>, settle: Settle): void;
  after(ms: number, then: () => void): void;
}

/** Settles once the player has arrived, or is overdue. A travel whose answer was lost is done if the player arrives. */
export function travel(traveller: Traveller, realm: string, settle: Settle): void {
  const { session } = traveller;
  const look = (answer: Outcome<unknown>, leftMs = ARRIVAL_MS_MAX): void => {
    const isThere = session.realm === realm;
    const isDone = answer.kind === 'done' || (answer.kind === 'uncertain' && isThere);
    const waits =
      session.state === 'ready'
        ? isDone && (!isThere || traveller.isEntering?.() === true)
        : session.state === 'connecting' && (isDone || answer.kind === 'uncertain');
    if (waits && leftMs > 0) traveller.after(ARRIVAL_STEP_MS, () => look(answer, leftMs - ARRIVAL_STEP_MS));
    else settle(isDone ? done(null) : answer);
  };
  traveller.call({ call: TRAVEL, kind: 'command', promise: 'linearizable', args: { realm } }, look);
}

/** Builds `session.travel`, which takes a name and has the methods of any other call. Travels run in their order. */
export function travelling(carrier: Carrier, go: (realm: string) => Promise<Outcome<unknown>>): Travel {
  const line: Promise<unknown>[] = [];
  const ask = (_call: string, realm: unknown): Promise<Outcome<unknown>> => {
    if (line.length === TRAVELS_MAX) return Promise.resolve({ kind: 'unavailable', retryAfterMs: PING_MS_MAX });
    const begin = () => go(realm as string);
    const outcome = (line.at(-1)?.then(begin, begin) ?? begin()).finally(() => void line.shift());
    line.push(outcome);
    return outcome;
  };
  return partOf({ ...carrier, ask }, TRAVEL) as Travel;
}

export type Travel = (realm: string) => Pending<null, TravelRefusal>;
