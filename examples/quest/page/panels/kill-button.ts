// Shows a button that kills the server of the hero's region. Only the person who started the world gets it.
//
// `bluemarble up --kill-button` prints the page's address with a key after the `#`. Without that key, the server refuses.
import { part, partOf } from './elements.ts';

type Answer =
  | { readonly kind: 'killed'; readonly node: string; readonly successor?: string }
  | { readonly kind: 'refused'; readonly sentence: string };

const STORED = 'quest.kill-key';

export function showKillButton(region: string): void {
  const [button, status] = [partOf('kill', HTMLButtonElement), part('kill-status')];
  const takeKey = () => {
    // The key leaves the address, so that a shared link or a screenshot doesn't have it.
    if (location.hash !== '') sessionStorage.setItem(STORED, location.hash.slice(1));
    history.replaceState(null, '', location.pathname + location.search);
    part('crash').hidden = sessionStorage.getItem(STORED) === null;
  };
  takeKey();
  addEventListener('hashchange', takeKey);
  button.addEventListener('click', async () => {
    button.disabled = true;
    status.textContent = 'Killing its process …';
    status.textContent = await kill(region).then(sentenceOf, () => "The world doesn't answer. Is it still running?");
    button.disabled = false;
  });
}

async function kill(region: string): Promise<Answer> {
  const headers = { Authorization: `Bearer ${sessionStorage.getItem(STORED)}` };
  const reply = await fetch(`/bluemarble/kill/${encodeURIComponent(region)}`, { method: 'POST', headers });
  return reply.ok ? reply.json() : { kind: 'refused', sentence: await reply.text() };
}

function sentenceOf(answer: Answer): string {
  if (answer.kind === 'refused') return answer.sentence;
  const { node, successor = 'no other server' } = answer;
  return `You killed ${node}, and ${successor} took over. The killed server restarts by itself.`;
}
