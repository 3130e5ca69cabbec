// Passes players' connections from Vite on to the world, which listens only on loopback.
//
// `page-plugin.ts` uses it under `vite --host`. A page behind a proxy can't dial the gateways that the world names. So it
// gets one path for each realm, and tries them in turn.
import type { DevStart } from './dev-process.ts';

const PREFIX = '/bluemarble/';
const SOCKET = 'v1/ws';
/** The group is a realm's name. */
const ROOT = `^${PREFIX}(?:realms/([a-z0-9-]+)/)?`;

export type ReadyDev = Extract<DevStart, { readonly kind: 'ready' }>;

/** The part of Vite's type that this file uses. */
interface ProxyOptions {
  target?: string;
}

/** Returns Vite's `server.proxy`. */
export function worldProxy(latest: () => Promise<DevStart> | undefined): object {
  let proxy: ProxyOptions = {};
  let ready: ReadyDev | undefined;
  const toWorld = {
    ws: true,
    // An open page dials again before a restarted world has named its port. With `false`, Vite refuses the page.
    async bypass() {
      const start = await latest();
      if (start?.kind !== 'ready') return false;
      ready = start;
      return undefined;
    },
    // Vite reads the target right after this, before it serves any other request.
    rewrite(path: string) {
      const [root = '', name] = new RegExp(ROOT).exec(path) ?? [];
      const address = ready?.realms.find((realm) => realm.name === name)?.address ?? ready?.address;
      if (address !== undefined) proxy.target = `ws://${new URL(address).host}`;
      return path.slice(root.length - 1);
    },
    configure: (_server: unknown, options: ProxyOptions) => void (proxy = options),
  };
  return { [`${ROOT}v1/(?:ws(?:\\?|$)|log-in/_guest/)`]: toWorld };
}

/** Returns the paths that the page dials, separated by commas. */
export function proxiedPaths({ realms }: ReadyDev): string {
  if (realms.length < 2) return PREFIX;
  return realms.map(({ name }, at) => `${PREFIX}${at === 0 ? '' : `realms/${name}/`}${SOCKET}`).join();
}
