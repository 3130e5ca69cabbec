// Judges what a world file takes from its machine, without playing it.
//
// `up`, `dev`, `test` and `publish` ask before a world gets new code. `dev/two-processes.ts` plays what stays in doubt.
import type { ModuleCode } from '../../adapters/node/code/module-file.ts';

/** Log-ins and the clients of effects need such variables while their module loads. */
const SECRET_ENDINGS = 'KEY SECRET TOKEN PASSWORD USER ACCOUNT CLIENT ID ISSUER URL URI DSN WEBHOOK HOST PORT'.split(
  ' ',
);
/** No guard answers these while a module loads. */
const UNGUARDED =
  /\b(?:process(?:\.\w|\[|\?\.|;)|= process\b|crypto\b|globalThis\b|import\.meta|WeakRef|require\()|['"](?:node:\w|(?:os|fs|process)['"])/;
/** Guards answer these, but code may keep an answer in a module's variable. */
const GUARDED = /\b(?:Date[.(]|Intl\b|Temporal\b|performance\.|Math\.random|= Math\b(?!\.)|toLocale|localeCompare)/;
const MODULE_VARIABLE = /^(?:export )?(?:let|var) /m;

interface ReadCode {
  readonly file: string;
  readonly code?: ModuleCode;
}

/** Whether two processes might disagree about this code. */
export function mayDiffer(read: ReadCode): boolean {
  return textsOf(read).some(
    ({ text, isPackage }) => UNGUARDED.test(text) || GUARDED.test(text) || isPackage || MODULE_VARIABLE.test(text),
  );
}

/** Says why code is refused, if it reads settings. No play would guess the value in `env.MODE === 'hard'`. */
export function settingsFault(read: ReadCode): string | undefined {
  const asked = read.code?.variables?.filter((name) => !SECRET_ENDINGS.includes(name.split('_').at(-1) ?? '')) ?? [];
  if (asked.length === 0) return undefined;
  // Node.js and packages read variables of their own when a loading module calls them.
  const own = textsOf(read).flatMap(({ text, isPackage }) => (isPackage ? [] : text));
  const words = new Set(own.flatMap((text) => text.match(/\w{2,}/g) ?? []));
  const names = asked.filter((name) => words.has('env') && words.has(name));
  if (names.length === 0) return undefined;
  return (
    `${read.file} reads ${names.join(', ')} from the environment while it loads, so servers could run different rules. ` +
    'Write the value into your code, keep it in a table, or read it inside an effect or a log-in. ' +
    'If it is a secret or an address, end its name with _KEY, _SECRET, _ID or _URL (docs/build/determinism.md).'
  );
}

export function textsOf({ code }: ReadCode): readonly { readonly text: string; readonly isPackage: boolean }[] {
  return (code?.sources ?? []).map(({ url, text }) => ({
    text: new TextDecoder().decode(text),
    isPackage: url.includes('/node_modules/'),
  }));
}
