// A program that plays `ledger.ts` on a machine of `machines.ts`, and reports the accounts at SIGTERM.
import { once } from 'node:events';
import { playLedger } from './ledger.ts';

const [realms = '', ...urls] = process.argv.slice(2);
const finish = await playLedger(urls, realms.split(','));
process.stdout.write('playing\n');
await once(process, 'SIGTERM');
process.stdout.write(`${JSON.stringify(await finish())}\n`, () => process.exit(0));
