// Warns of a test file that defines no test, because Node's runner counts such a file as one passed test.
//
// `register.ts` calls it in the process that runs the file. The file still passes: plain `assert` calls at its top
// level are a valid test.
import { createHook } from 'node:async_hooks';
import { relative } from 'node:path';

export function warnUnlessTested(file: string): void {
  let hasTest = false;
  // The runner makes an async resource for each test and suite, even for one that it skips.
  const hook = createHook({
    init(_id, type) {
      if (type !== 'Test') return;
      hasTest = true;
      hook.disable();
    },
  }).enable();
  process.once('exit', (code) => {
    if (hasTest || code !== 0) return;
    const name = relative(process.cwd(), file);
    process.stderr.write(`${name} has no tests, but counts as passed. Add one with test() of node:test.\n`);
  });
}
