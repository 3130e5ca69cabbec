// Opens and closes the windows. One is open at a time, and a trader's window has the bag beside it.
import { Signal } from '../play/game.ts';
import { part } from './elements.ts';

const WINDOWS = ['bag', 'vendor', 'auction', 'party', 'ladder', 'realms'] as const;
export type WindowName = (typeof WINDOWS)[number];

export const openWindow = new Signal<WindowName | 'none'>('none');

export function toggleWindow(name: WindowName): void {
  openWindow.set(openWindow.value === name ? 'none' : name);
}

export function showWindows(): void {
  openWindow.subscribe((open) => {
    for (const name of WINDOWS) part(name).hidden = name !== open;
    if (open === 'vendor' || open === 'auction') part('bag').hidden = false;
  });
  for (const close of document.querySelectorAll('.close'))
    close.addEventListener('click', () => openWindow.set('none'));
  // A player who clicks on the scene walks away.
  part('labels').addEventListener('pointerdown', () => openWindow.value !== 'bag' && openWindow.set('none'));
}
