// The hooks of `bluemarble/react` with real React, in StrictMode and through its Fast Refresh.
//
// React needs a global window, so this file has a process of its own.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { feature, t, table, takes, world } from 'bluemarble';
import { type CallError, connect, type Player } from 'bluemarble/client';
import { type SessionHook, useLive, useLiveState, usePush, usePushes, useSession } from 'bluemarble/react';
import { liveStore, sessionStore } from 'bluemarble/stores';
import { simulate } from 'bluemarble/test';
import { act, createElement, type FunctionComponent, StrictMode } from 'react';
import type { OfferedWorld } from '../../client/offered-world.ts';
import { TinyGateway } from '../../client/tiny-gateway.ts';
import { fetchedPackages } from '../../support/fetched-packages.ts';

interface Refresh {
  injectIntoGlobalHook(global: object): void;
  register(component: unknown, id: string): void;
  setSignature(component: unknown, hooks: string): void;
  performReactRefresh(): void;
}
type Me = Player<OfferedWorld>;

const load = fetchedPackages(['happy-dom@21.1.2', 'react-dom@19.3.1', 'react-refresh@0.19.0'], ['react']);
const window = new (load('happy-dom').Window)();
Object.assign(globalThis, { window, document: window.document, IS_REACT_ACT_ENVIRONMENT: true });
const refresh = load('react-refresh/runtime') as Refresh;
refresh.injectIntoGlobalHook(globalThis);
// It looks for the window and for Fast Refresh when it loads.
const { createRoot, hydrateRoot } = load('react-dom/client');

const ANN = { name: 'ann', password: 'a long password' };
const CALLS = {
  version: 'a1',
  features: { auction: { guarantee: 'linearizable', commands: ['bid'], queries: ['lots', 'find'] } },
} as const;

const change = (run: () => unknown): Promise<void> =>
  act(async () => {
    await run();
    await settled();
  });

async function mount(context: TestContext, App: FunctionComponent) {
  const element = window.document.createElement('div');
  const root = createRoot(element);
  const render = (): Promise<void> => change(() => root.render(createElement(StrictMode, null, createElement(App))));
  const unmount = (): Promise<void> => change(() => root.unmount());
  context.after(unmount);
  await render();
  return { text: () => element.textContent, render, unmount };
}

function tinyWorld(context: TestContext) {
  const gateway = new TinyGateway(CALLS);
  const entrance = connect<OfferedWorld>('ws://127.0.0.1:1', { WebSocket: gateway.Socket });
  context.after(() => change(sessionStore(context.name).close));
  const watches = (): readonly string[] => gateway.calls().filter((call) => call.endsWith('watch'));
  const result = (as: number, frame: object): Promise<void> =>
    change(() => gateway.push('watched', { as, watch: as, state: JSON.stringify(frame), ...frame }));
  return { gateway, entrance, watches, result };
}

test('StrictMode and hot reloads keep one connection and one watch, and lose no push', async (context) => {
  const { gateway, entrance, watches, result } = tinyWorld(context);
  const heard: string[] = [];
  const states = new Set<string>();
  /** Does what a bundler does with a saved file. Other hooks make React mount the component again. */
  const saved = (version: string, hooks: string): FunctionComponent => {
    function App(): string {
      const { me, state } = useSession(() => entrance.enter(ANN), context.name);
      const [lots, same] = [useLive(me?.auction.lots), useLive(me?.auction.lots)];
      usePush(me?.auction.outbid, ({ gold }) => heard.push(`${version} ${gold}`));
      const bids = usePushes(me?.auction.outbid, 2).map(({ gold }) => gold);
      assert.equal(lots, same);
      states.add(state);
      return `${version} ${state} ${lots?.map(({ title }) => title)} ${bids}`;
    }
    refresh.setSignature(App, hooks);
    refresh.register(App, 'App');
    return App;
  };
  const page = await mount(context, saved('one', 'a'));
  const outbid = (gold: number): Promise<void> => change(() => gateway.push('auction.outbid', { lot: 1, gold }));
  await result(1, { value: [{ title: 'rope' }] });
  await outbid(1);
  assert.equal(page.text(), 'one ready rope 1');
  await change(() => (saved('two', 'a'), refresh.performReactRefresh()));
  await outbid(2);
  assert.equal(page.text(), 'two ready rope 1,2');
  await change(() => (saved('three', 'b'), refresh.performReactRefresh()));
  assert.equal(page.text(), 'three ready rope 1,2');
  await outbid(3);
  await result(1, { value: [{ title: 'lamp' }] });
  assert.equal(page.text(), 'three ready lamp 2,3');
  assert.deepEqual(heard, ['one 1', 'two 2', 'three 3']);
  assert.deepEqual([gateway.urls.length, watches(), [...states]], [1, ['watch'], ['entering', 'ready']]);
  await page.unmount();
  assert.deepEqual(watches(), ['watch', 'unwatch']);
});

