// The code of the pages on log-ins and accounts, so that the compiler reads it. `fragments.test.ts` compares them.
import { type LogIns, steamLogIn, world } from 'bluemarble';
import { browserLogIn, connect } from 'bluemarble/client';
import { auction } from '../../examples/auction.ts';
import type * as file from './log-ins.ts';
import { DEMO_OPTIONS } from '../support/demo-options.ts';

declare const ticket: string;
declare const gateway: string;
/** As browsers have them. */
declare const sessionStorage: { getItem(name: string): string | null; setItem(name: string, text: string): void };
declare const location: { readonly search: string; assign(address: string): void };

export const logIns = {
  google: { issuer: 'https://accounts.google.com', client: '1234.apps.googleusercontent.com' },
  steam: steamLogIn({ appId: 480, key: process.env['STEAM_KEY'], identity: 'my-game' }),
} satisfies LogIns;

export default world({ auction }, DEMO_OPTIONS);

/** Called by nobody: the compiler reads it. */
export async function play(): Promise<readonly unknown[]> {
  const me = await connect<typeof file>().enter();

  const entrance = connect<typeof file>();
  const made = await entrance.signUp({ name: 'bea', password: 'correct horse' }).outcome();
  const known = await entrance.logIn({ name: 'bea', password: 'correct horse' }, { remember: true }).outcome();
  if (known.kind === 'done') await known.value.session.logOut();

  const linked = await me.account.link({ name: 'ann', password: 'correct horse' });
  if (linked.kind === 'rejected') console.log('not linked:', linked.reason);
  await me.account.link({ steam: ticket });

  const again = await connect<typeof file>().enter({ name: 'ann', password: 'correct horse' }, { remember: true });
  const bySteam = await connect<typeof file>().enter({ steam: ticket }, { remember: true });

  const late = await connect<typeof file>().enter({ inLine: (place) => console.log('your place:', place) });

  const back = await connect<typeof file>().enter({ code: '12-7KQF-9XMB-2TRC-0WHE', password: 'new and long' });
  return [made, again, bySteam, late, back];
}

export async function throughABrowser(): Promise<unknown> {
  const { address, nonce } = await browserLogIn(gateway, 'google', 'https://play.example.com/');
  sessionStorage.setItem('nonce', nonce);
  location.assign(address);

  const shown = new URLSearchParams(location.search).get('ticket') ?? '';
  const player = await connect(gateway).enter(
    { google: { ticket: shown, nonce: sessionStorage.getItem('nonce') ?? '' } },
    { remember: true },
  );
  return player;
}
