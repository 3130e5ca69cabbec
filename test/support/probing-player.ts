// Waits until a readiness probe passes, logs in at a gateway, and prints the player's number.
//
// Tests run it on a machine by `machines.hear`.
import { connect } from '../../src/client/index.ts';
import { valueOf } from './players.ts';
import { PATIENCE_MS, waitUntil } from './wait-until.ts';

const [probe = '', address = ''] = process.argv.slice(2);
await waitUntil(`${probe} answers 200`, () =>
  fetch(probe).then(
    ({ ok }) => ok,
    () => false,
  ),
);
const client = connect({ urls: [address], deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
const credentials = { name: 'ann', password: 'long enough' };
const registered = await client.register(credentials);
valueOf(registered.kind === 'rejected' ? await client.logIn(credentials) : registered);
if (registered.kind === 'done') valueOf(await client.call('holdings.open', null));
valueOf(await client.call('holdings.mine', null));
console.log(client.player);
process.exit();
