// The page of all exports of the package: what each one is, from the comment and the types at its declaration.
//
// An export without a comment fails the check: readers of the page would learn nothing of it.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

interface Entry {
  readonly name: string;
  readonly file: string;
  readonly use: string;
}
export const ENTRIES: readonly Entry[] = [
  { name: 'bluemarble', file: 'src/index.ts', use: 'features with tables, and nodes that a program of your own runs' },
  {
    name: 'bluemarble/stock',
    file: 'src/presets/stock.ts',
    use: 'the [stock features](stock-features.md) that a world lists',
  },
  { name: 'bluemarble/client', file: 'src/client/index.ts', use: 'players, in browsers and in Node.js' },
  { name: 'bluemarble/react', file: 'src/react/index.ts', use: '[React](../build/react.md)' },
  {
    name: 'bluemarble/stores',
    file: 'src/client/stores/index.ts',
    use: '[Vue and Svelte](../build/react.md#vue-and-svelte)',
  },
  { name: 'bluemarble/test', file: 'src/sim/simulate/index.ts', use: 'tests that run a whole world' },
  {
    name: 'bluemarble/feature',
    file: 'src/feature.ts',
    use: '[features that write their own bytes](feature-interface.md), sagas and convergent features',
  },
  { name: 'bluemarble/vite', file: 'src/vite/index.ts', use: '[Vite and Vitest](../build/vite.md)' },
  { name: 'bluemarble/crdt', file: 'src/protocols/crdt/index.ts', use: '[convergent data types](crdt.md)' },
  {
    name: 'bluemarble/raft',
    file: 'src/protocols/raft/index.ts',
    use: '[Raft in a program of your own](../internals/raft.md#in-a-program-of-your-own)',
  },
  { name: 'bluemarble/archive', file: 'src/adapters/archive/open.ts', use: 'the [archive](archive.md)' },
  { name: 'bluemarble/kafka', file: 'src/adapters/streams/kafka.ts', use: '[Kafka](streams.md)' },
  { name: 'bluemarble/redis', file: 'src/adapters/cache/redis.ts', use: '[Redis](engines.md#cache)' },
  { name: 'bluemarble/etcd', file: 'src/adapters/log/etcd.ts', use: '[etcd](engines.md#log)' },
];

const HEAD = `# Exports of the package

Every export with its purpose, from its comment in the sources. Your editor shows the same, with all types.
`;
const SIGNATURE_MAX = 140;
const MISSING = 'has no comment';

interface Export {
  readonly name: string;
  readonly kind: string;
  readonly signature: string;
  readonly comment: string;
}

export function exportsPage(root: string): string {
  const parts = ENTRIES.flatMap(({ name, file, use }) => {
    const rows = exportsOf(root, file).map((each) => `| \`${each.name}\` | ${each.kind} | ${cell(each)} |`);
    return [`## ${name}`, '', `For ${use}.`, '', '| Name | | What it is |', '|---|---|---|', ...rows, ''];
  });
  return [HEAD, ...parts].join('\n');
}

/** The names of exports that nobody has described, for the error of a test. */
export function withoutComment(page: string): readonly string[] {
  return [...page.matchAll(/^\| `([^`]+)` .*has no comment/gm)].map(([, name = '']) => name);
}

function cell({ signature, comment }: Export): string {
  const said = (comment === '' ? MISSING : comment).replaceAll('|', '\\|');
  return signature === '' ? said : `\`${signature.replaceAll('|', '\\|')}\`<br>${said}`;
}

function exportsOf(root: string, file: string): readonly Export[] {
  const text = readFileSync(join(root, file), 'utf8');
  const own = [
    ...text.matchAll(
      /^export (?:declare )?(?:abstract )?(?:async )?(?:function|class|const|interface|type)\*? (\w+)/gm,
    ),
  ].map(([, name = '']) => declared(text, name, name));
  const handed = handedOnIn(file, text).map((each) => declaredIn(root, each));
  const each = new Map([...own, ...handed].map((one) => [one.name, one]));
  return [...each.values()].toSorted((a, b) => (a.name.toLowerCase() < b.name.toLowerCase() ? -1 : 1));
}

/** A name that one file exports from another one. */
interface HandedOn {
  readonly from: string;
  readonly name: string;
  readonly as: string;
  readonly isOnlyType: boolean;
}

function handedOnIn(file: string, text: string): readonly HandedOn[] {
  return [...text.matchAll(/^export (type )?\{([^}]+)\} from '([^']+)'/gm)].flatMap(
    ([, allTypes, names = '', from = '']) =>
      [...names.matchAll(/(\btype )?(\w+)(?: as (\w+))?/g)].map(([, type, name = '', as = name]) => ({
        from: join(dirname(file), from),
        name,
        as,
        isOnlyType: (allTypes ?? type) !== undefined,
      })),
  );
}

function declaredIn(root: string, { from, name, as, isOnlyType }: HandedOn): Export {
  const text = readFileSync(join(root, from), 'utf8');
  const further = handedOnIn(from, text).find((each) => each.as === name);
  const found = further === undefined ? declared(text, name, as) : declaredIn(root, { ...further, as });
  // A program can't import such a class as a value, so it can't use `new` or `instanceof`.
  return isOnlyType && found.kind !== 'interface' ? { ...found, kind: 'type', signature: '' } : found;
}

function declared(text: string, name: string, as: string): Export {
  const found = new RegExp(
    `((?:^/\\*\\*(?:(?!\\*/)[^])*\\*/\\n)?)^(?:export )?(?:declare )?(?:abstract )?(?:async )?(function|class|const|interface|type)\\*? ${name}\\b([^]*?)(?=\\n(?![\\s)])|(?![^]))`,
    'm',
  ).exec(text);
  if (found === null) throw new Error(`no declaration of ${name} was found`);
  const [, comment = '', kind = '', rest = ''] = found;
  return {
    name: as,
    kind,
    signature: kind === 'function' ? signatureOf(as, rest) : '',
    comment: firstParagraph(comment),
  };
}

/** What a function takes, if that fits a line and needs no type parameters. */
function signatureOf(name: string, rest: string): string {
  const plain = rest.replace(/\s+/g, ' ').replace(/\( /g, '(').replace(/, \)/g, ')');
  const [head = ''] = plain.split(/ \{(?! readonly)(?:$| )/);
  return head.length > SIGNATURE_MAX || !/^\(.*\)/.test(head) ? '' : `${name}${head.replace(/;$/, '')}`;
}

/** Up to the first empty line or list. */
function firstParagraph(comment: string): string {
  const text = comment
    .replace(/^\/\*\*|\*\/\s*$/g, '')
    .replace(/^\s*\* ?/gm, '')
    .trim();
  const [first = ''] = text.split(/\n(?:\n|- )/);
  return first.replace(/\s+/g, ' ').replace(/:$/, '.');
}
