// `bluemarble player who` calls a player offline only if every gateway has answered.
import assert from 'node:assert/strict';
import test from 'node:test';

import { player, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

test("a player whose gateway doesn't answer isn't called offline", async (t) => {
  const { world, basePort } = await upSixNodes(t);
  const { nodes } = await until(world, allUp);
  const who = async (...words: string[]) =>
    (await runCommand(['player', 'who', 'ann', ...words, '--data', world.folder])).out;
  const ann = await player(t, { name: 'ann', ports: [basePort + 5] });
  await waitUntil('no gateway sees her', async () => (await who()).includes('offline'));
  valueOf(await ann.enter({ lat: 488_566_000, lon: 23_522_000 }));
  await waitUntil('she is online', async () => (await who()).includes('online in east'));

  // The supervisor stops too, so that it can't replace her gateway.
  const gateway = nodes.find(({ playersAt }) => playersAt?.includes(`:${basePort + 5}`));
  const pids = [world.process.pid, gateway?.pid].map((pid) => pid ?? assert.fail('a process is missing'));
  for (const pid of pids) process.kill(pid, 'SIGSTOP');
  try {
    const [text, json] = await Promise.all([who(), who('--json')]);
    assert.match(text, /may be online at a gateway that wasn't checked/);
    assert.partialDeepStrictEqual(JSON.parse(json), { region: null, isRegionUnknown: true });
  } finally {
    for (const pid of pids) process.kill(pid, 'SIGCONT');
  }
});
