// Prints a running world for a person or a script: a live screen, plain lines, and the report.
//
// `run.ts` reports events to it. On a terminal, the screen is redrawn in place. Otherwise it prints a line for each
// event, and one every second, or every five in a long run. With `--json`, all of that goes to standard error, and
// standard output has only the report.
import type { Terminal } from '../../adapters/node/terminal.ts';
import { indentFurtherLines } from '../../base/plain-text.ts';
import { formatDuration } from '../core/duration.ts';
import { fit, paintLine, piece, plainText, printResult } from '../core/lines.ts';
import { toType } from '../core/refusals.ts';
import { describeReport, type Report } from './report.ts';
import { renderPlain, renderScreen } from './screen.ts';
import type { NodeFacts, WorldView } from './view.ts';

const EVENTS_KEPT_MAX = 8;
const LONG_RUN_MS = 60_000;
const LINE_EVERY_MS = 1_000;
const LINE_EVERY_MS_IN_LONG_RUN = 5_000;

const ENTER_SCREEN = '\x1b[?1049h\x1b[?25l';
const LEAVE_SCREEN = '\x1b[?25h\x1b[?1049l';
const HOME = '\x1b[H';
const CLEAR_TO_END_OF_LINE = '\x1b[K';
const CLEAR_BELOW = '\x1b[J';

export interface ShowOptions {
  /** How long the world runs once it's ready. `undefined` means until somebody stops it. */
  readonly forMs: number | undefined;
  readonly isJson: boolean;
  /** The URL of the studio's game page, if it's served beside the world. The key of `--kill-button` follows a `#`. */
  readonly gameAddress?: string | undefined;
}

export class Show {
  readonly #terminal: Terminal;
  readonly #isJson: boolean;
  readonly #isLive: boolean;
  readonly #lineEveryMs: number;
  readonly #events: string[] = [];
  #isOnScreen = false;
  readonly #gameAddress: string | undefined;
  #address: string | undefined;
  #lineAtMs = 0;

  constructor(terminal: Terminal, o: ShowOptions) {
    this.#terminal = terminal;
    this.#isJson = o.isJson;
    this.#gameAddress = o.gameAddress;
    this.#isLive = terminal.isLive && !o.isJson;
    const isLong = o.forMs === undefined || o.forMs > LONG_RUN_MS;
    this.#lineEveryMs = isLong ? LINE_EVERY_MS_IN_LONG_RUN : LINE_EVERY_MS;
  }

  /** Reports a step of the world's start or shutdown. */
  progress(text: string): void {
    if (this.#isOnScreen) this.event(text);
    else this.#terminal.note(`${text}\n`);
  }

  /** Reports that players can connect. The game's address only appears now, because its page needs a running world. */
  ready(folder: string, after: string): void {
    this.progress(`ready in ${after}`);
    if (this.#gameAddress === undefined) return;
    // Others may read redirected output, so only a terminal gets the key.
    const [address, key] = this.#isLive ? [this.#gameAddress] : this.#gameAddress.split('#');
    this.progress(`The page of your game: ${address}`);
    if (key !== undefined)
      this.progress(`${toType('world dashboard --game', folder)} prints the address with the kill button.`);
  }

  /** Shows an event to the operator immediately. */
  event(text: string): void {
    this.#events.push(text);
    if (this.#events.length > EVENTS_KEPT_MAX) this.#events.shift();
    if (!this.#isOnScreen) this.#line(indentFurtherLines(text));
  }

  /**
   * Shows the dashboard's address. Only a terminal gets the address that unlocks the controls, because others may read
   * redirected output.
   */
  page({ address, operatorAddress }: { readonly address: string; readonly operatorAddress: string }): void {
    this.#address = this.#isLive ? operatorAddress : address;
    this.progress(`dashboard: ${this.#address}`);
  }

  view(view: WorldView): void {
    if (this.#isLive) {
      this.#draw(view);
    } else if (this.isLineDue(view.upMs)) {
      // Polls come a little early or late. Half an interval of tolerance keeps the lines regular.
      this.#lineAtMs = view.upMs + this.#lineEveryMs - LINE_EVERY_MS / 2;
      this.#line(plainText(renderPlain(view)));
    }
  }

  /** Whether the next regular line should be printed by now. */
  isLineDue(upMs: number): boolean {
    return upMs >= this.#lineAtMs;
  }

  /** Whether a person sees the whole world on this terminal. */
  get isLive(): boolean {
    return this.#isLive;
  }

  /** Prints the regular line of a supervisor that has only polled its own nodes. */
  ownNodes(facts: readonly NodeFacts[], upMs: number): void {
    if (!this.isLineDue(upMs)) return;
    this.#lineAtMs = upMs + this.#lineEveryMs - LINE_EVERY_MS / 2;
    const up = facts.filter(({ condition }) => condition === 'up').length;
    this.#line(`${formatDuration(upMs)} | ${up}/${facts.length} nodes of this machine up`);
  }

  /** Leaves the live screen. Later output is plain lines. */
  leaveScreen(): void {
    if (!this.#isOnScreen) return;
    this.#isOnScreen = false;
    this.#terminal.print(LEAVE_SCREEN, 'raw');
  }

  report(report: Report): void {
    this.leaveScreen();
    printResult(
      this.#terminal,
      this.#isJson,
      report,
      describeReport(report).map((line) => paintLine(line, this.#terminal.paint)),
    );
  }

  #draw(view: WorldView): void {
    const { columns, rows, paint } = this.#terminal;
    const [title = [], ...rest] = renderScreen(view, this.#events, { columns, rows: rows - 1 });
    const places = [
      ['PLAY AT    ', this.#gameAddress],
      ['SEE IT AT  ', this.#address],
    ] as const;
    const addresses = places.flatMap(([words, place]) =>
      place === undefined ? [] : [fit([piece(words, 'faint'), piece(place)], columns)],
    );
    const lines = [title, ...addresses, ...rest]
      .map((line) => `${paintLine(line, paint)}${CLEAR_TO_END_OF_LINE}`)
      .join('\r\n');
    const enter = this.#isOnScreen ? '' : ENTER_SCREEN;
    this.#isOnScreen = true;
    // Overwrite the whole screen in one write, so that it doesn't flicker.
    this.#terminal.print(`${enter}${HOME}${lines}${CLEAR_BELOW}`, 'raw');
  }

  #line(text: string): void {
    if (this.#isJson) this.#terminal.note(`${text}\n`);
    else this.#terminal.print(`${text}\n`);
  }
}