test('a live query follows its arguments by value, and never shows the result of the former ones', async (context) => {
  const { entrance, watches, result } = tinyWorld(context);
  let lot = 1;
  const page = await mount(context, () => {
    const { me } = useSession(() => entrance.enter(ANN), context.name);
    const { state, value, error } = useLiveState(me?.auction.find, { lot });
    return `${state} ${value?.title ?? error?.reason ?? ''}`;
  });
  await result(1, { value: { title: 'rope' } });
  await page.render();
  assert.deepEqual([page.text(), watches()], ['ready rope', ['watch']]);
  lot = 2;
  await page.render();
  assert.deepEqual([page.text(), watches().toSorted()], ['loading ', ['unwatch', 'watch', 'watch']]);
  await result(2, { refused: { reason: 'no-such-lot' } });
  assert.equal(page.text(), 'refused no-such-lot');
});

test('a form enters in any way, keeps its player after a typo, and closes the former one', async (context) => {
  const { entrance } = tinyWorld(context);
  let session!: SessionHook<Me>;
  const page = await mount(context, () => {
    session = useSession<Me>(undefined, context.name);
    return `${session.state} ${session.me?.session.player} ${(session.error as CallError | undefined)?.reason}`;
  });
  assert.equal(page.text(), 'idle undefined undefined');
  await change(() => session.enter(() => entrance.enter(ANN)));
  const ann = session.me;
  await change(() => session.enter(() => entrance.enter({ ...ANN, password: 'a wrong password' })));
  assert.equal(page.text(), 'ready 1 wrong-credentials');
  await change(() => session.enter(() => entrance.enter({ ...ANN, name: 'bob' })));
  assert.deepEqual([page.text(), ann?.session.state], ['ready 2 undefined', 'closed']);
  await change(() => session.me?.session.close());
  assert.equal(page.text(), 'closed undefined undefined');
  let late: Me | undefined;
  await change(() => session.enter(async () => ((late = await entrance.enter(ANN)), session.close(), late)));
  assert.deepEqual([page.text(), late?.session.state], ['logged-out undefined undefined', 'closed']);
});

test('a part of the page that hydrates after the log-in first agrees with the server', async (context) => {
  const { gateway, entrance, result } = tinyWorld(context);
  function App(): string {
    const { me, state } = useSession(() => entrance.enter(ANN), context.name);
    return `${state} ${useLiveState(me?.auction.lots).state} ${usePushes(me?.auction.outbid).length}`;
  }
  const element = window.document.createElement('div');
  element.innerHTML = load('react-dom/server').renderToString(createElement(App));
  assert.equal(element.textContent, 'entering loading 0');
  await mount(context, App);
  await result(1, { value: [] });
  await change(() => gateway.push('auction.outbid', { lot: 1, gold: 1 }));
  const errors: unknown[] = [];
  await change(() => {
    const root = hydrateRoot(element, createElement(App), { onRecoverableError: (error: Error) => errors.push(error) });
    context.after(() => change(() => root.unmount()));
  });
  assert.deepEqual([errors, element.textContent, gateway.urls.length], [[], 'ready ready 1', 1]);
});

test('a component and a plain store show a guess at once, and count it once', async (context) => {
  const purse = feature('linearizable', { coins: table({ player: t.player.key, count: t.counter }) })
    .commands({ earn: takes({}, ({ coins, player }) => void coins.add(player, { count: 5 })) })
    .queries({ mine: ({ coins, player }) => coins.get(player)?.count ?? 0 });
  const game = await simulate(world({ purse }, { stock: [] }), { walking: true, pingMs: 150 });
  const ann = await game.player('ann');
  const page = await mount(context, () => `${useLive(ann.purse.mine)} ${useLive(ann.holdings.mine)?.goldLocked}`);
  const seen: unknown[] = [];
  const stop = liveStore(ann.purse.mine).subscribe(({ value }) => value === undefined || seen.push(value));
  await change(() => game.pass('500 ms'));
  act(() => void ann.purse.earn({}).optimistic(ann.purse.mine, (count) => count + 5));
  assert.equal(page.text(), '5 0');
  await change(() => game.pass('1 s'));
  stop();
  assert.deepEqual([page.text(), seen], ['5 0', [0, 5]]);
});
