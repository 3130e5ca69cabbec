// The code in docs/operate/door.md. The compiler reads it, and `test/sim/simulate/door.test.ts` plays the same steps.
import assert from 'node:assert/strict';
import { connect, type Door } from 'bluemarble/client';
import type { Game } from 'bluemarble/test';
import type world from '../../examples/demo.ts';

declare const banner: { textContent: string };
declare function showWaitingScreen(expectedEndMs: number | null | undefined): void;
declare function askForUpdate(lowestVersion: string | null): void;

export async function play(text: string): Promise<void> {
  const entrance = connect<typeof world>('wss://play.example.com', { version: '1.4.2' });

  function draw({ announcement, maintenance, lowestVersion, refusal }: Door) {
    banner.textContent = announcement?.text ?? maintenance?.text ?? '';
    if (refusal === 'maintenance') showWaitingScreen(maintenance?.expectedEndMs);
    if (refusal === 'client-too-old') askForUpdate(lowestVersion);
  }

  const me = await entrance.enter({ atDoor: draw });
  draw(me.session.door);
  me.session.onDoor(draw);

  const { ban } = me.session.door;
  if (ban?.canAppeal) await me.moderation.appeal({ number: ban.number, text });
}

export async function closeAndOpen(game: Game<typeof world>): Promise<void> {
  const ann = await game.player('ann', 'eu', { version: '1.3' });
  await game.door.startMaintenance('New lands', { for: '1 h' });
  assert.equal(ann.session.door.refusal, 'maintenance');
  await game.door.endMaintenance();
  assert.equal(ann.session.state, 'ready');
}
