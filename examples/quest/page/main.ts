// The script of `index.html`. It logs the player in, sets up the panels, and runs the frames.
//
// `play` talks to the world, `view` draws the scene with the pictures of `art`, and `panels` is the interface.
import { showActionBar } from './panels/action-bar.ts';
import { showAuction } from './panels/auction.ts';
import { showBag } from './panels/bag.ts';
import { showChat } from './panels/chat.ts';
import { part, partOf } from './panels/elements.ts';
import { showHint } from './panels/hint.ts';
import { showKillButton } from './panels/kill-button.ts';
import { showLadder } from './panels/ladder.ts';
import { showParty } from './panels/party.ts';
import { showRealms } from './panels/realms.ts';
import { showSanctions } from './panels/sanctions.ts';
import { showSignposts } from './panels/signposts.ts';
import { showSmallMap } from './panels/small-map.ts';
import { enterGame, sayRetrying } from './panels/title.ts';
import { showVendor } from './panels/vendor.ts';
import { drawOthersVitals, showVitals } from './panels/vitals.ts';
import { showWindows } from './panels/windows.ts';
import { listen } from './play/controls.ts';
import { Game } from './play/game.ts';
import { Orders } from './play/orders.ts';
import { sentenceFor } from './play/sentences.ts';
import { Sight } from './play/sight.ts';
import { untilDecided } from './play/until-decided.ts';
import { backdrop } from './view/backdrop.ts';
import { Stage } from './view/stage.ts';

/** After a pause, such as in a hidden tab, the hero doesn't catch up. */
const FRAME_MS_MAX = 250;
const BANNED_RETRY_MS = 2_000;

const stage = new Stage(partOf('art', HTMLCanvasElement), partOf('labels', HTMLCanvasElement));
const titleScene = backdrop();
let drawFrame: (elapsedMs: number) => void = () => stage.draw(titleScene);
let lastMs = performance.now();
requestAnimationFrame(function run() {
  requestAnimationFrame(run);
  const elapsedMs = performance.now() - lastMs;
  lastMs += elapsedMs;
  drawFrame(Math.min(elapsedMs, FRAME_MS_MAX));
});

const game = new Game(await enterGame());
const sight = new Sight(game);
const orders = new Orders(game);
showWindows();
showSanctions(game);
for (const show of [showVitals, showBag, showVendor, showAuction, showParty, showLadder, showChat]) show(game);
const followers = [
  showSmallMap(game, orders),
  showSignposts(game, orders, stage),
  showActionBar(game, orders),
  showHint(game, orders),
  () => drawOthersVitals(game),
];

/** The world remembers where the hero stood, even in a dungeon. A banned hero enters once the ban has ended. */
async function enterWorld() {
  for (;;) {
    const outcome = await untilDecided(() => game.me.position.enter(), sayRetrying);
    if (outcome.kind !== 'rejected' || String(outcome.reason) !== 'player-banned') return outcome;
    part('title-status').textContent = sentenceFor(outcome);
    await new Promise((resolve) => setTimeout(resolve, BANNED_RETRY_MS));
  }
}

const entered = await enterWorld();
if (entered.kind === 'done') {
  game.me.position.on((event) => event.kind === 'out' && void game.act(enterWorld()));
  const steering = listen(game, orders, stage);
  showRealms(game, orders);
  showKillButton(game);
  part('title').hidden = true;
  part('interface').hidden = false;
  drawFrame = (elapsedMs) => {
    orders.update(steering(), elapsedMs);
    sight.update(elapsedMs);
    stage.draw(game.scene);
    for (const follow of followers) follow();
  };
} else {
  part('title-status').textContent = sentenceFor(entered);
  part('play').removeAttribute('disabled');
  part('play').addEventListener('click', () => location.reload());
}
