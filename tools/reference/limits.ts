// Takes the values in the pages of limits from the constants that enforce them.
//
// `tools/reference.ts` calls it. A comment after a number names its source: `16 KiB<!--player: FRAME_BYTES_MAX-->`.
// The comment has the end of a file's path, and an expression over the constants that this file declares or imports.
// The page chooses the unit. The expression gives bytes for a size, and milliseconds for a time.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { runInNewContext } from 'node:vm';

/** The source files that may hold a limit. */
export interface Sources {
  readonly paths: readonly string[];
  read(path: string): string;
}

const UNITS: Readonly<Record<string, number>> = {
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  kB: 1e3,
  MB: 1e6,
  GB: 1e9,
  ms: 1,
  s: 1e3,
  minute: 60e3,
  minutes: 60e3,
  hour: 3_600e3,
  hours: 3_600e3,
  day: 86_400e3,
  days: 86_400e3,
  '%': 0.01,
};
const SOURCED = new RegExp(`\\d[\\d,.]*( (?:${Object.keys(UNITS).join('|')}))?(<!--([\\w/-]+): (.+?)-->)`, 'g');
/** Constants begin with a capital. Fields, such as `LIMITS.burst`, and the two built-in objects are no constants. */
const CONSTANT = /(?<!\w|\w\.)(?!Math\.|Number\.)[A-Z]\w*/g;

export function sourcesIn(root: string): Sources {
  const paths = ['src', 'clients/csharp/bluemarble', 'clients/godot/addons'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.(?:tsx?|cs|gd)$/.test(name))
      .map((name) => `${folder}/${name.replaceAll('\\', '/')}`),
  );
  return { paths, read: (path) => readFileSync(join(root, path), 'utf8') };
}

/** Returns the page with today's values. Throws if a source is gone, or if a number in a second column names none. */
export function withLimits(page: string, sources: Sources): string {
  for (const line of page.split('\n')) {
    const value = line.startsWith('|') ? (line.split('|')[2] ?? '') : '';
    if (/\d/.test(value.replace(SOURCED, '')))
      throw new Error(`This limit has a number without a source. Add <!--FILE: CONSTANT--> after it: ${line}`);
  }
  return page.replace(SOURCED, (_all, ...groups: string[]) => {
    const [unit = '', comment = '', file = '', expression = ''] = groups;
    const value = evaluate(expression, fileOf(file, expression, sources), sources);
    if (typeof value !== 'number' || !Number.isFinite(value)) throw new Error(`${comment} gives no number`);
    const inUnit = value / (UNITS[unit.trim()] ?? 1);
    return `${inUnit.toLocaleString('en-US', { maximumFractionDigits: 6 })}${unit}${comment}`;
  });
}

/** Many files share their name, so the file must also declare the expression's first constant. */
function fileOf(end: string, expression: string, sources: Sources): string {
  const [name = ''] = expression.match(CONSTANT) ?? [];
  const [path, ...others] = sources.paths.filter(
    (each) => each.replace(/\.\w+$/, '').endsWith(`/${end}`) && declaration(name, sources.read(each)) !== undefined,
  );
  if (path === undefined)
    throw new Error(`No file ${end} declares ${name}. Correct its comment on the page of limits.`);
  if (others.length > 0) throw new Error(`Several files ${end} declare ${name}. Add the folder to its comment.`);
  return path;
}

/** Most limits aren't exported, and some are C# or GDScript. So this reads their text, and imports nothing. */
function evaluate(expression: string, path: string, sources: Sources): unknown {
  const code = expression.replace(/\/\/.*/g, '');
  const constants = (code.match(CONSTANT) ?? []).map((name) => [name, constant(name, path, sources)]);
  return runInNewContext(`(${code})`, Object.fromEntries(constants));
}

function constant(name: string, path: string, sources: Sources): unknown {
  const source = sources.read(path);
  const declared = declaration(name, source);
  if (declared !== undefined) return evaluate(declared, path, sources);
  const from = new RegExp(`^import \\{[^}]*\\b${name}\\b[^}]*\\} from '(\\..+)';`, 'm').exec(source)?.[1];
  if (from === undefined) throw new Error(`${path} neither declares nor imports ${name}, which a page of limits needs`);
  return constant(name, posix.join(posix.dirname(path), from), sources);
}

/** Finds a constant of TypeScript, C# or GDScript. */
function declaration(name: string, source: string): string | undefined {
  const asConstant = new RegExp(`\\bconst (?:int )?${name}\\b[^=\\n]*= ([^]*?)(?: as const)?;`);
  const inGdscript = new RegExp(`^const ${name} := (.+)$`, 'm');
  return (inGdscript.exec(source) ?? asConstant.exec(source))?.[1];
}
