// Finds the expressions of a studio's module that may give a regular expression.
//
// `counted-source.ts` passes their values through `countedPattern`, which leaves all other values alone. So a wrong
// guess changes nothing. An alias counts by its name, in the whole module.
import { WRAPPER } from './stored-values.ts';
import type { SyntaxNode } from './syntax-node.ts';

type Named = SyntaxNode | null | undefined;

/** Returns the function that lists such expressions for one of the module's `nodes`. */
export function patternPlaces(nodes: Iterable<SyntaxNode>): (node: SyntaxNode) => readonly SyntaxNode[] {
  const names = namesOfRegExp(nodes);
  const isRegExp = (named: Named): boolean => names.has(nameOf(named) ?? '');
  const isExec = (named: Named): named is SyntaxNode =>
    named?.type === 'MemberExpression' &&
    nameOf(named) === 'exec' &&
    (named.object?.type === 'RegExpLiteral' ||
      (nameOf(named.object) === 'prototype' && isRegExp(named.object?.object)));
  const makesPattern = ({ type, callee, arguments: given }: SyntaxNode): boolean =>
    type !== 'OptionalCallExpression' &&
    (isRegExp(callee) ||
      (type === 'NewExpression' && nameOf(callee) === 'constructor') ||
      (['call', 'apply'].includes(nameOf(callee) ?? '') && isRegExp(callee?.object)) ||
      (nameOf(callee) === 'construct' && isRegExp(given?.[0])));
  return (node) => {
    if (node.superClass && isRegExp(node.superClass)) return [node.superClass];
    const execs = [node.object, node.init, node.right, ...(node.arguments ?? [])].filter(isExec);
    return node.type === 'RegExpLiteral' || makesPattern(node) ? [node, ...execs] : execs;
  };
}

/** Finds `const R = RegExp`, `R = RegExp`, `(R = RegExp) => …`, `{ RegExp: R } = globalThis` and `{ R: RegExp }`. */
function namesOfRegExp(nodes: Iterable<SyntaxNode>): ReadonlySet<string> {
  const aliases = new Map<string, string[]>();
  const note = (alias: Named, value: Named): void => {
    const [name, of] = [nameOf(alias), nameOf(value)];
    if (name === undefined || of === undefined) return;
    if (aliases.get(of)?.push(name) === undefined) aliases.set(of, [name]);
  };
  for (const node of nodes) {
    if (node.type === 'VariableDeclarator') note(node.id, node.init);
    else if (node.type.startsWith('Assignment')) note(node.left, node.right);
    else if (node.type === 'ObjectExpression') for (const { key, value } of node.properties ?? []) note(key, value);
    else if (node.type === 'ObjectPattern') for (const { key, value } of node.properties ?? []) note(value, key);
  }
  const direct = aliases.get('RegExp') ?? [];
  return new Set(['RegExp', ...direct, ...direct.flatMap((name) => aliases.get(name) ?? [])]);
}

function nameOf(named: Named): string | undefined {
  return WRAPPER.test(named?.type ?? '') ? nameOf(named?.expression) : (named?.property ?? named)?.name;
}
