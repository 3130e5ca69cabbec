// Finds the expressions of a studio's module that can make a value of any size in one step.
//
// `counted-source.ts` passes each of them through a counter of `base/value-sizes.ts`.
// Logs replay by these lists. Change one only together with the API level (`base/api-level.ts`).
import type { SizeKind } from '../../../base/value-sizes.ts';
import { storedBy, withoutWrappers } from './stored-values.ts';
import type { SyntaxNode } from './syntax-node.ts';

const LIST_METHOD =
  /^(?:concat|slice|splice|map|filter|flat|flatMap|with|split|match|union|to(?:Array|Sorted|Reversed|Spliced))$/;
/** A studio's own methods with these names often return a list that exists already. */
const LIST_FUNCTION = /^(?:Object\.(?:keys|values|entries)|\w*Array\.from|JSON\.parse)$/;
const TEXT_METHOD = /^(?:join|repeat|padStart|padEnd|replace|replaceAll|stringify)$/;
const SIZED_CLASS = /^(?:Array|ArrayBuffer|(?:Big)?(?:Int|Uint|Float)\d+(?:Clamped)?Array)$/;
const COLLECTION = /^(?:Map|Set)$/;

interface SizedValue {
  readonly node: SyntaxNode;
  readonly kind: SizeKind;
}

/** Call it for each node of a module. It returns the values that this node asks for, stores or returns. */
export function sizedValuesOf(node: SyntaxNode): readonly SizedValue[] {
  const length = askedLength(node);
  const made = storedBy(node)
    .flatMap(outcomesOf)
    .flatMap((each) => {
      const kind = kindOf(each);
      return kind === undefined ? [] : { node: each, kind };
    });
  return length === undefined ? made : [{ node: length, kind: 'length' }, ...made];
}

/** `new Array(n).fill(0)` can fill the heap by itself. So its length counts before the list is made. */
function askedLength({ callee, arguments: [first, second] = [] }: SyntaxNode): SyntaxNode | undefined {
  if (first === undefined || first.type === 'SpreadElement') return undefined;
  if (callee?.property?.name === 'repeat') return callee.object?.type === 'StringLiteral' ? first : undefined;
  if (callee?.property?.name === 'from') return SIZED_CLASS.test(callee.object?.name ?? '') ? first : undefined;
  return second === undefined && SIZED_CLASS.test(callee?.name ?? '') ? first : undefined;
}

/** Lists the expressions whose values end up in this one's. */
function outcomesOf(given: SyntaxNode | null | undefined): readonly SyntaxNode[] {
  if (!given) return [];
  const node = withoutWrappers(given);
  switch (node.type) {
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].flatMap(outcomesOf);
    case 'LogicalExpression':
      return [node.left, node.right].flatMap(outcomesOf);
    case 'ObjectProperty':
      return outcomesOf(node.value);
    default:
      return [node, ...(node.elements ?? node.properties ?? []).flatMap(outcomesOf)];
  }
}

function kindOf(node: SyntaxNode): SizeKind | undefined {
  const spreads = (node.elements ?? node.properties ?? []).filter((each) => each?.type === 'SpreadElement').length;
  switch (node.type) {
    case 'ArrayExpression':
      return spreads > 0 ? 'list' : undefined;
    case 'ObjectExpression':
      // `{ ...row, hp: 0 }` is common, and can't grow.
      return spreads > 1 || (spreads > 0 && node.properties?.some(({ computed }) => computed)) ? 'object' : undefined;
    case 'NewExpression':
      return COLLECTION.test(node.callee?.name ?? '') && node.arguments?.length === 1 ? 'list' : undefined;
    case 'CallExpression':
    case 'OptionalCallExpression':
      return kindOfCall(node.callee);
    default:
      return undefined;
  }
}

function kindOfCall(callee: SyntaxNode | undefined): SizeKind | undefined {
  const method = callee?.property?.name ?? '';
  if (callee?.name === 'structuredClone' || LIST_METHOD.test(method)) return 'list';
  if (LIST_FUNCTION.test(`${callee?.object?.name ?? ''}.${method}`)) return 'list';
  if (method === 'fromEntries') return 'object';
  // These return the list that they were called on.
  if (/^(?:sort|reverse|fill)$/.test(method) && callee?.object !== undefined) return kindOf(callee.object);
  return TEXT_METHOD.test(method) ? 'text' : undefined;
}
