// What the web build and a native Godot have in common for `startGodot`.
import type { Page } from 'playwright-core';
import type { Files } from './project.ts';

export interface Launch {
  readonly files: Files;
  /** The engine's command line. */
  readonly words: readonly string[];
  readonly window: { readonly width: number; readonly height: number } | undefined;
  readonly port: number | undefined;
  /** Gets each line that the engine prints, also its errors. */
  onLine(line: string): void;
  /** Gets the exit code, or -1 after a crash. Only the first call counts. */
  onExit(code: number): void;
}

export interface Engine {
  /** Only the web build has one. */
  readonly page?: Page;
  /** Hands a line to `tests/test_link.gd`. */
  send(line: string): void;
}
