// Recognises a misspelled name, so that a message can suggest the right one.

/** Shorter names often differ by one letter on purpose, as `hp` and `mp` do. */
const MISSPELLED_LENGTH_MIN = 4;

/** Whether one letter was added, left out or changed, or two were swapped. */
export function isMisspelling(word: string, name: string): boolean {
  if (name.length < MISSPELLED_LENGTH_MIN) return false;
  let same = 0;
  while (same < name.length && word[same] === name[same]) same++;
  const [a, b] = [word.slice(same), name.slice(same)];
  const swapped = a.charAt(1) + a.charAt(0) + a.slice(2);
  return a.slice(1) === b || a === b.slice(1) || a.slice(1) === b.slice(1) || swapped === b;
}
