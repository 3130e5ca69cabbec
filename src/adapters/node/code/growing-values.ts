// Finds the operators of a studio's module that can make a huge text or BigInt, such as `+` and `**`.
//
// `sized-values.ts` calls it. Only the running code knows whether the operands are numbers, which cost nothing.
// Logs replay by these lists. Change one only together with the revision (`world/core/revision.ts`).
import type { SizeKind } from '../../../base/value-sizes.ts';
import { quoteOf } from './added-elements.ts';
import { withoutWrappers } from './stored-values.ts';
import type { SyntaxNode } from './syntax-node.ts';

const SMALL = /^(?:(?:Numeric|String)Literal|UnaryExpression)$/;
/** A bracket behind one of these could join two lines of code that has no semicolons. */
const OPEN_ENDED = /^(?:Update|ArrowFunction|Yield)Expression$/;

interface GrowingValue {
  readonly node: SyntaxNode;
  readonly kind: SizeKind;
}

/** Call it for each node of a module. */
export function growingValuesOf(node: SyntaxNode): readonly GrowingValue[] {
  const { type, operator = '', left, right, expression } = node;
  if (type === 'ExpressionStatement' && expression !== undefined && enlargesItself(expression))
    return [{ node: expression, kind: 'grown' }];
  if (operator === '=' && left?.type === 'ArrayPattern')
    return (right?.elements ?? []).flatMap((each) =>
      each && joinsLargeValues(each) ? { node: each, kind: 'grown' } : [],
    );
  if (left === undefined || right === undefined || !/^(?:\*\*|<<)=?$/.test(operator) || endsOpenly(right)) return [];
  if (hasNumber(left) || hasNumber(right)) return [];
  if (operator.startsWith('<<')) return [{ node: right, kind: 'shift' }];
  const exponent = { node: right, kind: 'exponent' } as const;
  return operator === '**' ? [{ node: left, kind: 'base' }, exponent] : [{ node: right, kind: 'shift' }];
}

/** Whether the expression joins two values that may both be large. */
export function joinsLargeValues(node: SyntaxNode): boolean {
  return joinedIn(node).filter(mayBeLarge).length > 1 && !endsOpenly(node);
}

/** Lists the operands of a sum or a template. Any other expression is its own operand. */
export function joinedIn(given: SyntaxNode | undefined): readonly SyntaxNode[] {
  if (given === undefined) return [];
  const node = withoutWrappers(given);
  const isSum = node.type === 'BinaryExpression' && node.operator === '+';
  const parts = isSum ? [node.left, node.right] : node.type === 'TemplateLiteral' ? node.expressions : undefined;
  return parts?.flatMap(joinedIn) ?? [node];
}

/** Finds `text += line`, `product *= factor` and `square = square * square`. */
function enlargesItself({ type, operator, left, right }: SyntaxNode): boolean {
  if (type !== 'AssignmentExpression' || right === undefined || endsOpenly(right)) return false;
  if (operator === '+=') return joinedIn(right).some(mayBeLarge);
  if (operator === '*=' || operator === '**=') return !hasNumber(right);
  const name = left?.type === 'Identifier' ? left.name : undefined;
  const isProduct = operator === '=' && right.operator === '*';
  return isProduct && name !== undefined && [right.left, right.right].some((each) => quoteOf(each) === name);
}

/** Any other operator of a binary expression gives a number or a boolean. */
function mayBeLarge({ type }: SyntaxNode): boolean {
  return !SMALL.test(type) && type !== 'BinaryExpression';
}

/** An operator can't mix a number with a BigInt. */
function hasNumber(given: SyntaxNode | undefined): boolean {
  const node = given && withoutWrappers(given);
  return (
    node?.type === 'NumericLiteral' || (node?.type === 'BinaryExpression' && [node.left, node.right].some(hasNumber))
  );
}

function endsOpenly(node: SyntaxNode | null | undefined): boolean {
  return !!node && (OPEN_ENDED.test(node.type) || endsOpenly(node.right ?? node.alternate ?? node.argument));
}
