// Runs GDScript in a real Godot 4 with our add-on: a native one if the machine has it, or else the web build in Chromium.
//
// Tests and tools/godot.ts call it. Any error or warning of the engine fails the test. The web build is a release build,
// so it doesn't report a missing key, a wrong index or a call on null, as the editor would.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import type { Page } from 'playwright-core';
import { onPath, withoutBrowser } from './browser.ts';
import type { Launch } from './godot/launch.ts';
import { nativeGodot, startNativeEngine } from './godot/native-engine.ts';
import { type Project, projectFiles } from './godot/project.ts';
import { startWebEngine } from './godot/web-engine.ts';
import type { Ending } from './players.ts';
import { PATIENCE_MS } from './wait-until.ts';

export interface GodotOptions extends Project {
  /** The script reads them with `OS.get_cmdline_user_args()`. */
  readonly args?: readonly string[] | undefined;
  /** Draws into a window of this size, always in the web build. Without it, the engine is headless. */
  readonly window?: Launch['window'];
  /** The port of the web build's page. The default is a free one. */
  readonly port?: number | undefined;
  readonly onLine?: (line: string) => void;
}

export interface Godot {
  /** What the engine has printed so far. */
  readonly lines: readonly string[];
  /** Its errors and warnings so far, each with its file and line. */
  readonly errors: readonly string[];
  /** The web build's page, for keys, clicks and screenshots. */
  readonly page: Page | undefined;
  /** Waits for the first line that begins with `start`, and returns the rest of it. An error or the engine's end fails. */
  printed(start: string): Promise<string>;
  /**
   * Sends JSON to a script that extends `tests/test_link.gd`, and returns its answer. Ask one question at a time.
   * An error fails it, unless it comes from `push_error` and `onMisuse` takes it.
   */
  ask(question: unknown, onMisuse?: (error: string) => void): Promise<unknown>;
  /** Waits until the script quits. It must do so with exit code 0, and without errors. */
  ended(): Promise<void>;
}

const native = nativeGodot();
const COMPLAINT = /^(?:USER )?(?:SCRIPT |SHADER )?(?:ERROR|WARNING):/;
const LINK_IS_READY = 'test link: ready';
const ANSWER = 'test link: answer ';

/** For `skip` of a test: why it can't run; `false` where it can. CI never skips. */
export const withoutGodot: string | false =
  process.env['REQUIRE_ENGINES'] === undefined &&
  native === undefined &&
  onPath('chromium-headless-shell') === undefined &&
  withoutBrowser;

/** The engine ends with the test at the latest. */
export async function startGodot(t: Ending, options: GodotOptions): Promise<Godot> {
  const { args = [], window, port } = options;
  const output = new Output(options.onLine);
  const launch: Launch = {
    files: projectFiles(options),
    words: [...(window === undefined ? ['--headless'] : []), '--audio-driver', 'Dummy', '--', ...args],
    window,
    port,
    onLine: (line) => output.add(line),
    onExit: (code) => output.end(code),
  };
  const isNative = native !== undefined && window === undefined;
  const engine = isNative ? startNativeEngine(t, native, launch) : await startWebEngine(t, launch);
  const printed = (start: string): Promise<string> =>
    output.until(`"${start}"`, () => output.lines.find((line) => line.startsWith(start))?.slice(start.length));
  let linked: Promise<string> | undefined;
  return {
    lines: output.lines,
    errors: output.errors,
    page: engine.page,
    printed,
    async ask(question, onMisuse) {
      await (linked ??= printed(LINK_IS_READY));
      const line = JSON.stringify(question);
      engine.send(line);
      return JSON.parse(await output.answerTo(line, onMisuse));
    },
    ended: () => output.ended(),
  };
}

/** Runs a script until it quits, and returns what it has printed. */
export async function runGodot(t: Ending, options: GodotOptions): Promise<readonly string[]> {
  const godot = await startGodot(t, options);
  await godot.ended();
  return godot.lines;
}

/** Fails unless each script and scene loads without an error. The paths are those after `res://`. */
export async function checkScripts(t: Ending, paths: readonly string[], options: GodotOptions = {}): Promise<void> {
  await runGodot(t, { ...options, main: 'tests/load_all.gd', args: paths });
}

/** Collects what the engine prints, and wakes those who wait for it. */
class Output {
  readonly lines: string[] = [];
  readonly errors: string[] = [];
  readonly #answers: string[] = [];
  readonly #changes = new EventEmitter();
  readonly #onLine: GodotOptions['onLine'];
  #exitCode: number | undefined;

  constructor(onLine: GodotOptions['onLine']) {
    this.#onLine = onLine;
  }

  add(line: string): void {
    if (line.startsWith(ANSWER)) this.#answers.push(line.slice(ANSWER.length));
    else {
      if (COMPLAINT.test(line)) this.errors.push(line);
      else if (/^\s+(?:at: |\[\d+\] .*res:)/.test(line)) this.errors.push(`${this.errors.pop() ?? ''}\n${line}`);
      this.lines.push(line);
      this.#onLine?.(line);
    }
    this.#changes.emit('change');
  }

  end(code: number): void {
    this.#exitCode ??= code;
    this.#changes.emit('change');
  }

  /** Each error fails only one question, so that a vector's error doesn't fail the later vectors. */
  async answerTo(question: string, onMisuse: ((error: string) => void) | undefined): Promise<string> {
    const answer = await this.#wait(`the answer to ${question.slice(0, 200)}`, () => this.#answers.shift());
    const errors = [...new Set(this.errors.splice(0))];
    if (errors.some((error) => onMisuse === undefined || !error.includes('at: push_error')))
      assert.fail(errors.join('\n'));
    for (const error of errors) onMisuse?.(error);
    return answer;
  }

  async until(what: string, find: () => string | undefined): Promise<string> {
    const found = await this.#wait(what, () => (this.errors.length > 0 ? '' : find()));
    await this.#failOnErrors();
    return found;
  }

  async ended(): Promise<void> {
    await this.until('its end', () => this.#exitCode?.toString());
    assert.equal(this.#exitCode, 0, `Godot ended with code ${this.#exitCode}:\n${this.#tail()}`);
  }

  /** One fault often prints several errors, so this waits for a moment of silence. */
  async #failOnErrors(): Promise<void> {
    if (this.errors.length === 0) return;
    for (let round = 0; round < 200 && this.#exitCode === undefined; round++) if (!(await this.#change(1_500))) break;
    assert.fail([...new Set(this.errors)].join('\n'));
  }

  async #wait(what: string, find: () => string | undefined): Promise<string> {
    const untilMs = Date.now() + PATIENCE_MS;
    for (;;) {
      const found = find();
      if (found !== undefined) return found;
      if (this.#exitCode !== undefined) assert.fail(`Godot ended before ${what}:\n${this.#tail()}`);
      if (!(await this.#change(untilMs - Date.now()))) assert.fail(`Godot never got to ${what}:\n${this.#tail()}`);
    }
  }

  /** Returns whether anything happened within `ms`. */
  async #change(ms: number): Promise<boolean> {
    const timer = setTimeout(() => this.#changes.emit('change', 'late'), Math.max(ms, 1));
    const [late] = await once(this.#changes, 'change');
    clearTimeout(timer);
    return late === undefined;
  }

  #tail(): string {
    return this.lines.slice(-40).join('\n');
  }
}
