// Shows the player's ban, mute or hold with its reason and its end, and lets them appeal.
import type { AnswerOf, Game, Me } from '../play/game.ts';
import { element, part } from './elements.ts';

type Sanction = AnswerOf<Me['moderation']['mine']>[number];

const WORDS: Readonly<Record<string, string>> = {
  ban: 'You are banned',
  mute: 'You are muted',
  hold: 'Your gold and items are frozen',
};
/** No push says that a sanction has run out, so the page asks again while it shows one. */
const AGAIN_MS = 5_000;

export function showSanctions(game: Game): void {
  const { moderation, session } = game.me;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let shown = '';
  const read = async () => {
    const [mine, appeals] = await Promise.all([moderation.mine(), moderation.appealed()]);
    clearTimeout(timer);
    if (mine.kind !== 'done' || mine.value.length > 0) timer = setTimeout(() => void read(), AGAIN_MS);
    if (mine.kind !== 'done' || appeals.kind !== 'done') return;
    // A redraw would wipe the appeal that the player is typing.
    const known = JSON.stringify([mine.value, appeals.value]);
    if (known === shown) return;
    shown = known;
    const notices = mine.value.map((sanction) => {
      const { kind, reason, untilMs, number } = sanction;
      const end = untilMs === null ? 'for good' : `until ${new Date(untilMs).toLocaleString()}`;
      const appeal = appeals.value.find((each) => each.number === number);
      const answer = appeal?.isOpen ? 'Your appeal waits for an answer.' : `Your appeal was refused: ${appeal?.answer}`;
      const next = appeal ? element('p', 'quiet', answer) : kind !== 'hold' && appealForm(game, sanction, read);
      return element('div', 'frame', element('p', '', `${WORDS[kind]} ${end}: ${reason}`), next);
    });
    part('sanctions').replaceChildren(...notices);
  };
  moderation.changed.on(() => void read());
  moderation.appealDecided.on(() => void read());
  // A ban closes the connection, and its push may be lost.
  session.on((state) => state === 'ready' && void read());
  void read();
}

function appealForm(game: Game, { number }: Sanction, onSent: () => unknown): HTMLElement {
  const input = Object.assign(element('input', ''), { ariaLabel: 'Your appeal', placeholder: 'Why is it wrong?' });
  Object.assign(input, { required: true, maxLength: 500 });
  const form = element('form', '', input, element('button', '', 'Appeal'));
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    await game.act(game.me.moderation.appeal({ number, text: input.value.trim() }));
    onSent();
  });
  return form;
}
