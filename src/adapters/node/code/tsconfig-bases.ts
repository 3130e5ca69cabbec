// Finds a file that a tsconfig.json extends, but that doesn't exist.
//
// `bundler-imports.ts` asks. Its resolver skips such a file, so a server would compile with other options than the page.
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { parse } from 'jsonc-parser';
import { plainText } from './code-digest.ts';

/** `files` are a tsconfig.json, and all that the resolver has read through `extends`. */
export function missingBase(files: readonly string[]): { readonly file: string; readonly base: string } | undefined {
  const named = files.flatMap((file) => {
    const settings: unknown = parse(Buffer.from(plainText(readFileSync(file))).toString());
    return [Object(settings).extends ?? []].flat().map((base) => ({ file, base: String(base) }));
  });
  return named.find(({ file, base }) => !exists(base, file));
}

function exists(base: string, file: string): boolean {
  if (/^[./]/.test(base)) return [base, `${base}.json`].some((each) => existsSync(resolve(dirname(file), each)));
  // A package's `exports` may lead to any of its files, so only the package must be there.
  const name = base.split('/', base.startsWith('@') ? 2 : 1).join('/');
  return (createRequire(file).resolve.paths(name) ?? []).some((folder) => existsSync(resolve(folder, name)));
}
