// Starts a studio's bots, and measures what they do.
//
// It runs in the bots' own process, and takes its orders from `bots-process.ts`. An error of a bot ends that process.
import type { OwnUsage } from '../../adapters/node/processes/usage.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Client, Entrance } from '../../client/index.ts';
import { CallTimes } from './call-times.ts';
import type { BotsSample } from './load-report.ts';

/** So many bots log in at a time. More would wait in the gateways' queues. */
const ENTERING_MAX = 12;

/** The part of a `Player` that is measured. */
export interface MeasuredPlayer {
  readonly session: { readonly client: Pick<Client, 'ask' | 'state'> };
}

/** The exports of the file that `--bots` names. */
export interface BotsModule {
  startBot(entrance: Entrance<unknown>, number: number): Promise<Partial<MeasuredPlayer> | undefined>;
  checkBots?(): unknown;
}

export type BotsOrder =
  | { readonly kind: 'enter'; readonly players: number }
  | { readonly kind: 'begin' | 'end' | 'check' };

export interface BotsAnswers {
  readonly enter: null;
  readonly begin: null;
  readonly end: BotsSample;
  readonly check: string | null;
}

export type BotsMessage =
  | { readonly kind: 'entered'; readonly players: number }
  | { readonly kind: 'answer'; readonly value: unknown };

interface RunnerPorts {
  entranceOf(number: number): Entrance<unknown>;
  nowMs(): number;
  usage(): OwnUsage;
  entered(players: number): void;
}

export class BotRunner {
  readonly #module: BotsModule;
  readonly #ports: RunnerPorts;
  readonly #clients: MeasuredPlayer['session']['client'][] = [];
  #measured: (OwnUsage & { readonly atMs: number; readonly times: CallTimes }) | undefined;

  constructor(module: BotsModule, ports: RunnerPorts) {
    this.#module = module;
    this.#ports = ports;
  }

  async obey(order: BotsOrder): Promise<BotsAnswers[BotsOrder['kind']]> {
    const { nowMs, usage } = this.#ports;
    switch (order.kind) {
      case 'enter':
        await this.#growTo(order.players);
        return null;
      case 'begin':
        this.#measured = { ...usage(), atMs: nowMs(), times: new CallTimes(nowMs) };
        return null;
      case 'end':
        return this.#end();
      case 'check': {
        const summary = await this.#module.checkBots?.();
        return typeof summary === 'string' ? summary : null;
      }
    }
  }

  async #growTo(players: number): Promise<void> {
    let next = this.#clients.length;
    const enterInTurn = async (): Promise<void> => {
      while (next < players) await this.#enter(next++);
    };
    await Promise.all(Array.from({ length: ENTERING_MAX }, enterInTurn));
  }

  async #enter(number: number): Promise<void> {
    const client = (await this.#module.startBot(this.#ports.entranceOf(number), number))?.session?.client;
    if (client === undefined || this.#clients.includes(client))
      throw new StartError('`startBot` must return a new player each time. Return the result of `entrance.enter()`.');
    // Each typed call goes through `ask`. So players' clients need no code for measuring.
    const ask = client.ask.bind(client);
    client.ask = (call, ...rest) => this.#measured?.times.time(call, () => ask(call, ...rest)) ?? ask(call, ...rest);
    this.#ports.entered(this.#clients.push(client));
  }

  async #end(): Promise<BotsSample> {
    const before = this.#measured;
    if (before === undefined) throw new Error('no measurement has begun');
    this.#measured = undefined;
    const now = this.#ports.usage();
    return {
      online: this.#clients.filter(({ state }) => state === 'ready').length,
      seconds: (this.#ports.nowMs() - before.atMs) / 1_000,
      processorMs: now.processorMs - before.processorMs,
      receivedBytes: now.receivedBytes - before.receivedBytes,
      sentBytes: now.sentBytes - before.sentBytes,
      ...(await before.times.finish()),
    };
  }
}
