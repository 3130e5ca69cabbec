// Gives equal arguments one text, in whichever order a game has written their fields.

export function argsKey(args: unknown): string {
  return JSON.stringify(args ?? {}, (_name, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value,
  );
}
