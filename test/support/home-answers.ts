// Watches what a realm's shard holds of a player, and so what a loss at any moment would leave there.
import assert from 'node:assert/strict';
import { findRealm } from '../../src/services/topology/realms.ts';
import type { SimulatedGame } from '../../src/sim/simulate/game.ts';
import { wallMsOf } from '../../src/sim/simulate/simulated-client.ts';
import { decodeReply, encodeQuery } from '../../src/wire/calls/command.ts';

/** Waits until the shard answers any of a player's queries differently. Returns those that have changed by then. */
export async function firstChanged(
  game: SimulatedGame,
  { realm, player }: { readonly realm: string; readonly player: number },
  calls: readonly string[],
): Promise<readonly string[]> {
  const { cluster } = game.judged;
  const log = findRealm(cluster.world.topology, realm)?.shard ?? assert.fail();
  const answerTo = (call: string): string | undefined => {
    const machine = cluster.globals.get(cluster.leaderOf(log) ?? 0)?.machines.get(log) ?? assert.fail();
    const query = encodeQuery({ player, call, args: new Uint8Array(0) });
    const reply = decodeReply(machine.query(query, 0, wallMsOf(cluster)));
    return reply.kind === 'done' ? reply.value.join() : undefined;
  };
  const before = calls.map((call) => answerTo(call) ?? assert.fail(`${realm} doesn't answer ${call}`));
  for (;;) {
    await game.wait(1);
    // The shard has no answer while the hub has the player's slot.
    const changed = calls.filter((call, at) => (answerTo(call) ?? before[at]) !== before[at]);
    if (changed.length > 0) return changed;
  }
}
