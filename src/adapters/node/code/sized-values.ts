// Finds the expressions of a studio's module that can make a value of any size in one step.
//
// `counted-source.ts` passes each of them through a counter of `base/value-sizes.ts`.
// Logs replay by these lists. Change one only together with the revision (`world/core/revision.ts`).
import type { SizeKind } from '../../../base/value-sizes.ts';
import { addedElementsOf, addsElements, quoteOf } from './added-elements.ts';
import { growingValuesOf, joinedIn, joinsLargeValues } from './growing-values.ts';
import { storedBy, withoutWrappers } from './stored-values.ts';
import type { SyntaxNode } from './syntax-node.ts';

const LIST_METHOD =
  /^(?:concat|slice|splice|map|filter|flat|flatMap|with|union|intersection|(?:d|symmetricD)ifference|encode|to(?:Sorted|Reversed|Spliced))$/;
/** Their result keeps elements of the list that they were called on, and those may be new. */
const PICKING_METHOD = /^(?:slice|filter|toSorted|toReversed)$/;
/** A studio's own methods with these names often return a list that exists already. */
const LIST_FUNCTION = /^(?:Object\.(?:keys|values)|Reflect\.ownKeys|Buffer\.from|Array\.of)$/;
const LISTING_FUNCTION = /^(?:Object\.entries|\w*Array\.from|\w*\.toArray)$/;
const TEXT_METHOD =
  /^(?:join|repeat|padStart|padEnd|replace|replaceAll|stringify|normalize|decode|fromCharCode|fromCodePoint|to(?:Locale)?(?:Upper|Lower)Case)$/;
const WRITING_METHOD = /^to(?:(?:Locale|ISO)?String|Fixed|Precision)$/;
const TEXT_FUNCTION = /^(?:btoa|atob|(?:en|de)codeURI(?:Component)?)$/;
const SIZED_CLASS = /^(?:Array|ArrayBuffer|(?:Big)?(?:Int|Uint|Float)\d+(?:Clamped)?Array)$/;
const COLLECTION = /^(?:Map|Set)$/;

export interface SizedValue {
  readonly node: SyntaxNode;
  readonly kind: SizeKind;
  /** The counter's second argument. */
  readonly quote?: string;
}

/** Call it for each node of a module. It returns the values that this node asks for, stores or returns, outer ones first. */
export function sizedValuesOf(node: SyntaxNode): readonly SizedValue[] {
  const made = storedBy(node)
    .flatMap(outcomesOf)
    .flatMap((each) => {
      const kind = kindOf(each);
      return kind === undefined ? [] : { node: each, kind };
    });
  const added = addedElementsOf(node, (each) => /^list/.test(kindOf(each) ?? '') && each.type === 'CallExpression');
  return [...sizedArguments(node), ...added.map(asSpread), ...doubledText(node), ...growingValuesOf(node), ...made];
}

function asSpread(added: Omit<SizedValue, 'kind'>): SizedValue {
  return { ...added, kind: 'spread' };
}

/** Lists the variables that get a copy, as in `[first, ...rest]`. */
export function sizedRestsOf(pattern: SyntaxNode | undefined): readonly SizedValue[] {
  const last = (pattern?.elements ?? pattern?.properties)?.at(-1);
  if (last?.type !== 'RestElement' || last.argument?.type !== 'Identifier') return [];
  return [{ node: last.argument, kind: pattern?.type === 'ArrayPattern' ? 'list' : 'object' }];
}

/** `new Array(n).fill(0)` can fill the heap by itself. So these arguments count before the value is made. */
function sizedArguments({ callee, arguments: given = [] }: SyntaxNode): readonly SizedValue[] {
  const as = (kind: SizeKind, nodes = given.slice(0, 1)): readonly SizedValue[] =>
    nodes.filter(({ type }) => type !== 'SpreadElement').map((node) => ({ node, kind }));
  const [name, method] = [quoteOf(callee) ?? '', callee?.property?.name];
  if (name === 'structuredClone' || method === 'structuredClone') return as('deep');
  if (name === 'JSON.stringify') return as('printed');
  if (name === 'Object.assign') return as('object', given.slice(1).filter(mayBeLarge));
  if (name === 'JSON.parse' || name.startsWith('Buffer.alloc')) return as('length');
  if (method === 'apply' && addsElements(callee?.object)) return as('list', given.slice(1, 2));
  if (method === 'repeat') return callee?.object?.type === 'StringLiteral' ? as('length') : [];
  if (method === 'from') return SIZED_CLASS.test(callee?.object?.name ?? '') ? as('length') : [];
  return given.length === 1 && SIZED_CLASS.test(name) ? as('length') : [];
}

/** A literal's own spread counts as an argument anyway. A debugged function can't end inside a counter's brackets. */
function mayBeLarge({ type }: SyntaxNode): boolean {
  return type !== 'ObjectExpression' && type !== 'ArrowFunctionExpression';
}

/** Finds `text += text`. Joined texts share their parts until something reads them, so only doubling grows fast. */
function doubledText({ type, operator, left, right }: SyntaxNode): readonly SizedValue[] {
  if (type !== 'AssignmentExpression' || right === undefined || (operator !== '=' && operator !== '+=')) return [];
  const name = quoteOf(left);
  const uses = name === undefined ? 0 : joinedIn(right).filter((each) => quoteOf(each) === name).length;
  return uses >= (operator === '=' ? 2 : 1) ? [{ node: right, kind: 'text' }] : [];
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
  const spreads = hasSpread(node.elements ?? node.properties);
  switch (node.type) {
    case 'ArrayExpression':
      if (!spreads) return undefined;
      return node.elements?.length === 1 ? 'listing' : 'list';
    case 'ObjectExpression':
      return spreads ? 'object' : undefined;
    case 'NewExpression':
      return COLLECTION.test(node.callee?.name ?? '') && (node.arguments?.length ?? 0) <= 1 ? 'list' : undefined;
    case 'CallExpression':
    case 'OptionalCallExpression':
      return kindOfCall(node);
    case 'BinaryExpression':
    case 'TemplateLiteral':
      return joinsLargeValues(node) ? 'grown' : undefined;
    default:
      return undefined;
  }
}

function hasSpread(parts: SyntaxNode['elements'] = []): boolean {
  return parts.some((each) => each?.type === 'SpreadElement');
}

function kindOfCall({ callee, arguments: given }: SyntaxNode): SizeKind | undefined {
  const method = callee?.property?.name ?? '';
  const name = `${callee?.object?.name ?? ''}.${method}`;
  const source = callee?.object && PICKING_METHOD.test(method) ? kindOf(callee.object) : undefined;
  if (source === 'listing' || source === 'pieces') return source;
  if (LIST_METHOD.test(method) || LIST_FUNCTION.test(name)) return 'list';
  if (LISTING_FUNCTION.test(name)) return 'listing';
  if (method === 'split' || method === 'match') return 'pieces';
  if (method === 'fromEntries' || (name === 'Object.assign' && hasSpread(given))) return 'object';
  // These return the list that they were called on.
  if (/^(?:sort|reverse|fill)$/.test(method) && callee?.object !== undefined) return kindOf(callee.object);
  if (WRITING_METHOD.test(method) || callee?.name === 'String') return 'written';
  return TEXT_METHOD.test(method) || TEXT_FUNCTION.test(callee?.name ?? '') ? 'text' : undefined;
}
