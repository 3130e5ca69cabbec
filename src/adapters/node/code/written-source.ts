// Leads from a place in a compiled module back to the text that its author wrote.
//
// A compiled module ends with a comment that has this text and its source map. So kept code needs no further file.
// It isn't the standard comment, because counted steps move the columns afterwards.
import { SourceMap, type SourceMapPayload } from 'node:module';

const COMMENT = '\n//# bluemarbleOrigin=';

/** Both numbers count from 0. */
export interface TextPlace {
  readonly line: number;
  readonly column: number;
}

export interface WrittenSource {
  readonly text: string;
  placeOf(compiled: TextPlace): TextPlace;
}

interface Origin {
  readonly text: string;
  readonly mappings: string;
}

export function originComment(origin: Origin): string {
  return `${COMMENT}${Buffer.from(JSON.stringify(origin)).toString('base64')}\n`;
}

/** Returns `undefined` for a module that wasn't compiled. */
export function writtenSource(module: string): WrittenSource | undefined {
  const start = module.lastIndexOf(COMMENT);
  if (start < 0) return undefined;
  const { text, mappings }: Origin = JSON.parse(Buffer.from(module.slice(start + COMMENT.length), 'base64').toString());
  let map: SourceMap | undefined;
  return {
    text,
    placeOf(compiled) {
      map ??= new SourceMap({ version: 3, sources: [''], mappings } as SourceMapPayload);
      const entry = map.findEntry(compiled.line, compiled.column);
      return 'originalLine' in entry ? { line: entry.originalLine, column: entry.originalColumn } : compiled;
    },
  };
}
