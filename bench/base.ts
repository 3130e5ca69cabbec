// The time until a player of a real world has a base of 5,000 pieces: when they arrive, and when it's built in sight.
//
// The players use the shipped client, at another gateway than the primary's. The clock stops when every piece is right.
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { connect, type Player } from '../src/client/index.ts';
import { pointsIn } from '../src/wire/space/chunks.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { GATEWAYS, urlOf } from '../test/support/players.ts';
import { allUp, end, until, up } from '../test/support/real-world.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { waitUntil } from '../test/support/wait-until.ts';
import type world from './base/world.ts';
import { BASE, pieceAt } from './base/world.ts';
import { mustEqual, untilDone } from './proof.ts';
import { table, tail } from './spread.ts';

type Me = Player<typeof world>;

const PIECES = pointsIn([BASE.x, BASE.y, BASE.x + BASE.width - 1, BASE.y + BASE.height - 1]);

export async function benchBase(rounds: number): Promise<void> {
  const ends: (() => unknown)[] = [];
  const ending = { after: (last: () => unknown) => void ends.unshift(last) };
  try {
    const [folder, port] = [studioFolder(ending), await freeBasePort()];
    const file = join(folder, 'world.ts');
    copyFileSync(join(import.meta.dirname, 'base', 'world.ts'), file);
    const running = up(ending, join(folder, 'data'), '--world', file, '--port', String(port));
    await until(running, allUp);
    ending.after(() => end(running, 'SIGTERM'));
    const me = await connect<typeof world>(urlOf(port + GATEWAYS.asia)).enter({ remember: false });
    ending.after(() => me.session.close());
    await untilDone('the first entry', () => me.position.enter());
    const [built, arrived]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      built.push(await msUntilSeen(me, round, () => me.building.build({ round }).orThrow()));
      // The client forgets its chunks. The base changes meanwhile, so the primary must read it again too.
      await me.position.leave().orThrow();
      await me.building.build({ round: round + 50 }, { region: 'eu' }).orThrow();
      arrived.push(await msUntilSeen(me, round + 50, () => me.position.enter().orThrow()));
    }
    const rows = [
      { from: 'the command that builds it', pieces: String(PIECES.length), ms: tail(built) },
      { from: 'entering beside it', pieces: String(PIECES.length), ms: tail(arrived) },
    ];
    process.stdout.write(table(rows, 'min / median / p99 / max'));
  } finally {
    for (const last of ends) await last();
  }
}

async function msUntilSeen({ position }: Me, round: number, act: () => Promise<unknown>): Promise<number> {
  const countRight = (): number => {
    const land = position.layer('building.land');
    return PIECES.filter((at) => isDeepStrictEqual(land.get(at), pieceAt(at.x, at.y, round))).length;
  };
  mustEqual('the pieces that are right beforehand', countRight(), 0);
  let endMs = Infinity;
  const stop = position.on(({ kind }) => {
    if ((kind === 'map' || kind === 'tiles') && countRight() === PIECES.length)
      endMs = Math.min(endMs, performance.now());
  });
  const beginMs = performance.now();
  await act();
  await waitUntil('the player has every piece', () => endMs < Infinity);
  stop();
  return endMs - beginMs;
}
