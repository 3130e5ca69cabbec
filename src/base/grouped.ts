// Writes numbers for people. It uses no `Intl`, so the text is the same on every machine.

/** Rounds a number and separates its thousands, as in `12,345`. */
export function grouped(value: number): string {
  const digits = String(Math.round(value));
  return digits.replaceAll(/\B(?=(?:\d{3})+$)/g, ',');
}
