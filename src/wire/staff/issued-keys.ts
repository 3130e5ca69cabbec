// The calls of the list of service keys that `bluemarble access service-key` has issued:
// `world/built-in/issued-keys-feature.ts`.
import { type Shape, shape } from '../calls/call-shape.ts';
import { boolean, integer, nothing, object, text } from '../schema.ts';

export const ISSUED_KEYS = '$keys';
export const NOTE_KEY = '$keys.note';
export const HAS_KEY = '$keys.has';

export interface IssuedKey {
  /** The SHA-256 of the key's text. */
  readonly digest: string;
  readonly endsAtMs: number;
}

const digest = text(1, 64);

export const noteKey: Shape<IssuedKey, null, 'too-many-keys'> = shape(
  object({ digest, endsAtMs: integer(0, Number.MAX_SAFE_INTEGER) }),
  nothing,
  ['too-many-keys'],
);
export const hasKey: Shape<string, boolean, never> = shape(digest, boolean(), []);
