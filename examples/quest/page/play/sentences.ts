// Says in a sentence why a call didn't succeed, or what is wrong with the connection.
import type { ClientState, Outcome } from 'bluemarble/client';

const REFUSALS: Readonly<Record<string, string>> = {
  'already-invited': 'You have invited this hero already.',
  'already-queued': 'You are in the queue already.',
  'bag-full': 'Your bag is full. Sell something to the vendor.',
  'client-too-old': 'This game is out of date. Reload the page.',
  dead: 'You have fallen. Wait until you rise again.',
  gone: 'Somebody else was faster.',
  'goods-held': 'Your gold and items are frozen for now.',
  'in-party': 'This hero is in a party already.',
  'item-equipped': 'Take the item off first.',
  'item-locked': 'This item is up for auction.',
  maintenance: 'The world is closed for maintenance.',
  'name-taken': 'Another hero has this name. Choose a different one.',
  'no-invitation': 'This invitation has expired.',
  'no-such-lot': 'This auction has ended.',
  'not-at-vendor': 'Walk up to the vendor first.',
  'not-enough-gold': "You don't have enough gold.",
  'not-enough-items': 'You have none left. The vendor in town sells flasks.',
  'not-hurt': "You aren't hurt.",
  'not-in-party': "This hero isn't in your party.",
  'not-in-town': 'You must both be in town.',
  'not-leader': "Only the party's leader can do that.",
  'not-logged-in': 'You are logged out. Reload the page to play on.',
  'not-yours': 'That belongs to another hero.',
  offline: 'A hero of the party is offline.',
  'party-full': 'The party is full.',
  'player-banned': "You are banned, so you can't play now.",
  'player-muted': "You are muted, so you can't write to others now.",
  'realm-away': "That realm can't be reached now. You stay here.",
  'realm-closed': 'That realm takes no more heroes.',
  'realm-full': 'That realm is full. Try again later.',
  'region-full': 'The world is full. Try again in a minute.',
  'same-channel': 'This hero is in your town already.',
  'too-far': 'That is too far away.',
  'too-fast': 'You are typing too fast. Wait a moment.',
  'too-low': 'Somebody has bid more.',
  'too-many-lots': 'You have too many auctions. Wait until one ends.',
  'world-full': 'The world is full. Try again in a minute.',
  'your-own': "You can't bid on your own auction.",
};

export const CONNECTION: Readonly<Record<ClientState, string>> = {
  ready: '',
  connecting: 'Reconnecting …',
  replaced: 'You are playing in another window. Reload this page to play here.',
  'logged-out': 'You are logged out. Reload the page to play on.',
  closed: 'The connection is closed. Reload the page to play on.',
};

export const timeText = (atMs: number): string =>
  new Date(atMs).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });

export const sentenceInLine = (place: number): string => `You are number ${place} in line.`;

export function sentenceFor(outcome: Exclude<Outcome<unknown>, { kind: 'done' }>): string {
  if (outcome.kind === 'rejected' && outcome.reason === 'bad-arguments')
    return `The game can't use what you typed: ${outcome.detail ?? 'try something else'}.`;
  if (outcome.kind === 'rejected' && outcome.detail === 'wounded') return 'Rest until you are healed, and then travel.';
  if (outcome.kind === 'rejected') return REFUSALS[outcome.reason] ?? `That didn't work (${outcome.reason}).`;
  if (outcome.kind === 'unavailable') return "The world can't be reached, so nothing happened. Try again.";
  return 'The answer was lost. Check whether it worked before you try again.';
}
