// A studio's project in which a test saves files, and runs `bluemarble dev`.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { News } from '../../src/dev/development.ts';
import { freeBasePort } from './free-base-port.ts';
import type { Ending } from './players.ts';
import { PROGRAM } from './program.ts';
import { studioFolder } from './studio-folder.ts';
import { waitUntil } from './wait-until.ts';

/** `world` is the text of its world file. */
export async function devProject(t: Ending, world: string) {
  const folder = studioFolder(t);
  writeFileSync(join(folder, 'world.ts'), world);
  const port = await freeBasePort();
  /** As editors do that write a new file and give it the old name. */
  const save = (name: string, source: string | Buffer): void => {
    writeFileSync(join(folder, `${name}.draft`), source);
    renameSync(join(folder, `${name}.draft`), join(folder, name));
  };
  /** Returns what the command prints, and rejects if it fails. */
  const command = async (...words: readonly string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [...PROGRAM, ...words], { cwd: folder })).stdout;
  return {
    folder,
    save,
    command,
    run: (...words: readonly string[]) => running(t, folder, ['--port', String(port), ...words]),
  };
}

function running(t: Ending, folder: string, options: readonly string[]) {
  const words = [...PROGRAM, 'dev', '--json', ...options];
  const child = spawn(process.execPath, words, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => child.kill('SIGKILL'));
  let text = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => (text += part));
  let heard = 0;
  /** The next news of that kind. */
  const next = <Kind extends News['kind']>(kind: Kind): Promise<Extract<News, { kind: Kind }>> =>
    waitUntil(`the world says "${kind}"`, () => {
      assert.equal(child.exitCode, null, text);
      const all = text
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as News);
      const place = all.findIndex((news, at) => at >= heard && news.kind === kind);
      if (place < 0) return undefined;
      heard = place + 1;
      return all[place] as Extract<News, { kind: Kind }>;
    });
  const end = async (): Promise<void> => {
    child.kill('SIGINT');
    assert.deepEqual(await once(child, 'exit'), [0, null]);
  };
  return { next, end };
}
