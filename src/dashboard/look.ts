// The colours of the globe and the maps, out of the page's style sheet: one place says what is light and what is dark.
//
// The stages ask for them when they draw.
import type { Look } from './globe/globe.ts';

/** A world with more regions begins again with the first colour; neighbours always differ. */
export const HUES = 8;
const STORED = 'theme';

/** For so many regions. */
export function lookOf(regions: number): Look {
  return {
    sea: colourOf('sea'),
    land: colourOf('land'),
    line: colourOf('line'),
    rim: colourOf('rim'),
    regions: Array.from({ length: regions }, (_, region) => colourOf(hueOf(region))),
    isDark: isDark(),
  };
}

/** Returns a colour of the style sheet, in the current theme. */
export function colourOf(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
}

/** The name of a region's colour in the style sheet. */
export function hueOf(region: number): string {
  return `region-${(region % HUES) + 1}`;
}

/** As the system wants it, until the reader says otherwise. */
export function followTheme(changed: () => void): void {
  const system = matchMedia('(prefers-color-scheme: dark)');
  const follow = (): void => {
    const chosen = localStorage.getItem(STORED);
    setDark(chosen === null ? system.matches : chosen === 'dark');
    changed();
  };
  system.addEventListener('change', follow);
  follow();
}

export function switchTheme(): void {
  setDark(!isDark());
  localStorage.setItem(STORED, isDark() ? 'dark' : 'light');
}

function isDark(): boolean {
  return document.documentElement.dataset['theme'] === 'dark';
}

function setDark(isDark: boolean): void {
  document.documentElement.dataset['theme'] = isDark ? 'dark' : 'light';
}
