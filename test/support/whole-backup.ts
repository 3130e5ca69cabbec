// Takes a backup that has every node of a world on several machines, however busy they are.
import { rmSync } from 'node:fs';
import { readContents } from '../../src/host/backup/contents.ts';
import type { Computer } from './loopback-machines.ts';
import { waitUntil } from './wait-until.ts';

/** `backup` leaves out a machine that answers late, and refuses if too many do. So this may need several tries. */
export async function backUpAllNodes(computer: Computer, into: string): Promise<void> {
  await waitUntil('a backup has all nodes', async () => {
    rmSync(into, { recursive: true, force: true });
    const { code, err } = await computer.run('backup', into);
    if (code !== 0) console.error(err);
    return code === 0 && readContents(into).away.length === 0;
  });
}
