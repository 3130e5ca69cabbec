import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../src/base/random.ts';
import { delayedPlayers } from '../../src/dev/delayed-players.ts';
import type { PlayerLink } from '../../src/runtime/ports.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

test('text, motion and the end of a connection come back after a ping, in their order', () => {
  const clock = new VirtualClock();
  const beganMs = clock.monotonicMs();
  const back: (readonly [frame: string, afterMs: number])[] = [];
  const note = (frame: string): boolean => back.push([frame, clock.monotonicMs() - beganMs]) > 0;
  const link: PlayerLink = {
    number: 1,
    sendText: note,
    sendBinary: (bytes) => note(bytes.join()),
    queuedBytes: () => 0,
    close: (code) => void note(`closed ${code}`),
  };
  const echo = delayedPlayers(
    {
      opened: () => {},
      text: (delayed, text) => (text === 'bye' ? delayed.close(4000, '') : void delayed.sendText(text)),
      binary: (delayed, bytes) => void delayed.sendBinary(bytes),
      closed: () => {},
    },
    { pingMs: 150, jitterMs: 30 },
    clock,
    new Random(1),
  );
  echo.opened(link);
  const sent = Array.from({ length: 50 }, (_, at) => at);
  for (const at of sent) {
    if (at % 2 === 0) echo.text(link, String(at));
    else echo.binary(link, Uint8Array.of(at));
  }
  echo.text(link, 'bye');
  echo.text(link, 'too late');
  clock.advance(1_000);
  assert.deepEqual(
    back.map(([frame]) => frame),
    [...sent.map(String), 'closed 4000'],
  );
  assert.ok(back.every(([, afterMs]) => afterMs >= 120 && afterMs <= 180));
});

test('a stop ends each connection once, and the gateway gets nothing afterwards', () => {
  const clock = new VirtualClock();
  const heard: string[] = [];
  const hear = (what: string) => (link: PlayerLink) => void heard.push(`${what} ${link.number}`);
  const gateway = { opened: () => {}, text: hear('text'), binary: hear('binary'), closed: hear('closed') };
  const delayed = delayedPlayers(gateway, { pingMs: 150, jitterMs: 30 }, clock, new Random(1));
  for (const number of [1, 2]) {
    const link = { number } as PlayerLink;
    delayed.opened(link);
    delayed.text(link, 'on its way');
    if (number === 1) delayed.closed(link);
  }
  delayed.stop();
  assert.deepEqual(heard, ['closed 1', 'closed 2']);
  clock.advance(1_000);
  assert.equal(heard.length, 2);
});
