// Runs the web build of Godot in Chromium. The page reaches only this machine's loopback address.
//
// One WebSocket carries the engine's output and the test's questions in order. It's cheaper than the browser's debugging protocol.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';
import { onPath, openBrowser } from '../browser.ts';
import type { Ending } from '../players.ts';
import type { Engine, Launch } from './launch.ts';
import { packed } from './project.ts';
import { webBuildFile } from './web-build.ts';

const LOOPBACK = ['127.0.0.1:*', 'localhost:*'].flatMap((host) => [`http://${host}`, `ws://${host}`]).join(' ');
const POLICY = `default-src ${LOOPBACK} blob: data: 'unsafe-inline' 'unsafe-eval'`;
const NO_OTHER_HOSTS = '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost';
const SOFTWARE_DRAWING = ['--use-angle=swiftshader', '--enable-unsafe-swiftshader'];
const FRAME_MS = 16;
const FIXED = 0;
const FILLS_WINDOW = 2;

export async function startWebEngine(t: Ending, launch: Launch): Promise<Engine> {
  const { files, window, port = 0, onLine, onExit } = launch;
  const served = new Map<string, readonly [string, string | Buffer]>([
    ['/', ['text/html', pageOf(launch)]],
    ['/index.js', ['text/javascript', webBuildFile('index.js')]],
    ['/index.wasm', ['application/wasm', webBuildFile('index.wasm')]],
    ['/index.pck', ['application/octet-stream', packed(files)]],
  ]);
  const server = createServer(({ url = '' }, response) => {
    const [type, body] = served.get(url) ?? ['text/javascript', ''];
    response.writeHead(200, { 'content-type': type, 'content-security-policy': POLICY }).end(body);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const connected = new Promise<WebSocket>((resolve) =>
    new WebSocketServer({ server }).once('connection', (socket) => {
      socket.on('message', (message) => {
        const said: string | number = JSON.parse(String(message));
        if (typeof said === 'number') onExit(said);
        else onLine(said);
      });
      socket.on('close', () => onExit(-1));
      resolve(socket);
    }),
  );
  const words = [NO_OTHER_HOSTS, ...(window === undefined ? [] : SOFTWARE_DRAWING)];
  // The shell starts in half the time of the whole browser.
  const browser = await openBrowser(t, words, onPath('chromium-headless-shell'));
  const page = await browser.newPage({ viewport: window ?? { width: 1, height: 1 } });
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, { waitUntil: 'commit', timeout: 0 });
  const socket = await connected;
  return { page, send: (line) => socket.send(line) };
}

function pageOf({ words, window }: Launch): string {
  // After a resize, Godot's web loop calls its web display server, even if it's headless and has none. It then reads stray
  // memory, and prints errors or crashes. A fixed canvas without an area never counts as resized.
  const [size, canvasResizePolicy] = window === undefined ? ['width="0" height="0"', FIXED] : ['', FILLS_WINDOW];
  // Without a window, the browser needn't compose frames.
  const frames = `window.requestAnimationFrame = (next) => setTimeout(() => next(performance.now()), ${FRAME_MS});`;
  return `<!doctype html><body style="margin: 0; overflow: hidden"><canvas id="canvas" ${size} style="display: block"></canvas>
<script src="index.js"></script>
<script>
  ${window === undefined ? frames : ''}
  const socket = new WebSocket('ws://' + location.host);
  const say = (said) => socket.send(JSON.stringify(said));
  const crash = (error) => (say('ERROR: The page crashed: ' + (error?.stack ?? error)), say(-1));
  window.onerror = (message) => crash(message);
  window.onunhandledrejection = ({ reason }) => crash(reason);
  // tests/test_link.gd sets \`hear\`.
  window.testLink = {};
  socket.onmessage = ({ data }) => testLink.hear(data);
  const settings = { executable: 'index', canvasResizePolicy: ${canvasResizePolicy}, args: ${JSON.stringify(words).replaceAll('<', '\\u003c')} };
  socket.onopen = () => new Engine({ ...settings, onPrint: say, onPrintError: say, onExit: say }).startGame();
</script>`;
}
