// Makes a studio's module count its steps: one for each round of a loop, and one for each call of a function.
//
// The loaders of world files and of kept code pass each module through here. Files on disk and digests don't change.
// It only inserts text within lines. Stack traces get their places corrected, also those of compiled modules.
import type { LoadFnOutput } from 'node:module';
import { fileURLToPath } from 'node:url';
import { getHeapStatistics } from 'node:v8';
import { fitToHeap } from '../../../base/rule-memory.ts';
import { install } from '../../../base/sealing/guard.ts';
import { sizeGuards } from '../../../base/size-guards.ts';
import { countBytes, countStep, countWaitingStep } from '../../../base/step-budget.ts';
import { testedValue } from '../../../base/untestable.ts';
import { SIZE_COUNTERS } from '../../../base/value-sizes.ts';
import { countedPattern, patternGuards } from '../patterns/counted-patterns.ts';
import { loadPatternParser } from '../patterns/pattern-program.ts';
import { isDebugged, sourceMapComment, STOPPING_STEP } from './debugged-source.ts';
import { LoadMarks, type MarkScope } from './load-marks.ts';
import { estimateOf } from './memory-estimate.ts';
import { patternPlaces } from './pattern-places.ts';
import { sizedRestsOf, type SizedValue, sizedValuesOf } from './sized-values.ts';
import type { Position, SyntaxNode } from './syntax-node.ts';
import { RecentResults } from './recent-results.ts';
import { loadParser, treeOf } from './syntax-tree.ts';
import { testedValuesOf } from './tested-values.ts';
import { type WrittenSource, writtenSource } from './written-source.ts';

const COUNTER = '$bluemarbleStep';
/** It's always falsy. A function's text also runs where the counter is missing, such as in a worker or a browser. */
const STEP = `typeof ${COUNTER}=="function"&&${COUNTER}()`;
const BYTE_COUNTER = '$bluemarbleTakes';
const WAITING_COUNTER = '$bluemarbleWaits';
/** It's true if the function must not run. */
const WAITING_STEP = `typeof ${WAITING_COUNTER}=="function"&&${WAITING_COUNTER}()`;
/** Each of these gets a value of the studio's code, and returns it. Its global name begins with `CHECK`. */
const VALUE_CHECKS = { ...SIZE_COUNTERS, tested: testedValue, pattern: countedPattern } as const;
const CHECK = '$bluemarble_';
const UNCHANGED = '($bluemarbleValue=>$bluemarbleValue)';
const LOOP = /^(?:While|DoWhile|For|ForIn|ForOf)Statement$/;
const FUNCTION = /^(?:(?:Arrow)?Function(?:Expression|Declaration)|(?:Object|Class|ClassPrivate)Method)$/;
/** A count can stand before these statements, so their memory counts only if they run. */
const SIMPLE_STATEMENT = /^(?:Expression|Return|Throw)Statement$/;
const CODE_FORMAT = /^(?:module|commonjs|typescript)/;
/** `data-imports.ts` turns these files into modules without functions. */
const DATA_FILE = /\.(?:[ct]sv|tm[jx]|glb|gltf|json|node)(?:\?|$)/i;
const STACK_FRAME = /^( +at (?:.*? \(|async )?)(.+):(\d+):(\d+)(\)?)$/gm;

/** A save in `dev` loads each module four times, and changes few. This holds about 25,000 lines. */
const PARSED_CHARS_MAX = 1_000_000;

interface Insertion extends Position {
  readonly text: string;
  /** The end of the async function that begins here. */
  readonly asyncUntil?: Position;
}

interface CheckedValue extends Omit<SizedValue, 'kind'> {
  readonly kind: keyof typeof VALUE_CHECKS;
}

/** Changes the result of a load hook. A module that isn't counted only gets its marks, and corrected stack traces. */
export type CountSteps = (url: string, loaded: LoadFnOutput, isCounted?: boolean) => LoadFnOutput;

