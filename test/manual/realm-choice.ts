// The fragments of docs/build/realm-choice.md, for the compiler. `test/sim/realms/door.test.ts` plays them.
import { connect, type Entrance } from 'bluemarble/client';
import type world from '../support/door-world.ts';

export async function enterNearest() {
  const entrance = connect<typeof world>('wss://play.example.com');
  const me = await entrance.enter();
  console.log(me.session.realm);
}

export async function choose(entrance: Entrance<typeof world>) {
  const listed = await entrance.realms();
  if (listed.kind === 'done') console.table(listed.value);
  const me = await entrance.enter({ realm: 'asia' });
  return me;
}

export async function queue(entrance: Entrance<typeof world>) {
  const showPlace = (place: number) => console.log(`You are number ${place} in line.`);
  const me = await entrance.enter({ inLine: showPlace });
  me.session.onPlace(showPlace);
}
