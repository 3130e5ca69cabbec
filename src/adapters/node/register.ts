// `node --import bluemarble/register` loads a program's TypeScript and data, and counts its rules' steps, as a world does.
//
// `bluemarble test` passes it to Node's test runner.
import { isMainThread } from 'node:worker_threads';
import { registerStudioImports } from './code/studio-imports.ts';
import { warnUnlessTested } from './code/empty-tests.ts';
import { OURS } from './code/import-trace.ts';

const TEST_FILE = /[.-](?:test|spec)\.[cm]?[jt]s(?:\?|$)/;
/** Tests keep their text, because `assert` quotes it by position. Packages keep theirs, so that tests start quickly. */
const UNCOUNTED = new RegExp(`/node_modules/|${TEST_FILE.source}`);
const [, mainFile = ''] = process.argv;

if (isMainThread && process.env['NODE_TEST_CONTEXT'] !== undefined && TEST_FILE.test(mainFile))
  warnUnlessTested(mainFile);
registerStudioImports((url) => url.startsWith('file:') && !url.startsWith(OURS) && !UNCOUNTED.test(url));
