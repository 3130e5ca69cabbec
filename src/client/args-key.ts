// Gives equal arguments one text, in whichever order a game has written their fields.
import { refusalOfArgs } from './unsendable-args.ts';

/** JSON would turn NaN into `null`. So arguments that can't be sent get their refusal as a key. */
export function argsKey(args: unknown): string {
  return (
    refusalOfArgs(args ?? {})?.detail ??
    JSON.stringify(args ?? {}, (_name, value: unknown) =>
      typeof value === 'object' && value !== null && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
        : value,
    )
  );
}
