// Formats the code files that are new or changed since the formatter came.
//
// `npm run format` rewrites them, and `test/checks.test.ts` checks them. An untouched file keeps its layout, so that its
// history stays readable.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { changedSince } from './changed-files.ts';

/** The last commit without a formatter. */
const LAST_UNFORMATTED = '418a08bb';
const CODE = /\.(?:[cm]?[jt]s|[jt]sx)$/;
const ROOT = join(import.meta.dirname, '..');
const FORMATTER = join(ROOT, 'node_modules/oxfmt/bin/oxfmt');

export const NO_HISTORY = `git doesn't know commit ${LAST_UNFORMATTED} here. Use a full clone, or run \`git fetch --unshallow\`.`;

/** Returns `undefined` where git or the history is missing, as in an archive or a shallow clone. */
export function changedCodeFiles(): readonly string[] | undefined {
  return changedSince(LAST_UNFORMATTED)?.filter((path) => CODE.test(path) && existsSync(join(ROOT, path)));
}

/** Runs the formatter. With `--list-different` it only prints the files that it would change. */
export function runFormatter(
  mode: '--write' | '--list-different',
  files: readonly string[],
): { isOk: boolean; output: string } {
  if (files.length === 0) return { isOk: true, output: '' };
  const { status, stdout, stderr } = spawnSync(process.execPath, [FORMATTER, mode, ...files], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  return { isOk: status === 0, output: stdout + stderr };
}

if (import.meta.main) {
  const named = process.argv.slice(2);
  const files = named.length > 0 ? named : changedCodeFiles();
  const { isOk, output } =
    files === undefined ? { isOk: false, output: `${NO_HISTORY}\n` } : runFormatter('--write', files);
  process.stderr.write(output);
  process.exitCode = isOk ? 0 : 1;
}
