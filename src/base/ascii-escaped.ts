// Escapes each character outside printable ASCII, as JSON and C# spell it.

/** Saved tiles contain such text, so the result must never change. */
export function asciiEscaped(text: string): string {
  return text.replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
