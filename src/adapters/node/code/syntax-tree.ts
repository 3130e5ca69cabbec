// Parses a studio's module, for counting its steps and for finding its imports.
import { createRequire } from 'node:module';
import type * as Parser from '@babel/parser';

type Program = ReturnType<typeof Parser.parse>['program'];

let parser: typeof Parser | undefined;

export function loadParser(): typeof Parser {
  return (parser ??= createRequire(import.meta.url)('@babel/parser') as typeof Parser);
}

/** Returns `undefined` for a syntax error, which Node then reports in the author's own text. */
export function treeOf(text: string, isTyped: boolean): Program | undefined {
  return parsed(text, isTyped)?.program;
}

/** A script with a syntax error keeps its comments. */
export function withoutComments(script: string): string {
  const comments = parsed(script, false)?.comments ?? [];
  const starts = [0, ...comments.map(({ end }) => end)];
  return starts.map((start, at) => script.slice(start, comments[at]?.start)).join(' ');
}

function parsed(text: string, isTyped: boolean): ReturnType<typeof Parser.parse> | undefined {
  try {
    return loadParser().parse(text, {
      sourceType: 'unambiguous',
      plugins: isTyped ? ['typescript'] : [],
      allowReturnOutsideFunction: true,
      allowUndeclaredExports: true,
      attachComment: false,
      createParenthesizedExpressions: true,
      errorRecovery: true,
    });
  } catch (cause) {
    if (cause instanceof SyntaxError || cause instanceof RangeError) return undefined;
    throw cause;
  }
}

/** Lists what a module of JavaScript imports before it runs. */
export function importsIn(script: string): readonly string[] {
  return specifiersIn(script).map(({ value }) => value);
}

/** Gives each of those imports the specifier that `change` returns. */
export function withImports(script: string, change: (specifier: string) => string): string {
  return specifiersIn(script).reduceRight(
    (text, { value, start, end }) => text.slice(0, start ?? 0) + JSON.stringify(change(value)) + text.slice(end ?? 0),
    script,
  );
}

function specifiersIn(script: string): readonly { value: string; start?: number | null; end?: number | null }[] {
  return (treeOf(script, false)?.body ?? []).flatMap((each) => ('source' in each && each.source ? [each.source] : []));
}
