// Finds the conditions of a studio's module that test the result of `take`, `give`, `move` or `earn`.
//
// `counted-source.ts` passes each of them through `base/untestable.ts`. In the economy such a result is a refusal, and
// in a region it's an order. Both may call the same helper, so only the running code can tell.
import { storedBy, withoutWrappers } from './stored-values.ts';
import type { SyntaxNode } from './syntax-node.ts';

const ORDERING_METHOD = /^(?:take|give|move|earn)$/;
const METHOD_OF_ORDER = /^(?:reportTo|alone)$/;

/** Call it for each node of a module. */
export function testedValuesOf(node: SyntaxNode): readonly SyntaxNode[] {
  if (node.type === 'BlockStatement') return testedConstants(node.body as unknown as readonly SyntaxNode[]);
  return conditionsOf(node).filter(mayOrder);
}

/** Finds `const refused = goods.take(…); if (refused) …`. */
function testedConstants(statements: readonly SyntaxNode[]): readonly SyntaxNode[] {
  const names = statements
    .flatMap(({ kind, declarations = [] }) => (kind === 'const' ? declarations : []))
    .flatMap(({ id, init }) => (init && mayOrder(withoutWrappers(init)) ? (id?.name ?? []) : []));
  if (names.length === 0) return [];
  return statements
    .flatMap(conditionsOf)
    .filter(({ type, name = '' }) => type === 'Identifier' && names.includes(name));
}

function conditionsOf(node: SyntaxNode): readonly SyntaxNode[] {
  if (node.type === 'IfStatement') return testedIn(node.test, true);
  const values = node.type === 'ExpressionStatement' ? [node.expression] : storedBy(node);
  return values.flatMap((each) => testedIn(each, false));
}

/** `isTested` says whether the expression as a whole is a condition. */
function testedIn(given: SyntaxNode | null | undefined, isTested: boolean): readonly SyntaxNode[] {
  if (!given) return [];
  const node = withoutWrappers(given);
  switch (node.type) {
    case 'LogicalExpression':
      return [...testedIn(node.left, true), ...testedIn(node.right, isTested)];
    case 'ConditionalExpression':
      return [
        ...testedIn(node.test, true),
        ...testedIn(node.consequent, isTested),
        ...testedIn(node.alternate, isTested),
      ];
    case 'UnaryExpression':
      return testedIn(node.argument, node.operator === '!');
    case 'BinaryExpression':
      return node.right?.name === 'undefined' ? testedIn(node.left, true) : [];
    default:
      return isTested ? [node] : [];
  }
}

function mayOrder({ type, callee }: SyntaxNode): boolean {
  const method = callee?.property?.name ?? '';
  return type === 'CallExpression' && (ORDERING_METHOD.test(method) || METHOD_OF_ORDER.test(method));
}
