// Enters the world as a guest. The client itself smooths, reconnects and retries.
import { connect, type Player } from 'bluemarble/client';
import type world from '../world.ts';

export type Me = Player<typeof world>;

export async function enter(): Promise<Me> {
  const me = await connect<typeof world>().enter();
  await me.position.enter().orThrow();
  return me;
}