/** By the name that a module has in stack traces. */
const inserted = new Map<string, readonly Insertion[]>();
const origins = new Map<string, WrittenSource>();
const parsedTexts = new RecentResults<readonly Insertion[]>(PARSED_CHARS_MAX);
let isProcessPrepared = false;

/** Call it before you register a load hook, because it loads the parser. Worlds without a studio's code never do. */
export function stepCounter(scope?: MarkScope): CountSteps {
  if (!isProcessPrepared) prepareProcess();
  isProcessPrepared = true;
  loadParser();
  Object.defineProperty(globalThis, COUNTER, { value: countStep, configurable: true });
  Object.defineProperty(globalThis, BYTE_COUNTER, { value: countBytes, configurable: true });
  Object.defineProperty(globalThis, WAITING_COUNTER, { value: countWaitingStep, configurable: true });
  for (const [kind, value] of Object.entries(VALUE_CHECKS))
    Object.defineProperty(globalThis, CHECK + kind, { value, configurable: true });
  const loadMarks = new LoadMarks(scope);
  return (url, loaded, isCounted = true) => {
    const { format, source } = loaded;
    if (!source || !CODE_FORMAT.test(format ?? 'module') || DATA_FILE.test(url)) return loaded;
    const text = typeof source === 'string' ? source : new TextDecoder().decode(source);
    const origin = writtenSource(text);
    if (origin !== undefined) origins.set(url, origin);
    const steps = isCounted ? stepsIn(text, origin === undefined && /\.[cm]?ts(?:\?|$)/.test(url)) : [];
    if (steps === undefined) return loaded;
    const marks = loadMarks.of(url, text);
    const insertions = [...(marks === undefined ? [] : [marks.opening]), ...steps];
    if (insertions.length === 0) return loaded;
    inserted.set(url, insertions).set(fileURLToPath(url), insertions);
    const pieces = insertions.map(({ index, text: step }, at) => step + text.slice(index, insertions[at + 1]?.index));
    const map = isDebugged ? sourceMapComment(url, text, insertions, origin) : '';
    return { ...loaded, source: text.slice(0, insertions[0]?.index) + pieces.join('') + (marks?.closing ?? '') + map };
  };
}

/** Returns `undefined` if the text can't be parsed. */
function stepsIn(text: string, isTypeScript: boolean): readonly Insertion[] | undefined {
  return parsedTexts.resultOf(`${isTypeScript ? 'ts' : 'js'} ${text}`, () => {
    const tree = treeOf(text, isTypeScript);
    return tree && insertionsIn(tree);
  });
}

function prepareProcess(): void {
  correctStacks();
  fitToHeap(getHeapStatistics().heap_size_limit);
  loadPatternParser();
  install([...sizeGuards(), ...patternGuards()]);
}

/** Call it for a module that was freed. */
export function forgetCounted(url: string): void {
  for (const name of [url, fileURLToPath(url)]) inserted.delete(name);
  origins.delete(url);
}

/** Whether an error came out of a studio's async function. It then rejected a promise of theirs, and interrupted nothing of ours. */
export function isFromAsyncCode(cause: unknown): cause is Error {
  if (!(cause instanceof Error)) return false;
  return String(cause.stack)
    .matchAll(STACK_FRAME)
    .some(([, , name = '', at]) =>
      inserted
        .get(name)
        ?.some(
          ({ asyncUntil: end, ...start }) =>
            end && writtenPlace(name, start).line <= Number(at) && Number(at) <= writtenPlace(name, end).line,
        ),
    );
}

/** Whether an error came out of a studio's function that Node.js itself called, such as a timer's. */
export function isFromCallback(cause: unknown): boolean {
  const stack = cause instanceof Error ? String(cause.stack) : '';
  // A stack that was cut may hide our own code.
  if (stack.split(/^ +at /m).length > Error.stackTraceLimit) return false;
  const files = [...stack.matchAll(STACK_FRAME)].map(([, , name = '']) => name);
  return inserted.has(files.findLast((name) => !name.startsWith('node:')) ?? '');
}

