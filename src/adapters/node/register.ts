// `node --import bluemarble/register` loads a program's TypeScript and data, and counts its rules' steps, as a world does.
//
// `bluemarble test` passes it to Node's test runner, and `bluemarble/vite` to Vitest.
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { registerStudioImports } from './code/studio-imports.ts';
import { warnUnlessTested } from './code/empty-tests.ts';
import { OURS } from './code/import-trace.ts';
import { WorldModules } from './code/world-modules.ts';

const TEST_FILE = /[.-](?:test|spec)\.[cm]?[jt]s(?:\?|$)/;
/** Tests keep their text, because `assert` quotes it by position. Packages aren't parsed, so that tests start quickly. */
const UNCOUNTED = new RegExp(`/node_modules/|${TEST_FILE.source}`);
const [, mainFile = ''] = process.argv;
const isTest = (process.env['NODE_TEST_CONTEXT'] ?? process.env['VITEST']) !== undefined;
const isMarked = (url: string): boolean => !TEST_FILE.test(url) && url !== pathToFileURL(mainFile).href;

if (isMainThread && isTest && TEST_FILE.test(mainFile)) warnUnlessTested(mainFile);
registerStudioImports(
  (url) => url.startsWith('file:') && !url.startsWith(OURS) && !UNCOUNTED.test(url),
  new WorldModules(isMarked, isTest),
);
