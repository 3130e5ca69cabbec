// A test and a real world agree: one script shows its players the same in `simulate`, `dev` and `up`.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { simulate } from 'bluemarble/test';
import type { Feature } from '../../../src/world/core/feature.ts';
import { playCastle } from '../../support/agreement/castle-script.ts';
import castle from '../../support/agreement/castle-world.ts';
import { playMeadow } from '../../support/agreement/meadow-script.ts';
import meadow from '../../support/agreement/meadow-world.ts';
import { realStage, type Seen, simulatedStage, type Stage } from '../../support/agreement/stage.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, until, upSmall } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** The gateway of the region that has the maps and the meadow. */
const EAST = 5;

interface RealWorld {
  readonly address: string;
  stop(): Promise<unknown>;
}

async function dev(t: TestContext, folder: string): Promise<RealWorld> {
  const words = [...PROGRAM, 'dev', '--json', '--port', String(await freeBasePort())];
  const child = spawn(process.execPath, words, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => child.kill('SIGKILL'));
  let text = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => (text += part));
  const address = await waitUntil('dev is ready', () => {
    assert.equal(child.exitCode, null, text);
    return /"address":"([^"]+)"/.exec(text)?.[1];
  });
  return { address, stop: async () => child.kill('SIGINT') && once(child, 'exit') };
}

async function up(t: TestContext, folder: string): Promise<RealWorld> {
  const { world, basePort } = await upSmall(t, '--world', join(folder, 'world.ts'));
  await until(world, allUp);
  return { address: `ws://127.0.0.1:${basePort + EAST}`, stop: () => end(world, 'SIGINT') };
}

function agrees<World extends readonly Feature[]>(
  name: string,
  world: World,
  play: (stage: Stage<World>) => Promise<Seen>,
) {
  let simulated: Seen | undefined;
  for (const start of [dev, up]) {
    test(`players of the ${name} see the same in simulate and in ${start.name}`, async (t) => {
      simulated ??= await simulate(world, { walking: true }, (game) => play(simulatedStage(game)));
      const folder = studioFolder(t);
      copyFileSync(new URL(`../../support/agreement/${name}-world.ts`, import.meta.url), join(folder, 'world.ts'));
      const { address, stop } = await start(t, folder);
      assert.deepEqual(await play(realStage(t, address, simulated)), simulated);
      await stop();
    });
  }
}

agrees('castle', castle, playCastle);
agrees('meadow', meadow, playMeadow);
