// Runs `bluemarble dev` as a child of Vite, and passes its lines to Vite's terminal.
//
// `page-plugin.ts` owns one. The child goes through `bin/bluemarble.js`, which restarts it if a rule hangs.
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const COMMAND = fileURLToPath(new URL('../../bin/bluemarble.js', import.meta.url));
/** The page shows this many of the last lines if `dev` has ended. */
const KEPT_LINES_MAX = 20;
const LEVELS: Readonly<Record<string, keyof DevLogger>> = {
  refused: 'error',
  threw: 'error',
  'type-error': 'error',
  warning: 'warn',
  'not-kept': 'warn',
};

export type DevLogger = Readonly<Record<'info' | 'warn' | 'error', (text: string) => void>>;

/** A realm, and the address of one of its gateways. */
interface DevRealm {
  readonly name: string;
  readonly address: string;
}

/** `why` has the last lines that `dev` wrote. */
export type DevStart =
  | { readonly kind: 'ready'; readonly address: string; readonly realms: readonly DevRealm[] }
  | { readonly kind: 'ended'; readonly why: string };

export interface DevCommand {
  readonly folder: string;
  /** The words after `bluemarble dev`. */
  readonly words: readonly string[];
}

/** A line of `dev --json`. */
interface NewsLine {
  readonly kind: string;
  readonly sentence: string;
  readonly address?: string;
  readonly realms?: readonly DevRealm[];
}

export class DevProcess {
  readonly command: DevCommand;
  /** Resolves once players can come, or `dev` has ended before that. */
  readonly started: Promise<DevStart>;
  hasEnded = false;
  readonly #closed: Promise<void>;
  readonly #child: ChildProcess;
  #isStopping = false;

  constructor(command: DevCommand, logger: DevLogger) {
    this.command = command;
    const child = spawn(process.execPath, [COMMAND, 'dev', ...command.words, '--json'], {
      cwd: command.folder,
      // With this variable, the command ends if Vite is killed.
      env: { ...process.env, BLUEMARBLE_OWNER: String(process.pid) },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    const kept: string[] = [];
    const show = (level: keyof DevLogger, text: string): void => {
      if (kept.push(text) > KEPT_LINES_MAX) kept.shift();
      logger[level](`[bluemarble] ${text}`);
    };
    child.on('error', ({ message }) => show('error', message));
    createInterface(child.stderr).on('line', (line) => show('warn', line));
    this.#closed = new Promise((resolve) => child.on('close', () => resolve()));
    this.started = new Promise((resolve) => {
      createInterface(child.stdout).on('line', (line) => {
        const { kind, sentence, address, realms = [] } = newsIn(line);
        show(LEVELS[kind] ?? 'info', sentence);
        if (kind === 'ready' && address !== undefined) resolve({ kind, address, realms });
      });
      child.on('close', () => {
        this.hasEnded = true;
        resolve({ kind: 'ended', why: kept.join('\n') });
        if (!this.#isStopping) show('error', "Your world isn't running. Save a file or reload the page to start it.");
      });
    });
  }

  /** Resolves once the world's ports and folder are free. */
  stop(): Promise<void> {
    this.#isStopping = true;
    this.#child.kill('SIGTERM');
    return this.#closed;
  }
}

/** A world file may print any line while it loads. */
function newsIn(line: string): NewsLine {
  const printed = { kind: 'printed', sentence: line };
  try {
    const news: NewsLine = Object(JSON.parse(line));
    return typeof news.sentence === 'string' ? news : printed;
  } catch {
    return printed;
  }
}
