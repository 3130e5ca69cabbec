// The script of `index.html`. It logs the player in, turns keys and clicks into calls, and runs the frames.
import { connect, type Point } from 'bluemarble/client';
import type world from '../world.ts';
import { draw, TILE_PX } from './draw.ts';
import { explain, Panels, say } from './panels.ts';

function remembered(key: string, fresh: string): string {
  const value = localStorage.getItem(key) ?? fresh;
  localStorage.setItem(key, value);
  return value;
}

// The page makes up an account with a password, because guests can't put goods into a chest.
const name = remembered('homestead.account', `settler-${crypto.randomUUID().slice(0, 8)}`);
const password = remembered('homestead.password', crypto.randomUUID());
addEventListener('unhandledrejection', () => say('The game has lost the world. Reload the page.', 3_600_000));
const me = await connect<typeof world>().enter({ name, password });
const { position } = me;
await me.names.claim({ name: `Settler${me.session.player}` });
await position.enter().orThrow();
const panels = new Panels(me, await me.isle.costs().orThrow());
say('Fell a tree, and build a home beside the road.');

const pen = document.querySelector('canvas')?.getContext('2d');
if (!pen) throw new Error('This browser has no canvas.');
const keys = new Set<string>();
let goal: Point | undefined;
let mouse: MouseEvent | undefined;

function pointUnder({ clientX, clientY }: MouseEvent): Point {
  const { x, y } = position.point ?? { x: 0, y: 0 };
  return { x: x + (clientX - innerWidth / 2) / TILE_PX, y: y + (clientY - innerHeight / 2) / TILE_PX };
}

function click(point: Point): unknown {
  const tile = { x: Math.floor(point.x), y: Math.floor(point.y) };
  if (panels.tool !== 'hand') return explain(me.isle.build({ ...tile, piece: panels.tool }));
  const isHit = ({ x, y }: Point) => Math.hypot(x - point.x, y - point.y) < 0.6;
  if (panels.openNext(position.figuresOf('isle.boxes').filter(isHit))) return undefined;
  const foe = position.figuresOf('isle.settlers').find((each) => !each.isMe && isHit(each));
  if (foe) return explain(me.isle.strike({ target: foe.key }));
  const kind = position.layer('isle.land').get(tile)?.kind ?? '';
  return ['tree', 'rock', 'bush', 'wall'].includes(kind) ? explain(me.isle.harvest(tile)) : (goal = point);
}

pen.canvas.addEventListener('click', (event) => click(pointUnder(event)));
pen.canvas.addEventListener('mousemove', (event) => (mouse = event));
addEventListener('keyup', ({ code }) => keys.delete(code));
addEventListener('blur', () => keys.clear());
addEventListener('keydown', ({ code, target }) => {
  if (target instanceof HTMLInputElement) return;
  keys.add(code);
  document.getElementById(code)?.click();
});
position.on((event) => {
  if ('reason' in event && event.reason === 'moved') {
    goal = undefined;
    say('You died. Your corpse keeps your goods for five minutes.', 8_000);
  }
});

const held = (...codes: string[]) => Number(codes.some((code) => keys.has(code)));
let lastMs = performance.now();
requestAnimationFrame(function run() {
  requestAnimationFrame(run);
  const elapsedMs = performance.now() - lastMs;
  lastMs += elapsedMs;
  const x = held('KeyD', 'ArrowRight') - held('KeyA', 'ArrowLeft');
  const y = held('KeyS', 'ArrowDown') - held('KeyW', 'ArrowUp');
  if (x !== 0 || y !== 0) goal = undefined;
  if (!goal) position.walk({ x, y }, elapsedMs);
  else if (position.walkTo(goal, elapsedMs) !== 'walking') goal = undefined;
  draw(pen, me, mouse && pointUnder(mouse));
});
