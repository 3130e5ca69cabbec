// Sells one product through all four stores, each at the address of its stand-in.
import { appleStore, googleStore, type LogIns, steamStore, stripeStore, world } from 'bluemarble';
import { purchases } from 'bluemarble/stock';

/** Nothing listens here. So a process without the test's variables reaches no real store either. */
const NOWHERE = 'http://127.0.0.1:9';
const appleAddress = process.env['APPLE_URL'] ?? NOWHERE;

const shop = purchases({
  stores: {
    steam: steamStore({ appId: 480, address: process.env['STEAM_URL'] ?? NOWHERE }),
    stripe: stripeStore({ returnTo: 'https://play.example.com/', address: process.env['STRIPE_URL'] ?? NOWHERE }),
    google: googleStore({ packageName: 'com.example.game', address: process.env['GOOGLE_URL'] ?? NOWHERE }),
    apple: appleStore({
      bundleId: 'com.example.game',
      appId: 123,
      address: `${appleAddress}/Production`,
      sandboxAddress: `${appleAddress}/Sandbox`,
      roots: [process.env['APPLE_ROOT_ID'] ?? ''],
    }),
  },
  products: {
    purse: {
      gives: { gold: 100 },
      steam: { item: 101, prices: { USD: 499 } },
      stripe: 'price_gems',
      google: 'gems_550',
      apple: 'gems.550',
    },
  },
});

/** A test's ticket is the player's Steam ID. */
export const logIns = { steam: ({ ticket }) => ticket } satisfies LogIns;

export default world({}, { stock: [shop], topology: 'one' });
