// Reads spans of time, numbers and stacks as people type them.
//
// The command line, the dashboard and gateways all read with it. Each function returns `undefined` for a text that has
// no meaning or two, and its caller refuses that text. No function guesses.

const DAY_MS = 86_400_000;
const UNITS: readonly (readonly [name: RegExp, ms: number])[] = [
  [/^ms$/, 1],
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hours?)$/, 3_600_000],
  [/^(d|days?)$/, DAY_MS],
  [/^(w|weeks?)$/, 7 * DAY_MS],
];
/** About 270 years. A date that far ahead can still be printed. */
const SPAN_MS_MAX = 100_000 * DAY_MS;
/** The word for a sanction without an end. */
export const FOR_GOOD = 'good';

/** Reads `500ms`, `1.5h` or `7 days` as milliseconds, at least 1. A number without a unit is no span. */
export function parseSpan(text: string): number | undefined {
  const [, number, unit = ''] = /^(\d{1,9}(?:\.\d{1,3})?) ?([a-z]+)$/.exec(text.trim()) ?? [];
  const spanMs = Math.round(Number(number) * (UNITS.find(([name]) => name.test(unit))?.[1] ?? 0));
  return spanMs >= 1 && spanMs <= SPAN_MS_MAX ? spanMs : undefined;
}

/** Works like `parseSpan`, and reads `good` as `Infinity`. */
export function parseSpanOrGood(text: string): number | undefined {
  return text.trim() === FOR_GOOD ? Infinity : parseSpan(text);
}

/** Reads `-5`, `1000` or `1,000`. It refuses `1.000`, which is one in some countries and a thousand in others. */
export function parseWhole(text: string): number | undefined {
  const value = Number(text.replaceAll(',', '')) + 0;
  return /^-?(\d+|[1-9]\d{0,2}(,\d{3})+)$/.test(text.trim()) && Number.isSafeInteger(value) ? value : undefined;
}

/** Reads `0.25` or `-3`. It refuses commas, because `1,250` may have a fraction. */
export function parseDecimal(text: string): number | undefined {
  return /^-?(\d{1,16}(\.\d+)?|\.\d+)$/.test(text.trim()) ? Number(text) : undefined;
}

/** Reads `gems=1,000, flask=3`. Each count is at least 1, and each kind stands once. */
export function parseStacks(text: string): readonly { readonly kind: string; readonly count: number }[] | undefined {
  const stacks = text.split(/,(?!\d{3}\s*(?:,|$))/).map((each) => {
    const [, kind = '', count = ''] = /^([^=]*)=([^=]*)$/.exec(each) ?? [];
    return { kind: kind.trim(), count: parseWhole(count) ?? 0 };
  });
  const isDistinct = new Set(stacks.map(({ kind }) => kind)).size === stacks.length;
  return isDistinct && stacks.every(({ kind, count }) => kind !== '' && count >= 1) ? stacks : undefined;
}

/** Reads JSON. It refuses a number such as `1e999`, which would travel on as `null`. */
export function parseJson(text: string): unknown {
  let isFinite = true;
  try {
    const value: unknown = JSON.parse(text, (_, each: unknown) => {
      isFinite &&= typeof each !== 'number' || Number.isFinite(each);
      return each;
    });
    return isFinite ? value : undefined;
  } catch {
    return undefined;
  }
}
