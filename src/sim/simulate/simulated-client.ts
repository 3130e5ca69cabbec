// The shipped client's session in virtual time. It logs in, numbers and repeats calls, and reconnects.
//
// `player.ts` has one for each player. It does for `ClientSession` what `client/connection.ts` does in a game, with two
// differences. It keeps its gateway for as long as that one runs. And it doesn't pause before it reconnects, so that a
// test's player misses no push.
import type { Outcome } from '../../base/errors.ts';
import { nodeId, playerId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';
import type { BookLimits, Request } from '../../client/calls.ts';
import { readFrames } from '../../client/gateway-socket.ts';
import type { HeardCalls } from '../../client/known-calls.ts';
import type { Proof } from '../../client/proofs.ts';
import { ClientSession, type ClientState, type SessionEffect, type SessionOptions } from '../../client/session.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Scheduled } from '../machine/queue.ts';
import { type Delay, type GatewayEnd, GatewayLink } from './gateway-link.ts';
import { gatewaysBeside } from '../../services/topology/realms.ts';

/** The defaults of `connect` in `bluemarble/client`. */
const LIMITS: BookLimits = { deadlineMs: 15_000, unavailableMs: 5_000, outstandingMax: 64, waitingMax: 1_024 };
/** WebSocket's code for a connection that broke. */
export const BROKEN = 1006;

type Settle = (outcome: Outcome<unknown>) => void;

export interface SimulatedClientOptions {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly delay: Delay | undefined;
  /** The client connects to this region's gateway first. */
  readonly region: RegionPlan;
  /** Gateways describe the world's calls to it. */
  readonly heardCalls: HeardCalls | undefined;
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
  /** The sum of the pauses that were left out. The session's clock is ahead by this much. */
  #skippedMs = 0;

  constructor(options: SimulatedClientOptions) {
    const { heardCalls } = options;
    this.#o = options;
    this.#gateway = options.region.copies[0] ?? 0;
    this.#session = new ClientSession({
      ...sessionOptionsOf(options.random),
      urls: ['simulated'],
      ...(heardCalls && { heardCalls }),
    });
  }

  get state(): ClientState {
    return this.#session.state;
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

  logIn(proof: Proof, settle: Settle): void {
    this.#run(this.#session.logIn(proof, { ticket: this.#ticketFor(settle), nowMs: this.#nowMs, waits: false }));
  }

  call(request: Omit<Request, 'ticket'>, settle: Settle): void {
    this.#session.stands(this.#o.cluster.world.standsIn?.(playerId(this.#session.player)) ?? this.#o.region.name);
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
        return this.#o.pushed(effect.push, effect.value);
      case 'state':
        return this.#o.changed(effect.state);
      case 'in-line':
        // The session keeps its place in the queue of log-ins by itself.
        return;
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
      received: (text) => this.#run(this.#session.received(number, readFrames(text), this.#nowMs)),
      closed: (code) => this.#closed(number, code),
    });
    this.#run(this.#session.opened(number, this.#nowMs));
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
