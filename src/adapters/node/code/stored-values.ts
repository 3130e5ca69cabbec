// Lists the expressions of a studio's module around which the loader may put a call of its own.
//
// V8 quotes callees, iterated values and destructured values in its errors, and logs store those errors. So a call only
// ever stands around an argument, or around a value that is stored or returned.
import type { SyntaxNode } from './syntax-node.ts';

export const WRAPPER: RegExp = /^(?:Parenthesized|TS(?:As|Satisfies|NonNull))Expression$/;

/** Returns the values that this node stores, returns or passes on. */
export function storedBy(node: SyntaxNode): readonly (SyntaxNode | null | undefined)[] {
  switch (node.type) {
    case 'VariableDeclarator':
      return node.id?.type === 'Identifier' ? [node.init] : [];
    case 'AssignmentExpression':
      return node.left?.type.endsWith('Pattern') === true || isModuleExports(node.left) ? [] : [node.right];
    case 'ReturnStatement':
      return [node.argument];
    case 'ArrowFunctionExpression':
      return [node.body];
    case 'ClassProperty':
    case 'ClassPrivateProperty':
      return [node.value];
    default:
      return node.arguments ?? [];
  }
}

/** Node.js finds the names of a CommonJS module in the text of that value. */
function isModuleExports(target: SyntaxNode | undefined): boolean {
  return target?.object?.name === 'module' && target.property?.name === 'exports';
}

/** Returns the expression inside brackets and type assertions. */
export function withoutWrappers(node: SyntaxNode): SyntaxNode {
  return WRAPPER.test(node.type) && node.expression !== undefined ? withoutWrappers(node.expression) : node;
}
