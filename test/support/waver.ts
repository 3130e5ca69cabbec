// Somebody who waves in a new project's world, at the gateway whose address is given: prints how often they have by now.
//
// Tests run it on a machine by `machines.hear`.
import { connect } from '../../src/client/index.ts';
import { valueOf } from './players.ts';
import { PATIENCE_MS } from './wait-until.ts';

const [address = ''] = process.argv.slice(2);
const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
const client = connect({
  urls: [address],
  calls: { 'waves.wave': { kind: 'command', promise: 'linearizable' } },
  ...patience,
});
const credentials = { name: 'ann', password: 'long enough' };
const registered = await client.register(credentials);
valueOf(registered.kind === 'rejected' ? await client.logIn(credentials) : registered);
const { count } = valueOf(await client.ask('waves.wave')) as { readonly count: number };
console.log(count);
process.exit();
