// `bluemarble/vite`: a plug-in that runs `bluemarble dev` beside Vite, and lets Vitest load a world as a server does.
//
// A studio's Vite config loads it, and needs no engine. So this room imports no code of other rooms, and none of Vite's.
import { pagePlugin } from './page-plugin.ts';
import { testPlugin } from './test-plugin.ts';

/** The options of the Vite plug-in. Paths begin at Vite's `root`. */
export interface ViteOptions {
  /** Your world file. The default is `world.ts`. */
  readonly world?: string | undefined;
  /** The first of the 100 ports that the world uses. The default is 7400. */
  readonly port?: number | undefined;
  /** The folder of the world's data. The default is `.bluemarble-dev`. */
  readonly data?: string | undefined;
  /** Delays players' frames, so that a round trip takes this many milliseconds. */
  readonly ping?: number | undefined;
  /** Varies each round trip by up to this many milliseconds. It needs `ping`. */
  readonly jitter?: number | undefined;
  /** Further options of `bluemarble dev`, such as `['--reset']`. */
  readonly args?: readonly string[] | undefined;
  /**
   * The address of a running world, such as `wss://play.example.com`. The page's `connect()` then goes there, also in a
   * build, and `dev` doesn't start. The default is `BLUEMARBLE_URL`, from the environment or Vite's `.env` files.
   */
  readonly address?: string | undefined;
}

/** A plug-in for the list `plugins` of a Vite config. */
export interface VitePlugin {
  readonly name: string;
}

/**
 * Returns the plug-ins for Vite and Vitest: `plugins: [bluemarble()]`. Vite then starts and stops `bluemarble dev`, and
 * `connect()` on the page finds that world. Vitest loads maps and sheets, and checks rules as `bluemarble test` does.
 */
export function bluemarble({
  world = 'world.ts',
  data = '.bluemarble-dev',
  ...options
}: ViteOptions = {}): VitePlugin[] {
  const { port, ping, jitter, args = [], address } = options;
  if (process.env['VITEST'] !== undefined) return [testPlugin(world)];
  if (args.some((word) => /^--data(?:=|$)/.test(word)))
    throw new Error("Vite can't hide a folder that `args` names, and it has your world's keys. Use the option `data`.");
  const numbers = Object.entries({ port, ping, jitter }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  return [pagePlugin({ words: [world, '--data', data, ...numbers, ...args], data, address })];
}
