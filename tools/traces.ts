// One trade, one craft and one friend added, as text: who does what, in which file.
//
// `npm run traces` plays them in a simulated world of shipped nodes and writes docs/internals/traces, where newcomers read
// them. test/processes/manual/traces.test.ts compares. Heartbeats and the like are left out, and so is what a node does again.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withChangedSources } from './changed-sources.ts';
import type * as Calls from './traces/calls.ts';
import type { Actor } from './traces/follow.ts';
import { type Code, watchedText } from './traces/watched-text.ts';
import { wordsOfMany, wordsOfOne } from './traces/words.ts';

const ROOT: string = join(import.meta.dirname, '..');
const FOLDER = 'docs/internals/traces';
/** What plays the world around the program. */
const AROUND = 'src/sim/';
const CLIENT = 'src/client/';
/** Clients go by the machine's clock, and would repeat calls on a slow one: time stands still for them. */
const TIMELESS = 'const performance = { now: () => 0 };';
const HEAD = 'What a node does again is left out, and so are heartbeats. `npm run traces` writes this file.';

export interface Trace {
  readonly path: string;
  readonly text: string;
  /** All files of `src` with a function that the call needs. */
  readonly files: readonly string[];
}

/** As the files must be. Throws for words that belong to no function on the way. */
export async function traces(): Promise<readonly Trace[]> {
  const textOf = (path: string): string | undefined => {
    if (!path.startsWith('src/') || path.startsWith(AROUND)) return undefined;
    const text = watchedText(path, readFileSync(join(ROOT, path), 'utf8'));
    return path.startsWith(CLIENT) ? `${TIMELESS}${text}` : text;
  };
  const { traceCalls } = await withChangedSources({ mark: 'watched', textOf }, (loadAgain) =>
    loadAgain<typeof Calls>('tools/traces/calls.ts'),
  );
  const calls = await traceCalls();
  refuseUnused(calls);
  return calls.map((call) => ({
    path: `${FOLDER}/${call.name}.txt`,
    text: `${call.title}.\n${HEAD}\n\n${stepsOf(call).join('\n')}\n`,
    files: [...new Set(call.deeds.map(({ file }) => file))].toSorted(),
  }));
}

/** All words, by what `codeOf` gives. */
const worded: ReadonlyMap<string, string> = new Map(
  [wordsOfOne, wordsOfMany].flatMap((words) =>
    Object.entries(words).flatMap(([file, functions]) =>
      Object.entries(functions).map(([name, does]): [string, string] => [
        codeOf({ file, name }, words === wordsOfMany),
        does,
      ]),
    ),
  ),
);

function codeOf({ file, name }: Code, isMany: boolean): string {
  return `${name} in ${file}${isMany ? ' at a follower or copy' : ''}`;
}

function refuseUnused(calls: readonly Calls.TracedCall[]): void {
  const reached = new Set(
    calls.flatMap(({ deeds, roles }) => deeds.map((deed) => codeOf(deed, roleOf(roles, deed.actor).isMany))),
  );
  const gone = [...worded.keys()].filter((code) => !reached.has(code));
  if (gone.length === 0) return;
  const what = `none of these calls reaches ${gone.join(', ')} any more`;
  throw new Error(`${what}: say in tools/traces/words.ts what does its work now, then run \`npm run traces\``);
}

function roleOf(roles: Calls.TracedCall['roles'], actor: Actor): Calls.Role {
  return roles.get(actor) ?? { role: `${actor}`, isMany: false };
}

/** What each actor does for the first time, if there are words for it. */
function stepsOf({ deeds, roles }: Calls.TracedCall): readonly string[] {
  const shown = new Set<unknown>();
  const rows: { readonly who: string; readonly does: string; readonly where: string }[] = [];
  const isNews = (thing: unknown): boolean => !shown.has(thing) && shown.add(thing).has(thing);
  for (const deed of deeds) {
    const { actor, message, isLater, file, name } = deed;
    const { role, isMany } = roleOf(roles, actor);
    const does = worded.get(codeOf(deed, isMany));
    if (does === undefined || !isNews(`${role} ${does}`)) continue;
    const way = message === undefined ? role : `${roleOf(roles, message.from).role} → ${role}`;
    const isFirst = isNews(way);
    const who = isNews(message) && (isFirst || !isLater) ? way : role;
    rows.push({ who, does, where: `${file} ${name.replace('#', '')}` });
  }
  const width = (column: 'who' | 'does'): number => Math.max(...rows.map((row) => row[column].length));
  const [whoWidth, doesWidth] = [width('who'), width('does')];
  return rows.map(({ who, does, where }) => `${who.padEnd(whoWidth)}  ${does.padEnd(doesWidth)}  ${where}`);
}

if (import.meta.main) {
  for (const { path, text, files } of await traces()) {
    writeFileSync(join(ROOT, path), text);
    const besides = files.filter((file) => !file.startsWith('src/base/'));
    console.log(
      `${path}: the call passes through ${files.length} files, ${besides.length} of them outside of src/base`,
    );
    if (process.argv.includes('--files')) console.log(files.map((file) => `  ${file}\n`).join(''));
  }
}
