// All the network glue. The client itself predicts, smooths, reconnects and retries.
import { connect, type Player, type Point } from 'bluemarble/client';
import { DASH, MEDKIT_GOLD } from '../rules/tuning.ts';
import type world from '../world.ts';

export type Me = Player<typeof world>;
export const entrance = connect<typeof world>();

/** Puts a player on the map, however they have logged in. */
export async function play(entering: Promise<Me>): Promise<Me> {
  const me = await entering;
  void me.position.seenAt; // The first read starts measuring the world's time, which shots need.
  await me.position.enter().orThrow();
  return me;
}

export function dash(me: Me, direction: Point): void {
  if (me.position.dash(direction, DASH)) void me.arena.dash();
}

export function shoot({ arena, position }: Me, target: Point): void {
  if (position.map) void arena.shoot({ to: position.map.placeOf(target), seenAt: position.seenAt });
}

/** The gold drops at once, and comes back if the world refuses. */
export function buyMedkit({ shop, holdings }: Me) {
  return shop.buyMedkit().optimistic(holdings.mine, (mine) => ({ ...mine, gold: mine.gold - MEDKIT_GOLD }));
}
