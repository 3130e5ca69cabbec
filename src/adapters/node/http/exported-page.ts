// Turns a page without a bundler into files that any web server can serve.
//
// `host/deploy/release.ts` calls it. It asks the server of `up --page`, so players get what the studio has tried.
import { posix } from 'node:path';
import { openGamePage } from './game-page.ts';
import { StartError } from '../start-error.ts';

const CLIENT = ['bluemarble/client/index.js', 'bluemarble/client/stores/index.js'];
const RELATIVE_IMPORT = /(?:from|import)\s*\(?["'](\.\.?\/[^"']+\.js)["']/g;

/** Yields each of `files` as a browser gets it, and then the client's files. Throws `StartError`. */
export async function* exportedPage(folder: string, files: readonly string[]): AsyncGenerator<[string, Buffer]> {
  // Without an address, the client connects to the page's own host.
  const page = await openGamePage({ folder, port: 0, gateways: () => '' });
  const get = async (path: string): Promise<Buffer> => {
    const reply = await fetch(new URL(path.split('/').map(encodeURIComponent).join('/'), page.address));
    if (!reply.ok) throw new StartError(`Nothing was shipped, because the page is incomplete. ${await reply.text()}`);
    return Buffer.from(await reply.arrayBuffer());
  };
  try {
    for (const path of files) yield [path, await get(path)];
    const client = new Set(CLIENT);
    for (const path of client) {
      const bytes = await get(path);
      for (const [, next = ''] of String(bytes).matchAll(RELATIVE_IMPORT)) client.add(posix.join(path, '..', next));
      yield [path, bytes];
    }
  } finally {
    await page.close();
  }
}
