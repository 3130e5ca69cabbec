// The shipped client's session in virtual time. It logs in, numbers and repeats calls, and reconnects.
//
// `player.ts` has one for each player. It does for `ClientSession` what `client/connection.ts` does in a game, with two
// differences. It keeps its gateway for as long as that one runs. And it doesn't pause before it reconnects, so that a
// test's player misses no push.
import { done, type Outcome } from '../../base/errors.ts';
import { nodeId, playerId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';
import type { BookLimits, Request } from '../../client/calls.ts';
import type { LogInOptions } from '../../client/client.ts';
import { type Door, DOOR_PUSH } from '../../wire/clients/door.ts';
import { readFrames } from '../../client/gateway-socket.ts';
import type { HeardCalls } from '../../client/known-calls.ts';
import type { Proof } from '../../client/proofs.ts';
import { ClientSession, type ClientState, type SessionEffect, type SessionOptions } from '../../client/session.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Scheduled } from '../machine/queue.ts';
import { type Delay, type GatewayEnd, GatewayLink } from './gateway-link.ts';
import { gatewaysBeside } from '../../services/topology/realms.ts';
import { travel } from '../../client/realms.ts';
import { addressOf } from '../../services/gateway/gateway-finder.ts';
import { LIST_REALMS, type RealmList, SENT_ON_PUSH, type SentOn } from '../../wire/clients/realm-list.ts';

/** The defaults of `connect` in `bluemarble/client`. */
const LIMITS: BookLimits = { deadlineMs: 15_000, unavailableMs: 5_000, outstandingMax: 64, waitingMax: 1_024 };
/** WebSocket's code for a connection that broke. */
export const BROKEN = 1006;

/** Gateways name addresses on their own machine, which a client of this address doesn't take. */
const SIMULATED = 'ws://simulated';

export type Waiting = Pick<LogInOptions, 'inLine' | 'atDoor'>;
type Settle = (outcome: Outcome<unknown>) => void;

export interface SimulatedClientOptions {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly delay: Delay | undefined;
  /** The client connects to this region's gateway first. */
  readonly region: RegionPlan;
  /** The game's version. */
  readonly version?: string | undefined;
  /** Gateways describe the world's calls to it. */
  readonly heardCalls: HeardCalls;
  pushed(push: string, value: unknown): void;
  changed(state: ClientState): void;
  /** The client has left a dead gateway for another one. */
  moved(from: number, to: number): void;
}

/** Returns the defaults of `connect`, with seeded random numbers. */
export function sessionOptionsOf(random: Random): Omit<SessionOptions, 'urls'> {
  return { stored: undefined, keepCredentials: true, limits: LIMITS, random: () => random.integer(0, 999) / 1_000 };
}

/** Returns the world's time, by the clock of its first gateway. */
export function wallMsOf(cluster: Cluster): number {
  const [first = 0] = cluster.regions.keys();
  return cluster.machine(first).wallMs;
}

/** Returns the address by which other gateways name this one. */
export function addressOfNode({ world }: Cluster, node: number): string {
  const plan = world.topology.nodes.find(({ id }) => id === node);
  return (plan && addressOf(plan)) ?? `ws://node-${node}/v1/ws`;
}

/** Returns the gateway with this address, or 0. */
export function nodeAt(cluster: Cluster, url: string): number {
  const isAt = (address: string): boolean => url.startsWith(address);
  return [...cluster.regions.keys()].find((node) => isAt(addressOfNode(cluster, node))) ?? 0;
}

export class SimulatedClient {
  readonly #o: SimulatedClientOptions;
  readonly #session: ClientSession;
  readonly #settlers = new Map<number, Settle>();
  /** Effects wait here while earlier ones are carried out. */
  readonly #effects: SessionEffect[] = [];
  #isRunning = false;
  #gateway: number;
  #link: GatewayLink | undefined;
  #timer: Scheduled | undefined;
  #tickets = 0;
  #inLine: ((place: number) => void) | undefined;
  #atDoor: Waiting['atDoor'];
  /** The sum of the pauses that were left out. The session's clock is ahead by this much. */
  #skippedMs = 0;

  constructor(options: SimulatedClientOptions) {
    const { heardCalls } = options;
    this.#o = options;
    this.#gateway = options.region.copies[0] ?? 0;
    this.#session = new ClientSession({
      ...sessionOptionsOf(options.random),
      urls: [SIMULATED],
      version: options.version,
      heardCalls,
    });
  }

  get state(): ClientState {
    return this.#session.state;
  }

  get realm(): string | undefined {
    return this.#session.realm;
  }

  get place(): number | undefined {
    return this.#session.place;
  }

  get door(): Door {
    return this.#session.door;
  }

  get region(): string | undefined {
    return this.#session.region;
  }

  /** Whether the gateway has closed the link, and the client has yet to learn that. */
  get isLosingLink(): boolean {
    return this.#link?.isClosed === true;
  }

  /** The token of the current session, or `undefined` while there is none. */
  get token(): string | undefined {
    return this.#session.stored?.token;
  }

  logIn(proof: Proof, settle: Settle, { inLine, atDoor }: Waiting = {}): void {
    this.#inLine = inLine;
    this.#atDoor = atDoor;
    const asked = { nowMs: this.#nowMs, waits: inLine !== undefined, waitsAtDoor: atDoor !== undefined };
    const ticket = this.#ticketFor((outcome) => {
      this.#atDoor = undefined;
      settle(outcome);
    });
    this.#run(this.#session.logIn(proof, { ...asked, ticket }));
  }

  /** This client measures no pings. */
  realms(settle: Settle): void {
    const pingMs = this.#o.delay?.ping.pingMs ?? 0;
    this.call({ call: LIST_REALMS, kind: 'query', promise: 'ephemeral', args: null }, (outcome) => {
      if (outcome.kind !== 'done') return settle(outcome);
      const { realms } = outcome.value as RealmList;
      settle(done(realms.map(({ pingUrl, ...realm }) => ({ ...realm, pingMs: pingUrl === '' ? undefined : pingMs }))));
    });
  }

  travel(realm: string, settle: Settle): void {
    const { queue } = this.#o.cluster.world;
    const after = (ms: number, then: () => void): void => void queue.after(ms * 1_000, then);
    travel({ session: this.#session, call: (...words) => this.call(...words), after }, realm, settle);
  }

  call(request: Omit<Request, 'ticket'>, settle: Settle): void {
    // A session has no player while it logs in again. Its calls then keep the region that they had.
    const { player, region } = this.#session;
    if (player > 0 || region === undefined)
      this.#session.stands(this.#o.cluster.world.standsIn?.(playerId(player)) ?? this.#o.region.name);
    this.#run(this.#session.call({ ...request, ticket: this.#ticketFor(settle) }, this.#nowMs));
  }

  close(): void {
    this.#run(this.#session.close(this.#nowMs));
  }

  /** Reconnects if the gateway has died. */
  checkLink(): void {
    if (this.#link?.isDead === true) this.#closed(this.#link.number, BROKEN);
  }

  get #nowMs(): number {
    return this.#o.cluster.world.queue.nowMs + this.#skippedMs;
  }

  #ticketFor(settle: Settle): number {
    this.#settlers.set(++this.#tickets, settle);
    return this.#tickets;
  }

  #run(effects: readonly SessionEffect[]): void {
    this.#effects.push(...effects);
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      for (let next = this.#effects.shift(); next !== undefined; next = this.#effects.shift()) this.#carryOut(next);
    } finally {
      this.#isRunning = false;
    }
    this.#setTimer();
  }

  #carryOut(effect: SessionEffect): void {
    switch (effect.kind) {
      case 'open':
        return this.#open(effect.link);
      case 'send':
        return this.#link?.send(effect.text);
      case 'drop':
        this.#link?.close();
        this.#link = undefined;
        return;
      case 'settle': {
        const settle = this.#settlers.get(effect.ticket);
        this.#settlers.delete(effect.ticket);
        return settle?.(effect.outcome);
      }
      case 'push':
        if (effect.push === DOOR_PUSH) this.#atDoor?.(this.door);
        return this.#o.pushed(effect.push, effect.value);
      case 'state':
        return this.#o.changed(effect.state);
      case 'in-line':
        return this.#inLine?.(effect.place);
      case 'choice':
        return this.#run(this.#session.choose(undefined, this.#nowMs));
    }
  }

  #open(number: number): void {
    const found = this.#runningGateway();
    if (found === undefined) return this.#closed(number, BROKEN);
    if (found.node !== this.#gateway) this.#o.moved(this.#gateway, found.node);
    this.#gateway = found.node;
    this.#link = new GatewayLink(this.#o.cluster.world.queue, found, {
      number,
      delay: this.#o.delay,
      received: (text) => this.#received(number, readFrames(text)),
      closed: (code) => this.#closed(number, code),
    });
    this.#run(this.#session.opened(number, this.#nowMs));
  }

  #received(number: number, frames: readonly unknown[]): void {
    const { push, value } = Object(frames[0]) as { readonly push?: string; readonly value: SentOn };
    const [named] = push === SENT_ON_PUSH ? value.others : [];
    if (named !== undefined) this.#gateway = nodeAt(this.#o.cluster, named);
    this.#run(this.#session.received(number, frames, this.#nowMs));
  }

  #closed(number: number, code: number): void {
    if (this.#link?.number === number) this.#link = undefined;
    this.#run(this.#session.closed(number, code, this.#nowMs));
  }

  #runningGateway(): (GatewayEnd & { readonly node: number }) | undefined {
    const { regions, world } = this.#o.cluster;
    for (const node of [this.#gateway, ...gatewaysBeside(world.topology, nodeId(this.#gateway))]) {
      // A draining gateway turns every player away, and a real client then tries the next one.
      if (world.topology.nodes.some(({ id, isDraining }) => id === node && isDraining === true)) continue;
      const { life, running } = regions.get(node) ?? {};
      if (life !== undefined && running?.players !== undefined) return { node, life, players: running.players };
    }
    return undefined;
  }

  #setTimer(): void {
    const waitMs = Math.max(1, this.#session.wakeAtMs - this.#nowMs);
    if (!Number.isFinite(waitMs)) return;
    if (this.#link === undefined && this.state === 'connecting' && this.#runningGateway() !== undefined) {
      this.#skippedMs += waitMs;
      return this.#run(this.#session.time(this.#nowMs));
    }
    const { queue } = this.#o.cluster.world;
    const atUs = (queue.nowMs + waitMs) * 1_000;
    // A timer that fires too early does no harm.
    if (this.#timer !== undefined && this.#timer.atUs <= atUs) return;
    if (this.#timer !== undefined) this.#timer.cancelled = true;
    this.#timer = queue.at(atUs, () => {
      this.#timer = undefined;
      this.#run(this.#session.time(this.#nowMs));
    });
  }
}
