// Finds the commands that a message advises, and the messages in a source file.
import { parse } from '@babel/parser';

/** Stands for a value that a message computes. */
export const HOLE = '\u2400';

/** A command without backticks ends with its line or its clause, or where a shell would end it. */
const ADVICE =
  /`(?:npx )?bluemarble ([^`]+)`|(?<![`\w/.-]|`npx )bluemarble (?=[a-z])((?:"[^"\n]*"|'[^'\n]*'|(?! {2}|[.,:](?:\s|$))[^\n#>|&;)`])+)/g;

export interface Advice {
  readonly words: readonly string[];
  /** The message says to run it, and doesn't just mean an earlier command of the operator. */
  readonly isOrder: boolean;
}

export function wordsOf(line: string): readonly string[] {
  return [...line.matchAll(/'[^']*'|"[^"]*"|\S+/g)].map(([word]) => word.replace(/^['"](.*)['"]$/, '$1'));
}

export function adviceIn(message: string): readonly Advice[] {
  const text = message.replaceAll(/ *\\\n[# ]*/g, ' ').replaceAll(/\$\((?!bluemarble).*\)/g, HOLE);
  return [...text.matchAll(ADVICE)].map(({ 0: whole, 1: quoted, 2: bare = '', index }) => ({
    words: wordsOf(quoted ?? bare),
    isOrder: /\brun:? $/i.test(text.slice(0, index)) && !text.startsWith(' again', index + whole.length),
  }));
}

type Tree = Extract<ReturnType<typeof parse>['program']['body'][number], { type: 'ExpressionStatement' }>['expression'];

/** Returns the texts of a file. Texts that `+` joins count as one. */
export function messagesIn(source: string, isJsx: boolean = false): readonly string[] {
  const found: string[] = [];
  const textOf = (node: Tree): string => {
    if (node.type === 'StringLiteral') return node.value;
    if (node.type === 'BinaryExpression' && node.operator === '+')
      return textOf(node.left as Tree) + textOf(node.right);
    if (node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === 'toType')
      return `\`bluemarble ${textOf(node.arguments[0] as Tree)} --data ${HOLE}\``;
    for (const child of Object.values(node).flat()) visit(child);
    return node.type === 'TemplateLiteral' ? node.quasis.map(({ value }) => value.cooked).join(HOLE) : HOLE;
  };
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null || !('type' in node)) return;
    const text = node.type === 'JSXText' && 'value' in node ? String(node.value) : textOf(node as Tree);
    if (text !== HOLE) found.push(text);
  };
  visit(
    parse(source, {
      sourceType: 'module',
      attachComment: false,
      plugins: isJsx ? ['typescript', 'jsx'] : ['typescript'],
    }).program,
  );
  return found;
}
