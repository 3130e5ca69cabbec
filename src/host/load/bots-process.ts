// Gives orders to the process that runs a load test's bots.
//
// `load-steps.ts` owns it. The bots have their own process, so that their faults and their output don't reach the report.
import { type SideProcess, startSideProcess } from '../../adapters/node/processes/side-process.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Clock } from '../../runtime/ports.ts';
import { EXIT_USAGE } from '../core/commands.ts';
import type { BotsAnswers, BotsMessage, BotsOrder } from './bot-runner.ts';
import { LoadError } from './load-report.ts';

/** An order fails after so long without an answer or another bot. */
const SILENT_MS_MAX = 60_000;
/** A check may have to wait for a game's timers. */
const CHECK_MS_MAX = 180_000;
const SHOWN_CHARS_MAX = 2_000;
const OVERLOADED =
  "The bots' process didn't answer for a minute. Look for a loop that never waits, or try fewer players.";
const SILENCES: Readonly<Record<BotsOrder['kind'], string>> = {
  enter: 'No bot has entered for a minute. Make `startBot` return once its bot plays, or try fewer players.',
  begin: OVERLOADED,
  end: OVERLOADED,
  check: "`checkBots` didn't return within three minutes. Make it wait for less.",
};

export interface BotsStart {
  /** The arguments with which Node.js runs `bluemarble`. */
  readonly program: readonly string[];
  readonly bots: string;
  readonly gateways: readonly string[];
}

export class BotsProcess {
  readonly #process: SideProcess;
  readonly #clock: Clock;
  #heard: (message: BotsMessage) => void = () => {};
  /** Rejects when the process has ended. */
  readonly failure: Promise<never>;

  constructor({ program, bots, gateways }: BotsStart, clock: Clock) {
    this.#clock = clock;
    this.#process = startSideProcess({
      words: [...program, 'world', 'load', '--bots', bots, '--as-bots'],
      environment: { BLUEMARBLE_URL: gateways.join() },
      message: (message) => this.#heard(message as BotsMessage),
    });
    this.failure = this.#process.ended.then((code) => {
      const said = this.#process.output.stderr.slice(-SHOWN_CHARS_MAX).trim();
      if (code === EXIT_USAGE && said !== '') throw new StartError(said);
      throw new LoadError(`The bots of ${bots} stopped the test:\n${said || 'Their process ended without a message.'}`);
    });
    // `stop` ends the process too, and nobody waits for a failure then.
    this.failure.catch(() => {});
  }

  /** Give one order at a time. Throws `LoadError` if the bots fail or stay silent. */
  ask<Order extends BotsOrder>(order: Order, entered?: (players: number) => void): Promise<BotsAnswers[Order['kind']]> {
    const { promise, resolve, reject } = Promise.withResolvers<BotsAnswers[Order['kind']]>();
    const silentMs = order.kind === 'check' ? CHECK_MS_MAX : SILENT_MS_MAX;
    const arm = (): (() => void) =>
      this.#clock.wakeAt(this.#clock.monotonicMs() + silentMs, () => reject(new LoadError(SILENCES[order.kind])));
    let disarm = arm();
    this.#heard = (message) => {
      if (message.kind === 'answer') resolve(message.value as BotsAnswers[Order['kind']]);
      if (message.kind !== 'entered') return;
      disarm();
      disarm = arm();
      entered?.(message.players);
    };
    this.#process.notify(order);
    return Promise.race([promise, this.failure]).finally(() => {
      this.#heard = () => {};
      disarm();
    });
  }

  async stop(): Promise<void> {
    this.#process.signal('SIGKILL');
    await this.#process.ended;
  }
}
