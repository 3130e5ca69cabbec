// Estimates from its text how much memory one run of a statement may take.
//
// `counted-source.ts` inserts the estimates. The real heap differs between copies, so it can't decide when a rule ends.
// Logs replay by these figures. Change one only together with the revision (`world/core/revision.ts`).
import type { SyntaxNode } from './syntax-node.ts';

/** `unknown` stands for a value that a built-in function makes or keeps. */
const BYTES_OF = { slot: 8, sum: 16, object: 24, text: 32, list: 48, function: 64, unknown: 80 } as const;
const GROWING_METHOD =
  /^(?:push|unshift|splice|add|set|getOrInsert(?:Computed)?|concat|slice|map|filter|flat(?:Map)?|from|split|join|repeat|assign|create|bind|to(?:Sorted|Reversed|Spliced))$/;
const ARITHMETIC = /^(?:NumericLiteral|UnaryExpression|UpdateExpression)$/;

/** Returns an expression for the bytes of a statement with these parts, or `undefined` if it takes none. */
export function estimateOf({ expression }: SyntaxNode, parts: Iterable<SyntaxNode>): string | undefined {
  const variable = expression?.type === 'AssignmentExpression' && mayJoin(expression) && expression.left?.name;
  let bytes = 0;
  for (const part of parts) if (!variable || part !== expression) bytes += bytesOf(part);
  // Only the running code can tell a growing text from a sum.
  if (variable) return `typeof ${variable}=="string"?${bytes + BYTES_OF.text}:${bytes}`;
  return bytes === 0 ? undefined : String(bytes);
}

function bytesOf(node: SyntaxNode): number {
  const slots = (node.properties ?? node.elements ?? []).length * BYTES_OF.slot;
  switch (node.type) {
    case 'ObjectExpression':
      return BYTES_OF.object + slots;
    case 'ArrayExpression':
      return BYTES_OF.list + slots;
    case 'ArrowFunctionExpression':
    case 'FunctionExpression':
    case 'FunctionDeclaration':
    case 'ObjectMethod':
      return BYTES_OF.function;
    case 'NewExpression':
    case 'SpreadElement':
      return BYTES_OF.unknown;
    case 'CallExpression':
    case 'OptionalCallExpression':
      return GROWING_METHOD.test(node.callee?.property?.name ?? '') ? BYTES_OF.unknown : 0;
    case 'TemplateLiteral':
    case 'YieldExpression':
      return BYTES_OF.text;
    case 'BinaryExpression':
      return joinsText(node) ? BYTES_OF.text : 0;
    case 'AssignmentExpression':
      return assignedBytes(node);
    default:
      return 0;
  }
}

function assignedBytes(node: SyntaxNode): number {
  if (joinsText(node)) return BYTES_OF.text;
  if (mayJoin(node)) return BYTES_OF.sum;
  return node.left?.computed === true ? BYTES_OF.slot : 0;
}

function joinsText({ operator, left, right }: SyntaxNode): boolean {
  return operator?.startsWith('+') === true && [left, right].some((side) => side?.type === 'StringLiteral');
}

/** Whether the expression adds a value that may be a text. */
function mayJoin({ operator, right }: SyntaxNode): boolean {
  if (right === undefined) return false;
  if (operator === '=') return mayJoin(right);
  const isNumber = ARITHMETIC.test(right.type) || (right.type === 'BinaryExpression' && right.operator !== '+');
  return operator?.startsWith('+') === true && !isNumber;
}
