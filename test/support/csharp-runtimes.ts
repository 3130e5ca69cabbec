// The two runtimes of the C# client, for tests that run on both.
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { compileForDotnet, startDotnet, withoutDotnet } from './dotnet.ts';
import { compileCSharp, startMono, withoutMono } from './mono.ts';
import type { Ending } from './players.ts';

export interface CSharpRuntime {
  readonly name: string;
  readonly skip: string | false;
  /** Returns the path of a program for `startCSharp`. A warning fails it. */
  compile(t: Ending, sources: readonly string[], ...options: string[]): Promise<string>;
}

export const MONO: CSharpRuntime = {
  name: 'Mono',
  skip: withoutMono,
  compile: (t, sources, ...options) => compileCSharp(t, 'program.exe', sources, ...options),
};
export const DOTNET: CSharpRuntime = { name: '.NET', skip: withoutDotnet, compile: compileForDotnet };

export function isForDotnet(program: string): boolean {
  return program.endsWith('.dll');
}

/** Starts a program on the runtime that it was compiled for. */
export function startCSharp(t: Ending, program: string, ...words: string[]): ChildProcessWithoutNullStreams {
  return (isForDotnet(program) ? startDotnet : startMono)(t, program, ...words);
}
