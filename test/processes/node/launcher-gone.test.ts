// A world whose launcher is killed before the world's own code runs: nobody else would end it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';

const TERMINAL = import.meta.resolve('../../../src/adapters/node/terminal.ts');
/** It sees the launcher's end itself, so that the right moment needs no time. */
const WORLD = `
  const launcher = process.ppid;
  console.log('started');
  while (process.ppid === launcher) await new Promise((resolve) => setTimeout(resolve, 10));
  const { openTerminal } = await import(${JSON.stringify(TERMINAL)});
  const busy = setInterval(() => {}, 1000);
  openTerminal().onStop(() => {
    console.log('ended in order');
    clearInterval(busy);
  });
`;

test('a world ends in order whose launcher was killed while the world was still loading', async () => {
  const words = [...process.execArgv, '--input-type=module', '-e', WORLD];
  // As the launcher does it: the child knows its number.
  const launcher = spawn('sh', ['-c', 'BLUEMARBLE_LAUNCHER=$$ "$@" & wait', 'sh', process.execPath, ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  assert.match(String((await once(launcher.stdout, 'data'))[0]), /started/);
  launcher.kill('SIGKILL');
  assert.match(String((await once(launcher.stdout, 'data'))[0]), /ended in order/);
});
