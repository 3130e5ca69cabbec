// Writes an object with long lists as JSON, and reuses the bytes of the items that it has written before.
//
// `data-folder.ts` uses it for topologies, which have up to some megabytes and change in a few items. Items must be
// immutable.

const ITEMS_PER_PIECE = 64;

/** By the first of its items. */
const PIECES = new WeakMap<object, { readonly items: readonly unknown[]; readonly bytes: Uint8Array }>();

export function* jsonPieces(value: object): Generator<string | Uint8Array> {
  const isLong = (field: unknown): field is unknown[] => Array.isArray(field) && field.length > ITEMS_PER_PIECE;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  if (!fields.some(([, field]) => isLong(field))) return yield `${JSON.stringify(value, null, 2)}\n`;
  for (const [place, [name, field]] of fields.entries()) {
    yield `${place === 0 ? '{' : ','}\n${JSON.stringify(name)}:`;
    yield* isLong(field) ? listPieces(field) : [JSON.stringify(field)];
  }
  yield '\n}\n';
}

function* listPieces(list: readonly unknown[]): Generator<string | Uint8Array> {
  yield '[';
  for (let at = 0; at < list.length; at += ITEMS_PER_PIECE)
    yield pieceOf(list.slice(at, at + ITEMS_PER_PIECE)).subarray(at === 0 ? 1 : 0);
  yield ']';
}

/** Each piece begins with a comma. */
function pieceOf(items: readonly unknown[]): Uint8Array {
  const first: object = Object(items[0]);
  const known = PIECES.get(first);
  if (known?.items.length === items.length && known.items.every((item, at) => item === items[at])) return known.bytes;
  const bytes = Buffer.from(`,\n${JSON.stringify(items).slice(1, -1)}`);
  PIECES.set(first, { items, bytes });
  return bytes;
}
