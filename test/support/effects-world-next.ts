// Changes `effects-world.ts`, for a publish while effects are open.
import { world } from 'bluemarble';
import { shop } from './voucher-shop.ts';
import { rogue } from './effects-world.ts';

const changed = rogue.queries({ version: () => 2 });

export default world({ shop, rogue: changed }, { stock: [], topology: 'small', divisible: false });
