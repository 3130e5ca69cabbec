// Shows buttons that kill the server of the hero's region, and cut their realm off. Only the world's starter gets them.
//
// `bluemarble up --kill-button` prints the page's address with a key after the `#`. Without that key, the server refuses.
import type { Game } from '../play/game.ts';
import { part, partOf } from './elements.ts';

type Answer =
  | { readonly kind: 'killed'; readonly node: string; readonly successor?: string }
  | { readonly kind: 'cut'; readonly realm: string; readonly forMs: number }
  | { readonly kind: 'mended' }
  | { readonly kind: 'refused'; readonly sentence: string };

const STORED = 'quest.kill-key';
const NO_ANSWER: Answer = { kind: 'refused', sentence: "The world doesn't answer. Is it still running?" };

export function showKillButton({ me: { session } }: Game): void {
  const takeKey = () => {
    // The key leaves the address, so that a shared link or a screenshot doesn't have it.
    if (location.hash !== '') sessionStorage.setItem(STORED, location.hash.slice(1));
    history.replaceState(null, '', location.pathname + location.search);
    part('crash').hidden = sessionStorage.getItem(STORED) === null;
  };
  takeKey();
  addEventListener('hashchange', takeKey);
  offer('kill', 'Killing its process …', () => session.client.region);
  offer('cut', 'Cutting the link …', () => session.realm);
  offer('mend', 'Mending the link …', () => '');
  void session.realms().then((listed) => (part('cut').hidden = listed.kind === 'done' && listed.value.length < 2));
}

function offer(deed: string, meanwhile: string, target: () => string | undefined): void {
  const button = partOf(deed, HTMLButtonElement);
  button.addEventListener('click', async () => {
    button.disabled = true;
    part('kill-status').textContent = meanwhile;
    show(await ask(deed, target() ?? '').catch(() => NO_ANSWER));
    button.disabled = false;
  });
}

async function ask(deed: string, target: string): Promise<Answer> {
  const address = new URL(`/bluemarble/${deed}/${encodeURIComponent(target)}`, location.href);
  const headers = { Authorization: `Bearer ${sessionStorage.getItem(STORED)}` };
  const reply = await fetch(address, { method: 'POST', headers });
  return reply.ok ? reply.json() : { kind: 'refused', sentence: await reply.text() };
}

let mending: ReturnType<typeof setTimeout> | undefined;

function show(answer: Answer): void {
  part('kill-status').textContent = sentenceOf(answer);
  if (answer.kind !== 'cut' && answer.kind !== 'mended') return;
  part('cut').hidden = answer.kind === 'cut';
  part('mend').hidden = answer.kind === 'mended';
  clearTimeout(mending);
  if (answer.kind === 'cut') mending = setTimeout(() => part('mend').click(), answer.forMs);
}

function sentenceOf(answer: Answer): string {
  if (answer.kind === 'refused') return answer.sentence;
  if (answer.kind === 'mended') return 'The realms are linked again.';
  if (answer.kind === 'cut')
    return `You cut ${answer.realm} off for ${answer.forMs / 1_000} s. Fights and trade go on.`;
  const { node, successor = 'no other server' } = answer;
  return `You killed ${node}, and ${successor} took over. The killed server restarts by itself.`;
}
