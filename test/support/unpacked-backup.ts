// Shows what a one-time backup has, as the folder of a world that hasn't started.
import type { TestContext } from 'node:test';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { systemEntropy } from '../../src/adapters/node/keys/secrets.ts';
import { openTerminal } from '../../src/adapters/node/terminal.ts';
import { beginFromBackup } from '../../src/host/backup/contents.ts';
import { folderOf } from './real-world.ts';

export async function unpacked(t: TestContext, backup: string): Promise<string> {
  const folder = folderOf(t);
  const terminal = { ...openTerminal(), note: () => {} };
  const leavesOldWorld = { backup, folder, only: undefined, replace: async () => undefined };
  await beginFromBackup(leavesOldWorld, { terminal, clock: systemClock, entropy: systemEntropy });
  return folder;
}
