// Shows what the operators tell all players: an announcement, maintenance, and that this page is too old.
import type { Door } from 'bluemarble/client';
import { timeText } from '../play/sentences.ts';
import { button, element, fill, part } from './elements.ts';

/** The player has closed the notices with these texts. */
const closed = new Set<string>();
let latest: Door | undefined;

/** Call it with each change of the door, also before the player has entered. */
export function showDoor(door: Door): void {
  latest = door;
  const { announcement, maintenance, refusal } = door;
  const end = maintenance?.expectedEndMs ? ` We expect to be back at ${timeText(maintenance.expectedEndMs)}.` : '';
  if (refusal === 'client-too-old') {
    const reload = button('Reload', () => location.reload());
    return fill(part('door'), notice('This game is out of date', 'Reload the page to get the new version.', reload));
  }
  if (refusal === 'maintenance') {
    const wait = element('p', 'quiet', `You enter as soon as the world opens.${end}`);
    return fill(part('door'), notice('The world is closed for maintenance', maintenance?.text ?? '', wait));
  }
  const when = maintenance && (maintenance.isOn ? 'is on: only staff play' : `at ${timeText(maintenance.startsAtMs)}`);
  fill(
    part('door'),
    announcement ? closable('News', announcement.text) : undefined,
    maintenance ? closable(`Maintenance ${when}`, `${maintenance.text}${end}`) : undefined,
  );
}

function notice(title: string, text: string, last: HTMLElement): HTMLElement {
  return element('div', 'frame', element('h3', '', title), element('p', '', text), last);
}

function closable(title: string, text: string): HTMLElement | undefined {
  const close = () => closed.add(title + text) && latest && showDoor(latest);
  return closed.has(title + text) ? undefined : notice(title, text, button('Got it', close));
}
