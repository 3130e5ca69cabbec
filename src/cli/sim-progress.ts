// Reports on standard error how far `sim` has come, while its seeds run.
//
// `sim-seeds.ts` calls it after each seed. A terminal gets one line that is redrawn, and a log gets a line a minute.
import type { Terminal } from '../adapters/node/terminal.ts';
import type { Verdict } from '../sim/run.ts';

const REDRAW_MS = 250;
const LOG_LINE_MS = 60_000;

type Output = Pick<Terminal, 'isLive' | 'note'>;

export class SimProgress {
  readonly #terminal: Output;
  readonly #seeds: number;
  #done = 0;
  #failed = 0;
  #shownMs = 0;

  constructor(terminal: Output, seeds: number) {
    this.#terminal = terminal;
    this.#seeds = seeds;
  }

  /** Names a failed seed at once, because a CI job may be ended before the verdict. `passedMs` counts from the start. */
  ended(seed: number, { result, invariant }: Pick<Verdict, 'result' | 'invariant'>, passedMs: number): void {
    const { isLive } = this.#terminal;
    this.#done += 1;
    if (result !== 'ok') {
      this.#failed += 1;
      this.#terminal.note(`${isLive ? '\n' : ''}seed ${seed} FAILED: ${invariant}\n`);
    }
    if (passedMs - this.#shownMs < (isLive ? REDRAW_MS : LOG_LINE_MS)) return;
    this.#shownMs = passedMs;
    const perSecond = (this.#done / passedMs) * 1_000;
    const failed = this.#failed === 0 ? '' : `, ${this.#failed} FAILED`;
    const line = `${this.#done} of ${this.#seeds} seeds, ${perSecond.toFixed(1)} a second${failed}`;
    this.#terminal.note(isLive ? `\r${line}   ` : `${line}\n`, 'raw');
  }

  /** Ends the line that was redrawn. */
  finish(): void {
    if (this.#terminal.isLive) this.#terminal.note('\n');
  }
}
