// Keeps a game's generated types up to date with each saved file, for `bluemarble dev --types`.
//
// `development.ts` calls it. The compiler takes seconds, so a save doesn't wait for it.
// Invariant: only the latest save writes the file.
import { StartError } from '../adapters/node/start-error.ts';
import { fileDescription } from '../host/code/call-answers.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import { refreshTypes, type TypesFile } from '../host/types/types-file.ts';

export interface TypesListener {
  written(file: string): void;
  /** The file stays as it was. */
  refused(sentence: string): void;
  fail(cause: unknown): void;
}

export class DevTypes {
  readonly #out: TypesFile;
  readonly #listener: TypesListener;
  #latest = new AbortController();
  #ended: Promise<unknown> = Promise.resolve();

  constructor(out: TypesFile, listener: TypesListener) {
    this.#out = out;
    this.#listener = listener;
  }

  /** Call it with a file that is in force. */
  refresh(read: WorldFile): void {
    this.abort();
    const { signal } = (this.#latest = new AbortController());
    this.#ended = this.#ended.then(() => this.#write(read, signal)).catch(this.#listener.fail);
  }

  /** Call it when a file was saved, because the compiler would read a mix of two versions. */
  abort(): void {
    this.#latest.abort();
  }

  /** Resolves when the compiler has ended, and its temporary files are gone. */
  async stop(): Promise<void> {
    this.abort();
    await this.#ended;
  }

  async #write(read: WorldFile, signal: AbortSignal): Promise<void> {
    try {
      if (signal.aborted) return;
      const description = await fileDescription(read, signal);
      if (!signal.aborted && refreshTypes(this.#out, description)) this.#listener.written(this.#out.file);
    } catch (cause) {
      if (!(cause instanceof StartError)) throw cause;
      if (!signal.aborted) this.#listener.refused(`Your game's types weren't updated. ${cause.message}`);
    }
  }
}
