// Carries the kind of an error out of a packed engine's thread, which has its own copy of each class.
import { CorruptionError, ForeignDataError, InvalidInputError } from '../../../base/errors.ts';
import { StartError } from '../start-error.ts';

const KINDS: Readonly<Record<string, new (message: string) => Error>> = {
  corruption: CorruptionError,
  foreign: ForeignDataError,
  input: InvalidInputError,
  start: StartError,
};

export function kindOfError(cause: unknown): string | undefined {
  return Object.entries(KINDS).find(([, kind]) => cause instanceof kind)?.[0];
}

export function errorOfKind(kind: string | undefined, message: string): Error {
  return new (KINDS[kind ?? ''] ?? Error)(message);
}