function insertionsIn(tree: object): readonly Insertion[] {
  const insertions: Insertion[] = [];
  const checked: CheckedValue[] = [];
  const statementStarts = new Set<number>();
  const nodes = [...nodesIn(tree)];
  const patternsOf = patternPlaces(nodes);
  for (const node of nodes) {
    checked.push(...sizedValuesOf(node));
    for (const tested of testedValuesOf(node)) checked.push({ node: tested, kind: 'tested' });
    for (const pattern of patternsOf(node)) checked.push({ node: pattern, kind: 'pattern' });
    if (node.type === 'ExpressionStatement') statementStarts.add(node.loc.start.index);
    if (node.type === 'BlockStatement') insertions.push(...restCountsIn(node.body as unknown as readonly SyntaxNode[]));
    if (!isStep(node)) continue;
    const { ofStep, ofStatements } = byteCountsIn(node);
    const insertion = insertionFor(node, ofStep);
    if (isDebugged && FUNCTION.test(node.type) && node.async !== true)
      insertions.push(...stopsFor(node, insertion, ofStep));
    else insertions.push(node.async === true ? { ...insertion, asyncUntil: node.loc.end } : insertion);
    for (const each of ofStatements) insertions.push(each);
  }
  const closings = checked.map(closingOf).reverse();
  // Only the outermost check begins its statement.
  const openings = checked.map((each) => openingOf(each, statementStarts.delete(each.node.loc.start.index)));
  // The sort is stable, so a check's brackets end up inside all other text at the same place.
  return [...closings, ...insertions, ...openings].sort((one, other) => one.index - other.index);
}

/** A statement that begins with a bracket would continue the previous line, if that has no semicolon. Minified code may have `else` right before it. */
function openingOf({ node, kind }: CheckedValue, beginsStatement: boolean): Insertion {
  const check = `(typeof ${CHECK}${kind}=="function"?${CHECK}${kind}:${UNCHANGED})(`;
  // If a spread fails, V8 would quote a call there, but no index.
  if (kind === 'spread') return { ...node.loc.start, text: `[${check}` };
  return { ...node.loc.start, text: beginsStatement ? ` 0,${check}` : check };
}

function closingOf({ node, kind, quote }: CheckedValue): Insertion {
  const second = quote === undefined ? '' : `,${JSON.stringify(quote)}`;
  return { ...node.loc.end, text: kind === 'spread' ? `${second})][0]` : ')' };
}

/** It yields a node for which `isClosed` holds, but nothing inside it. */
function* nodesIn(tree: object | undefined, isClosed?: (node: SyntaxNode) => boolean): Generator<SyntaxNode> {
  const waiting: object[] = [];
  for (let next = tree; next !== undefined; next = waiting.pop()) {
    if (!Array.isArray(next)) yield next as SyntaxNode;
    if (isClosed?.(next as SyntaxNode) === true) continue;
    for (const child of Object.values(next) as readonly unknown[]) {
      if (typeof child === 'object' && child !== null && ('type' in child || Array.isArray(child))) waiting.push(child);
    }
  }
}

function isStep({ type }: SyntaxNode): boolean {
  return LOOP.test(type) || FUNCTION.test(type);
}

/** Counts the memory of a loop's round or a function's call. `ofStep` covers all outside its simple statements. */
function byteCountsIn(step: SyntaxNode): { readonly ofStep: string; readonly ofStatements: readonly Insertion[] } {
  const isSimple = ({ type }: SyntaxNode): boolean => SIMPLE_STATEMENT.test(type);
  // The list of a `for … of` is made once, and not in each round.
  const repeated = step.right === undefined ? Object.values({ ...step, init: null, loc: null }) : [step.body];
  const parts = [...nodesIn(repeated, (node) => isStep(node) || isSimple(node))];
  const ofStatements = parts.filter(isSimple).flatMap((statement) => {
    const count = byteCount(estimateOf(statement, nodesIn(statement, isStep)));
    return count === '' ? [] : { ...statement.loc.start, text: ` if(${count}0);else ` };
  });
  return { ofStep: byteCount(estimateOf(step, parts)) + restCount(step.params ?? []), ofStatements };
}

