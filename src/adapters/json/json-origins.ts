// Parses a JSON file, and remembers where the rows of its lists are in the text.
//
// `data-imports.ts` calls it. `JSON.parse` gives the value, but no positions. So the text is parsed again, and only if a
// table or an error needs that.
import { findNodeAtLocation, type JSONPath, type Node, parseTree } from 'jsonc-parser';
import { JSON_ORIGIN, type JsonOrigin } from '../../base/data-file.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { placeAt, syntaxFault } from './json-text.ts';

/** Lists in objects that are nested deeper get no origin, and messages name their rows by number. */
const DEPTH_MAX = 3;

/** Returns the same value as `JSON.parse`. Throws `InvalidInputError` with the place of a syntax error. */
export function parseWithOrigins(text: string, file: string, refusal?: string): unknown {
  let root: Node | undefined;
  const nodeAt = (path: JSONPath): Node | undefined => {
    root ??= treeOf(text, file);
    return root && findNodeAtLocation(root, path);
  };
  const mark = (value: unknown, path: readonly string[]): void => {
    if (typeof value !== 'object' || value === null || path.length > DEPTH_MAX) return;
    if (!Array.isArray(value)) return Object.entries(value).forEach(([name, inner]) => mark(inner, [...path, name]));
    const origin: JsonOrigin = {
      refusal,
      placeOf(row, field) {
        const node = (field === undefined ? undefined : nodeAt([...path, row, field])) ?? nodeAt([...path, row]);
        return `${file}, ${placeAt(text, node?.offset ?? 0)}`;
      },
      repeatedIn: (row) => repeatedName(nodeAt([...path, row])),
    };
    Object.defineProperty(value, JSON_ORIGIN, { value: origin });
  };
  try {
    const value: unknown = JSON.parse(text);
    mark(value, []);
    return value;
  } catch (cause) {
    // This throws the same error with its place.
    treeOf(text, file);
    throw cause;
  }
}

function treeOf(text: string, file: string): Node | undefined {
  const fault = syntaxFault(text, { disallowComments: true });
  if (fault !== undefined) throw new InvalidInputError(`${file}, ${fault}.`);
  return parseTree(text);
}

function repeatedName(row: Node | undefined): string | undefined {
  if (row?.type !== 'object') return undefined;
  const seen = new Set<string>();
  const names = (row.children ?? []).map(({ children }) => String(children?.[0]?.value));
  return names.find((name) => seen.size === seen.add(name).size);
}
