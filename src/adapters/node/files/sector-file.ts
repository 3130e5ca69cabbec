// Keeps a short text that changes every few seconds, without blocking the event loop.
//
// The text fills one sector, which a disk writes whole or not at all. So a write needs no draft, and only one sync.
import { constants } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { invariant } from '../../../base/errors.ts';

const SECTOR_BYTES = 512;

export class SectorFile {
  readonly #path: string;
  #last: Promise<unknown> = Promise.resolve();

  constructor(path: string) {
    this.#path = path;
  }

  /** Returns an empty text if the file is missing. */
  async read(): Promise<string> {
    await this.#last;
    const text = await readFile(this.#path, 'latin1').catch((cause: NodeJS.ErrnoException) => {
      if (cause.code !== 'ENOENT') throw cause;
      return '';
    });
    return text.trimEnd();
  }

  /** `text` is ASCII. Writes keep their order, and each is durable when it resolves. */
  write(text: string): Promise<void> {
    invariant(text.length <= SECTOR_BYTES, 'the text fits into one sector');
    const options = { flag: constants.O_WRONLY | constants.O_CREAT, mode: 0o600, flush: true };
    const written = this.#last.then(() => writeFile(this.#path, text.padEnd(SECTOR_BYTES), options));
    this.#last = written.catch(() => undefined);
    return written;
  }
}
