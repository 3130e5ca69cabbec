// What the linter finds: faults, not taste, and who may import what. `npm test` and editors read it.
//
// The table of rooms is the one of ARCHITECTURE.md: to change the architecture, change both.
// Imports that carry types only count like all others.
import { posix } from 'node:path';
import type { OxlintConfig, OxlintOverride } from 'oxlint';

const ENGINE = ['base', 'wire', 'protocols', 'world'];
const FEATURES = ['system', 'stock', 'demo', 'presets'];
const PARTS = [...ENGINE, ...FEATURES, 'runtime', 'services', 'adapters', 'client', 'verify'];

/** Lists the rooms of `src` that each room may import. They all come before it, so no two rooms import each other. */
export const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  base: [],
  wire: ['base'],
  protocols: ['base'],
  world: ['base', 'wire', 'protocols'],
  authoring: ENGINE,
  system: [...ENGINE, 'authoring'],
  stock: [...ENGINE, 'authoring', 'system'],
  demo: [...ENGINE, 'authoring', 'system', 'stock'],
  runtime: ['base', 'wire', 'protocols'],
  services: [...ENGINE, 'system', 'runtime'],
  presets: [...ENGINE, 'authoring', 'system', 'stock', 'demo', 'services'],
  adapters: ['base', 'wire', 'runtime'],
  client: ['base', 'wire', 'presets'],
  react: ['base', 'client'],
  forms: ['base', 'wire'],
  dashboard: ['base', 'wire', 'client', 'forms'],
  console: ['base', 'wire', 'forms'],
  viewer: ['base', 'wire'],
  verify: ['base'],
  crowd: PARTS,
  codegen: ['base', 'wire'],
  vite: [],
  host: [...PARTS, 'crowd', 'codegen'],
  sim: [...PARTS.filter((room) => room !== 'adapters'), 'authoring'],
  chaos: [...PARTS, 'host', 'crowd'],
  dev: [...PARTS, 'host', 'sim'],
  cli: [...PARTS, 'host', 'crowd', 'codegen', 'sim', 'chaos', 'dev'],
};
const ROOMS = Object.keys(MAY_IMPORT);

const WORLD_FOLDERS = [
  'tables',
  'names',
  'placement',
  'goods',
  'partitions',
  'terrain',
  'layers',
  'hooks',
  'space',
  'space/chunks',
  'space/walking',
  'space/residents',
  'core',
  'realms',
  'division',
  'findings',
  'ledger',
  'rewinds',
  'sagas',
  'visits',
  'maps',
  'watched',
  'shards',
  'shards/older',
  'personal',
  'convergent',
  'changes',
  'zones',
  'homes',
  'built-in',
  'rows',
  'test-players',
  'checks',
];
const AUTHORING_FOLDERS = [
  'core',
  'data',
  'timers',
  'homes',
  'events',
  'zones',
  'layers',
  'maps',
  'mirrors',
  'players',
  'changed',
  'visits',
  'travel',
  'places',
  'queries',
  'audiences',
  'pending',
  'requests',
  'effects',
  'staff',
  'merging',
  'settings',
  'goods',
  'region-goods',
  'builder',
  'settings/calendar',
  'bags',
  'region-goods/hub',
  'options',
];
const SERVICE_FOLDERS = [
  'topology',
  'calls',
  'core',
  'cache',
  'clock',
  'changes',
  'moments',
  'backup',
  'links',
  'events',
  'sagas',
  'erasures',
  'sanctions',
  'settings',
  'counts',
  'groups',
  'placement',
  'store',
  'history',
  'restore',
  'space',
  'regions',
  'zones',
  'realms',
  'log-ins',
  'gateway',
  'outside',
  'monitoring',
  'maelstrom',
];
const HOST_FOLDERS = [
  'core',
  'status',
  'supervisor',
  'faults',
  'archive',
  'audit',
  'code',
  'checkpoints',
  'machines',
  'backup',
  'control',
  'types',
  'repair',
  'hangs',
  'publish',
  'replay',
  'joining',
  'growth',
  'invites',
  'lost-sites',
  'staff',
  'staff/gift',
  'staff/undo',
  'staff/rows',
  'staff/confirm',
  'charts',
  'console',
  'page',
  'deploy',
  'load',
  'bots',
  'engines',
  'node',
];

/**
 * Lists the folders of the large rooms. Each may import only those before it, and a subfolder has a place of its own. The
 * files at the top of a room are its assembly, which comes last.
 */
export const FOLDER_ORDER: Readonly<Record<string, readonly string[]>> = {
  world: WORLD_FOLDERS,
  authoring: AUTHORING_FOLDERS,
  services: SERVICE_FOLDERS,
  host: HOST_FOLDERS,
};

/** All copies compute the same here. */
const DETERMINISTIC = [...ENGINE, 'authoring', ...FEATURES];
/** Time and chance reach these through ports, so that tests bring their own. */
const THROUGH_PORTS = ['runtime', 'services', 'sim'];
const ASKS_THE_MACHINE =
  'Date performance crypto process globalThis setTimeout setInterval setImmediate queueMicrotask';
const DIFFERS_OR_WAITS = 'Intl WeakRef FinalizationRegistry Promise';
const OF_A_LOCALE = 'localeCompare normalize toLocaleString toLocaleLowerCase toLocaleUpperCase';
/** Engines may differ in the last digit. */
const ROUNDED =
  'sin cos tan asin acos atan atan2 sinh cosh tanh asinh acosh atanh cbrt exp expm1 hypot log log1p log2 log10 pow';

function filesOf(rooms: readonly string[]): string[] {
  return rooms.map((room) => `src/${room}/**`);
}

