// The world's realms with their loads and pings. The hero can travel to another one, and takes everything along.
import type { Realm } from 'bluemarble/client';
import { realmsStore } from 'bluemarble/stores';
import type { Game } from '../play/game.ts';
import type { Orders } from '../play/orders.ts';
import { button, element, fill, part } from './elements.ts';
import { toast } from './notices.ts';
import { openWindow, toggleWindow } from './windows.ts';

export function showRealms(game: Game, orders: Orders): void {
  const { session, position } = game.me;
  const realms = realmsStore(session);
  const travel = async (name: string) => {
    openWindow.set('none');
    if (!(await game.act(session.travel(name)))) return;
    // The hero's last goal lies in the former realm.
    if (position.point) orders.walk(position.point);
    toast(`You have arrived in ${name} with all that you own.`);
  };
  const rowOf = (realm: Realm) => {
    const { name } = realm;
    const words = element('span', 'words', element('b', '', name), element('small', '', describeRealm(realm)));
    if (name === session.realm) return element('div', 'row own', words, 'You are here');
    return element(
      'div',
      'row',
      words,
      button(`Travel to ${name}`, () => travel(name), 'Travel'),
    );
  };
  // The store asks only while the window is open.
  let stop: (() => void) | undefined;
  openWindow.subscribe((open) => {
    stop?.();
    stop = open === 'realms' ? realms.subscribe((all = []) => fill(part('realm-list'), ...all.map(rowOf))) : undefined;
  });
  const showOwn = () => (part('realm').textContent = `Realm ${session.realm}`);
  showOwn();
  session.on(showOwn);
  part('realm').addEventListener('click', () => toggleWindow('realms'));
}

export function describeRealm({ state, players, waiting, pingMs }: Realm): string {
  if (state === 'away') return 'out of reach';
  const load = state === 'full' ? `full, ${waiting} in line` : `${players} online`;
  return pingMs === undefined ? load : `${load}, ${pingMs} ms`;
}
