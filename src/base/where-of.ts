// Describes an error of a studio's code without its message, which may hold secrets.
//
// Nodes log the faults of log-ins, effects and stray promises with it.

const STACK_MAX = 1_000;

/** Returns the kind of error, and where it was thrown. A failed request's message often has an address with a key. */
export function whereOf(cause: unknown): string {
  if (!(cause instanceof Error)) return 'something that is no error';
  const frames = (cause.stack ?? '')
    .replaceAll(cause.message, '')
    .split('\n')
    .filter((line) => /^ +at /.test(line));
  return [`${cause.name}${frames[0]?.replace(/^ +/, ' ') ?? ''}`, ...frames.slice(1)].join('\n').slice(0, STACK_MAX);
}
