// The chat. Each message also shows in a bubble over its speaker.
import { clothOf } from '../art/heroes.ts';
import { css } from '../art/palette.ts';
import type { Game } from '../play/game.ts';
import { element, fill, part, partOf } from './elements.ts';

/** Each realm has its own region, so this is the realm's chat. */
const CHANNEL = 'region';
const LINES_MAX = 30;
const BUBBLE_MS = 6_000;

export function showChat(game: Game): void {
  const { chat, session } = game.me;
  let messages: readonly { player: number; text: string }[] = [];
  const draw = () => {
    const lines = messages.map(({ player, text }) => {
      const speaker = element('b', '', `${game.nameOf(player)}: `);
      speaker.style.color = css(clothOf(player)[3]);
      return element('p', '', speaker, text);
    });
    fill(part('lines'), ...lines);
    part('lines').scrollTop = part('lines').scrollHeight;
  };
  // A player misses pushes while offline, so the page reads the history after each reconnect.
  const catchUp = async () => {
    const history = await chat.history({ channel: CHANNEL });
    if (history.kind === 'done') messages = history.value.slice(-LINES_MAX);
    draw();
  };
  chat.said.on((message) => {
    messages = [...messages, message].slice(-LINES_MAX);
    const speaker = game.scene.heroes.get(message.player);
    if (speaker) speaker.speech = { text: message.text, untilMs: performance.now() + BUBBLE_MS };
    draw();
  });
  game.names.subscribe(draw);
  session.on((state) => state === 'ready' && void catchUp());
  void catchUp();

  const input = partOf('message', HTMLInputElement);
  addEventListener('keyup', ({ key, target }) => key === 'Escape' && target === input && input.blur());
  addEventListener('keypress', (event) => {
    if (event.key !== 'Enter' || event.target !== document.body) return;
    event.preventDefault();
    input.focus();
  });
  part('say').addEventListener('submit', async (event) => {
    event.preventDefault();
    const text = input.value.trim();
    input.value = '';
    input.blur();
    if (text !== '' && !(await game.act(chat.say({ channel: CHANNEL, text })))) input.value ||= text;
  });
}
