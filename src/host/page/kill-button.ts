// Kills a region's primary or cuts a realm off when the game's page asks for it, and undoes that after a while.
//
// `bluemarble up --page FOLDER --kill-button` uses it to show a failover in the game itself. It refuses while any node
// is down, so repeated clicks never take a second copy of a log. It never heals a fault that an operator has laid.
import type { KillAnswer } from '../../adapters/node/http/game-page.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Answer, Question } from '../supervisor/questions.ts';
import type { WorldView } from '../status/view.ts';
import { pauseUntil } from '../core/waits.ts';
import { HEALTHY } from '../faults/network.ts';

const DOWN_MS = 5_000;
/** A page that reloads in a cut realm can't log in, so it couldn't mend the link. */
const CUT_MS = 120_000;
const OTHER_FAULTS = 'Some links are faulty already. `bluemarble fault heal` mends them all.';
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
  #cut: { readonly fault: string; readonly answer: KillAnswer; cancelMending(): void } | undefined;

  constructor(ask: Ask, clock: Clock) {
    this.#ask = ask;
    this.#clock = clock;
  }

  /** Resolves once another node runs the region. The restart follows even if the page has closed. */
  press(region: string): Promise<KillAnswer> {
    return this.#alone(() => this.#kill(region));
  }

  /** Cuts the links between this realm and all other nodes. During a cut, it reports that cut. */
  cut(realm: string): Promise<KillAnswer> {
    return this.#alone(async () => {
      const view = await this.#view();
      if (this.#cut !== undefined && view?.linkFaults.includes(this.#cut.fault) === true) return this.#cut.answer;
      if (!isWhole(view)) return refused(NOT_WHOLE);
      if (view.realms?.some((each) => each.realm === realm) !== true) return refused('This world has no such realm.');
      if (view.linkFaults.length > 0) return refused(OTHER_FAULTS);
      const laid = await this.#ask({
        kind: 'partition',
        sides: `realm:${realm} / rest`,
        fault: { ...HEALTHY, cut: 'silent' },
      });
      const fault = laid?.kind === 'network' ? laid.faults.at(-1) : undefined;
      if (fault === undefined || this.#isClosed)
        return refused("The cut wasn't confirmed. `bluemarble status` shows the links.");
      this.#cut?.cancelMending();
      const cancelMending = this.#clock.wakeAt(this.#clock.monotonicMs() + CUT_MS, () => void this.mend());
      this.#cut = { fault, answer: { kind: 'cut', realm, forMs: CUT_MS }, cancelMending };
      return this.#cut.answer;
    });
  }

  async mend(): Promise<KillAnswer> {
    const cut = this.#cut;
    if (cut !== undefined && (await this.#ask({ kind: 'heal', only: cut.fault }))?.kind !== 'network')
      return refused("The world didn't answer. `bluemarble fault heal` mends all links.");
    cut?.cancelMending();
    if (this.#cut === cut) this.#cut = undefined;
    return { kind: 'mended' };
  }

  async #alone(act: () => Promise<KillAnswer>): Promise<KillAnswer> {
    if (this.#isPressed) return refused(NOT_WHOLE);
    this.#isPressed = true;
    try {
      return await act();
    } finally {
      this.#isPressed = false;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelRestart?.();
    this.#cut?.cancelMending();
  }

  async #kill(region: string): Promise<KillAnswer> {
    const view = await this.#view();
    if (!isWhole(view)) return refused(NOT_WHOLE);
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

function isWhole(view: WorldView | undefined): view is WorldView {
  return view?.nodes.every(({ condition }) => condition === 'up') === true;
}

function refused(sentence: string): KillAnswer {
  return { kind: 'refused', sentence };
}
