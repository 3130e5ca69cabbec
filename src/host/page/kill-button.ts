// Kills a region's primary when the game's page asks for it, and starts that node again five seconds later.
//
// `bluemarble up --page FOLDER --kill-button` uses it to show a failover in the game itself. It refuses while any node
// is down, so repeated clicks never take a second copy of a log.
import type { KillAnswer } from '../../adapters/node/http/game-page.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Answer, Question } from '../supervisor/questions.ts';
import type { WorldView } from '../status/view.ts';
import { pauseUntil } from '../core/waits.ts';

const DOWN_MS = 5_000;
const FAILOVER_MS_MAX = 15_000;
/** A log with fewer copies has no majority without one of them. */
const COPIES_MIN = 3;
const NOT_WHOLE = 'A server is still down or starting. Try again in a few seconds.';

/** Asks the world's supervisor. It returns `undefined` if none answers. */
type Ask = (question: Question) => Promise<Answer | undefined>;

export class KillButton {
  readonly #ask: Ask;
  readonly #clock: Clock;
  #isPressed = false;
  #isClosed = false;
  #cancelRestart: (() => void) | undefined;

  constructor(ask: Ask, clock: Clock) {
    this.#ask = ask;
    this.#clock = clock;
  }

  /** Resolves once another node runs the region. The restart follows even if the page has closed. */
  async press(region: string): Promise<KillAnswer> {
    if (this.#isPressed) return refused(NOT_WHOLE);
    this.#isPressed = true;
    try {
      return await this.#kill(region);
    } finally {
      this.#isPressed = false;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelRestart?.();
  }

  async #kill(region: string): Promise<KillAnswer> {
    const view = await this.#view();
    if (view === undefined || view.nodes.some(({ condition }) => condition !== 'up')) return refused(NOT_WHOLE);
    const log = view.regions.find((each) => each.region === region);
    if (log === undefined) return refused('This world has no such region.');
    if (log.copies.length < COPIES_MIN) return refused(`${region} has too few copies to do without a server.`);
    const node = log.primary;
    if (node === undefined) return refused(NOT_WHOLE);
    const killed = await this.#ask({ kind: 'kill', nodes: [node] });
    if (killed?.kind !== 'acted' || !killed.deeds.every(({ done }) => done))
      return refused(`${node} didn't confirm the kill. \`bluemarble status\` shows whether it runs.`);
    const restartAtMs = this.#clock.monotonicMs() + DOWN_MS;
    const successor = await this.#successorOf(node, region);
    const restart = (): void => void this.#ask({ kind: 'restart', nodes: [node] });
    if (!this.#isClosed) this.#cancelRestart = this.#clock.wakeAt(restartAtMs, restart);
    return { kind: 'killed', node, successor };
  }

  async #successorOf(node: string, region: string): Promise<string | undefined> {
    let successor: string | undefined;
    await pauseUntil(this.#clock, FAILOVER_MS_MAX, async () => {
      const primary = (await this.#view())?.regions.find((each) => each.region === region)?.primary;
      if (primary !== node) successor = primary;
      return successor !== undefined || this.#isClosed;
    });
    return successor;
  }

  async #view(): Promise<WorldView | undefined> {
    const answer = await this.#ask({ kind: 'status' });
    return answer?.kind === 'status' ? answer.view : undefined;
  }
}

function refused(sentence: string): KillAnswer {
  return { kind: 'refused', sentence };
}
