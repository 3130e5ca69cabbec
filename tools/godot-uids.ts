// Writes the `.uid` file of each script of the Godot add-on, and removes those whose script is gone.
//
// `npm run uids` runs it, and a test fails while there is anything to do. A game's scenes refer to scripts by these IDs.
// Without them, the editor would draw new ones at each update of the add-on. An ID comes from the script's path.
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const GODOT_ADDON: string = join(import.meta.dirname, '../clients/godot/addons/bluemarble');

/** Godot writes an ID of 63 bits in base 34, without `z` and `9`. */
const DIGITS = 'abcdefghijklmnopqrstuvwxy012345678';

/** Each `.uid` that is missing or wrong, by its path in the add-on, with its text. `undefined`: it must go. */
export function staleUids(root: string): ReadonlyMap<string, string | undefined> {
  const stale = new Map<string, string | undefined>(
    globSync('**/*.uid', { cwd: root }).map((path) => [path, undefined]),
  );
  for (const script of globSync('**/*.gd', { cwd: root })) {
    const [path, text] = [`${script}.uid`, `${uidOf(script.replaceAll('\\', '/'))}\n`];
    if (existsSync(join(root, path)) && readFileSync(join(root, path), 'utf8') === text) stale.delete(path);
    else stale.set(path, text);
  }
  return stale;
}

function uidOf(path: string): string {
  const id = createHash('sha256').update(`addons/bluemarble/${path}`).digest().readBigUInt64BE() >> 1n;
  return `uid://${id.toString(34).replaceAll(/./g, (digit) => DIGITS.charAt(Number.parseInt(digit, 34)))}`;
}

if (import.meta.main) {
  for (const [path, text] of staleUids(GODOT_ADDON)) {
    if (text === undefined) rmSync(join(GODOT_ADDON, path));
    else writeFileSync(join(GODOT_ADDON, path), text);
  }
}
