// `node --import bluemarble/register` lets a program import data files, and counts its rules' steps, as a world does.
//
// `bluemarble test` passes it to Node's test runner.
import { registerHooks } from 'node:module';
import { isMainThread } from 'node:worker_threads';
import { stepCounter } from './code/counted-source.ts';
import { registerDataImports } from './code/data-imports.ts';
import { warnUnlessTested } from './code/empty-tests.ts';
import { OURS } from './code/import-trace.ts';

const TEST_FILE = /[.-](?:test|spec)\.[cm]?[jt]s(?:\?|$)/;
/** Tests keep their text, because `assert` quotes it by position. Packages keep theirs, so that tests start quickly. */
const UNCOUNTED = new RegExp(`/node_modules/|${TEST_FILE.source}`);
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
const [, mainFile = ''] = process.argv;

if (isMainThread && process.env['NODE_TEST_CONTEXT'] !== undefined && TEST_FILE.test(mainFile))
  warnUnlessTested(mainFile);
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
