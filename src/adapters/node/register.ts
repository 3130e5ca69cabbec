// `node --import bluemarble/register` lets a program import data files, and counts its rules' steps, as a world does.
//
// `bluemarble test` passes it to Node's test runner.
import { registerHooks } from 'node:module';
import { stepCounter } from './code/counted-source.ts';
import { registerDataImports } from './code/data-imports.ts';
import { OURS } from './code/import-trace.ts';

/** Tests keep their text, because `assert` quotes it by position. Packages keep theirs, so that tests start quickly. */
const UNCOUNTED = /\/node_modules\/|[.-](?:test|spec)\.[cm]?[jt]s(?:\?|$)/;
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

registerDataImports();
// In older versions of Node.js, a load hook may take `require.cache` from all CommonJS packages.
if (major >= 26 || (major === 24 && minor >= 24)) {
  const countSteps = stepCounter();
  registerHooks({
    load(url, context, next) {
      const isCounted = url.startsWith('file:') && !url.startsWith(OURS) && !UNCOUNTED.test(url);
      return isCounted ? countSteps(url, next(url, context)) : next(url, context);
    },
  });
}
