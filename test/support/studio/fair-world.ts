// A world with settings, a shop, characters, e-mail and a service, which Godot's tests play under `dev`.
import { feature, googleStore, holdings, type LogIns, settings, smtpMailer, t, table, world } from 'bluemarble';
import { purchases } from 'bluemarble/stock';

const tuning = settings({ lootTimes: t.int(1, 5).default(1), winterFair: t.flag.default(false).seen });
const hunt = feature('regional', { tuning }).queries({ reward: (call) => 10 * call.tuning.lootTimes });
const bell = feature('linearizable', { holdings, strokes: table({ id: t.id }) })
  .commands({ ring: ({ strokes }) => void strokes.insert({}) })
  .queries({ rings: ({ strokes }) => strokes.count });
// Without its secrets, the pretend store answers for Google.
const stores = { google: googleStore({ packageName: 'com.example.game' }) };
const shop = purchases({ stores, products: { purse: { gives: { gold: 100 }, google: 'purse' } } });
const email = smtpMailer({ from: 'Test <accounts@example.com>' });

export const logIns = { club: ({ ticket }) => ticket } satisfies LogIns;
export default world({ hunt, bell }, { stock: [shop], email, characters: 3, newPlayers: { gold: 10 } });
