// Parses JSON as people write it into configuration files, and says where a JSON text is broken.
//
// `process-files.ts` and `json-origins.ts` call it. `JSON.parse` takes no comments, and gives no line for some errors.
import { getNodeValue, type ParseOptions, parseTree, printParseErrorCode, visit } from 'jsonc-parser';
import { InvalidInputError } from '../../base/errors.ts';

/** The parser calls itself for each open bracket. */
const BRACKETS_MAX = 1_000;
const SHOWN_MAX = 30;
const LENIENT: ParseOptions = { allowTrailingComma: true };
const NEEDED: Readonly<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidSymbol: 'a name in double quotes or a value',
  InvalidNumberFormat: 'a number',
  PropertyNameExpected: 'a name in double quotes',
  ValueExpected: 'a value',
  ColonExpected: 'a colon',
  CommaExpected: 'a comma',
  CloseBraceExpected: 'a comma or }',
  CloseBracketExpected: 'a comma or ]',
  EndOfFileExpected: 'the end of the file',
  InvalidCommentToken: 'a name or a value',
  UnexpectedEndOfComment: 'a comment that ends with */',
  UnexpectedEndOfString: 'a text that ends on its line',
  UnexpectedEndOfNumber: 'a number that ends with a digit',
  InvalidUnicode: 'four digits after \\u',
  InvalidEscapeCharacter: '\\\\ for each backslash',
  InvalidCharacter: '\\t for each tab, and no control character',
  '<unknown ParseErrorCode>': 'something else',
};

/** Also takes comments, and a comma after the last item. Throws `InvalidInputError` with the line and the column. */
export function parseJsonText(text: string): unknown {
  const fault = syntaxFault(text, LENIENT);
  if (fault !== undefined) throw new InvalidInputError(fault);
  try {
    // A `world.json` may have many megabytes, and its tree would take far more.
    return JSON.parse(text);
  } catch {
    // The library's `parse` loses a field named `__proto__`. The clone gives the tree's objects their prototype.
    const tree = parseTree(text, [], LENIENT);
    return tree && structuredClone(getNodeValue(tree));
  }
}

/** Returns the place and the cause of the first syntax error, without a final full stop. */
export function syntaxFault(text: string, options: ParseOptions): string | undefined {
  const refuse = (needed: string, offset: number, length: number): never => {
    const token = text.slice(offset, offset + Math.min(length, SHOWN_MAX));
    const isLenient = options.disallowComments !== true;
    const hint =
      isLenient || !/^(?:[\]}]|\/[/*])/.test(token) ? '' : '. JSON allows no comments and no trailing commas';
    throw new InvalidInputError(`${placeAt(text, offset)}: JSON needs ${needed} here, but ${describe(token)}${hint}`);
  };
  let open = 0;
  const begin = (offset: number): void => {
    if (++open > BRACKETS_MAX) refuse(`at most ${BRACKETS_MAX} open brackets`, offset, 1);
  };
  const end = (): void => void open--;
  const brackets = { onObjectBegin: begin, onArrayBegin: begin, onObjectEnd: end, onArrayEnd: end };
  try {
    visit(
      text,
      { ...brackets, onError: (code, at, length) => refuse(NEEDED[printParseErrorCode(code)], at, length) },
      options,
    );
    return undefined;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause.message;
    throw cause;
  }
}

export function placeAt(text: string, offset: number): string {
  const lines = text.slice(0, offset).split(/\r\n?|\n/);
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}

function describe(token: string): string {
  if (token === '') return 'the file ends';
  if (/^[\p{Z}\p{C}]/u.test(token)) return 'it has an invisible character, such as a non-breaking space';
  return `it has ${token.startsWith('"') ? token : `"${token}"`}`;
}