/** Returns a prefix for a condition, which keeps its value. */
function byteCount(bytes: string | undefined): string {
  return bytes === undefined ? '' : `typeof ${BYTE_COUNTER}=="function"&&${BYTE_COUNTER}(${bytes})||`;
}

/** Counts `const [first, ...rest] = list` before the next statement. */
function restCountsIn(statements: readonly SyntaxNode[]): readonly Insertion[] {
  return statements.slice(1).flatMap(({ loc }, before) => {
    const count = restCount(statements[before]?.declarations?.map(({ id }) => id) ?? []);
    return count === '' ? [] : { ...loc.start, text: ` if(${count}0);` };
  });
}

/** Returns a prefix for a condition, which keeps its value. */
function restCount(patterns: readonly (SyntaxNode | undefined)[]): string {
  const counts = patterns
    .flatMap(sizedRestsOf)
    .map(({ node, kind }) => `typeof ${CHECK}${kind}=="function"&&${CHECK}${kind}(${node.name})&&0||`);
  return counts.join('');
}

function isAwait(node: SyntaxNode): boolean {
  return node.type === 'AwaitExpression' || node.await === true;
}

/** Each text is a prefix. A closing bracket could join two lines of code that has no semicolons. */
function insertionFor({ type, body, async: isAsync }: SyntaxNode, bytes: string): Insertion {
  if (LOOP.test(type)) return { ...body.loc.start, text: ` if(${bytes}${STEP});else ` };
  const step = bytes + (isAsync === true && nodesIn(body).some(isAwait) ? WAITING_STEP : STEP);
  if (body.type !== 'BlockStatement') return { ...body.loc.start, text: `${step}?0:` };
  const { line, column, index } = body.loc.start;
  // A directive such as 'use strict' must stay first.
  return {
    ...(body.directives?.at(-1)?.loc.end ?? { line, column: column + 1, index: index + 1 }),
    text: `;if(${step})return;`,
  };
}

/** `debugger` is a statement, so an arrow function's expression gets a block around it. */
function stopsFor({ body }: SyntaxNode, start: Position, bytes: string): readonly Insertion[] {
  const step = `${bytes && `${bytes}0;`}${STOPPING_STEP}`;
  if (body.type === 'BlockStatement') return [{ ...start, text: `;${step}` }];
  return [
    { ...start, text: `{${step}return ` },
    { ...body.loc.end, text: '}' },
  ];
}

function correctStacks(): void {
  const prepare = Error.prepareStackTrace;
  if (typeof prepare !== 'function') return;
  Error.prepareStackTrace = (error, frames) => {
    const stack: unknown = prepare(error, frames);
    if (typeof stack !== 'string') return stack;
    return stack.replace(STACK_FRAME, (...groups: readonly string[]) => {
      const [, head, name = '', line, column, tail] = groups;
      const uncounted = writtenColumn(name, Number(line), Number(column));
      const written = writtenPlace(name, { line: Number(line), column: uncounted - 1 });
      return `${head}${name}:${written.line}:${written.column + 1}${tail}`;
    });
  };
}

/** The parser counts lines from 1, and source maps from 0. */
function writtenPlace(name: string, { line, column }: Omit<Position, 'index'>): Omit<Position, 'index'> {
  const written = origins.get(name)?.placeOf({ line: line - 1, column });
  return written === undefined ? { line, column } : { line: written.line + 1, column: written.column };
}

/** Stack traces count columns from 1, and the parser from 0. */
function writtenColumn(name: string, line: number, shown: number): number {
  let column = shown;
  for (const each of inserted.get(name) ?? []) {
    if (each.line === line && each.column < column) column = Math.max(each.column + 1, column - each.text.length);
  }
  return column;
}
