// What the compiler says to the mistakes in test/authoring/mistakes, written behind each of them as `//!` lines.
//
// `npm run mistakes` rewrites these lines after a change of the types; test/processes/features/mistakes.test.ts compares them.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..');
const FOLDER = 'test/authoring/mistakes';
const WORDS = /^\s*\/\/! /;

/** The text of each file, by its path, as it must be. */
export function withWords(): ReadonlyMap<string, string> {
  const said = compile();
  const files = readdirSync(join(ROOT, FOLDER)).filter((name) => name.endsWith('.ts'));
  return new Map(files.map((name) => [`${FOLDER}/${name}`, rewritten(`${FOLDER}/${name}`, said)]));
}

/** By `file:line`: the message, line by line. */
function compile(): ReadonlyMap<string, readonly string[]> {
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [tsc, '--noEmit', '--pretty', 'false', '-p', FOLDER], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  const said = new Map<string, string[]>();
  let lines: string[] = [];
  for (const line of stdout.split('\n')) {
    const { file, at, message } =
      /^(?<file>[^(]+)\((?<at>\d+),\d+\): error TS\d+: (?<message>.*)$/.exec(line)?.groups ?? {};
    if (message === undefined) {
      if (line !== '') lines.push(line);
      continue;
    }
    lines = said.get(`${file}:${at}`) ?? [];
    said.set(`${file}:${at}`, lines);
    lines.push(message);
  }
  return said;
}

function rewritten(path: string, said: ReadonlyMap<string, readonly string[]>): string {
  const lines = readFileSync(join(ROOT, path), 'utf8').split('\n');
  return lines
    .flatMap((line, index) => {
      if (WORDS.test(line)) return [];
      const indent = /^\s*/.exec(line)?.[0] ?? '';
      return [line, ...(said.get(`${path}:${index + 1}`) ?? []).map((words) => `${indent}//! ${words}`)];
    })
    .join('\n');
}

if (import.meta.main) {
  for (const [path, text] of withWords()) writeFileSync(join(ROOT, path), text);
}
