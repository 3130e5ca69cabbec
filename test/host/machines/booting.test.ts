// A machine that has just booted gets its address, DNS and the right time some seconds later.
import assert from 'node:assert/strict';
import test from 'node:test';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { BOOT_MS_MAX, onceBooted } from '../../../src/host/machines/booting.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** Time passes as soon as somebody waits for it. */
class HastyClock extends VirtualClock {
  override wakeAt(atMs: number, wake: () => void): () => void {
    queueMicrotask(() => this.advance(atMs - this.monotonicMs()));
    return super.wakeAt(atMs, wake);
  }
}

const missing = (code: string): StartError =>
  new StartError(`There is ${code}.`, { cause: Object.assign(new Error(code), { code }) });

test('what arrives after a few seconds is waited for, and said once', async () => {
  for (const code of ['EADDRNOTAVAIL', 'ENOTFOUND', 'EAI_AGAIN', 'CERT_NOT_YET_VALID']) {
    const notes: string[] = [];
    let tries = 0;
    const attempt = async (): Promise<string> => {
      tries += 1;
      if (tries < 20) throw missing(code);
      return 'started';
    };
    assert.equal(await onceBooted(attempt, { clock: new HastyClock(), note: (line) => notes.push(line) }), 'started');
    assert.deepEqual(notes, [`There is ${code}. Trying again for 30 s, in case this machine is still booting.\n`]);
  }
});

test('what does not arrive is refused in the end, and anything else at once', async () => {
  const clock = new HastyClock();
  const refused = (code: string): Promise<void> =>
    assert.rejects(
      onceBooted(() => Promise.reject(missing(code)), { clock, note: () => undefined }),
      new RegExp(code),
    );
  await refused('EADDRINUSE');
  assert.equal(clock.monotonicMs(), 0);
  await refused('EADDRNOTAVAIL');
  assert.ok(clock.monotonicMs() >= BOOT_MS_MAX);
});
