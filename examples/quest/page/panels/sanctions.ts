// Shows the player's ban, mute or hold with its reason and its end, and lets them appeal.
import type { AnswerOf, Game, Me } from '../play/game.ts';
import { timeText } from '../play/sentences.ts';
import { element, part } from './elements.ts';

const WORDS: Readonly<Record<string, string>> = {
  ban: 'You are banned',
  mute: 'You are muted',
  hold: 'Your gold and items are frozen',
};
/** No push says that a hold has run out, so the page asks again while it shows a sanction. */
const AGAIN_MS = 5_000;

export function showSanctions(game: Game): void {
  const { moderation, session } = game.me;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let mine: AnswerOf<Me['moderation']['mine']> = [];
  let appeals: AnswerOf<Me['moderation']['appealed']> = [];
  let shown = '';
  const draw = () => {
    // The door knows bans and mutes at once, also in a realm that is cut off.
    const { ban, mute } = session.door;
    const hold = mine.find(({ kind }) => kind === 'hold');
    const all = Object.entries({ ban, mute, hold: hold && { ...hold, canAppeal: false } });
    const listed = all.flatMap(([kind, sanction]) => {
      const appeal = appeals.find(({ number }) => mine.some((each) => each.kind === kind && each.number === number));
      return sanction ? { ...sanction, kind, appeal } : [];
    });
    // A redraw would wipe the appeal that the player is typing.
    if (JSON.stringify(listed) === shown) return;
    shown = JSON.stringify(listed);
    const notices = listed.map(({ kind, reason, untilMs, number, canAppeal, appeal }) => {
      const end = untilMs === null ? 'for good' : `until ${timeText(untilMs)}`;
      const answer = appeal?.isOpen ? 'Your appeal waits for an answer.' : `Your appeal was refused: ${appeal?.answer}`;
      const next = appeal ? element('p', 'quiet', answer) : canAppeal && appealForm(game, number, read);
      return element('div', 'frame', element('p', '', `${WORDS[kind]} ${end}: ${reason}`), next);
    });
    part('sanctions').replaceChildren(...notices);
  };
  const read = async () => {
    draw();
    const [own, appealed] = await Promise.all([moderation.mine(), moderation.appealed()]);
    clearTimeout(timer);
    if (own.kind !== 'done' || own.value.length > 0) timer = setTimeout(() => void read(), AGAIN_MS);
    if (own.kind === 'done') mine = own.value;
    if (appealed.kind === 'done') appeals = appealed.value;
    draw();
  };
  session.onDoor(() => void read());
  moderation.changed.on(() => void read());
  moderation.appealDecided.on(() => void read());
  void read();
}

function appealForm(game: Game, number: number, onSent: () => unknown): HTMLElement {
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
