// Says in sentences what the door does. `status` and `world door` print them.
import type { Door } from '../../wire/clients/door.ts';
import { plainText, untilWhen } from './lines.ts';

/** Returns a sentence for each part of the door that is set. */
export function doorSentences({ maintenance, lowestVersion, announcement }: Partial<Door>): readonly string[] {
  const sentences: string[] = [];
  if (maintenance) {
    const { text, startsAtMs, expectedEndMs, isOn } = maintenance;
    const state = isOn ? 'Maintenance is on, and only staff can play' : `Maintenance begins at ${timeOf(startsAtMs)}`;
    const end = expectedEndMs === null ? '' : ` Its expected end is ${timeOf(expectedEndMs)}.`;
    sentences.push(`${state}.${end} Players read: ${plainText(text)}`);
  }
  if (lowestVersion) sentences.push(`Games need version ${plainText(lowestVersion)} or a later one.`);
  if (announcement) {
    const end = announcement.untilMs === null ? 'until you end it' : untilWhen(announcement.untilMs);
    sentences.push(`Players see this announcement ${end}: ${plainText(announcement.text)}`);
  }
  return sentences;
}

function timeOf(atMs: number): string {
  return untilWhen(atMs).replace('until ', '');
}
