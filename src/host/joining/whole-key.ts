// Fetches the staff half of `world.key` for a new machine that stores data.
//
// `world certs --add` can't know what a new node will be, so it hands out a gateway's key. `joining.ts` calls this at
// each start. Other machines answer only once an operator has added the asker as a node that stores data.
import { loadWorldKey, staffHalfOf, writeWorldKey } from '../../adapters/node/keys/world-key.ts';
import type { MachineReport } from '../machines/machine-questions.ts';
import type { Machines } from '../machines/machines.ts';
import { KEY_FILE } from '../core/world-folder.ts';

const ANSWER_MS_MAX = 5_000;

/** If no machine sends the key, each node that needs it says what to do. */
export async function completeWorldKey(
  folder: string,
  machines: Pick<Machines, 'askOne'>,
  heard: ReadonlyMap<string, MachineReport>,
): Promise<void> {
  const file = `${folder}/${KEY_FILE}`;
  for (const [host, { limit }] of heard) {
    if (limit !== undefined || staffHalfOf(loadWorldKey(file)) !== null) continue;
    const answer = (await machines.askOne(host, { kind: 'world-key' }, ANSWER_MS_MAX)) as { key?: string } | undefined;
    if (answer?.key !== undefined) writeWorldKey(file, Buffer.from(answer.key, 'base64'));
  }
}
