// Does to a new project what docs/build/map-game.md asks of its reader. Tests then run the page's own listings.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const PAGE = join(import.meta.dirname, '../../docs/build/map-game.md');
const LISTING = /^```(ts|json|html)\n(?:\/\/ (\S+)\n)?([^]*?)^```$/gm;
/** These listings can't begin with their file's name. */
const UNNAMED: Readonly<Record<string, string>> = { json: 'town.tmj', html: 'page/index.html' };

export function followMapGame(folder: string): void {
  for (const name of ['waves.ts', 'waves.test.ts']) rmSync(join(folder, name));
  for (const [, language = '', name, text = ''] of readFileSync(PAGE, 'utf8').matchAll(LISTING)) {
    writeFileSync(join(folder, name ?? UNNAMED[language] ?? assert.fail('a listing has no name')), text);
  }
}
