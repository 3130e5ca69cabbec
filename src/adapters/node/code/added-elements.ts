// Finds the spreads that add elements to a list, as in `list.push(...more)`.
//
// `sized-values.ts` calls it. If a call's only spread comes last and is undefined, V8 quotes it in the error. Logs store
// such errors, and V8 would quote the counter. So the counter gets the quote, and throws that error itself.
import { withoutWrappers } from './stored-values.ts';
import type { SyntaxNode } from './syntax-node.ts';

const ADDING_METHOD = /^(?:push|unshift|splice)$/;

interface AddedElements {
  readonly node: SyntaxNode;
  readonly quote?: string;
}

export function addsElements(callee: SyntaxNode | undefined): boolean {
  return ADDING_METHOD.test(callee?.property?.name ?? '');
}

/** `isMade` says whether an expression always gives a new value. */
export function addedElementsOf(
  { callee, arguments: given = [] }: SyntaxNode,
  isMade: (node: SyntaxNode) => boolean,
): readonly AddedElements[] {
  if (!addsElements(callee)) return [];
  const spread = given.flatMap(({ type, argument }) => (type === 'SpreadElement' && argument ? argument : []));
  const isLast = spread[0] === given.at(-1)?.argument;
  return spread.map(withoutWrappers).flatMap((node): readonly AddedElements[] => {
    const quote = quoteOf(node);
    if (quote !== undefined && isLast) return [{ node, quote: notIterable(quote, '%') }];
    // V8 quotes no branch. In other spreads, it quotes only calls.
    if (node.consequent && node.alternate) return [{ node: node.consequent }, { node: node.alternate }];
    if (quote !== undefined && node.type !== 'CallExpression') return [{ node }];
    const value = node.operator === '??' || node.operator === '||' ? node.right : node;
    if (value?.type === 'ArrayExpression') return [{ node }];
    if (!isMade(node)) return [];
    // A studio's own `map` or `slice` may return nothing.
    const called = quoteOf(node.callee);
    return called === undefined ? [{ node }] : [{ node, quote: notIterable(called, 'Symbol(Symbol.iterator)') }];
  });
}

function notIterable(quote: string, property: string): string {
  return `${quote} is not iterable (cannot read property ${property})`;
}

/** Writes a chain of names, indexes and calls as V8 does. Returns `undefined` for other expressions. */
export function quoteOf(given: SyntaxNode | undefined): string | undefined {
  const node = given && withoutWrappers(given);
  switch (node?.type) {
    case 'Identifier':
      return node.name;
    case 'ThisExpression':
      return 'this';
    case 'PrivateName':
      return `#${node.id?.name}`;
    case 'NumericLiteral':
      return JSON.stringify(node.value);
    case 'CallExpression':
      return quoteOf(node.callee)?.concat('(...)');
    case 'MemberExpression': {
      const key = quoteOf(node.property);
      const isIndex = node.computed === true || node.property?.type === 'PrivateName';
      return key && quoteOf(node.object)?.concat(isIndex ? `[${key}]` : `.${key}`);
    }
    default:
      return undefined;
  }
}