/** Keeps each of a room's folders from importing the later ones, and the assembly. */
function orderFolders(room: string, folders: readonly string[]): OxlintOverride[] {
  const message = `A folder of ${room} imports only those before it in FOLDER_ORDER: move what is shared down.`;
  // A path that leaves the room and comes back would bypass the order.
  const detour = { regex: `^(?:\\.\\./)+(?:src/)?${room}/`, message: `Use the shortest path within ${room}.` };
  return folders.map((folder, at) => {
    const later = [...folders.slice(at + 1), '.'].map((each) => pathBetween(folder, each).replaceAll('.', '\\.'));
    const more = [{ regex: `^(?:${later.join('|')})/[^/]+$`, message }, detour];
    return restrictImports(room, { files: [`src/${room}/${folder}/*`], more });
  });
}

/** Returns the path to a folder, as an import in another folder spells it. */
function pathBetween(from: string, to: string): string {
  const path = posix.relative(from, to);
  return path.startsWith('.') ? path : `./${path}`;
}

/** `more` has further patterns that `files` may not import. */
function restrictImports(
  room: string,
  { files = filesOf([room]), more = [] as readonly object[] } = {},
): OxlintOverride {
  const others = ROOMS.filter((other) => ![room, ...(MAY_IMPORT[room] ?? [])].includes(other));
  // A folder may be the namesake of a room, as `host/console` is. Only a path that leaves this room then means that one.
  const leaving = files[0] === filesOf([room])[0] ? '\\.\\./' : '(?:\\.\\./){2,}';
  const paths = others.map((other) => (FOLDER_ORDER[room]?.includes(other) === true ? leaving : '[./]+/') + other);
  const patterns: object[] = [
    ...more,
    {
      regex: `^(?:(?:${paths.join('|')})/|[./]+/index\\.ts$)`,
      message: `${room} may not know it: move what is shared down, or hand it in.`,
    },
  ];
  if (room === 'protocols') {
    patterns.push({
      regex: '^\\.\\.?/(?:crdt|liveness|primary|raft)/',
      message: 'One protocol never knows another.',
    });
  }
  if (room === 'client') {
    const message = 'Clients import only the types that stock features offer.';
    patterns.push({ group: ['**/presets/*'], allowTypeImports: true, message });
  }
  if (room === 'adapters') {
    patterns.push({ group: ['**/runtime/*', '!**/ports.ts'], message: 'Adapters know the ports alone.' });
  }
  if (room !== 'adapters' && room !== 'cli' && room !== 'vite') {
    const outside = ['dashboard', 'console', 'viewer', 'react'].includes(room) ? '^node:' : '^[^.]';
    patterns.push({ regex: outside, message: 'Only adapters and cli reach outside: ask through a port.' });
  }
  return { files, rules: { 'eslint/no-restricted-imports': ['error', { patterns }] } };
}

const config: OxlintConfig = {
  plugins: ['typescript', 'unicorn', 'oxc', 'import'],
  categories: { correctness: 'error' },
  options: { reportUnusedDisableDirectives: 'error' },
  rules: {
    'eslint/eqeqeq': 'error',
    'eslint/max-params': ['error', { max: 4 }],
    'eslint/no-empty': 'error',
    'eslint/no-unused-vars': [
      'error',
      { argsIgnorePattern: '^_', varsIgnorePattern: '^_', caughtErrors: 'none', ignoreRestSiblings: true },
    ],
    'import/no-cycle': 'error',
    'typescript/ban-ts-comment': 'error',
    'typescript/no-explicit-any': 'error',
    'typescript/no-non-null-assertion': 'error',
    'unicorn/filename-case': ['error', { case: 'kebabCase' }],
    // A feature's command is a generator that may have nothing to ask for.
    'eslint/require-yield': 'off',
    // Taste.
    'unicorn/no-new-array': 'off',
    'unicorn/no-useless-spread': 'off',
    'unicorn/prefer-string-starts-ends-with': 'off',
  },
  overrides: [
    {
      files: ['test/**'],
      // A value that is missing in a test makes it fail, as it should.
      rules: { 'eslint/no-unsafe-optional-chaining': 'off' },
    },
    {
      files: ['src/**'],
      rules: {
        'eslint/max-lines-per-function': ['error', { max: 60 }],
        'import/no-cycle': ['error', { ignoreTypes: false }],
        // Readers see what an export is without running the compiler; tests may infer it.
        'typescript/explicit-module-boundary-types': 'error',
      },
    },
    {
      files: ['src/**'],
      excludeFiles: ['src/cli/**'],
      rules: { 'eslint/no-console': 'error' },
    },
    ...ROOMS.map((room) => restrictImports(room)),
    ...Object.entries(FOLDER_ORDER).flatMap(([room, folders]) => orderFolders(room, folders)),
    {
      files: filesOf(THROUGH_PORTS),
      rules: {
        'eslint/no-restricted-globals': ['error', ...ASKS_THE_MACHINE.split(' ')],
        'eslint/no-restricted-properties': ['error', { object: 'Math', property: 'random' }],
      },
    },
    {
      files: filesOf(DETERMINISTIC),
      rules: {
        'oxc/no-async-await': 'error',
        'eslint/no-restricted-globals': ['error', ...`${ASKS_THE_MACHINE} ${DIFFERS_OR_WAITS}`.split(' ')],
        'eslint/no-restricted-properties': [
          'error',
          ...OF_A_LOCALE.split(' ').map((property) => ({ property })),
          ...`random ${ROUNDED}`.split(' ').map((property) => ({ object: 'Math', property })),
        ],
      },
    },
  ],
};

export default config;
