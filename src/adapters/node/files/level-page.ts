// Writes the page that shows levels to a designer. It's one file, which needs neither a server nor the network.
import { readFileSync, writeFileSync } from 'node:fs';
import type { LevelView } from '../../../wire/page/level-view.ts';
import { StartError } from '../start-error.ts';

const FOLDER = new URL('../../../../dist/viewer/', import.meta.url);

/** Throws `StartError` if the file can't be written. */
export function writeLevelPage(file: string, levels: readonly LevelView[]): void {
  const read = (name: string): string => readFileSync(new URL(name, FOLDER), 'utf8');
  const parts: Readonly<Record<string, string>> = {
    style: read('style.css'),
    script: read('main.js'),
    // A name such as `</script>` must not end its element.
    levels: JSON.stringify(levels).replaceAll('<', String.raw`\u003c`),
  };
  const page = read('index.html').replaceAll(/\{(\w+)\}/g, (_, name: string) => parts[name] ?? '');
  try {
    writeFileSync(file, page);
  } catch (cause) {
    throw new StartError(
      `${file} can't be written (${(cause as NodeJS.ErrnoException).code}). Name a file in a folder of yours.`,
    );
  }
}
