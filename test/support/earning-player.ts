// Logs in to `door-world.ts` at one gateway, earns gold, plants flags, and prints what the player has then.
//
// Tests run it on a machine by `machines.hear`.
import { connect } from 'bluemarble/client';
import type world from './door-world.ts';
import { PATIENCE_MS, waitUntil } from './wait-until.ts';

const [host, name = '', realm = '', times] = process.argv.slice(2);
await waitUntil(`${host} is ready`, () =>
  fetch(`http://${host}:7400/readyz`).then(
    ({ ok }) => ok,
    () => false,
  ),
);
const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
const entrance = connect<typeof world>(`ws://${host}:7480/v1/ws`, patience);
const me = await entrance.enter({ name, password: 'long enough' }, { realm });
await me.position.enter();
for (let turn = 0; turn < Number(times); turn++) {
  await me.purse.earn().orThrow();
  await me.field.plant().orThrow();
}
const [gold, flags] = [await me.purse.gold().orThrow(), await me.field.count().orThrow()];
console.log(JSON.stringify({ realm: me.session.realm, gold, flags }));
process.exit();
