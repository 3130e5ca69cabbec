// Finds in GDScript some of what Godot's editor warns of. Our engine is a release build, and reports none of it.
//
// It reads the text, and asks the engine what each class inherits. It knows no types of expressions,
// so it misses such warnings as an integer division or a narrowing conversion.
import { type GodotOptions, startGodot } from '../godot.ts';
import type { Ending } from '../players.ts';
import { projectFiles } from './project.ts';

interface Statement {
  readonly line: number;
  readonly depth: number;
  /** Without comments and the insides of texts, and on one line. */
  readonly code: string;
}

interface Declared {
  readonly name: string;
  readonly isTyped: boolean;
}

/** Godot's global functions that a variable could be named after. */
const GLOBAL_FUNCTIONS: readonly string[] =
  `abs acos asin atan ceil char clamp convert cos ease exp floor hash len lerp load log max min ord pingpong pow print randf
  randi randomize range remap round seed sign sin smoothstep snapped sqrt str tan typeof weakref wrap`.split(/\s+/);
/** `:=` with a call that returns a Variant. The editor treats that as an error. */
const INFERS_VARIANT =
  /:= *(?:(?:abs|ceil|clamp|floor|lerp|max|min|round|sign|snapped|wrap|weakref|JSON\.parse_string|BlueMarbleJson\.(?:at|parse))|[\w.]+\.(?:get|call|callv|pop_front|pop_back|pop_at|front|back|pick_random))\(\)$/;
const TEXT_OR_COMMENT = /"""[^]*?"""|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|#.*/g;
const MEMBER = /^(?:@\w+(?:\(.*?\))? )*(?:static )?(var|const|signal|func|enum|class) (\w+)/;

/** Returns one sentence for each warning, with its file and line. The paths are those after `res://`. */
export async function editorWarnings(
  t: Ending,
  paths: readonly string[],
  options: GodotOptions = {},
): Promise<string[]> {
  const files = projectFiles(options);
  const godot = await startGodot(t, { ...options, main: 'tests/members.gd' });
  const ask = async (words: readonly string[]): Promise<string[]> => (await godot.ask(words)) as string[];
  const globals = new Set([...GLOBAL_FUNCTIONS, ...(await ask([]))]);
  const warnings: string[] = [];
  const visit = async (path: string, inner: readonly string[], body: readonly Statement[]): Promise<void> => {
    const inherited = new Set(await ask([path, ...inner]));
    const blocks = blocksOf(body, inner.length);
    const own = new Set(blocks.flatMap(([head]) => MEMBER.exec(head?.code ?? '')?.[2] ?? []));
    for (const block of blocks) {
      const [, kind, name = ''] = MEMBER.exec(block[0]?.code ?? '') ?? [];
      if (kind === 'class') await visit(path, [...inner, name], block.slice(1));
      else warnings.push(...warningsIn(block, { own, inherited, globals }).map((warning) => `${path}:${warning}`));
    }
  };
  for (const path of paths) await visit(path, [], statementsOf(String(files.get(path))));
  return warnings;
}

/** `block` is one member of a class. */
function warningsIn(
  block: readonly Statement[],
  names: Record<'own' | 'inherited' | 'globals', Set<string>>,
): string[] {
  const words = block.flatMap(({ code }) => code.match(/(?<![.\w])\w+/g) ?? []);
  const isAbstract = block.length === 1 && !block[0]?.code.includes('):');
  return block.flatMap(({ line, code }, at) => {
    const found = declaredIn(code).flatMap(({ name, isTyped }, place) => {
      const isMember = at === 0 && place === 0 && /^(?:var|const)$/.test(MEMBER.exec(code)?.[1] ?? '');
      const isLocal = !isMember && !code.startsWith('signal');
      const mayBeUnused = isAbstract || name.startsWith('_') || code.startsWith(`for ${name}`);
      return [
        !isTyped && `${name} has no type`,
        (isMember || isLocal) && names.globals.has(name) && `${name} shadows a global name`,
        (isMember || isLocal) && names.inherited.has(name) && `${name} shadows a member of the base class`,
        isLocal && names.own.has(name) && `${name} shadows a member of its class`,
        isLocal && !mayBeUnused && words.indexOf(name) === words.lastIndexOf(name) && `${name} is never used`,
      ];
    });
    const signatures = [...code.matchAll(/\bfunc\b[ \w]*(?=\()/g)].map(({ 0: { length }, index }) =>
      code.slice(index + length),
    );
    const lacksResult = signatures.some((rest) => !flattened(rest).startsWith('() ->'));
    found.push(lacksResult && 'a function has no return type');
    found.push(INFERS_VARIANT.test(flattened(code)) && 'the type is inferred from a Variant');
    return found.filter((warning) => warning !== false).map((warning) => `${line}: ${warning}`);
  });
}

/** Variables, constants and parameters. A constant and a loop's variable may infer their type. */
function declaredIn(code: string): Declared[] {
  const variables = [...code.matchAll(/\b(var|const|for) (\w+) *(:?)/g)].map(([, kind, name = '', colon]) => ({
    name,
    isTyped: colon === ':' || kind !== 'var',
  }));
  const parameters = [...code.matchAll(/\b(?:func|signal)\b[ \w]*\(/g)].flatMap(({ 0: { length }, index }) => {
    const list = flattened(code.slice(index + length));
    return [...list.matchAll(/(?:^|,) *(?:\.\.\.)?(\w+) *(:?)/g)].map(([, name = '', colon]) => ({
      name,
      isTyped: colon === ':',
    }));
  });
  return [...variables, ...parameters];
}

/** Empties all brackets. It stops at one that closes without having opened. */
function flattened(code: string): string {
  let [flat, depth] = ['', 0];
  for (const letter of code) {
    if (')]}'.includes(letter) && --depth < 0) break;
    if (depth === 0) flat += letter;
    if ('([{'.includes(letter)) depth++;
  }
  return flat;
}

/** Each statement at this depth, with the deeper ones that follow it. */
function blocksOf(body: readonly Statement[], depth: number): Statement[][] {
  const blocks: Statement[][] = [];
  for (const statement of body) {
    if (statement.depth <= depth) blocks.push([]);
    blocks.at(-1)?.push(statement);
  }
  return blocks;
}

function statementsOf(source: string): Statement[] {
  const bare = source.replaceAll(
    TEXT_OR_COMMENT,
    (found) => (found.startsWith('#') ? '' : '""') + found.replaceAll(/./g, ''),
  );
  const statements: Statement[] = [];
  let open = 0;
  for (const [at, text] of bare.split('\n').entries()) {
    const begun = open > 0 ? statements.pop() : undefined;
    open += text.replaceAll(/[^([{]/g, '').length - text.replaceAll(/[^)\]}]/g, '').length;
    if (begun !== undefined) statements.push({ ...begun, code: `${begun.code} ${text.trim()}`.trim() });
    else if (text.trim() !== '') statements.push({ line: at + 1, depth: text.search(/[^\t]/), code: text.trim() });
  }
  return statements;
}
